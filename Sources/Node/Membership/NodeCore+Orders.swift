internal import TernEngine
package import TernMembership
import TernQuorum
internal import TernReplication

/// A change of the cluster that an operator asks for. A member is given by its id or its address.
package enum ClusterOrder: Hashable, Sendable {
  case add(String)
  case remove(String)
  case handOver(to: String?)
}

/// Changes of the members and of the leader, and reports about them.
extension NodeCore {
  /// - Parameter completion: takes an error, or nil when the change is committed; called under the lock
  package func obey(_ order: ClusterOrder, now: Int64, _ completion: @escaping (String?) -> Void) {
    setTime(now)
    obey(order, completion)
    afterEvent()
  }

  func obey(_ order: ClusterOrder, _ completion: @escaping (String?) -> Void) {
    guard let quorum else { return completion(QuorumCommands.asynchronous.line) }
    guard leads else { return completion(engine.settings.notLeaderText) }
    func id(_ text: String) -> MemberName { coordination?.coordinator.member(called: text) ?? text }
    switch order {
    case .add(let text): change(.add(id(text)), of: id(text), completion)
    case .remove(let text) where id(text) == quorum.configuration.own && membersElect:
      // Its successor removes it.
      guard handOver(to: nil, completion) else { return }
      coordination?.coordinator.setBarred(id(text), true)
    case .remove(let text): change(.remove(id(text)), of: id(text), completion)
    case .handOver(let text) where text.map(id) == quorum.configuration.own: completion(nil)
    case .handOver(let text): handOver(to: text.map(id), completion)
    }
  }

  private func change(_ change: QuorumMembership.Change, of name: MemberName, _ completion: @escaping (String?) -> Void) {
    guard let machine = quorum?.machine else { return }
    switch machine.membership(after: change, now: steadyTime) {
    case .failure(let refusal): completion(refusal.text)
    case .success(let membership):
      coordination?.coordinator.setBarred(name, change == .remove(name))
      append(membership, completion)
      coordination?.nextStep = .min
    }
  }

  @discardableResult
  private func handOver(to name: MemberName?, _ completion: @escaping (String?) -> Void) -> Bool {
    let refusal: String? =
      if let coordination { coordination.coordinator.handOver(to: name) } else { "the sentinels hold the elections: use SENTINEL FAILOVER" }
    if let refusal {
      completion("ERR \(refusal)")
      return false
    }
    coordination?.handedOver = completion
    coordination?.nextStep = .min
    return true
  }

  /// Writes the configured members, or the founders, to the log.
  func recordMembers() {
    guard let machine = quorum?.machine, machine.mayChangeMembers else { return }
    var members: QuorumMembership = machine.membership
    members.version = .init(epoch: machine.epoch, number: members.version.number + 1)
    append(members) { _ in }
  }

  /// nil unless the members elect.
  package var clusterReport: ClusterReport? { coordination?.coordinator.report }

  /// For TERN DOCTOR.
  package var diagnosis: [String] {
    let alarms: [String] = [quorum?.alarm, mixedCompany].compactMap { $0.map { "This member: \($0)." } }
    if let report = clusterReport { return report.diagnosis + alarms }
    guard loading == nil, quorum == nil || quorum?.machine != nil else { return ["DOWN: this node is loading its data."] }
    guard let machine = quorum?.machine, !isMixed else {
      let advice: String = "For automatic failover without loss, run three instances with tern-join."
      return ["AT RISK: this node has no quorum, so a failover can lose acknowledged writes.", advice] + alarms
    }
    guard leads else {
      return ["UNKNOWN: sentinels hold the elections here, and only the leader knows the members' state.", engine.settings.notLeaderText]
        + alarms
    }
    let close: Set<MemberName> = machine.followers(now: steadyTime).close
    let missing: [MemberName] = machine.membership.names.filter { $0 != quorum?.configuration.own && !close.contains($0) }
    let margin: Int = machine.membership.names.count - missing.count - machine.membership.copies
    let verdict: String =
      margin < 0
      ? "DOWN: too few members follow." : "\(margin > 0 ? "SAFE" : "AT RISK"): the cluster takes writes, and can lose \(margin) more."
    return [verdict] + missing.map { "\($0) does not follow. Start it again." } + [
      "Sentinels hold the elections. Check them with SENTINEL CKQUORUM."
    ]
  }

  /// Why this node should get no clients, and a deploy should wait for it; nil if it is ready.
  package var unreadiness: String? {
    if loading != nil || quorum?.isReady == false { return "this node is loading its data" }
    if shutdown.phase != .none { return "this node is stopping" }
    if let coordination, coordination.coordinator.membersElect { return coordination.coordinator.unreadiness }
    if engine.gates.contains(.emptyStart) { return engine.settings.emptyStartText }
    return isReplica && !upstream.isConnected ? clusterWait ?? "this node is not connected to its primary" : nil
  }
}
