import TernEngine
import TestSupport
import Testing

@testable import TernNode

/// The members' comparison raises no false alarm: after random commands, a node that has applied the log has the same
/// digest as the node that wrote it, although it stores everything in other encodings.
@Suite struct ReplayedDigestTests {
  private static let otherEncodings = [
    "hash-max-listpack-entries": "1", "set-max-intset-entries": "1", "set-max-listpack-entries": "1",
    "zset-max-listpack-entries": "1", "list-max-listpack-size": "2", "stream-node-max-entries": "2",
    "hll-sparse-max-bytes": "20",
  ]

  private func listing(of node: NodeUnderTest, at time: Int64) -> KeyListing {
    let subject = DigestJob.Subject(round: 1, snapshot: node.core.engine.takeSnapshot(), time: time, bucketCount: 1)
    defer { node.core.engine.release(subject.snapshot) }
    guard case .keys(_, let listing)? = DigestJob(subject, listing: [0]).run() else { return KeyListing() }
    return listing
  }

  /// - Parameter prefix: that of the commands' names. Streams have the most state, and need scripts of their own
  @Test(arguments: testSeeds(1...6), ["", "x"])
  func `a node that replays the log has the same digests`(seed: UInt64, prefix: String) throws {
    let leader = try NodeUnderTest(seed: 1)
    let follower = try NodeUnderTest(seed: 2)
    for (name, value) in Self.otherEncodings {
      #expect(follower.ask("CONFIG", "SET", name, value) == Array("+OK\r\n".utf8))
    }
    let payloads = ScriptWriter.payloads { leader.value($0) }
    let targets = leader.core.engine.table.records.compactMap(CommandWriter.Target.init(comparable:))
    var writer = ScriptWriter(seed: seed, targets: targets.filter { $0.name.hasPrefix(prefix) }, payloads: payloads)
    let script = writer.script(steps: 300)
    let loader = follower.core.openLoader()
    var parser = RESPReplyParser()
    var replayedBytes = 0
    for (index, step) in script.steps.enumerated() where !leader.isBlocked(step.client) {
      _ = leader.send(step.client, step.words)
      parser.append(leader.log[replayedBytes...])
      replayedBytes = leader.log.count
      while let command = try parser.next()?.elements { _ = follower.core.load(command.compactMap(\.bytes), loader) }
      let time = leader.core.now
      let differences = listing(of: follower, at: time).differences(fromLeader: listing(of: leader, at: time))
      try #require(differences.map(\.text) == [], "\(Script(Array(script.steps[...index])).text)")
    }
    #expect(replayedBytes > 0)
  }
}
