/// The sections of INFO that the engine provides. The node adds server, persistence, replication and cpu, and the
/// values in `Process`.
package enum EngineInfo {
  /// Values that only the driver can measure.
  package struct Process: Sendable {
    package var maxClients = 10_000
    package var residentBytes = 0
    package var systemBytes = 0
    package var maxMemory = 0
    package var maxMemoryPolicy = "noeviction"
    package var aofBufferBytes = 0
    package var operationsPerSecond: Int64 = 0
    /// All connections. The next two only count those between nodes.
    package var inputKilobytesPerSecond = 0.0
    package var outputKilobytesPerSecond = 0.0
    package var replicationInputKilobytesPerSecond = 0.0
    package var replicationOutputKilobytesPerSecond = 0.0
    package var fullSyncs: Int64 = 0
    package var partialSyncs: Int64 = 0
    package var refusedPartialSyncs: Int64 = 0
    package var idleMigrationConnections = 0
    package init() {}
  }

  // MARK: clients, memory

  package static func clients(_ engine: Engine, _ process: Process, into info: inout InfoBuilder) {
    let sums = engine.clientMemory.presentSums(now: engine.now)
    info.section("Clients")
    info.field("connected_clients", max(0, engine.sessions.count - sums.nodeLinks))
    info.field("cluster_connections", 0)
    info.field("maxclients", process.maxClients)
    info.field("client_recent_max_input_buffer", sums.inputBytesMax)
    info.field("client_recent_max_output_buffer", sums.outputBytesMax)
    info.field("blocked_clients", sums.blocked)
    info.field("tracking_clients", engine.tracking.sessionCount)
    info.field("clients_in_timeout_table", sums.timed)
    // Fields of Redis 7.2 and 7.4.
    info.field("total_blocking_keys", engine.blocking.keyCount)
    info.field("total_blocking_keys_on_nokey", engine.blocking.removalQueues)
    info.field("pubsub_clients", sums.subscribed)
    info.field("watching_clients", sums.watching)
    info.field("total_watched_keys", engine.watches.keyCount)
  }

  package static func memory(_ engine: Engine, _ process: Process, into info: inout InfoBuilder) {
    engine.measureMemory(inParts: true)
    let use = engine.memory
    let used = engine.usedMemory
    let overhead = use.total
    let dataset = engine.usedBytes
    let peak = use.peak
    let net = used - use.startup
    info.section("Memory")
    info.bytes("used_memory", used)
    info.bytes("used_memory_rss", process.residentBytes)
    info.bytes("used_memory_peak", peak)
    info.field("used_memory_peak_perc", decimals: percent(used, of: peak), suffix: "%")
    info.field("used_memory_overhead", overhead)
    info.field("used_memory_startup", use.startup)
    info.field("used_memory_dataset", dataset)
    info.field("used_memory_dataset_perc", decimals: percent(dataset, of: net), suffix: "%")
    info.field("allocator_allocated", used)
    info.field("allocator_active", used + engine.sparedBytes)
    info.field("allocator_resident", process.residentBytes)
    info.field("allocator_muzzy", 0)
    info.bytes("total_system_memory", process.systemBytes)
    scripts(engine, into: &info)
    info.bytes("maxmemory", process.maxMemory)
    info.field("maxmemory_policy", process.maxMemoryPolicy)
    let fragmentation = process.residentBytes - used
    let ratio = used > 0 ? Double(process.residentBytes) / Double(used) : 0
    info.field("allocator_frag_ratio", decimals: 1 + percent(engine.sparedBytes, of: used) / 100)
    info.field("allocator_frag_bytes", engine.sparedBytes)
    info.field("allocator_rss_ratio", decimals: percent(process.residentBytes, of: used + engine.sparedBytes) / 100)
    info.field("allocator_rss_bytes", fragmentation - engine.sparedBytes)
    info.field("rss_overhead_ratio", decimals: 1)
    info.field("rss_overhead_bytes", 0)
    info.field("mem_fragmentation_ratio", decimals: ratio)
    info.field("mem_fragmentation_bytes", fragmentation)
    info.field("mem_not_counted_for_evict", engine.uncountedMemory)
    info.field("mem_replication_backlog", use.backlog)
    info.field("mem_total_replication_buffers", use.backlog + use.replicaLog)
    info.field("mem_clients_slaves", use.replicas)
    info.field("mem_clients_normal", use.clients)
    info.field("mem_cluster_links", 0)
    info.field("mem_aof_buffer", process.aofBufferBytes)
    info.field("mem_allocator", "tern-slabs")
    info.field("mem_overhead_db_hashtable_rehashing", 0)
    info.field("active_defrag_running", engine.compactor.isMoving ? 1 : 0)
    info.field("lazyfree_pending_objects", engine.reclaimer.pendingCount)
    info.field("lazyfreed_objects", engine.reclaimer.freedCount)
  }

  private static func percent(_ part: Int, of whole: Int) -> Double {
    whole > 0 ? Double(part) / Double(whole) * 100 : 0
  }

  // MARK: small sections

  package static func modules(_ engine: Engine, into info: inout InfoBuilder) {
    info.section("Modules")
    let modules: [Module] = engine.table.modules
    // As in Redis Stack, where search uses JSON.
    let areLinked: Bool = modules.count { $0.name == "ReJSON" || $0.name == "search" } == 2
    for module in modules {
      let (isJSON, isSearch): (Bool, Bool) = (module.name == "ReJSON", module.name == "search")
      let links: String =
        "usedby=[\(areLinked && isJSON ? "search" : "")],using=[\(areLinked && isSearch ? "ReJSON" : "")]"
      let options: String = isJSON || isSearch ? "handle-io-errors" : ""
      info.field("module", "name=\(module.name),ver=\(module.version),api=1,filters=0,\(links),options=[\(options)]")
    }
  }

  package static func cluster(into info: inout InfoBuilder) {
    info.section("Cluster")
    info.field("cluster_enabled", 0)
  }

  package static func keyspace(_ engine: Engine, _ counts: [KeyCounts], into info: inout InfoBuilder) {
    info.section("Keyspace")
    for count in counts {
      let ttl: String = "\(count.expiring > 0 ? engine.database(count.database).averageTTL() : 0)"
      info.field(
        "db\(count.database)",
        "keys=\(count.keys),expires=\(count.expiring),avg_ttl=\(ttl),subexpiry=\(count.timedHashes)")
    }
  }
}

/// The numbers of keys in a database.
package struct KeyCounts: Sendable {
  let database: Int
  let keys: Int
  let expiring: Int
  let timedHashes: Int
}

extension BlockedState {
  var hasDeadline: Bool {
    switch self {
    case .wait(_, _, _, let deadline): deadline != nil
    case .keys(let wait): wait.deadline != nil
    case .paused, .host: false
    }
  }
}
