internal import TernLua

/// The interpreter, with compiled and running scripts. Created when the first script arrives.
///
/// The interpreter does not know the keyspace. Scripts access it with host functions (`ScriptCalls`, `ScriptLibrary`).
/// These get the interpreter as an argument, and must not use `lua`, which is being modified while a script runs.
final class Scripts {
  unowned(unsafe) let engine: Engine
  /// `engine.hot`, for access without reference counting.
  let hot: UnsafeMutablePointer<Engine.Hot>
  @exclusivity(unchecked) var lua: LuaInterpreter
  /// Executes the commands of scripts, without a connection.
  let session: Session
  /// KEYS and ARGV of the running script.
  private let inputs: (keys: LuaInput, arguments: LuaInput)
  @exclusivity(unchecked) var cache = ScriptCache()
  /// The script or function that runs; nil between scripts.
  @exclusivity(unchecked) var run: ScriptRun?
  /// The memory that the values of the running script may take.
  @exclusivity(unchecked) private var runBytesMax: Int = .max
  /// Why the running script is being stopped.
  @exclusivity(unchecked) var stopReason: String?
  /// Libraries from files or replication that cannot be used here. They are still saved and replicated.
  @exclusivity(unchecked) var unusable: [[UInt8]] = []
  @exclusivity(unchecked) var libraries: LoadedLibraries = LoadedLibraries()
  /// The running script is being abandoned, and will start again on a snapshot.
  @exclusivity(unchecked) var isLeaving = false
  /// The next script must run here, however long it takes.
  @exclusivity(unchecked) var mustStay = false
  /// The state at the start of the last read-only script.
  @exclusivity(unchecked) var beforeRead: (state: LuaCarriedState, hits: Int64, misses: Int64)?
  /// The library that is being loaded.
  @exclusivity(unchecked) var loading: FunctionLibrary?
  /// All globals, which are hidden while a library is loaded.
  private(set) var globals: [(name: String, value: LuaReference)] = []
  /// The value of `redis` while a library is loaded.
  private(set) var loadingLibrary: LuaValue = .nil
  let knownCommands = KnownCommands()
  /// The arguments of redis.call while the command runs. `ArgumentView` and `LuaBytes` have the same layout.
  @exclusivity(unchecked) private(set) var views = UnsafeMutableBufferPointer<ArgumentView>.allocate(capacity: 32)

  init(_ engine: Engine) throws(CommandError) {
    self.engine = engine
    hot = engine.hot
    session = Session(id: 0, address: "lua", localAddress: "", now: engine.now)
    var settings = LuaSettings()
    settings.memoryLimit = engine.scripting.settings.bytesMax
    let (clock, start): (@Sendable () -> Int64, Int64) = (engine.monotonicNanoseconds, engine.monotonicNanoseconds())
    settings.clock = { Double(clock() &- start) / 1e9 }
    do throws(LuaSetupError) {
      lua = try LuaInterpreter.make(settings)
    } catch {
      throw CommandError("ERR scripts cannot run here: \(error)")
    }
    do throws(LuaError) {
      inputs = (try lua.inputName("KEYS"), try lua.inputName("ARGV"))
      try addLibrary()
      loadingLibrary = try makeLoadingLibrary()
      try lua.finishSetup()
      lua.setReadOnly(loadingLibrary, strict: true)
    } catch {
      throw CommandError("ERR scripts cannot run here: no memory for the script libraries")
    }
    // A command's reply becomes a value of the script, so it has the same limit.
    session.reply.cutsOff = { [unowned self] bytes in bytes > runBytesMax }
    lua.onPause = { [unowned self] in pause() }
    let all = lua.global("_G")
    var position: UInt32 = 0
    while let pair = lua.next(all, after: position) {
      globals.append((lua.text(pair.key), lua.keep(pair.value)))
      position = pair.position
    }
  }

  deinit {
    views.deallocate()
    knownCommands.destroy()
  }

  @inline(never)
  func makeRoom(forArguments count: Int) {
    views.deallocate()
    views = .allocate(capacity: count * 2)
  }

  // MARK: scripts

