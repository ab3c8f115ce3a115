import Foundation
package import Testing

extension Trait where Self == ConditionTrait {
  /// For a test that starts many processes, or that is slow in a debug build.
  ///
  /// A plain `swift test` skips it, unless a filter selects it. The scripts decide by `TERN_LONG_TESTS`, 1 or 0.
  package static var long: Self {
    .enabled(if: areLongTestsWanted, "takes long; `Tests/run.sh --all` runs it, and so does `swift test --filter`")
  }

  private static var areLongTestsWanted: Bool {
    if let choice = ProcessInfo.processInfo.environment["TERN_LONG_TESTS"] { return choice == "1" }
    return CommandLine.arguments.contains { $0.hasPrefix("--filter") }
  }
}
