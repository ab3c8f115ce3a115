/// Encodes and decodes payloads with function libraries. The engine's delegate implements it, since it knows the file
/// formats.
package protocol LibraryCoder: AnyObject {
  func dump(libraries: [[UInt8]]) -> [UInt8]
  func libraries(ofDump payload: [UInt8]) throws(CommandError) -> [[UInt8]]
}

/// FUNCTION and FCALL.
extension ScriptingCommands {
  static func callFunction(_ call: Call) throws(CommandError) {
    showToMonitors(call)
    let scripting = call.engine.scripting
    guard scripting.hasLibraries, case let scripts = try scripting.open(call.engine),
      let function = scripts.function(call[1].buffer)
    else {
      throw CommandError("ERR Function not found")
    }
    _ = try call.integer(2, or: CommandError("ERR Bad number of keys provided"))
    let keyCount = try keyCount(call)
    try scripts.execute(function, call, keyCount: keyCount)
  }

  static func functionLoad(_ call: Call) throws(CommandError) {
    for i in 2..<call.count - 1 where !call.is(i, "REPLACE") {
      throw ScriptHeader.error("ERR Unknown option given: ", call.bytes(i))
    }
    let scripts = try call.engine.scripting.open(call.engine)
    let name = try scripts.load(call.bytes(call.count - 1), replaces: call.count > 3)
    noteChange(call)
    call.reply.bulk(name)
  }

  /// Libraries are data, so a change is logged and replicated as it was received.
  ///
  /// - Parameter payload: replaces the payload of FUNCTION RESTORE
  private static func noteChange(_ call: Call, payload: [UInt8]? = nil) {
    call.engine.dirty += 1
    let effects = call.engine.effects
    guard effects.isRecording else { return }
    effects.begin(call.session.databaseIndex, call.count, "FUNCTION")
    for i in 1..<call.count {
      if i == 2, let payload { effects.argument(payload) } else { effects.argument(call[i].buffer) }
    }
  }

  static func functionDelete(_ call: Call) throws(CommandError) {
    let scripting = call.engine.scripting
    guard scripting.hasLibraries, try scripting.open(call.engine).remove(library: call.bytes(2)) else {
      throw CommandError("ERR Library not found")
    }
    noteChange(call)
    call.reply.ok()
  }

  static func functionFlush(_ call: Call) throws(CommandError) {
    guard call.count <= 3 else { throw .subcommandSyntax(call) }
    try checkFlushMode(call, or: CommandError("ERR FUNCTION FLUSH only supports SYNC|ASYNC option"))
    call.engine.scripting.replaceLibraries([])
    noteChange(call)
    call.reply.ok()
  }

  /// A payload without libraries: RDB version 10 and a checksum. An engine without a node supports no other.
  private static let emptyDump: [UInt8] = [0x0a, 0x00, 0x5d, 0x9b, 0x5c, 0x40, 0x0f, 0x7f, 0xa2, 0xda]

  static func functionDump(_ call: Call) throws(CommandError) {
    let coder = call.engine.delegate as? any LibraryCoder
    call.reply.bulk(coder?.dump(libraries: call.engine.scripting.librarySources) ?? emptyDump)
  }

  private static func libraries(_ call: Call) throws(CommandError) -> [[UInt8]] {
    let payload = call.bytes(2)
    if let coder = call.engine.delegate as? any LibraryCoder { return try coder.libraries(ofDump: payload) }
    guard payload == emptyDump else { throw CommandError("ERR DUMP payload version or checksum are wrong") }
    return []
  }

  static func functionRestore(_ call: Call) throws(CommandError) {
    guard call.count <= 4 else { throw .subcommandSyntax(call) }
    var policy = Scripts.RestorePolicy.append
    if call.count == 4 {
      if call.is(3, "FLUSH") {
        policy = .flush
      } else if call.is(3, "REPLACE") {
        policy = .replace
      } else if !call.is(3, "APPEND") {
        throw CommandError("ERR Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE.")
      }
    }
    let sources = try libraries(call)
    try call.engine.scripting.open(call.engine).restore(sources, policy)
    // A replica refuses the payload of a later version, so the log gets the oldest format.
    noteChange(call, payload: (call.engine.delegate as? any LibraryCoder)?.dump(libraries: sources))
    call.reply.ok()
  }