  /// The script with this text, compiled at its first use.
  func script(text: UnsafeRawBufferPointer, isLoaded: Bool = false) throws(CommandError) -> Script {
    let hash = engine.hash(text.baseAddress ?? emptyBytes, text.count)
    if let known = cache.find(text: text, hash: hash) {
      if isLoaded, !known.isLoaded {
        cache.keep(known)
        engine.scripting.known.apply(known.addition)
      }
      return known
    }
    let header = try ScriptHeader(script: text)
    let function: LuaReference
    do throws(LuaError) {
      function = try lua.compile(UnsafeRawBufferPointer(rebasing: text[header.bodyStart...]), name: "@user_script")
    } catch {
      let reason = error == .raised ? lua.errorText() : "not enough memory"
      lua.finishRun()
      throw ScriptHeader.error("ERR Error compiling script (new function): ", Array(reason.utf8))
    }
    let script = Script(
      source: Array(text), textHash: hash, function: function, flags: header.flags, isLoaded: isLoaded)
    script.inherit(from: engine.scripting.known.texts)
    engine.scripting.known.apply(script.addition)
    for dropped in cache.add(script) {
      lua.release(dropped.function)
      engine.scripting.noteEviction(of: dropped)
    }
    return script
  }

  func discard(_ script: Script) {
    cache.discard(script)
    lua.release(script.function)
  }

  func flush() {
    for script in cache.removeAll() { lua.release(script.function) }
    lua.finishRun()
  }

  // MARK: runs

  /// Runs a script for EVAL or a variant. `call` has the keys and arguments.
  func execute(_ script: ScriptCode, _ call: Call, _ engine: Engine, keyCount: Int) throws(CommandError) {
    let changes = hot.pointee.dirty
    do throws(CommandError) {
      try begin(call, engine, script.flags)
      defer { end(call, engine) }
      let value: LuaValue
      do throws(LuaError) {
        let count: Int = call.count &- 3
        value = try (call.arguments + 3).withMemoryRebound(to: LuaBytes.self, capacity: count) {
          items throws(LuaError) in
          try lua.run(
            script.function, inputs.keys, inputs.arguments, items: items, counts: (keyCount, count &- keyCount))
        }
      } catch {
        throw failure(error)
      }
      try answer(value, call)
    } catch {
      try settle(error, call, changesBefore: changes)
    }
  }

  /// Runs a function for FCALL, with keys and arguments as two lists.
  func execute(_ function: FunctionLibrary.Function, _ call: Call, keyCount: Int) throws(CommandError) {
    let changes = hot.pointee.dirty
    do throws(CommandError) {
      let engine = self.engine
      try begin(call, engine, function.flags)
      defer { end(call, engine) }
      let value: LuaValue
      do throws(LuaError) {
        lua.expectSurvivors()
        let arguments = [try list(call, 3, keyCount), try list(call, 3 + keyCount, call.count - 3 - keyCount)]
        value = try lua.run(function.reference, arguments).first
      } catch {
        throw failure(error)
      }
      try answer(value, call)
    } catch {
      try settle(error, call, changesBefore: changes)
    }
  }

  /// A returned error becomes the command's error.
  @inline(__always)
  private func answer(_ value: LuaValue, _ call: Call) throws(CommandError) {
    if run?.hasWritten == true, let error: CommandError = undoUnlessWritesFit(call.engine) { throw error }
    if value.isText { return call.reply.bulk(lua.bytes(value)) }
    if let number = value.asNumber { return call.reply.integer(ScriptReplyWriter.integer(number)) }
    try answerOtherwise(value, call)
  }

  @inline(never)
  private func answerOtherwise(_ value: LuaValue, _ call: Call) throws(CommandError) {
    if value.isList {
      let text = lua.getField(value, "err")
      if text.type == .string {
        run?.isUndone = leavesNothing
        throw CommandError(
          bytes: Array(lua.bytes(text)), isCounted: lua.getField(value, "ignore_error_stats_update").isTrue)
      }
    }
    let engine = self.engine
    let start: Int = call.reply.count
    do throws(LuaError) {
      try ScriptReplyWriter(isRESP3: session.reply.isRESP3) { engine.statistics.noteError($0.code) }.write(
        value, &lua, to: call.reply)
    } catch {
      call.reply.truncate(to: start)
      throw failure(error)
    }
  }

  private func list(_ call: Call, _ start: Int, _ count: Int) throws(LuaError) -> LuaValue {
    try (call.arguments + start).withMemoryRebound(to: LuaBytes.self, capacity: count) { items throws(LuaError) in
      try lua.makeList(items, count: count)
    }
  }

