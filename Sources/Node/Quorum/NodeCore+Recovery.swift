package import TernEngine
import TernQuorum
internal import TernReplication

/// `TERN RECOVER`: one member continues the cluster alone, after the majority is lost for good.
extension NodeCore {
  /// The other members may have held elections that this one has missed. Its epoch must be above them all.
  private static let recoveryEpochs: UInt64 = 1_000_000

  /// What a recovery on this member would keep, and what it may lose.
  package func recoveryReport() throws(CommandError) -> [String] {
    guard let quorum, let machine = quorum.machine else { throw QuorumCommands.asynchronous }
    guard quorum.isReady, !shutdown.isUnderWay else { throw CommandError("LOADING this member is starting or stopping") }
    guard machine.isMember || configuration.discovers else { throw CommandError("ERR this node is not a member") }
    guard !machine.holdsLease(now: steadyTime), !upstream.isConnected else {
      throw CommandError("ERR this member leads a quorum or follows a leader, so there is nothing to recover from here")
    }
    let others: String = machine.membership.names.filter { $0 != quorum.configuration.own }.joined(separator: " ")
    let keys: Int = (0..<engine.databaseCount).reduce(0) { $0 + engine.database($1).count }
    var lines: [String] = [
      "This member has \(keys) keys, up to offset \(machine.logEnd) of epoch \(machine.historyEpoch).",
      "Writes that only the other members have (\(others)) will be lost, even if they were acknowledged.",
    ]
    if let owed = machine.promise.owed {
      lines.append(
        "This member is empty or has lost data itself: it may have had up to offset \(owed.offset) of epoch \(owed.historyEpoch).")
    } else if !machine.isTrusted {
      lines.append("This member may have lost its last writes in a crash.")
    }
    return lines + [
      "If several members are left, use the one with the highest epoch and then the highest offset, and stop the others.",
      "TERN RECOVER FORCE makes this member the leader and the only member.",
    ]
  }

  /// - Parameter completion: takes an error, or nil when this member leads; called under the lock
  package func recover(now: Int64, _ completion: @escaping (String?) -> Void) {
    setTime(now)
    do throws(CommandError) { _ = try recoveryReport() } catch { return completion(error.line) }
    guard let quorum, let machine = quorum.machine else { return }
    let request: QuorumRequest = quorum.requests.open(for: .recovery(completion))
    obey { $0.fence(min(machine.promise.epoch + Self.recoveryEpochs, UInt64(Int64.max)), now: steadyTime, request: request) }
    afterEvent()
  }

  /// The fence of a recovery is on disk.
  func leadAlone(_ answer: FenceAnswer, _ completion: @escaping (String?) -> Void) {
    guard let quorum, let epoch = quorum.machine?.promise.epoch else { return }
    // A stand-by may be all that is left.
    if quorum.machine?.isMember == false { quorum.machine?.joinForRecovery() }
    obey { $0.promote(epoch, answer.position, boots: answer.boots, request: 0) }
    guard leads else { return completion("ERR this member could not be promoted; try again") }
    log(.warning, "TERN RECOVER: this member continues the cluster alone. Writes that only the others had are lost.")
    let version: QuorumMembership.Version = .init(epoch: epoch, number: answer.membership.version.number + 1)
    append(QuorumMembership(version: version, names: [quorum.configuration.own], copies: 1), completion)
  }
}
