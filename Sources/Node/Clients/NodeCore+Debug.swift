package import TernEngine
internal import TernReplication

/// The subcommands of DEBUG that need more than the engine: RELOAD, LOADAOF, CHANGE-REPL-ID, SLEEP, and those that end the process.
extension NodeCore {
  func installDebugCommands() {
    engine.settings.debugSleep = { engine, session, microseconds in
      guard let node = engine.delegate as? NodeCore else { return }
      engine.block(session, .host("debug sleep"))
      node.waits.sleepers.append((session, node.now + microseconds / 1000))
      node.effects.append(.sleep(milliseconds: microseconds / 1000))
    }
  }

  /// Returns false for a subcommand that the node does not implement.
  package func debug(_ call: Call) throws(CommandError) -> Bool {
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
      configuration.isWrittenWhole = true
      try ConfigurationCommands.rewrite(call)
      return true
    }
    if call.is(1, "CHANGE-REPL-ID") {
      log(.warning, "Changing replication IDs after receiving change-repl-id")
      var random = SplitMix64(seed: engine.random.next())
      history.renew(.random(using: &random))
      call.reply.ok()
      return true
    }
    return try endProcess(call)
  }

  /// The connection closes without a reply.
  private func endProcess(_ call: Call) throws(CommandError) -> Bool {
    let crashes: [StaticString] = ["SEGFAULT", "PANIC", "ASSERT", "OOM"]
    let crash = call.count == 2 ? crashes.first { call.is(1, $0) } : nil
    let isGraceful = call.is(1, "RESTART")
    guard crash != nil || (isGraceful || call.is(1, "CRASH-AND-RECOVER")) && call.count <= 3 else { return false }
    guard process.isDedicated else { throw CommandError("ERR this process is not the server's alone, and no command ends it") }
    let delay = try call.count == 3 ? max(0, call.integer(2)) : 0
    if let crash {
      engine.block(call.session, .host("debug crash"))
      effects.append(.crash("DEBUG \(crash)"))
    } else if isGraceful {
      guard !shutdown.isUnderWay else { throw CommandError("ERR this server is shutting down") }
      shutdown.restartDelay = delay
      beginShutdown(save: nil, now: false, force: false, session: call.session, at: now)
    } else {
      engine.block(call.session, .host("debug restart"))
      effects.append(.restart(milliseconds: delay, isClean: false))
    }
    return true
  }

  private func reload(_ call: Call, _ what: NodeEffect.DebugReload) throws(CommandError) -> Bool {
    if engine.isExecutingTransaction { throw CommandError("ERR DEBUG RELOAD and LOADAOF wait for the disk, which a transaction cannot") }
    engine.block(call.session, .host("debug reload"))
    effects.append(.reload(call.session, what))
    return true
  }
}