  /// Checks the conditions for the whole script, and makes `call` its caller.
  private func begin(_ call: Call, _ engine: Engine, _ flags: ScriptFlags) throws(CommandError) {
    let scripting: Scripting = engine.scripting
    let caller = call.session.hot
    if caller.pointee.gates.contains(.expectsDebugger) {
      caller.pointee.gates.remove(.expectsDebugger)
      throw .noDebugger
    }
    let mustNotWrite = call.command.pointee.flags.contains(.readonly)
    if mustNotWrite, flags.isDisjoint(with: [.noWrites, .unmarked]) {
      throw CommandError("ERR Can not execute a script with write flag using *_ro command.")
    }
    // Scripts with flags in their first line were checked by `ScriptFlags.commandFlags`.
    if flags.contains(.unmarked), hot.pointee.gates.contains(.stale),
      caller.pointee.gates.isDisjoint(with: [.primaryLink, .loader])
    {
      throw .primaryIsDown
    }
    let isReplayed: Bool = !caller.pointee.gates.isDisjoint(with: [.primaryLink, .loader])
    runBytesMax = min(scripting.settings.bytesMax, isReplayed ? .max : scripting.settings.roomBytes)
    lua.limitRun(memory: runBytesMax)
    let isReadOnly = mustNotWrite || flags.contains(.noWrites)
    if isReadOnly { beforeRead = (lua.carriedState, hot.pointee.hits, hot.pointee.misses) }
    // Holding the session would count references.
    Unmanaged.passUnretained(call.session)._withUnsafeGuaranteedRef { session.becomeAnother(of: $0) }
    let own = session.hot
    own.pointee.databaseIndex = caller.pointee.databaseIndex
    own.pointee.gates = caller.pointee.gates.intersection([.primaryLink, .loader, .noTouch, .restricted])
    own.pointee.isAsynchronous = caller.pointee.isAsynchronous || caller.pointee.gates.contains(.confirmed)
    own.pointee.commandFlags = 0
    session.reply.isRESP3 = false
    engine.round.scriptedNanoseconds = 0
    // Within a closure of the embedding program, the closure's savepoint covers the script.
    let ownsTransaction = engine.beginScript()
    run = ScriptRun(
      call: call, flags: flags, isReadOnly: isReadOnly, startedAt: engine.round.startedAt,
      doubtful: ScriptRun.doubtful(isReadOnly: isReadOnly, scripting.settings), ownsTransaction: ownsTransaction,
      isTracked: caller.pointee.gates.contains(.tracking) || scripting.onCommand != nil)
  }

  /// Frees all of the script's values.
  private func end(_ call: Call, _ engine: Engine) {
    guard let run else { return }
    engine.endScript(ownsTransaction: run.ownsTransaction, isUndone: run.isUndone)
    call.session.hot.pointee.commandFlags |= session.hot.pointee.commandFlags
    session.reply.restore()
    engine.scripting.tookLong =
      run.pauses > 0 || engine.round.scriptedNanoseconds > Self.briefNanosecondsMax
      || lua.stepsSincePause() > Self.briefStepsMax
    if run.isBusy { engine.scripting.onLongScript?(.ends) }
    self.run = nil
    if stopReason != nil { stopReason = nil }
    lua.finishRun()
    // The next text to compile may come from the primary.
    lua.limitRun(memory: engine.scripting.settings.bytesMax)
  }

  /// Scripts below both limits are measured only sometimes.
  private static let briefNanosecondsMax: Int64 = 100_000
  private static let briefStepsMax = 2000

  /// Whether the running script's writes are undone if it fails.
  private var leavesNothing: Bool {
    engine.scripting.settings.undoesOnError || run?.flags.contains(.undoOnError) ?? false
  }

  /// Has a script that has ended undone if its writes exceed the memory. Returns the error for its client then.
  @inline(__always)
  private func undoUnlessWritesFit(_ engine: Engine) -> CommandError? {
    GrowthGuard(engine).refusalOfCommit.flatMap(undo(for:))
  }

  @inline(never)
  private func undo(for refusal: CommandError) -> CommandError? {
    guard let run, !run.isReplayed else { return nil }
    // A script may pass the limit of the data if it says so, or calls only commands that run while memory is full.
    let addsData: Bool = CommandFlags(rawValue: session.hot.pointee.commandFlags).contains(.denyOOM)
    let heedsLimit: Bool = addsData && !run.flags.contains(.allowOOM)
    guard let reason: CommandError = heedsLimit ? refusal : GrowthGuard(engine).processMemoryError else { return nil }
    self.run?.isUndone = true
    return CommandError("\(Self.reasonToUndo(reason)) script: \(name(of: run))")
  }

