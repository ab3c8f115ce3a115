package import TernEngine

/// A request from the program that embeds a follower to the leader. It travels through the relay like the commands of
/// the follower's network clients. Use it only under the node's lock.
package final class ProgramCall: @unchecked Sendable {
  package enum Request: Sendable {
    /// Runs commands on the leader.
    case commands(ForwardedCommands)
    /// Completes when this node has every write that was acknowledged more than `behind` milliseconds before the call.
    case catchUp(behind: Int64)
    /// Completes when the log is committed up to this position, so that no failover can undo the data.
    case commit(HistoryPosition)
  }

  /// The result of a call. On success, it has the replies to the call's commands, encoded in RESP3.
  package typealias Outcome = Result<[UInt8], LeaderLinkFailure>

  let request: Request
  fileprivate let timeoutMilliseconds: Int64
  fileprivate let completion: (Outcome) -> Void
  /// When the call times out, in milliseconds of the steady clock.
  fileprivate var deadline: Int64 = .max
  /// The session that represents the call in the relay. It is nil before the call begins and after it ends.
  fileprivate(set) var session: Session?

  /// - Parameter completion: Called exactly once, under the node's lock.
  package init(_ request: Request, withinMilliseconds milliseconds: Int64, _ completion: @escaping (Outcome) -> Void) {
    self.request = request
    self.timeoutMilliseconds = milliseconds
    self.completion = completion
  }

  package var isUnderWay: Bool { session != nil }

  /// Parses the reply bytes of a successful outcome. A failure is passed through unchanged.
  package static func replies(in outcome: Outcome) -> Result<[RESPValue], LeaderLinkFailure> {
    outcome.flatMap { bytes in
      var parser: RESPReplyParser = RESPReplyParser(limits: .trusted)
      parser.append(bytes)
      var replies: [RESPValue] = []
      do {
        while let reply: RESPValue = try parser.next() { replies.append(reply) }
      } catch {
        return .failure(.lost("the leader's reply is malformed: \(error)"))
      }
      return .success(replies)
    }
  }
}

/// The program's calls that are in progress on a follower. The node's lock guards them.
///
/// Each call gets a `Session`, so that the relay can treat it like a client. These sessions are not registered with the
/// engine.
final class ProgramCalls: NodePart {
  /// The maximum number of sessions that are kept for later calls. Reusing a session saves work, because the leader
  /// keeps a session of its own for each session of the follower.
  private static let idleSessionsMax: Int = 1024
  /// A session whose replies were longer than this is not reused, so that its large buffer is freed.
  private static let keptBytesMax: Int = 16 << 10

  /// The calls in progress, by the ID of their session.
  private var calls: [Int64: ProgramCall] = [:]
  private var idleSessions: [Session] = []
  /// The ID of the most recently created session. IDs start high enough never to collide with those of network clients.
  private var lastSessionID: Int64 = 1 << 62
  private var earliestDeadline: Int64 = .max
  /// A time of the steady clock, in milliseconds. This node has every write that was acknowledged before that time.
  var freshAt: Int64?

  var isEmpty: Bool { calls.isEmpty }
  var all: [ProgramCall] { calls.sorted { $0.key < $1.key }.map(\.value) }
  /// A time of the steady clock before which no call times out, or nil if there are no calls.
  var nextDeadline: Int64? { calls.isEmpty ? nil : earliestDeadline }

  func open(_ call: ProgramCall) -> Session {
    let session: Session = idleSessions.popLast() ?? makeSession()
    let deferral: Deferral = Deferral()
    deferral.kind = .read
    if case .commands(let commands) = call.request {
      deferral.kind = .forward
      deferral.run = commands.bytes
      deferral.count = commands.count
      deferral.writes = commands.hasEffects
      deferral.needsDisk = commands.durability == .disk
      session.isAsynchronous = commands.durability == .asynchronous
      session.databaseIndex = commands.database
    }
    session.deferral = deferral
    call.session = session
    call.deadline = steadyTime + min(call.timeoutMilliseconds, .max / 2)
    earliestDeadline = calls.isEmpty ? call.deadline : min(earliestDeadline, call.deadline)
    calls[session.id] = call
    return session
  }

  private func makeSession() -> Session {
    lastSessionID += 1
    let session: Session = Session(id: lastSessionID, address: "", localAddress: "", now: 0)
    session.gates = [.program]
    session.reply.isRESP3 = true
    return session
  }

  /// Ends the session's call, and calls its completion.
  ///
  /// - Returns: Whether the session is kept for another call. The session of a failed call is never kept, because one
  ///   of the relay's queues may still refer to it.
  func end(_ session: Session, failure: LeaderLinkFailure?) -> Bool {
    guard let call: ProgramCall = calls.removeValue(forKey: session.id) else { return false }
    let replies: [UInt8] = Array(session.reply.bytes)
    let isKept: Bool = failure == nil && idleSessions.count < Self.idleSessionsMax && replies.count <= Self.keptBytesMax
    call.session = nil
    session.deferral = nil
    session.reply.removeAll()
    if isKept { idleSessions.append(session) }
    call.completion(failure.map { .failure($0) } ?? .success(replies))
    return isKept
  }

  /// Returns the calls whose deadline has passed. The caller must end each of them.
  func takeOverdue() -> [ProgramCall] {
    guard !calls.isEmpty else { return [] }
    let clock: Int64 = steadyTime
    guard clock >= earliestDeadline else { return [] }
    earliestDeadline = calls.values.lazy.map(\.deadline).filter { $0 > clock }.min() ?? .max
    return calls.filter { $0.value.deadline <= clock }.sorted { $0.key < $1.key }.map(\.value)
  }
}
