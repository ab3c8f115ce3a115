import Foundation

/// The server that the tests compare Tern with. Tests check it where servers differ; Tests/README.md lists the
/// differences.
package struct ServerRelease: Sendable, CustomStringConvertible {
  package enum Family: String, Sendable { case redis, valkey }

  package let family: Family
  /// With the patch level, as in the reply to HELLO.
  package let version: String
  package let major: Int
  package let minor: Int

  package var description: String { "\(family.rawValue) \(major).\(minor)" }

  /// Valkey 7.2 continued Redis 7.2, so features up to that release are in both.
  package func isAtLeast(redis redisVersion: (Int, Int), valkey valkeyVersion: (Int, Int)? = nil) -> Bool {
    switch family {
    case .redis: return (major, minor) >= redisVersion
    case .valkey: return valkeyVersion.map { (major, minor) >= $0 } ?? (redisVersion <= (7, 2))
    }
  }

  /// - Parameter text: what the server prints for `--version`, such as `Redis server v=7.0.15 sha=00000000:0 …`.
  package init?(versionLine text: String) {
    guard let start = text.range(of: " v=") else { return nil }
    version = String(text[start.upperBound...].prefix { $0.isNumber || $0 == "." })
    let numbers = version.split(separator: ".").compactMap { Int($0) }
    guard numbers.count >= 2 else { return nil }
    family = text.lowercased().hasPrefix("valkey") ? .valkey : .redis
    major = numbers[0]
    minor = numbers[1]
  }

  /// The release of `RedisProgram.server`; nil if that is missing, which its tests report.
  package static let current: ServerRelease? = {
    guard (try? RedisProgram.server.find()) != nil, let process = try? RedisProgram.server.process(["--version"]) else {
      return nil
    }
    let output = Pipe()
    process.standardOutput = output
    guard (try? process.run()) != nil else { return nil }
    let text = String(decoding: output.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
    process.waitUntilExit()
    return ServerRelease(versionLine: text)
  }()
}
