package import Foundation

/// The programs of Redis or Valkey that the tests compare Tern with. They come from `PATH`, or from an environment
/// variable: `TERN_REDIS_SERVER=/opt/redis-8/bin/redis-server Tests/run.sh --filter DifferentialTests`.
package enum RedisProgram: String, CaseIterable, Sendable {
  case server = "redis-server"
  /// Started with `--sentinel`, so that any server binary can serve as one. It is the server's unless a variable names
  /// another.
  case sentinel = "redis-sentinel"
  case commandLine = "redis-cli"
  case checkAOF = "redis-check-aof"

  package struct Missing: Error, CustomStringConvertible {
    package let description: String
  }

  /// `TERN_REDIS_SERVER`, `TERN_REDIS_SENTINEL`, `TERN_REDIS_CLI`, `TERN_REDIS_CHECK_AOF`.
  package var variable: String { "TERN_" + rawValue.uppercased().replacingOccurrences(of: "-", with: "_") }

  /// Ends the current test if the program is not installed.
  package func path(in environment: [String: String] = ProcessInfo.processInfo.environment) throws -> String {
    guard let path = try find(in: environment) else { try Programs.endTest(lacking: rawValue) }
    return path
  }

  func find(in environment: [String: String] = ProcessInfo.processInfo.environment) throws(Missing) -> String? {
    if let chosen = environment[variable], !chosen.isEmpty {
      guard chosen.hasPrefix("/"), FileManager.default.isExecutableFile(atPath: chosen) else {
        throw Missing(description: "\(variable) is \(chosen), which is not the absolute path of a program")
      }
      return chosen
    }
    return self == .sentinel ? try RedisProgram.server.find(in: environment) : Programs.find(rawValue)
  }

  /// A process that is ready to run, without input and output unless the caller sets them.
  package func process(_ arguments: [String]) throws -> Process {
    let process = Process()
    process.executableURL = URL(fileURLWithPath: try path())
    process.arguments = arguments
    process.standardInput = FileHandle.nullDevice
    process.standardOutput = FileHandle.nullDevice
    process.standardError = FileHandle.nullDevice
    return process
  }

  /// Runs the program to its end. Returns its output and errors, without white space around them.
  package func output(_ arguments: [String], input: FileHandle = .nullDevice) throws -> String {
    let process = try process(arguments)
    let output = Pipe()
    process.standardInput = input
    process.standardOutput = output
    process.standardError = output
    try process.run()
    let text = String(decoding: output.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
    process.waitUntilExit()
    return text.trimmingCharacters(in: .whitespacesAndNewlines)
  }
}
