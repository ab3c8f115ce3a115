import Foundation
import TestSupport
import Testing

/// A program that a test starts as a data server or as a sentinel.
enum ServerProgram: String, Sendable, CaseIterable, CustomTestStringConvertible {
  case redis
  case tern

  func path(as role: ServerProcess.Role = .data) throws -> String {
    switch self {
    case .redis: return try (role == .data ? RedisProgram.server : .sentinel).path()
    case .tern: return try ProcessInfo.processInfo.environment["TERN_SERVER"] ?? BuildProducts.path("tern-server")
    }
  }

  var testDescription: String { rawValue }
}

/// The programs that SwiftPM built together with the tests.
enum BuildProducts {
  static func path(_ name: String) throws -> String {
    #if os(macOS)
      let bundle = Bundle.allBundles.first { $0.bundlePath.hasSuffix(".xctest") } ?? Bundle.main
      let folder = bundle.bundleURL.deletingLastPathComponent()
    #else
      let folder = URL(fileURLWithPath: "/proc/self/exe").resolvingSymlinksInPath().deletingLastPathComponent()
    #endif
    let path = folder.appendingPathComponent(name).path
    guard FileManager.default.isExecutableFile(atPath: path) else { throw TestFailure("\(path) has not been built") }
    return path
  }
}
