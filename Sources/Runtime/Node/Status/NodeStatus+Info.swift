internal import TernEngine
internal import TernReplication

extension NodeStatus {
  /// The text of INFO.
  func info(_ sections: InfoSections) -> String {
    var info = InfoBuilder()
    lazy var figures: EngineInfo.Process = engineProcess
    for name in sections.selected() {
      switch name {
      case "server": serverSection(&info)
      case "clients": EngineInfo.clients(node.engine, figures, into: &info)
      case "memory": EngineInfo.memory(node.engine, figures, into: &info)
      case "persistence": persistenceSection(&info)
      case "stats":
        EngineInfo.stats(node.engine, figures, forks: node.persistence.snapshots.forkCount, into: &info)
        node.process.cpu.eventLoop.tell(
          &info, commandNanoseconds: node.engine.table.records.reduce(0) { $0 &+ $1.nanoseconds })
      case "replication":
        info.section("Replication")
        replicationInfo.write(node.downstream, node.upstream, into: &info)
        if node.engine.gates.contains(.emptyStart), let reason = node.safeStart.reason {
          info.field("tern_refusal", reason)
        }
        for (name, value) in quorumFields + sentinelFields { info.field("tern_" + name, value) }
        if let divergence = node.syncs.divergence { info.field("tern_diverged", divergence) }
        if let wait = node.clusterWait { info.field("tern_cluster_wait", wait) }
        for (name, value) in node.mirrorStatus?.fields ?? [] { info.field("tern_mirror_" + name, value) }
      case "tern":
        info.section("Tern")
        for line in replicationInfo.ownLines(node.downstream) { info.line(line) }
        info.field("program_calls", node.engine.programCalls)
        info.field("repl_backpressure_pauses", node.replicas.backpressure.pauses)
        info.field("repl_backpressure_milliseconds", node.replicas.backpressure.milliseconds)
        info.field("repl_stream_errors", node.engine.statistics.unexpectedErrorReplies)
        node.housekeeping.capacity.tell(&info)
        info.field("tern_memory_limit_source", node.memoryLimit.sourceName)
        info.field("tern_memory_full", node.isMemoryFull ? 1 : 0)
        info.field("tern_memory_charged_bytes", node.process.memory.chargedBytes)
        node.housekeeping.writerWaits.tell(of: node.engine.pause, to: &info)
        tellVitals(&info)
      case "cpu":
        info.section("CPU")
        info.field("used_cpu_sys", Self.seconds(node.process.cpu.system))
        info.field("used_cpu_user", Self.seconds(node.process.cpu.user))
        info.field("used_cpu_sys_children", "0.000000")
        info.field("used_cpu_user_children", "0.000000")
        info.field("used_cpu_sys_main_thread", Self.seconds(node.process.cpu.system))
        info.field("used_cpu_user_main_thread", Self.seconds(node.process.cpu.user))
      case "modules":
        EngineInfo.modules(node.engine, into: &info)
        guard node.modules.all.contains(where: { $0.name == "search" }), sections != InfoSections([]) else { break }
        info.section("search_index")
        info.field("search_number_of_indexes", node.engine.definitionCount)
      case "commandstats": EngineInfo.commandstats(node.engine, into: &info)
      case "latencystats": EngineInfo.latencystats(node.engine, into: &info)
      case "errorstats": EngineInfo.errorstats(node.engine, into: &info)
      case "cluster": EngineInfo.cluster(into: &info)
      case "keyspace":
        let committed: [KeyCounts]? = node.leads ? node.holding.committedKeyCounts(dataEnd: node.dataEnd) : nil
        EngineInfo.keyspace(node.engine, committed ?? node.engine.keyCounts, into: &info)
      default: break
      }
    }
    return info.text
  }

  private var engineProcess: EngineInfo.Process {
    var process = EngineInfo.Process()
    process.maxClients = node.configuration.maxclients
    process.residentBytes = node.process.memory.residentBytes
    process.systemBytes = node.process.memory.systemBytes
    process.maxMemory = node.memoryLimit.bytes
    process.maxMemoryPolicy = node.configuration.maxmemoryPolicy.rawValue
    process.aofBufferBytes = node.aof.isOn ? Int(node.engine.log.endOffset - node.aof.cursor) : 0
    node.housekeeping.rates.write(to: &process)
    process.idleMigrationConnections = node.process.idleMigrationConnections
    process.fullSyncs = Int64(node.downstream.fullSyncs)
    process.partialSyncs = Int64(node.downstream.partialSyncsAccepted)
    process.refusedPartialSyncs = Int64(node.downstream.partialSyncsRefused)
    return process
  }

