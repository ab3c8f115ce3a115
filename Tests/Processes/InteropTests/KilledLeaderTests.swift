import Foundation
import SampleSupport
import TernEngine
import TestSupport
import Testing

/// Programs that are members of a quorum, each with its sentinel. Their own tasks write through the Swift API: with
/// transactions, which have a short time limit, and with single commands.
@Suite(.long, .serialized, .timeLimit(.minutes(15))) struct KilledLeaderTests {
  private func makeMembers() async throws -> [MemberProcess] {
    let first = try FreePorts.consecutive(6)
    let ports = Array(first..<first + 3)
    return try ports.enumerated().map { number, port in
      try MemberProcess(
        name: "m\(number)", port: port,
        configuration: [
          "tern-cluster trio", "tern-join " + ports.map { "127.0.0.1:\($0)" }.joined(separator: " "),
          "tern-sentinel-port \(port + 3)", "tern-sentinel-down-after 2500", "tern-sentinel-failover-timeout 10000",
          "save ''",
          "appendonly yes", "repl-diskless-sync-delay 0",
        ])
    }
  }

  private func begin(_ member: MemberProcess) throws {
    try member.start()
    try member.order("round 1 added register")
    try member.order("go")
  }

  /// Repeats the question until there is an answer, and reads the output of the running members.
  private func wait<Answer: Sendable>(
    _ what: String, _ members: [MemberProcess], _ attempt: () async throws -> Attempt<Answer>
  ) async throws -> Answer {
    do {
      return try await waitUntil(what, within: .seconds(60), every: .milliseconds(20)) { () -> Attempt<Answer> in
        for member in members where member.isRunning { try member.listen() }
        return try await attempt()
      }
    } catch {
      throw TestFailure("\(error)\n\(members.map(\.log).joined(separator: "\n"))")
    }
  }

  /// The replication section of `INFO`, or an empty text if the member does not answer.
  private func replicationInfo(of member: MemberProcess) async -> String {
    let connection = try? await RedisConnection.connect(to: .loopback(member.port), commandTimeout: .seconds(15))
    return (try? await connection?.send("INFO", "replication").text) ?? ""
  }

  /// Finds the leader. Its closures must succeed, because a deposed leader may not have noticed its successor.
  private func findLeader(of members: [MemberProcess]) async throws -> Int {
    func closures(_ member: MemberProcess) -> Int { member.ledger.successes["\(member.name)-closures", default: 0] }
    for member in members where member.isRunning { try member.listen() }
    let before = members.map(closures)
    return try await wait("a leader whose closures succeed", members) {
      for (number, member) in members.enumerated() where member.isRunning && closures(member) > before[number] {
        if await replicationInfo(of: member).contains("role:master") { return .done(number) }
      }
      return .missing("none has succeeded since")
    }
  }

  /// If a leader dies before the others have caught up, no election is possible until it returns, because no other
  /// member has everything that it acknowledged.
  private func waitForTrust(in members: [MemberProcess]) async throws {
    _ = try await wait("members that vouch for their data", members) { () -> Attempt<Bool> in
      for member in members {
        let info = await replicationInfo(of: member)
        guard info.contains("tern_trusted:1") else { return .missing("\(member.name) does not") }
      }
      return .done(true)
    }
  }

  @Test func `quorum writes survive kill -9 of the leader, and each error reports the outcome of its write`()
    async throws
  {
    let members = try await makeMembers()
    // An election may be too fast for any call to be refused, so the first member begins without a majority.
    try begin(members[0])
    _ = try await wait("a write that is refused", [members[0]]) { () -> Attempt<Bool> in
      members[0].ledger.codes["m0-closures", default: []].contains("unavailable") && !members[0].ledger.refused.isEmpty
        ? .done(true) : .missing("there was none")
    }
    for member in members.dropFirst() { try begin(member) }
    var leaders: Set<Int> = []
    var hasLostAnswers = false
    // The leader may change between two of these steps. Then perhaps no call was waiting for an answer, and the round
    // is repeated.
    for round in 0..<8 where round < 2 || !hasLostAnswers || leaders.count < 2 {
      try await waitForTrust(in: members)
      let leader = try await findLeader(of: members)
      leaders.insert(leader)
      let others = members.indices.filter { $0 != leader }
      // Requests sent from now on are not answered …
      members[leader].signal(SIGSTOP)
      for number in others { try members[number].listen() }
      let before = others.map { Set(members[$0].ledger.pending.keys) }
      let end = ContinuousClock.now + .seconds(2)
      var isSent = false
      while !isSent, ContinuousClock.now < end {
        try await Task.sleep(for: .milliseconds(20))
        for (number, known) in zip(others, before) {
          try members[number].listen()
          isSent =
            isSent
            || members[number].ledger.pending.contains {
              $0.value.client.hasSuffix("-writer") && !known.contains($0.key)
            }
        }
      }
      if isSent { hasLostAnswers = true }
      try await Task.sleep(for: .milliseconds(100))
      // … and never will be.
      try await members[leader].kill()
      leaders.insert(try await findLeader(of: members))
      try begin(members[leader])
      let writer = "\(members[leader].name)-writer"
      let written = members[leader].ledger.successes[writer, default: 0]
      _ = try await wait("writes through the member that is back", members) { () -> Attempt<Bool> in
        members[leader].ledger.successes[writer, default: 0] > written + 10 ? .done(true) : .missing("too few")
      }
    }
    for member in members { try member.order("pause") }
    _ = try await wait("the end of what is under way", members) { () -> Attempt<Bool> in
      let busy = members.filter { !$0.ledger.isPaused }.map(\.name)
      return busy.isEmpty ? .done(true) : .missing("\(busy)")
    }
    let held = try await wait("the leader's answer", members) { () -> Attempt<Set<String>> in
      var answers: [String] = []
      for member in members {
        let reply = try? await RedisConnection.connect(to: .loopback(member.port), commandTimeout: .seconds(15)).send(
          "SMEMBERS", "added")
        // A follower of a quorum answers with an error.
        if let reply, !reply.isError, let elements = reply.elements { return .done(Set(elements.compactMap(\.text))) }
        answers.append(reply?.text ?? "none")
      }
      return .missing("\(answers)")
    }
    let ledgers = members.map(\.ledger)
    let acknowledged = ledgers.reduce(into: Set<String>()) { $0.formUnion($1.acknowledged) }
    let refused = ledgers.reduce(into: Set<String>()) { $0.formUnion($1.refused) }
    #expect(
      acknowledged.subtracting(held).isEmpty, "acknowledged, and lost: \(acknowledged.subtracting(held).sorted())")
    #expect(refused.isDisjoint(with: held), "said not to be applied, and there: \(refused.intersection(held).sorted())")
    #expect(ledgers.flatMap(\.complaints).isEmpty)
    // Each case occurred, and where it should.
    #expect(acknowledged.count > 50 && !refused.isEmpty && hasLostAnswers && leaders.count > 1)
    let codes = ledgers.reduce(into: [String: Set<String>]()) { all, ledger in all.merge(ledger.codes) { $0.union($1) }
    }
    #expect(codes.contains { $0.key.hasSuffix("-closures") && $0.value.contains("unavailable") }, "\(codes)")
    for member in members { try await member.kill() }
  }
}
