internal import TernLua

/// A read-only script that has been running for some milliseconds. It was abandoned, which has no visible effect, and
/// starts again in another thread, on a snapshot of the same state. Only its client waits.
package struct LongRead: Sendable {
  package enum Outcome: Sendable {
    /// In the client's protocol version.
    case reply([UInt8])
    /// The script has called a command that needs more than data, or has changed a variable of its library. It must run
    /// in the node.
    case needsNode
  }

  package let sessionID: Int64
  /// As the client sent them.
  let arguments: [[UInt8]]
  /// The text of the script, or of the function's library.
  let source: [UInt8]
  package let isFunction: Bool
  let database: Int
  let isRESP3: Bool
  let isStale: Bool
  let startedAt: Int64
  let settings: ScriptSettings
  let carriedState: LuaCarriedState?
  /// Must be released after the read.
  package let snapshot: Snapshot
  let context: SnapshotContext
  package let stopRequest = ScriptStopRequest()
  let tally: Tally

  /// The read's accesses, for the node's statistics and for eviction. Only `run` writes it.
  final class Tally: @unchecked Sendable {
    /// More keys are not marked as used, since that happens under the node's lock.
    static let keysMax: Int = 1000
    let replyBytesMax: Int
    var hits: Int64 = 0
    var misses: Int64 = 0
    var keys: [(database: Int, name: [UInt8])] = []
    /// The size at which the reply was given up.
    var excessBytes: Int?

    init(replyBytesMax: Int) { self.replyBytesMax = replyBytesMax }

    func note(_ call: Call) {
      guard keys.count < Self.keysMax else { return }
      let references = KeyReference.find(call.command.pointee.spec, call.arguments, call.count).prefix(
        Self.keysMax - keys.count)
      for reference in references { keys.append((call.session.databaseIndex, call.bytes(reference.index))) }
    }
  }

  /// Call this once, in any thread.
  package func run(_ table: CommandTable, monotonicNanoseconds: @escaping @Sendable () -> Int64) -> Outcome {
    let engine = Engine(viewing: snapshot, context, table: table, monotonicNanoseconds: monotonicNanoseconds)
    let scripting = engine.scripting
    scripting.settings = settings
    scripting.settings.blockingMillisecondsMax = nil
    scripting.stopRequest = stopRequest
    if isStale { engine.gates.insert(.stale) }
    scripting.replaceLibraries(isFunction ? [source] : [])
    if let scripts = try? scripting.open(engine) {
      // Makes the script available to EVALSHA.
      if !isFunction { _ = source.withUnsafeBytes { try? scripts.script(text: $0, isLoaded: true) } }
      if let carriedState { scripts.lua.carriedState = carriedState }
    }
    let session = engine.openSession(address: "", localAddress: "")
    session.gates = []
    session.databaseIndex = database
    session.reply.isRESP3 = isRESP3
    session.reply.cutsOff = { [tally] bytes in
      if bytes > tally.replyBytesMax { tally.excessBytes = bytes }
      return tally.excessBytes != nil
    }
    scripting.onCommand = tally.note
    engine.execute(session, arguments)
    (tally.hits, tally.misses) = (engine.keyspaceHits, engine.keyspaceMisses)
    let hasChangedState: Bool =
      isFunction && scripting.scripts?.libraries.library(ofFunction: arguments[1])?.state?.isUnchanged == false
    return scripting.needsNode || hasChangedState ? .needsNode : .reply(Array(session.reply.bytes))
  }

  /// The entry for FUNCTION STATS.
  func describe(to reply: ReplyBuffer, _ engine: Engine) {
    reply.map(3)
    reply.bulk("name")
    reply.bulk(arguments[1])
    reply.bulk("command")
    reply.array(arguments.count)
    for argument in arguments { reply.bulk(argument) }
    reply.bulk("duration_ms")
    reply.integer((engine.monotonicNanoseconds() - startedAt) / 1_000_000)
  }
}

extension Scripts {
  /// Shorter scripts may block other clients.
  static let readMillisecondsMax = 5

  /// Whether the script gives the same answer on a snapshot. A user's keys and the node's gates can only be checked
  /// here, and a function would find the variables of a library that was just loaded.
  func mayLeave(_ run: ScriptRun) -> Bool {
    let session = run.call.session
    guard run.isReadOnly, !run.staysHere, !mustStay, engine.scripting.onLongRead != nil,
      engine.hostTransaction.depth == 1,
      session.driver != nil, session.gates.isDisjoint(with: [.tracking, .inMulti, .restricted]),
      engine.gates.isDisjoint(with: [.monitors, .moved]), engine.dataRefusal(.readonly, session) == nil
    else { return false }
    guard run.isFunction, libraries.library(ofFunction: run.call[1].buffer)?.state?.isUnchanged != true else {
      return true
    }
    self.run?.staysHere = true
    return false
  }

