internal import TernEngine
internal import TernNode
import TernQuorum
internal import TernReplication

/// The scenario in which members' data are changed outside the log, while clients read and write.
extension Operations {
  private static let key: String = "balance"
  /// The regular comparison comes once a minute. This makes it come sooner.
  private static let checkIntervalSeconds: String = "2"

  func damageData() throws(Failure) {
    let leader: SimulatedNode = try found(instances: 4)
    for node in running { _ = ask(node, "CONFIG", "SET", "tern-check-interval", Self.checkIntervalSeconds) }
    _ = ask(leader, "SET", Self.key, "100")
    // Data that a member has copied from the leader count as independent only after a comparison has confirmed them.
    try require(.digest, "a copy is not confirmed", within: 20_000) {
      running.allSatisfy { $0.core?.quorum?.machine?.promise.standing.isCopy == false }
    }
    startWorkload()
    let followers: [SimulatedNode] = shuffled(voters.filter { $0 !== leader })
    let standbys: [SimulatedNode] = running.filter { node in !voters.contains { $0 === node } }
    switch draw(0...3) {
    case 0: try expectReplacement(of: Array(followers.prefix(1)))
    case 1: try expectReplacement(of: standbys)
    case 2:
      try expectDispute(afterDamaging: followers, verdict: "AT RISK")
      for follower in followers.prefix(1) { _ = ask(follower, "TERN", "DISCARD") }
    default:
      try expectDispute(afterDamaging: [leader], verdict: "DOWN")
      _ = ask(leader, "TERN", "HANDOVER")
    }
    try require(.convergence, "the alarm does not end", within: 60_000) { running.allSatisfy { alarm(of: $0) == nil } }
    guard running.allSatisfy(hasRightValue) else { throw Failure(kind: .digest, text: "the wrong value has survived") }
    try conclude()
  }

  private func expectReplacement(of nodes: [SimulatedNode]) throws(Failure) {
    try damageAndAwaitAlarm(nodes)
    try require(.digest, "a member that differs keeps its data", within: 20_000) { nodes.allSatisfy(hasRightValue) }
  }

  private func expectDispute(afterDamaging nodes: [SimulatedNode], verdict: String) throws(Failure) {
    let syncsBefore: [Int?] = running.map { $0.core?.syncs.latest?.number }
    try damageAndAwaitAlarm(nodes)
    world.run(for: 5000)
    guard running.map({ $0.core?.syncs.latest?.number }) == syncsBefore else {
      throw Failure(kind: .digest, text: "data were replaced, although no majority agrees with the leader")
    }
    guard running.allSatisfy({ ask($0, "TERN", "DOCTOR")?.hasPrefix(verdict) == true }) else {
      throw Failure(kind: .digest, text: "a doctor does not say \(verdict), although the members differ")
    }
  }

  private func damageAndAwaitAlarm(_ nodes: [SimulatedNode]) throws(Failure) {
    let kind: Int64 = draw(0...2)
    for node in nodes {
      switch kind {
      case 0: node.damage(by: "DEL", Self.key)
      case 1: node.damage(by: "SET", Self.key, "900")
      default: node.damage(by: "PEXPIREAT", Self.key, "4102444800000")
      }
    }
    try require(.digest, "not every member names the damaged key", within: 20_000) {
      running.allSatisfy { alarm(of: $0)?.contains("'\(Self.key)'") == true }
    }
  }

  private func alarm(of node: SimulatedNode) -> String? { node.core?.quorum?.comparison.findings.alarm }

  private func hasRightValue(_ node: SimulatedNode) -> Bool {
    guard let database: Database = node.core?.engine.database(0) else { return false }
    guard let entry: Entry = Array(Self.key.utf8).withUnsafeBytes({ database.peek(database.key($0)) }) else {
      return false
    }
    return !entry.hasExpiry && entry.withStringBytes { $0.elementsEqual("100".utf8) }
  }
}
