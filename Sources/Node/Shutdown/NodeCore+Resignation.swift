internal import TernEngine
internal import TernMembership
internal import TernReplication

/// Before a primary shuts down, it asks for a successor. Otherwise the others would first have to detect that it is gone. Where the members
/// elect, a voter also waits until a stand-by has its seat.
extension NodeCore {
  /// How long sentinels have to answer with a FAILOVER or a fence (those of Redis never do), and voters to catch up.
  static let resignationPatience: Int64 = 1000

  /// Returns false if there are no sentinels to ask, or no replicas that could take over.
  func beginResignation(save: Bool?, force: Bool) -> Bool {
    guard failover == nil, loading == nil, configuration.shutdownTimeout > 0 else { return false }
    if membersElect {
      guard let coordinator = coordination?.coordinator, coordinator.awaitsRelief || coordinator.expectsSuccessor else { return false }
      log(.notice, "Handing over to other members before shutting down.")
      coordination?.nextStep = .min
    } else {
      guard !isReplica, downstream.replicas.contains(where: \.isOnline), askForSuccessor() > 0 else { return false }
      log(.notice, "Asking the sentinels for a successor before shutting down.")
    }
    shutdown.saves = save
    shutdown.isForced = force
    shutdown.phase = .resigning(
      until: now + Self.resignationPatience, latest: now + Int64(configuration.shutdownTimeout) * 1000)
    return true
  }

  /// A failover has failed because the replica was not ready in time. Gives the sentinel time for another attempt.
  func prolongResignation() {
    guard case .resigning(let until, let latest) = shutdown.phase else { return }
    shutdown.phase = .resigning(until: max(until, min(now + Self.resignationPatience, latest)), latest: latest)
  }

  /// Publishes `tern-handover,<run id>` to the subscribed sentinels; each one subscribes to every node. The message is not replicated.
  /// Returns the number of sentinels.
  func askForSuccessor() -> Int { notifySentinels("tern-handover,\(process.identity.runID)") }

  /// This node was the primary, and now follows its successor. Sentinels tell clients the new address at once. Otherwise clients would wait
  /// until the sentinels have saved and exchanged their agreement.
  func nameSuccessor(_ successor: ServerAddress) {
    _ = notifySentinels("tern-successor,\(process.identity.runID),\(successor.host),\(successor.port)")
  }

  private func notifySentinels(_ text: String) -> Int {
    let message = Array(text.utf8)
    return message.withUnsafeBytes { message in Array("__sentinel__:hello".utf8).withUnsafeBytes { engine.publish(message, to: $0) } }
  }
}