  /// With six decimals.
  static func seconds(_ value: Double) -> String {
    let microseconds = Int64((value * 1_000_000).rounded())
    let fraction = String(microseconds % 1_000_000)
    return "\(microseconds / 1_000_000)." + String(repeating: "0", count: 6 - fraction.count) + fraction
  }

  private func serverSection(_ info: inout InfoBuilder) {
    let uptime = (node.now - node.process.startedAt) / 1000
    let identity = node.process.identity
    info.section("Server")
    info.field("redis_version", identity.compatibleVersion)
    info.field("redis_git_sha1", "00000000")
    info.field("redis_git_dirty", 0)
    info.field("redis_build_id", "0")
    info.field("redis_mode", node.engine.settings.serverMode)
    info.field("tern_version", identity.ternVersion)
    info.field("tern_durability", node.configuration.ternDurability.rawValue)
    info.field("os", identity.operatingSystem)
    info.field("arch_bits", 64)
    info.field("monotonic_clock", "POSIX clock_gettime")
    info.field("multiplexing_api", identity.multiplexer)
    info.field("atomicvar_api", "swift-synchronization")
    info.field("gcc_version", "0.0.0")
    info.field("process_id", identity.processID)
    info.field("process_supervised", identity.supervisor)
    info.field("run_id", identity.runID)
    info.field("tcp_port", node.process.ports.main)
    info.field("server_time_usec", node.now * 1000)
    info.field("uptime_in_seconds", uptime)
    info.field("uptime_in_days", uptime / 86_400)
    info.field("hz", node.configuration.hz)
    info.field("configured_hz", node.configuration.hz)
    info.field("lru_clock", node.now / 1000 & 0xff_ffff)
    info.field("executable", identity.executable)
    info.field("config_file", identity.configurationFile)
    info.field("io_threads_active", node.configuration.ioThreads > 1 ? 1 : 0)
    if case .waitingForReplicas(let until) = node.shutdown.phase {
      info.field("shutdown_in_milliseconds", max(0, until - node.steadyTime))
    }
    if !node.configuration.availabilityZone.isEmpty {
      info.field("availability_zone", node.configuration.availabilityZone)
    }
    if !node.configuration.ternConsole.isEmpty { info.field("tern_console", node.configuration.ternConsole) }
    for (number, listener) in listenerFields { info.field("listener\(number)", listener) }
  }

  /// The numbers are Redis's: 0 is TCP, 1 a Unix socket, 2 TLS.
  private var listenerFields: [(number: Int, text: String)] {
    var fields: [(number: Int, text: String)] = []
    let ports = node.process.ports
    let addresses = node.configuration.bind.addresses.map { "bind=\($0)," }.joined()
    if ports.plain != 0, !addresses.isEmpty { fields.append((0, "name=tcp,\(addresses)port=\(ports.plain)")) }
    if let path = node.configuration.unixsocket { fields.append((1, "name=unix,bind=\(path)")) }
    if ports.tls != 0, !addresses.isEmpty { fields.append((2, "name=tls,\(addresses)port=\(ports.tls)")) }
    return fields
  }

