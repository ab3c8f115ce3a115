internal import Synchronization
package import TernEngine
internal import TernQuorum
internal import TernReplication

/// Keeps the reads of snapshots going while a long transaction or script holds the leader's lock (rule 16).
///
/// The leader commits nothing meanwhile, and only needs its lease. So a thread that never takes the lock asks each
/// follower:
///
///     REPLCONF TERN-LEASE history epoch committed required questions     ◀─ [member, questions]
///
/// The reply grants a lease, and counts the follower's questions so far. The next request repeats that count, and so
/// answers them. Earlier releases reply with an error. Times are `NodeCore.steadyTime`.
package final class BusyLease: Sendable {
  /// A leader's facts, as of the last event under its lock.
  struct Standing {
    let history: ReplicationID
    let epoch: UInt64
    let membership: QuorumMembership
    let committed: Int64
    let required: Int64
    let leaseEnd: Int64
    /// How long the leader may rely on a grant, from the time of its request.
    let leaseMilliseconds: Int64
    let time: Int64
  }

  package struct Request: Sendable {
    package let bytes: [UInt8]
    fileprivate let term: Int
    fileprivate let time: Int64
  }

  private struct State {
    var standing: Standing?
    /// Changes with the epoch and with the members.
    var term: Int = 0
    /// For each voter, when the latest request that it has granted was sent.
    var grants: [MemberName: Int64] = [:]
  }

  private let state: Mutex<State> = Mutex(State())
  private let renewedEnd: Atomic<Int64> = Atomic(.min)

  /// No other member can lead before this time.
  var end: Int64 { renewedEnd.load(ordering: .acquiring) }

  /// Call this before a reply or a message reveals the change.
  ///
  /// - Parameter new: nil unless the member leads
  func post(_ new: Standing?) {
    state.withLock { state in
      if new?.epoch != state.standing?.epoch || new?.membership.version != state.standing?.membership.version {
        state = State(term: state.term + 1)
        renewedEnd.store(.min, ordering: .releasing)
      }
      state.standing = new
    }
  }

  /// From this time on, requests are due, unless the node has another event first. Its beats leave two thirds of the
  /// lease.
  package var dueTime: Int64 { state.withLock { Self.dueTime(of: $0.standing) } }

  private static func dueTime(of standing: Standing?) -> Int64 {
    guard let standing, standing.leaseEnd < .max else { return .max }
    return max(
      max(standing.leaseEnd, standing.time) - standing.leaseMilliseconds / 2,
      standing.time + standing.leaseMilliseconds / 8)
  }

  /// nil if none is due.
  ///
  /// - Parameter questions: from the last reply on the same connection, which has arrived before `now`; 0 without one
  package func request(answering questions: Int64, now: Int64) -> Request? {
    state.withLock { state in
      guard let standing: Standing = state.standing, now >= Self.dueTime(of: standing) else { return nil }
      let answered: Int64 = now < max(standing.leaseEnd, end) ? questions : 0
      let bytes: [UInt8] = RESPCommand.encode(
        "REPLCONF", "TERN-LEASE", "\(standing.history)", "\(standing.epoch)", "\(standing.committed)",
        "\(standing.required)", "\(answered)"
      )
      return Request(bytes: bytes, term: state.term, time: now)
    }
  }

  /// Returns the follower's count of questions; nil if it has refused.
  package func take(_ reply: RESPValue, to request: Request) -> Int64? {
    guard let fields: [RESPValue] = reply.elements, fields.count >= 2, let member: MemberName = fields[0].text else {
      return nil
    }
    state.withLock { state in
      guard state.term == request.term, let standing: Standing = state.standing,
        standing.membership.names.contains(member)
      else { return }
      state.grants[member] = max(state.grants[member] ?? .min, request.time)
      // The leader itself is one of the copies.
      guard let time: Int64 = state.grants.values.sorted(by: >).dropFirst(max(0, standing.membership.copies - 2)).first
      else { return }
      renewedEnd.store(time + standing.leaseMilliseconds, ordering: .releasing)
    }
    return fields[1].integerValue
  }
}
