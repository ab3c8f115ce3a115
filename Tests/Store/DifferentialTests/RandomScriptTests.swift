import Foundation
import TernEngine
import TernNode
import TestSupport
import Testing

/// The same random scripts for a node of ours and for the real redis-server 7.0: all replies, all keyspace events, and
/// the data at the end agree. Every command that both have takes part as soon as it is in the command table.
///
/// `TERN_SEEDS=100-199` uses other seeds. `TERN_DIFFERENTIAL_MINUTES=60` continues with new seeds for that long
/// (Tests/Scripts/differential.sh). `TERN_SCRIPT=file` runs a script that a failure printed. `TERN_COMMANDS=xadd,xread`
/// uses only these commands. `TERN_FINDINGS=file` collects failures and continues.
@Suite(.serialized)
struct RandomScriptTests {
  private static let environment = ProcessInfo.processInfo.environment
  private static let stepsPerScript = 200

  private func targets(_ real: RealServer) throws -> [CommandWriter.Target] {
    let known = Set((try real.control.command("COMMAND", "LIST").elements ?? []).compactMap(\.text))
    let only = Self.environment["TERN_COMMANDS"].map { Set($0.split(separator: ",").map(String.init)) }
    let without = Set((Self.environment["TERN_WITHOUT"] ?? "").split(separator: ",").map(String.init))
    let node = try NodeUnderTest(seed: 1)
    return node.core.engine.table.records.compactMap { record in
      let parent = record.fullName.split(separator: "|").first.map(String.init) ?? ""
      guard known.contains(record.fullName) else { return nil }
      if let only, !only.contains(record.fullName), !only.contains(parent) { return nil }
      if without.contains(record.fullName) { return nil }
      return CommandWriter.Target(comparable: record)
    }
  }

  @Test func `random scripts get the replies, make the events and leave the data of redis-server`() throws {
    let real = try RealServer()
    let targets = try targets(real)
    let payloads = try ScriptWriter.payloads { try real.control.command($0) }
    #expect(targets.count > (Self.environment["TERN_COMMANDS"] == nil ? 40 : 0))
    if let path = Self.environment["TERN_SCRIPT"] {
      let script = Script(text: try String(contentsOfFile: path, encoding: .utf8))
      let mismatch = try Runner.run(script, on: real)
      #expect(mismatch == nil, "\(mismatch?.report(script, seed: nil) ?? "")")
      return
    }
    let deadline = Self.environment["TERN_DIFFERENTIAL_MINUTES"].flatMap(Double.init).map {
      Date().addingTimeInterval($0 * 60)
    }
    let range = (Self.environment["TERN_SEEDS"] ?? "").split(separator: "-").compactMap { UInt64($0) }
    let first = range.first ?? (deadline == nil ? 1 : UInt64(Date().timeIntervalSince1970) * 1000)
    let last = deadline == nil ? range.last ?? 15 : .max
    var seed = first
    var found: [String: Int] = [:]
    while seed <= last, deadline.map({ $0 > Date() }) ?? true {
      var writer = ScriptWriter(seed: seed, targets: targets, payloads: payloads)
      let script = writer.script(steps: Self.stepsPerScript)
      if let findings = Self.environment["TERN_FINDINGS"] { try Self.leaveTrace(script, seed, findings + ".running") }
      if let mismatch = try Runner.run(script, on: real, seed: seed) {
        let report = try shrunk(script, mismatch, seed, real)
        guard let path = Self.environment["TERN_FINDINGS"] else {
          Issue.record("\(report)")
          return
        }
        found[report, default: 0] += 1
        try append(report, to: path)
      }
      seed += 1
    }
    #expect(found.isEmpty)
  }

  /// A trap in Tern's code ends this process; this file then shows what was running.
  private static func leaveTrace(_ script: Script, _ seed: UInt64, _ path: String) throws {
    try "// seed \(seed)\n\(script.text)\n".write(toFile: path, atomically: true, encoding: .utf8)
  }

  private func shrunk(_ script: Script, _ mismatch: Mismatch, _ seed: UInt64, _ real: RealServer) throws -> String {
    let start = Script(Array(script.steps.prefix(mismatch.step + 1)))
    let small = try Shrinker { try Runner.run($0, on: real, seed: seed) != nil }.shrink(start)
    // The shorter script may have passed by chance; then report the whole one.
    guard let again = try Runner.run(small, on: real, seed: seed) else { return mismatch.report(start, seed: seed) }
    return again.report(small, seed: seed)
  }

  private func append(_ text: String, to path: String) throws {
    if !FileManager.default.fileExists(atPath: path) { _ = FileManager.default.createFile(atPath: path, contents: nil) }
    let file = try #require(FileHandle(forWritingAtPath: path))
    file.seekToEndOfFile()
    file.write(Data((text + "\n\n").utf8))
  }
}
