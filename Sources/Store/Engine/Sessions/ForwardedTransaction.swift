/// The transaction of a follower's client, on its way to the leader.
///
/// Commands about the connection or the member stay behind. They run when the leader has executed the others, and their
/// replies are inserted at their original positions in the reply to EXEC. They touch no data, so the transaction is
/// still atomic.
///
/// The follower queues the commands itself, and answers QUEUED. If the leader then refuses to queue a command, EXEC
/// fails with the leader's reason, such as OOM, and nothing is applied. Commands that list users are among those that
/// stay behind.
package struct ForwardedTransaction {
  private enum Destination {
    case leader
    case here
    /// It changes how the following commands run, so the leader needs it, too.
    case both
    /// A script after SCRIPT DEBUG.
    case nowhere
  }

  private static let modes: Set<String> = ["hello", "client|no-touch", "client|force-records", "client|durability"]
  private static let genericAbort: [UInt8] = Array("-EXECABORT Transaction discarded because of previous".utf8)

  /// By position in the queue. All other commands run on the leader.
  private var destinations: [Int: Destination] = [:]
  /// The first command that the leader has refused to queue had this error. The client has got QUEUED for it.
  private var refusal: [UInt8]?
  /// The number of replies that precede that of EXEC.
  package private(set) var skips: Int = 1
  /// A command that stays behind may turn on the tracking of keys.
  package private(set) var changesTracking: Bool = false

  /// - Parameter bytes: gets the leader's commands, from MULTI to EXEC
  package init(of session: Session, _ engine: Engine, into bytes: inout [UInt8]) {
    var expectsDebugger: Bool = session.gates.contains(.expectsDebugger)
    bytes += RESPCommand.encode("MULTI")
    for (index, item) in session.transaction.queued.enumerated() {
      item.withCall(of: engine, session) { call in
        let destination: Destination = Self.destination(of: call, &expectsDebugger)
        if destination != .leader { destinations[index] = destination }
        if destination == .here, ["client|tracking", "client|caching"].contains(call.command.pointee.fullName) {
          changesTracking = true
        }
        guard destination == .leader || destination == .both else { return }
        skips += 1
        Self.encode(call, into: &bytes)
      }
    }
    bytes += RESPCommand.encode("EXEC")
  }

  /// Leaves out passwords. The leader refuses a login anyway.
  private static func encode(_ call: Call, into bytes: inout [UInt8]) {
    if call.changesSharedUsers {
      RESPCommand.encode(
        UserRouting.hashingPasswords((0..<call.count).map { call.bytes($0) }, of: call.command), into: &bytes)
    } else if call.command.pointee.flags.contains(.noAuth), isInseparable(call) {
      bytes += RESPCommand.encode("AUTH", "(redacted)")
    } else {
      Routing.encode(call.arguments, call.count, into: &bytes)
    }
  }

  private static func destination(of call: Call, _ expectsDebugger: inout Bool) -> Destination {
    let flags: CommandFlags = call.command.pointee.flags
    if flags.contains(.runsScript), exchange(&expectsDebugger, with: false) { return .nowhere }
    if !flags.isDisjoint(with: [.touchesData, .runsScript, .mayReplicate]) || isInseparable(call) { return .leader }
    if setsMode(call) { return .both }
    if call.command.pointee.fullName == "script|debug" {
      expectsDebugger = call.is(2, "YES") || call.is(2, "SYNC") || expectsDebugger && !call.is(2, "NO")
    }
    return call.engine.routing.refusal(ofForwarded: call) == nil ? .leader : .here
  }

  static func setsMode(_ call: Call) -> Bool { modes.contains(call.command.pointee.fullName) && !isInseparable(call) }

  /// Whether running it later would be wrong: commands would have the previous user's rights, or a subscriber would
  /// miss messages. The leader refuses it, which aborts the transaction.
  static func isInseparable(_ call: Call) -> Bool {
    switch call.command.pointee.fullName {
    case "auth", "subscribe", "psubscribe", "ssubscribe": true
    case "hello": (1..<call.count).contains { call.is($0, "AUTH") }
    default: false
    }
  }

  /// Takes the reply to MULTI or to a queued command.
  package mutating func noteQueuing(_ reply: UnsafeRawBufferPointer) {
    guard refusal == nil, reply.first == UInt8(ascii: "-") else { return }
    refusal = Array(reply.dropFirst(reply.starts(with: "-ERR ".utf8) ? 5 : 1))
  }

  /// Answers the client's EXEC, given the leader's reply.
  package func finish(_ reply: UnsafeRawBufferPointer, for session: Session, _ engine: Engine) {
    let isSkipped: Bool = session.deferral?.isMuted == true
    if isSkipped { session.reply.isMuted = true }
    session.gates.remove(.blocked)
    defer { engine.endCommandOfSkippedReply(session, wasSkipped: isSkipped) }
    if let refusal, reply.starts(with: Self.genericAbort) {
      return session.reply.raw(Array("-EXECABORT Transaction discarded because of: ".utf8) + refusal)
    }
    guard !destinations.isEmpty, reply.first == UInt8(ascii: "*"), !reply.starts(with: "*-".utf8),
      let newline: Int = reply.firstIndex(of: 10),
      !session.gates.contains(.closing)
    else { return session.reply.raw(reply) }
    merge(UnsafeRawBufferPointer(rebasing: reply[(newline + 1)...]), for: session, engine)
    if session.gates.contains(.closing) { engine.sessions.killed.append(session) }
  }

  private func merge(_ replies: UnsafeRawBufferPointer, for session: Session, _ engine: Engine) {
    let queued: [Transaction.Queued] = session.transaction.queued
    engine.abandonTransaction(session)
    _ = session.beginAnswer()
    session.reply.array(queued.count)
    engine.hostTransaction.depth += 1
    var start: Int = 0
    for (index, item) in queued.enumerated() {
      let destination: Destination = destinations[index] ?? .leader
      let end: Int =
        destination == .leader || destination == .both ? ReplyScan.end(of: replies, from: start) ?? start : start
      switch destination {
      case .leader: session.reply.raw(UnsafeRawBufferPointer(rebasing: replies[start..<end]))
      case .here, .both: item.withCall(of: engine, session, engine.performQueued)
      case .nowhere: item.withCall(of: engine, session, engine.routing.refuseDebugged)
      }
      start = end
    }
    engine.hostTransaction.depth -= 1
    engine.tracking.tracker = nil
    session.endAnswer()
    engine.endUnit()
  }
}
