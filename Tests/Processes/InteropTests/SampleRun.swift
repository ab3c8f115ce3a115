import Foundation
import SampleSupport
import TestSupport

/// `ThreeNodeCluster`, in its own folder and on its own ports.
struct SampleRun {
  let child: ChildProcess
  let logFile: String
  var log: String { (try? String(contentsOfFile: logFile, encoding: .utf8)) ?? "" }

  init(_ arguments: [String], in directory: TemporaryDirectory, port: Int, log name: String = "log") throws {
    logFile = directory.file(name)
    child = try ChildProcess(
      executable: try BuildProducts.path("ThreeNodeCluster"),
      arguments: ["--directory", directory.file("cluster"), "--base-port", "\(port)"]
        + ["--sentinel-base-port", "\(port + 3)", "--console-base-port", "\(try FreePorts.consecutive(6))"]
        + arguments,
      log: logFile)
  }

  func exit(within limit: Duration) async throws -> ChildProcess.ExitStatus {
    guard let status = await child.waitForExit(within: limit) else {
      throw TestFailure("it still runs after \(limit). It wrote:\n\(log)")
    }
    return status
  }

  func wrote(_ text: String, within limit: Duration) async throws {
    _ = try await waitUntil("'\(text)' in the output", within: limit) { () -> Attempt<Bool> in
      if log.contains(text) { return .done(true) }
      if let status = child.exitStatus { throw TestFailure("it ended with \(status). It wrote:\n\(log)") }
      return .missing("it wrote:\n\(log)")
    }
  }
}
