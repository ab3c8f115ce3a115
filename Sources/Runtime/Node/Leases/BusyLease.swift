internal import Synchronization
package import TernEngine
internal import TernQuorum
internal import TernReplication

/// Keeps snapshot reads working while a long transaction or script holds the leader's lock (rule 16).
///
/// The leader commits nothing during that time, so its published snapshots stay valid as long as its lease does. To
/// renew the lease, a thread that never takes the node's lock sends this request to each follower:
///
///     REPLCONF TERN-LEASE history epoch committed required questions     ◀─ [member, questions]
///
/// The reply grants a lease. It also says how many *questions* (requests for the commit offset) the follower has sent
/// so far. The next request repeats that count along with the commit offset, and so answers those questions.
///
/// The mutex `state` guards the grants. Times are milliseconds of `NodeCore.steadyTime`.
package final class BusyLease: Sendable {
  /// A copy of the leader's state, made at the last event that it handled under its lock.
  struct Standing {
    let history: ReplicationID
    let epoch: UInt64
    let membership: QuorumMembership
    let committed: Int64
    let required: Int64
    let leaseEnd: Int64
    /// How long the leader may rely on a follower's grant, counted from the moment when it sent the request.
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
    /// A counter that is incremented whenever the epoch or the membership changes, so that replies to older requests
    /// are ignored.
    var term: Int = 0
    /// For each voter, the time at which the leader sent the latest request that this voter granted.
    var grants: [MemberName: Int64] = [:]
  }

  private let state: Mutex<State> = Mutex(State())
  private let renewedEnd: Atomic<Int64> = Atomic(.min)

  /// The end of the lease that these requests have renewed. No other member can become the leader before this time.
  var end: Int64 { renewedEnd.load(ordering: .acquiring) }

  /// Stores the leader's latest state. Call this before a reply or a message reveals that the state has changed.
  ///
  /// - Parameter new: the leader's state, or nil if this member does not lead
  func post(_ new: Standing?) {
    state.withLock { state in
      let hasNewEpoch: Bool = new?.epoch != state.standing?.epoch
      let hasNewMembers: Bool = new?.membership.version != state.standing?.membership.version
      if hasNewEpoch || hasNewMembers {
        state = State(term: state.term + 1)
        renewedEnd.store(.min, ordering: .releasing)
      }
      state.standing = new
    }
  }

  /// The time from which renewal requests must be sent, unless the node handles another event first. Requests begin
  /// when about half of the lease is left. A responsive leader never gets there, because its heartbeats renew the lease
  /// while two thirds are left.
  package var dueTime: Int64 { state.withLock { Self.dueTime(of: $0.standing) } }

  private static func dueTime(of standing: Standing?) -> Int64 {
    guard let standing, standing.leaseEnd < .max else { return .max }
    return max(
      max(standing.leaseEnd, standing.time) - standing.leaseMilliseconds / 2,
      standing.time + standing.leaseMilliseconds / 8)
  }

  /// Returns the request to send to a follower, or nil if no renewal is due.
  ///
  /// - Parameter questions: the count of questions in the follower's last reply on the same connection, which must have
  ///   arrived before `now`. Pass 0 if there has been no reply.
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

  /// Takes a follower's reply, and extends the lease if a quorum has granted it. Returns how many questions the
  /// follower has sent so far, or nil if it refused the request.
  package func take(_ reply: RESPValue, to request: Request) -> Int64? {
    guard let fields: [RESPValue] = reply.elements, fields.count >= 2, let member: MemberName = fields[0].text else {
      return nil
    }
    state.withLock { state in
      guard state.term == request.term else { return }
      guard let standing: Standing = state.standing, standing.membership.names.contains(member) else { return }
      state.grants[member] = max(state.grants[member] ?? .min, request.time)
      // The leader counts towards the quorum, so it needs grants from `copies - 1` followers. The lease starts at the
      // oldest of the newest `copies - 1` grants.
      let newestFirst: [Int64] = state.grants.values.sorted(by: >)
      guard let time: Int64 = newestFirst.dropFirst(max(0, standing.membership.copies - 2)).first else { return }
      renewedEnd.store(time + standing.leaseMilliseconds, ordering: .releasing)
    }
    return fields[1].integerValue
  }
}