  /// Ends a run that did not complete: restarts the script on a snapshot if it was abandoned for that, and throws its
  /// error otherwise. If another node forwarded the script, the error also says whether the script has changed data.
  @inline(never)
  func settle(_ error: CommandError, _ call: Call, changesBefore: Int64) throws(CommandError) {
    guard isLeaving else {
      throw call.session.referral.tellsScriptWrites && engine.dirty != changesBefore ? error.withWrittenMark : error
    }
    isLeaving = false
    // Its reads will be counted again.
    if let beforeRead { (hot.pointee.hits, hot.pointee.misses) = (beforeRead.hits, beforeRead.misses) }
    engine.readBeside(call, source(of: call), beforeRead?.state)
  }
}

extension Scripting {
  /// All `commands`, so that names, arities and flags are the same. Those that need more than data end the run.
  package static func snapshotCommands(_ commands: [CommandSpec]) -> [CommandSpec] {
    var known: [String: CommandSpec] = [:]
    for spec in Engine.snapshotCommands(commands) { known["\(spec.name)"] = spec }
    for spec in EngineCommands.all where ["ECHO", "PING", "SELECT", "TIME"].contains("\(spec.name)") {
      known["\(spec.name)"] = spec
    }
    return commands.map { spec in
      if spec.flags.contains(.runsScript) { return spec }
      var changed = spec
      let own = known["\(spec.name)"]
      changed.handler = own?.handler ?? giveUp
      changed.subcommands = spec.subcommands.map { sub in
        var changed = sub
        changed.handler = own?.subcommands.first { "\($0.name)" == "\(sub.name)" }?.handler ?? giveUp
        return changed
      }
      return changed
    }
  }

  private static let giveUp: CommandSpec.Handler = { call throws(CommandError) in
    call.engine.scripting.needsNode = true
    call.engine.scripting.scripts?.stop("")
  }

  package func stopLongReads(of session: Session? = nil) {
    for read in longReads where session == nil || read.sessionID == session?.id { read.stopRequest.reason = .killed }
  }
}

extension Engine {
  fileprivate func readBeside(_ call: Call, _ source: [UInt8], _ carriedState: LuaCarriedState?) {
    let read = LongRead(
      sessionID: call.session.id, arguments: call.copiedArguments, source: source,
      isFunction: call.command.pointee.fullName.hasPrefix("fcall"), database: call.session.databaseIndex,
      isRESP3: call.reply.isRESP3,
      isStale: gates.contains(.stale), startedAt: monotonicNanoseconds(), settings: scripting.settings,
      carriedState: carriedState,
      snapshot: takeSnapshot(), context: snapshotContext,
      tally: LongRead.Tally(replyBytesMax: delegate?.replyBytesMax(of: call.session) ?? .max - 1))
    block(call.session, .host("script"))
    scripting.longReads.append(read)
    scripting.onLongRead?(read)
  }

  private func adopt(_ tally: LongRead.Tally, of session: Session) {
    let (hits, misses): (Int64, Int64) = (hot.pointee.hits, hot.pointee.misses)
    for (index, name) in tally.keys where !session.gates.contains(.noTouch) {
      name.withUnsafeBytes { _ = database(index).find(database(index).key($0)) }
    }
    (hot.pointee.hits, hot.pointee.misses) = (hits &+ tally.hits, misses &+ tally.misses)
    // A key may have expired meanwhile.
    endUnit()
  }

  /// Replies to the client of a completed read, if it is still connected.
  package func complete(_ read: LongRead, _ outcome: LongRead.Outcome) {
    scripting.longReads.removeAll { $0.stopRequest === read.stopRequest }
    release(read.snapshot)
    guard let session = sessions[read.sessionID], case .host("script")? = session.blocked else { return }
    switch outcome {
    case .reply(let bytes):
      adopt(read.tally, of: session)
      if let excess: Int = read.tally.excessBytes {
        if delegate?.cutsOff(session, replyOf: excess) != true { kill(session) }
      } else if bytes.first == UInt8(ascii: "-") {
        let error = CommandError(bytes: Array(bytes.dropFirst().dropLast(2)), isCounted: true)
        statistics.noteError(error.code)
        unblock(session) { $0.error(error) }
      } else {
        unblock(session) { $0.raw(bytes) }
      }
    case .needsNode:
      session.gates.remove(.blocked)
      session.blocked = nil
      session.unfinished = nil
      scripting.scripts?.mustStay = true
      execute(session, read.arguments)
      scripting.scripts?.mustStay = false
      sessions.touch(session)
      if !session.gates.contains(.blocked) { sessions.resumed.append(session) }
    }
  }
}
