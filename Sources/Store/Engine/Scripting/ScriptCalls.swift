internal import TernLua

/// redis.call and redis.pcall: converts the arguments of a Lua function to a command, and its reply to a Lua value.
extension Scripts {
  /// - Parameter raises: whether an error ends the script (redis.call) or is returned as a table (redis.pcall)
  func call(_ lua: inout LuaInterpreter, _ a: LuaArguments, raises: Bool) throws(LuaError) -> Int {
    if let refusal = try takeArguments(&lua, a) ?? execute(a.count) {
      if stopReason != nil { throw .stopped }
      return try giveError(&lua, a, refusal.bytes ?? Array(refusal.line.utf8), raises: raises)
    }
    if session.reply.bytes.first == UInt8(ascii: "-") { try stopAfterRefusedRecord() }
    try pauseBehindCommand()
    if session.reply.isCutOff { throw .outOfMemory }
    let reply = session.reply.bytes
    if reply.first == UInt8(ascii: "-") {
      return try giveError(&lua, a, Array(reply.dropFirst().dropLast(2)), raises: raises)
    }
    var reader = ScriptReplyReader(reply)
    return lua.give(a, try reader.value(&lua))
  }

  /// The refused value is still stored. Only a rollback of the whole script removes it, so the script must not catch
  /// the error.
  @inline(never)
  private func stopAfterRefusedRecord() throws(LuaError) {
    guard let refusal: CommandError = engine.derived.checks.scriptRefusal.take() else { return }
    stopReason = Self.reasonToUndo(refusal)
    throw .stopped
  }

  /// The beginning of the error for a script that is undone. The name of the script follows.
  static func reasonToUndo(_ refusal: CommandError) -> String {
    refusal.line + (refusal.line.hasSuffix(".") ? "" : ".") + " All writes are undone in"
  }

  /// Stops a script whose writes no longer fit into the memory. It cannot catch that error.
  @inline(never)
  private func stop(for refusal: CommandError) -> CommandError {
    stopReason = Self.reasonToUndo(refusal)
    return refusal
  }

  /// An error is a table with the field `err`. Another field marks it as counted in INFO.
  @inline(never)
  private func giveError(_ lua: inout LuaInterpreter, _ a: LuaArguments, _ line: [UInt8], raises: Bool) throws(LuaError)
    -> Int
  {
    let table = try lua.makeTable(fieldCount: 2)
    try lua.setField(table, "err", try lua.makeString(line))
    try lua.setField(table, "ignore_error_stats_update", .boolean(true))
    if raises { throw lua.raise(table) }
    return lua.give(a, table)
  }

  /// Prepares a Lua function's arguments for a command. `views` refers to them without a copy, since the interpreter
  /// neither moves nor frees memory before the command ends.
  @inline(__always)
  func takeArguments(_ lua: inout LuaInterpreter, _ a: LuaArguments) throws(LuaError) -> CommandError? {
    if a.count > views.count { makeRoom(forArguments: a.count) }
    return try viewArguments(&lua, a) && a.count > 0 ? nil : try convertArguments(&lua, a)
  }

  /// Returns false unless all are strings or whole numbers.
  @inline(__always)
  private func viewArguments(_ lua: inout LuaInterpreter, _ a: LuaArguments) throws(LuaError) -> Bool {
    guard let first = views.baseAddress else { return false }
    return try first.withMemoryRebound(to: LuaBytes.self, capacity: a.count) { texts throws(LuaError) in
      try lua.texts(a, into: texts)
    }
  }

  /// Converts fractions and very large numbers, and refuses other values.
  @inline(never)
  private func convertArguments(_ lua: inout LuaInterpreter, _ a: LuaArguments) throws(LuaError) -> CommandError? {
    guard a.count > 0 else { return refuse("ERR Please specify at least one argument for this redis lib call") }
    for i in 0..<a.count where !a[i].isText {
      guard let number = a[i].asNumber else {
        return refuse("ERR Lua redis lib command arguments must be strings or integers")
      }
      // `viewArguments` converts integers.
      if Int64(exactly: number) != nil { continue }
      let text: Result<LuaValue, LuaError> = DoubleText.with(number) { bytes in
        Result { () throws(LuaError) in try lua.makeString(bytes) }
      }
      a.replace(i, try text.get())
    }
    _ = try viewArguments(&lua, a)
    return nil
  }

  /// Executes the command in `views`. If it could be called, its reply is then in the session's buffer.
  private func execute(_ count: Int) -> CommandError? {
    Unmanaged.passUnretained(engine)._withUnsafeGuaranteedRef { execute(count, $0, session) }
  }

