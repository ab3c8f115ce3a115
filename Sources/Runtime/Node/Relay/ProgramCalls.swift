package import TernEngine

/// A request of a follower's program to its leader. It takes the same way as those of the follower's clients. Used
/// under the node's lock.
package final class ProgramCall: @unchecked Sendable {
  package enum Request: Sendable {
    case commands(ForwardedCommands)
    /// Ends when this node has everything that was acknowledged until this many milliseconds ago.
    case catchUp(behind: Int64)
    /// Ends when no failover can undo the data at this position.
    case commit(HistoryPosition)
  }

  /// The replies of commands, in RESP3.
  package typealias Outcome = Result<[UInt8], LeaderLinkFailure>

  let request: Request
  fileprivate let milliseconds: Int64
  fileprivate let completion: (Outcome) -> Void
  /// By the steady clock.
  fileprivate var deadline: Int64 = .max
  /// nil unless the call is under way.
  fileprivate(set) var session: Session?

  /// - Parameter completion: called once, under the lock
  package init(_ request: Request, withinMilliseconds milliseconds: Int64, _ completion: @escaping (Outcome) -> Void) {
    self.request = request
    self.milliseconds = milliseconds
    self.completion = completion
  }

  package var isUnderWay: Bool { session != nil }

  /// An outcome with its replies parsed.
  package static func replies(in outcome: Outcome) -> Result<[RESPValue], LeaderLinkFailure> {
    outcome.flatMap { bytes in
      var parser: RESPReplyParser = RESPReplyParser(limits: .trusted)
      parser.append(bytes)
      var replies: [RESPValue] = []
      do { while let reply: RESPValue = try parser.next() { replies.append(reply) } } catch {
        return .failure(.lost("the leader's reply is malformed: \(error)"))
      }
      return .success(replies)
    }
  }
}

/// The calls that are under way, each with a session that the engine does not know.
final class ProgramCalls: NodePart {
  /// Sessions are used again, as the leader keeps one of its own for each.
  private static let idleMax: Int = 1024
  private static let keptBytesMax: Int = 16 << 10

  private var calls: [Int64: ProgramCall] = [:]
  private var idle: [Session] = []
  /// Far from the ids of clients.
  private var nextID: Int64 = 1 << 62
  private var earliestDeadline: Int64 = .max
  /// The link of the stream whose leader only relays for clients, as earlier releases do.
  var refusedStream: Int?
  /// This node has everything that was acknowledged before this steady time.
  var freshAt: Int64?

  var isEmpty: Bool { calls.isEmpty }
  /// No call ends earlier.
  var nextDeadline: Int64? { calls.isEmpty ? nil : earliestDeadline }

  func open(_ call: ProgramCall) -> Session {
    let session: Session = idle.popLast() ?? makeSession()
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
    call.deadline = steadyTime + min(call.milliseconds, .max / 2)
    earliestDeadline = calls.isEmpty ? call.deadline : min(earliestDeadline, call.deadline)
    calls[session.id] = call
    return session
  }

  private func makeSession() -> Session {
    nextID += 1
    let session: Session = Session(id: nextID, address: "", localAddress: "", now: 0)
    session.gates = [.program]
    session.reply.isRESP3 = true
    return session
  }

  /// Ends the session's call. Returns whether the session is kept for another one. That needs a success, as it may
  /// still be in a queue otherwise.
  func end(_ session: Session, failure: LeaderLinkFailure?) -> Bool {
    guard let call: ProgramCall = calls.removeValue(forKey: session.id) else { return false }
    let replies: [UInt8] = Array(session.reply.bytes)
    let isKept: Bool = failure == nil && idle.count < Self.idleMax && replies.count <= Self.keptBytesMax
    call.session = nil
    session.deferral = nil
    session.reply.removeAll()
    if isKept { idle.append(session) }
    call.completion(failure.map { .failure($0) } ?? .success(replies))
    return isKept
  }

  /// The caller must end them.
  func takeOverdue() -> [ProgramCall] {
    guard !calls.isEmpty, case let clock = steadyTime, clock >= earliestDeadline else { return [] }
    earliestDeadline = calls.values.lazy.map(\.deadline).filter { $0 > clock }.min() ?? .max
    return calls.filter { $0.value.deadline <= clock }.sorted { $0.key < $1.key }.map(\.value)
  }
}