  /// The error for the client of a script that did not complete.
  @inline(never)
  func failure(_ error: LuaError) -> CommandError {
    let lacksRoom: Bool = error == .outOfMemory && runBytesMax < engine.scripting.settings.bytesMax
    let isUndone: Bool = error == .stopped || lacksRoom || leavesNothing
    if !isUndone, run?.hasWritten == true, let refusal: CommandError = undoUnlessWritesFit(engine) { return refusal }
    run?.isUndone = isUndone
    var line: [UInt8]
    var isCounted = false
    switch error {
    case .raised:
      let value = lua.errorValue
      if value.type == .table {
        let text = lua.getField(value, "err")
        line = text.type == .string ? Array(lua.bytes(text)) : Array("ERR unknown error".utf8)
        isCounted = lua.getField(value, "ignore_error_stats_update").isTrue
      } else {
        line = Array("ERR ".utf8) + lua.errorBytes()
      }
    case .outOfMemory where lacksRoom:
      let refusal = CommandError("OOM the script's values need more memory than this machine or container has free")
      line = Array(Self.reasonToUndo(refusal).utf8)
    case .outOfMemory: line = Array("ERR the script uses more memory than tern-script-memory-limit allows".utf8)
    default: line = Array((stopReason ?? "ERR Script killed by user with SCRIPT KILL...").utf8)
    }
    line += " script: \(run.map(name) ?? "")".utf8
    if let place = lua.errorLocation { line += ", on \(place.source):\(place.line).".utf8 }
    return CommandError(bytes: line, isCounted: isCounted)
  }
}

/// The running script or function. Reading this needs no reference counting.
struct ScriptRun {
  /// The call of EVAL, FCALL or one of their variants.
  let call: Call
  let flags: ScriptFlags
  let isReadOnly: Bool
  let startedAt: Int64
  /// Commands with one of these flags may be refused: see `Scripts.refusal`.
  let doubtful: CommandFlags
  /// Its writes are a transaction of their own, which can be undone.
  let ownsTransaction: Bool
  /// The caller uses CLIENT TRACKING, and is notified of changes to keys that the script has read.
  let isTracked: Bool
  /// The number of checks by the interpreter.
  var pauses: Int64 = 0
  /// A write command has been executed. From then on, the gates refuse no command, and the `GrowthGuard` applies.
  var hasWritten = false
  /// The script was stopped, or has failed with `undo-on-error`. Its writes will be undone.
  var isUndone = false
  /// false after redis.set_repl(redis.REPL_NONE). Without a quorum, the script's writes are then neither replicated nor
  /// appended to the AOF.
  var isLogged = true
  /// Other clients get BUSY.
  var isBusy = false
  /// The script must not start again on a snapshot: it has done more than read data, or needs the variables of its
  /// library.
  var staysHere = false
  /// See `Scripting.momentOfScript`.
  var moment: Int64?

  static func doubtful(isReadOnly: Bool, _ settings: ScriptSettings) -> CommandFlags {
    let always: CommandFlags = settings.allowsAllCommands ? .ofScripting : [.ofScripting, .noScript]
    return isReadOnly ? [always, .write, .mayReplicate] : always
  }
}

extension Scripts {
  /// The text of the script, or of the function's library.
  func source(of call: Call) -> [UInt8] {
    let word = call[1].buffer
    let name = call.command.pointee.fullName
    if name.hasPrefix("fcall") { return libraries.library(ofFunction: word)?.source ?? [] }
    return name.hasPrefix("evalsha") ? cache.find(sha1: word)?.source ?? [] : Array(word)
  }

  /// The SHA1 of a script, or the name of a function.
  func name(of run: ScriptRun) -> String {
    let word = run.call[1].buffer
    if run.isFunction { return String(decoding: function(word)?.name ?? [], as: UTF8.self) }
    if run.call.command.pointee.fullName.hasPrefix("evalsha") {
      return String(decoding: word, as: UTF8.self).lowercased()
    }
    return Hex.text(SHA1.digest(Array(word)))
  }
}