  static func functionList(_ call: Call) throws(CommandError) {
    var hasCode = false
    var pattern: [UInt8]?
    var i = 2
    while i < call.count {
      if call.is(i, "WITHCODE"), !hasCode {
        hasCode = true
      } else if call.is(i, "LIBRARYNAME"), pattern == nil {
        guard i + 1 < call.count else { throw CommandError("ERR library name argument was not given") }
        pattern = call.bytes(i + 1)
        i += 1
      } else {
        throw ScriptHeader.error("ERR Unknown argument ", call.bytes(i))
      }
      i += 1
    }
    let scripting = call.engine.scripting
    let all = scripting.hasLibraries ? try scripting.open(call.engine).libraries.inOrder : []
    let shown = all.filter { library in
      pattern.map { pattern in library.name.withUnsafeBytes { Glob.matches(pattern, $0) } } ?? true
    }
    call.reply.array(shown.count)
    for library in shown { describe(library, hasCode: hasCode, to: call.reply) }
  }

  private static func describe(_ library: FunctionLibrary, hasCode: Bool, to reply: ReplyBuffer) {
    reply.map(hasCode ? 4 : 3)
    reply.bulk("library_name")
    reply.bulk(library.name)
    reply.bulk("engine")
    reply.bulk("LUA")
    reply.bulk("functions")
    reply.array(library.functions.count)
    for function in library.functions {
      reply.map(3)
      reply.bulk("name")
      reply.bulk(function.name)
      reply.bulk("description")
      if let description = function.description { reply.bulk(description) } else { reply.null() }
      reply.bulk("flags")
      let flags = ScriptFlags.names.filter { function.flags.contains($0.flag) }
      reply.set(flags.count)
      for flag in flags { reply.simple(flag.name) }
    }
    guard hasCode else { return }
    reply.bulk("library_code")
    reply.bulk(library.source)
  }

  static func functionStats(_ call: Call) throws(CommandError) {
    let scripting = call.engine.scripting
    let run = scripting.scripts?.run
    if let run, !run.isFunction { throw scripting.busyError }
    let libraries: LoadedLibraries =
      scripting.hasLibraries ? try scripting.open(call.engine).libraries : LoadedLibraries()
    let reply = call.reply
    reply.map(2)
    reply.bulk("running_script")
    if let run {
      reply.map(3)
      reply.bulk("name")
      reply.bulk(scripting.scripts?.name(of: run) ?? "")
      reply.bulk("command")
      reply.array(run.call.count)
      for i in 0..<run.call.count { reply.bulk(run.call[i].buffer) }
      reply.bulk("duration_ms")
      reply.integer(run.milliseconds(call.engine))
    } else if let read = scripting.longReads.first(where: \.isFunction) {
      read.describe(to: reply, call.engine)
    } else {
      reply.null()
    }
    reply.bulk("engines")
    reply.map(1)
    reply.bulk("LUA")
    reply.map(2)
    reply.bulk("libraries_count")
    reply.integer(libraries.count)
    reply.bulk("functions_count")
    reply.integer(libraries.functionCount)
  }

  static func functionHelp(_ call: Call) throws(CommandError) {
    call.reply.help(
      "FUNCTION",
      [
        ("DELETE <library-name>", ["Removes a library."]), ("DUMP", ["All libraries as bytes, for FUNCTION RESTORE."]),
        ("FLUSH [ASYNC|SYNC]", ["Removes all libraries."]),
        ("KILL", ["Ends the function that runs, and undoes what it has written."]),
        ("LIST [LIBRARYNAME <pattern>] [WITHCODE]", ["The libraries and their functions."]),
        ("LOAD [REPLACE] <code>", ["Adds a library."]),
        ("RESTORE <dump> [FLUSH|APPEND|REPLACE]", ["Adds the libraries of a dump."]),
        ("STATS", ["What runs, and how many functions there are."]),
      ])
  }
}