  /// The engine and the session are parameters, since each use of the properties would need reference counting.
  private func execute(_ count: Int, _ engine: Engine, _ session: Session) -> CommandError? {
    guard let arguments = views.baseAddress.map({ UnsafePointer($0) }), let run,
      let record = knownCommands.find(arguments, count, engine)
    else {
      return refuse("ERR Unknown Redis command called from script")
    }
    let arity = record.pointee.arity
    guard arity > 0 ? count == arity : count >= -arity else {
      return reject(record, CommandError("ERR Wrong number of args calling Redis command from script"))
    }
    let flags = record.pointee.flags
    if !flags.isDisjoint(with: run.doubtful) || !hot.pointee.gates.isEmpty, let refusal = refusal(flags) {
      return reject(record, refusal)
    }
    let call = Call(
      engine: engine, session: session, command: record, arguments: arguments, count: count,
      firstHash: count > 1 ? engine.hash(arguments[1].bytes, arguments[1].count) : 0, reply: session.reply)
    let own = session.hot
    if own.pointee.gates.contains(.restricted), own.pointee.rights.map({ !$0.allow(record, arguments, count) }) ?? true,
      let refusal = accessRefusal(call)
    {
      return reject(record, refusal)
    }
    if flags.contains(.write) {
      if run.hasWritten, let refusal = GrowthGuard(engine).processMemoryError, !run.isReplayed {
        return stop(for: refusal)
      }
      self.run?.hasWritten = true
      engine.willChange(call)
    }
    session.reply.removeAll()
    if run.isLogged, flags.contains(.direct), hot.pointee.gates.isEmpty, own.pointee.gates.isSubset(of: .restricted) {
      own.pointee.commandFlags |= flags.rawValue
      engine.performBriefly(call)
    } else if run.isLogged || engine.settings.offersQuorum {
      // The members of a quorum must have the same data, whatever the script has asked for.
      engine.perform(call)
    } else {
      engine.effects.suspended { engine.perform(call) }
    }
    if run.isTracked {
      engine.scripting.onCommand?(call)
      engine.tracking.rememberKeys(of: call, for: run.call.session)
    }
    return nil
  }

  /// The script's commands have the permissions of its caller.
  @inline(never)
  private func accessRefusal(_ call: Call) -> CommandError? {
    guard let user = session.user, let denial = call.denial else { return nil }
    engine.note(denial, call, user, .lua, client: run?.call.session)
    return CommandError(
      "ERR ACL failure in script: \(denial.error(user, call.command).line.dropFirst("NOPERM ".count))")
  }

  @inline(never)
  private func refuse(_ line: String) -> CommandError { refuse(CommandError(line)) }

  @inline(never)
  private func reject(_ record: UnsafeMutablePointer<CommandRecord>, _ error: CommandError) -> CommandError {
    record.pointee.rejected &+= 1
    return refuse(error)
  }

  private func refuse(_ error: CommandError) -> CommandError {
    engine.statistics.noteError(error.code)
    return error
  }

  /// The first reason, in Redis's order, why the running script may not call a command with these flags; nil if it may.
  @inline(never)
  private func refusal(_ flags: CommandFlags) -> CommandError? {
    // There is only one interpreter, and it is in use, whatever the settings allow.
    if flags.contains(.ofScripting) || flags.contains(.noScript) && !engine.scripting.settings.allowsAllCommands {
      return CommandError("ERR This Redis command is not allowed from script")
    }
    guard let run, session.gates.isDisjoint(with: [.primaryLink, .loader]) else { return nil }
    let gates = engine.gates
    if gates.contains(.stale), !flags.contains(.stale) {
      return CommandError("ERR Can not execute the command on a stale replica")
    }
    if run.isReadOnly, !flags.isDisjoint(with: [.write, .mayReplicate]) {
      return CommandError("ERR Write commands are not allowed from read-only scripts.")
    }
    if gates.isEmpty || run.hasWritten { return nil }
    if gates.contains(.readOnlyReplica), flags.contains(.write) {
      return CommandError("READONLY You can't write against a read only replica.")
    }
    if let refusal: CommandError = engine.dataRefusal(flags, session) { return refusal }
    if let relocation = engine.relocation, !flags.isDisjoint(with: .touchesData) { return relocation.error(slot: 0) }
    guard flags.contains(.write) else { return nil }
    if gates.contains(.diskError) { return CommandError(engine.diskErrorText) }
    if gates.contains(.tooFewReplicas) { return CommandError("NOREPLICAS Not enough good replicas to write.") }
    if gates.contains(.outOfMemory), flags.contains(.denyOOM), !run.flags.contains(.allowOOM) {
      return engine.settings.memory.refusal
    }
    return nil
  }
}

/// Converts numbers to arguments of commands.
enum ScriptNumber {
  /// Integers as digits, and others in the shortest form that reads back as the same number.
  static func text(_ number: Double) -> [UInt8] {
    if let integer = Int64(exactly: number) { return Array(String(integer).utf8) }
    return DoubleText.with(number) { Array($0) }
  }
}

extension Scripting {
  /// The monotonic time that TIME uses in the running script. It is the same for each call; nil if no script is
  /// running.
  func momentOfScript(_ engine: Engine) -> Int64? {
    guard let scripts, let run = scripts.run else { return nil }
    if let moment = run.moment { return moment }
    let moment = engine.monotonicNanoseconds()
    scripts.run?.moment = moment
    return moment
  }
}

extension Call {
  /// The command was called by a script.
  var isOfScript: Bool { engine.scripting.scripts.map { $0.session === session } ?? false }
}
