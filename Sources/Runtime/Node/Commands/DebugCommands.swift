internal import TernEngine

/// The subcommands of DEBUG that need more than the engine: RELOAD, LOADAOF, CHANGE-REPL-ID, SLEEP, and those that end
/// the process.
enum DebugCommands {
  static func sleep(_ engine: Engine, _ session: Session, microseconds: Int64) {
    guard let node = engine.delegate as? NodeCore else { return }
    node.waits.sleep(session, milliseconds: microseconds / 1000)
  }

  /// Returns false for a subcommand that the node does not implement.
  static func run(_ call: Call) throws(CommandError) -> Bool {
    if call.is(1, "RELOAD") {
      var save = true
      var flush = true
      var merge = false
      for i in 2..<max(2, call.count) {
        if call.is(i, "NOSAVE") {
          save = false
        } else if call.is(i, "NOFLUSH") {
          flush = false
        } else if call.is(i, "MERGE") {
          merge = true
        } else {
          throw CommandError("ERR DEBUG RELOAD only supports the MERGE, NOFLUSH and NOSAVE options.")
        }
      }
      return try reload(call, .rdb(save: save, flush: flush, merge: merge))
    }
    if call.is(1, "LOADAOF") { return try reload(call, .aof) }
    if call.is(1, "CONFIG-REWRITE-FORCE-ALL"), call.count == 2 {
      call.node.configuration.isWrittenWhole = true
      try ConfigurationCommands.rewrite(call)
      return true
    }
    if call.is(1, "CHANGE-REPL-ID") {
      try call.refuseOnMember("CHANGE-REPL-ID", advice: "For a new id, use \(call.node.handoverCommand)")
      call.node.log(.warning, "Changing replication IDs after receiving change-repl-id")
      call.node.renewHistory()
      call.reply.ok()
      return true
    }
    return try endProcess(call)
  }

  /// The connection closes without a reply.
  private static func endProcess(_ call: Call) throws(CommandError) -> Bool {
    let crashes: [StaticString] = ["SEGFAULT", "PANIC", "ASSERT", "OOM"]
    let crash = call.count == 2 ? crashes.first { call.is(1, $0) } : nil
    let isGraceful = call.is(1, "RESTART")
    guard crash != nil || (isGraceful || call.is(1, "CRASH-AND-RECOVER")) && call.count <= 3 else { return false }
    guard call.node.process.isDedicated else {
      throw CommandError("ERR this process is not the server's alone, and no command ends it")
    }
    let delay = try call.count == 3 ? max(0, call.integer(2)) : 0
    if let crash {
      call.engine.block(call.session, .host("debug crash"))
      call.node.effects.append(.crash("DEBUG \(crash)"))
    } else if isGraceful {
      guard !call.node.shutdown.isUnderWay else { throw CommandError("ERR this server is shutting down") }
      call.node.shutdown.restartDelay = delay
      call.node.beginShutdown(save: nil, now: false, force: false, session: call.session, at: call.node.now)
    } else {
      call.engine.block(call.session, .host("debug restart"))
      call.node.effects.append(.restart(milliseconds: delay, isClean: false))
    }
    return true
  }

  private static func reload(_ call: Call, _ what: NodeEffect.DebugReload) throws(CommandError) -> Bool {
    // Even a reload of a new snapshot would drop the keys that have expired, and the followers would keep them.
    try call.refuseOnMember(call.text(1).uppercased(), advice: "Restart the member to load its files")
    if call.engine.isExecutingTransaction {
      throw CommandError("ERR DEBUG RELOAD and LOADAOF wait for the disk, which a transaction cannot")
    }
    // It would save incomplete data over the file.
    guard call.node.loading == nil else { throw CommandError("LOADING Redis is loading the dataset in memory") }
    call.engine.block(call.session, .host("debug reload"))
    call.node.effects.append(.reload(call.session, what))
    return true
  }
}