  private func persistenceSection(_ info: inout InfoBuilder) {
    let (aof, saveProgress, loading) = (node.aof, node.saveProgress, node.loading)
    info.section("Persistence")
    info.field("loading", loading == nil ? 0 : 1)
    info.field("async_loading", node.data.sync == nil || loading != nil ? 0 : 1)
    info.field("current_cow_peak", saveProgress?.retiredBytesMax ?? 0)
    info.field("current_cow_size", saveProgress?.retiredBytes ?? 0)
    info.field("current_cow_size_age", saveProgress.map { max(0, node.now - $0.movedAt) / 1000 } ?? 0)
    info.field("current_fork_perc", decimals: saveProgress?.progress.percent ?? 0)
    info.field("current_save_keys_processed", saveProgress?.keys ?? 0)
    info.field("current_save_keys_total", saveProgress?.keysTotal ?? 0)
    if let saveProgress {
      info.field("current_save_type", saveProgress.kind.rawValue)
      info.field("current_save_perc", decimals: saveProgress.progress.percent)
      info.field("current_save_bytes", saveProgress.bytes)
      info.field("current_save_mb_per_sec", decimals: saveProgress.progress.megabytesPerSecond)
      info.field("current_save_eta_seconds", saveProgress.progress.secondsLeft ?? -1)
    }
    info.field("save_rate_limit", node.configuration.saveRateLimit)
    info.field("rdb_last_save_bytes", node.persistence.last.bytes)
    info.field("rdb_last_save_mb_per_sec", decimals: node.persistence.last.megabytesPerSecond)
    info.field("rdb_changes_since_last_save", node.engine.dirty)
    info.field("rdb_bgsave_in_progress", node.persistence.writesRDB ? 1 : 0)
    info.field("rdb_last_save_time", node.persistence.last.time)
    info.field("rdb_last_bgsave_status", node.persistence.last.succeeded ? "ok" : "err")
    info.field("rdb_last_bgsave_time_sec", node.persistence.last.seconds)
    let began = node.persistence.isSavingInBackground ? node.persistence.current?.startedAt : nil
    info.field("rdb_current_bgsave_time_sec", began.map { (node.now - $0) / 1000 } ?? -1)
    info.field("rdb_saves", node.persistence.saves)
    info.field("rdb_last_cow_size", node.persistence.last.retiredBytes)
    info.field("rdb_last_load_keys_expired", node.persistence.loaded.expiredKeys)
    info.field("rdb_last_load_keys_loaded", node.persistence.loaded.keys)
    // Another thread begins the files. Until they have all data, INFO must not look as if they had.
    let needsFiles: Bool = node.configuration.appendonly && loading == nil && aof.needsNewFiles && !aof.isRewriting
    info.field("aof_enabled", node.configuration.appendonly ? 1 : 0)
    info.field("aof_rewrite_in_progress", aof.isRewriting || needsFiles && aof.lastRewriteSucceeded ? 1 : 0)
    info.field("aof_rewrite_scheduled", aof.rewriting.isScheduled || needsFiles && !aof.lastRewriteSucceeded ? 1 : 0)
    info.field("aof_last_rewrite_time_sec", aof.rewriting.lastSeconds)
    info.field("aof_current_rewrite_time_sec", aof.rewriting.startedAt.map { (node.now - $0) / 1000 } ?? -1)
    info.field("aof_last_bgrewrite_status", aof.lastRewriteSucceeded ? "ok" : "err")
    info.field("aof_rewrites", aof.rewrites)
    info.field("aof_rewrites_consecutive_failures", aof.rewriteFailures)
    info.field("aof_last_write_status", aof.lastWriteSucceeded ? "ok" : "err")
    info.field("aof_last_cow_size", aof.rewriting.retiredBytes)
    info.field("module_fork_in_progress", 0)
    info.field("module_fork_last_cow_size", 0)
    if aof.isOn {
      info.field("aof_current_size", aof.currentBytes)
      info.field("aof_base_size", aof.baseBytes)
      info.field("aof_pending_rewrite", 0)
      info.field("aof_buffer_length", node.engine.log.endOffset - aof.cursor)
      info.field("aof_pending_bio_fsync", aof.pendingSyncs)
      info.field("aof_delayed_fsync", aof.delayedSyncs)
      info.field("tern_aof_fsynced_offset", aof.syncedOffset)
    }
    for (name, value) in node.checks.fields(with: node.quorum?.comparison.findings) {
      info.field("tern_check_" + name, value)
    }
    for (name, value) in BackupView(node).fields { info.field("tern_backup_" + name, value) }
    if let loading {
      let progress = loading.progress
      info.field("loading_start_time", loading.startedAt / 1000)
      info.field("loading_total_bytes", loading.totalBytes)
      info.field("loading_rdb_used_mem", loading.memoryBytes)
      info.field("loading_loaded_bytes", loading.loadedBytes)
      info.field("loading_loaded_perc", decimals: progress.percent)
      info.field("loading_eta_seconds", progress.secondsLeft ?? 1)
      info.field("loading_keys_loaded", loading.keys)
      info.field("loading_mb_per_sec", decimals: progress.megabytesPerSecond)
    }
  }
}
