import Foundation
import Testing

/// Other programs that tests need. `swift test` skips a test whose program is missing. Under `Tests/run.sh`, which
/// installs them, it fails.
package enum Programs {
  package static var areRequired: Bool { ProcessInfo.processInfo.environment["TERN_REQUIRE_PROGRAMS"] == "1" }

  /// - Parameter name: a name in `PATH`, or an absolute path
  package static func find(_ name: String) -> String? {
    let folders = (ProcessInfo.processInfo.environment["PATH"] ?? "/usr/local/bin:/usr/bin:/bin").split(separator: ":")
    return (name.hasPrefix("/") ? [name] : folders.map { "\($0)/\(name)" }).first(
      where: FileManager.default.isExecutableFile)
  }

  /// Returns the program's path, or ends the current test.
  @discardableResult
  package static func require(_ name: String) throws -> String {
    guard let path = find(name) else { try endTest(lacking: name) }
    return path
  }

  package static func endTest(lacking name: String) throws -> Never {
    let reason = "\(name) is not installed; `Tests/run.sh --all` installs it"
    // Swift 6.2 cannot skip a test that has begun.
    #if compiler(>=6.3)
      if !areRequired {
        // The runner says nothing about a cancelled case of a test with arguments.
        if let test = Test.current, test.isParameterized { print("Skipped a case of \(test.name): \(reason)") }
        try Test.cancel("\(reason)")
      }
    #endif
    throw TestFailure(reason)
  }
}
