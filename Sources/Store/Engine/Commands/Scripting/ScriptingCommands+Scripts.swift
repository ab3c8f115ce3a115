/// EVAL and SCRIPT.
extension ScriptingCommands {
  /// Checks `numkeys`, the second argument.
  @inline(__always)
  static func keyCount(_ call: Call) throws(CommandError) -> Int {
    let word: ArgumentView = call[2]
    if word.count == 1, case let digit = Int(word.bytes.load(as: UInt8.self) &- 48), digit < 10,
      digit <= call.count &- 3
    {
      return digit
    }
    return try otherKeyCount(call)
  }

  @inline(never)
  private static func otherKeyCount(_ call: Call) throws(CommandError) -> Int {
    let count = try call.integer(2)
    if count > Int64(call.count - 3) { throw CommandError("ERR Number of keys can't be greater than number of args") }
    if count < 0 { throw CommandError("ERR Number of keys can't be negative") }
    return Int(count)
  }

  /// MONITOR shows a script before the commands that it calls. `perform` would show it last.
  static func showToMonitors(_ call: Call) {
    if call.engine.gates.contains(.monitors), !call.session.gates.contains(.loader) { call.feedMonitors() }
  }

  static func evaluate(_ call: Call) throws(CommandError) {
    showToMonitors(call)
    let keyCount = try keyCount(call)
    let scripts = try call.engine.scripting.open(call.engine)
    let script = try scripts.script(text: call[1].buffer)
    try scripts.execute(script.code, call, call.engine, keyCount: keyCount)
  }

  static func evaluateStored(_ call: Call) throws(CommandError) {
    // The engine outlives the call, and reference counting would take longer than many scripts.
    if let error = Unmanaged.passUnretained(call.engine)._withUnsafeGuaranteedRef({ evaluateStored(call, $0) }) {
      throw error
    }
  }

  private static func evaluateStored(_ call: Call, _ engine: Engine) -> CommandError? {
    if !engine.gates.isEmpty { showToMonitors(call) }
    // As in Redis, an invalid SHA1 is reported before other errors.
    do throws(CommandError) {
      let keyCount = call[1].count == 40 ? try keyCount(call) : 0
      let (scripts, code) = try engine.scripting.stored(call[1].buffer, engine)
      return scripts._withUnsafeGuaranteedRef { scripts in
        do throws(CommandError) { try scripts.execute(code, call, engine, keyCount: keyCount) } catch { return error }
        return nil
      }
    } catch {
      return error
    }
  }

  static func scriptLoad(_ call: Call) throws(CommandError) {
    let scripts = try call.engine.scripting.open(call.engine)
    call.reply.bulk(try scripts.script(text: call[2].buffer, isLoaded: true).sha1)
  }

  static func scriptExists(_ call: Call) throws(CommandError) {
    call.reply.array(call.count - 2)
    for i in 2..<call.count {
      call.reply.integer((try? call.engine.scripting.script(sha1: call[i].buffer, call.engine)) == nil ? 0 : 1)
    }
  }

  /// SCRIPT SHOW of Valkey returns the text of a script.
  static func scriptShow(_ call: Call) throws(CommandError) {
    call.reply.bulk(try call.engine.scripting.script(sha1: call[2].buffer, call.engine).source)
  }

  static func scriptFlush(_ call: Call) throws(CommandError) {
    try checkFlushMode(call, or: CommandError("ERR SCRIPT FLUSH only support SYNC|ASYNC option"))
    call.engine.scripting.apply(ScriptChange(.flushed), isNews: true)
    call.engine.scripting.known.wasFlushed = call.engine.deferring.leadingEpoch != nil
    call.reply.ok()
  }

  static func checkFlushMode(_ call: Call, or error: CommandError) throws(CommandError) {
    guard call.count == 2 || call.count == 3 && (call.is(2, "SYNC") || call.is(2, "ASYNC")) else { throw error }
  }

  /// SCRIPT KILL and FUNCTION KILL.
  static func kill(_ call: Call) throws(CommandError) {
    try call.engine.scripting.kill(isFunction: call.command.pointee.fullName == "function|kill")
    call.reply.ok()
  }

  /// There is no debugger, so it can only be switched off. `redis-cli --ldb` hides the refusal, and then sends a script
  /// whose writes it expects to be discarded.
  static func scriptDebug(_ call: Call) throws(CommandError) {
    if call.is(2, "NO") {
      call.session.gates.remove(.expectsDebugger)
      return call.reply.ok()
    }
    guard call.is(2, "YES") || call.is(2, "SYNC") else { throw CommandError("ERR Use SCRIPT DEBUG YES/SYNC/NO") }
    call.session.gates.insert(.expectsDebugger)
    throw CommandError("ERR SCRIPT DEBUG is unavailable: this server has no debugger for scripts")
  }

  static func scriptHelp(_ call: Call) throws(CommandError) {
    call.reply.help(
      "SCRIPT",
      [
        ("DEBUG (YES|SYNC|NO)", ["There is no debugger: only NO is accepted."]),
        ("EXISTS <sha1> [<sha1> ...]", ["Which of these scripts the server has."]),
        ("FLUSH [ASYNC|SYNC]", ["Forgets all scripts."]),
        ("KILL", ["Ends the script that runs, and undoes what it has written."]),
        ("LOAD <script>", ["Keeps a script for EVALSHA, until SCRIPT FLUSH."]),
        ("SHOW <sha1>", ["The text of a script."]),
      ])
  }
}
