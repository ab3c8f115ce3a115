extension EngineInfo {
  /// - Parameter forks: the number of snapshots for which Redis would have forked
  package static func stats(_ engine: Engine, _ process: Process, forks: Int = 0, into info: inout InfoBuilder) {
    let statistics = engine.statistics
    info.section("Stats")
    info.field("total_connections_received", statistics.connectionsReceived)
    info.field("total_commands_processed", engine.commandsProcessed)
    info.field("instantaneous_ops_per_sec", process.operationsPerSecond)
    info.field("total_net_input_bytes", statistics.inputBytes + statistics.replicationInputBytes)
    info.field("total_net_output_bytes", statistics.outputBytes + statistics.replicationOutputBytes)
    info.field("total_net_repl_input_bytes", statistics.replicationInputBytes)
    info.field("total_net_repl_output_bytes", statistics.replicationOutputBytes)
    info.field("instantaneous_input_kbps", decimals: process.inputKilobytesPerSecond)
    info.field("instantaneous_output_kbps", decimals: process.outputKilobytesPerSecond)
    info.field("instantaneous_input_repl_kbps", decimals: process.replicationInputKilobytesPerSecond)
    info.field("instantaneous_output_repl_kbps", decimals: process.replicationOutputKilobytesPerSecond)
    info.field("rejected_connections", statistics.connectionsRejected)
    info.field("sync_full", process.fullSyncs)
    info.field("sync_partial_ok", process.partialSyncs)
    info.field("sync_partial_err", process.refusedPartialSyncs)
    info.field("expired_keys", engine.expiredKeys)
    info.field("expired_stale_perc", decimals: statistics.expiry.stalePercent)
    info.field("expired_time_cap_reached_count", statistics.expiry.cyclesCutShort)
    info.field("expire_cycle_cpu_milliseconds", statistics.expiry.nanoseconds / 1_000_000)
    info.field("evicted_keys", engine.eviction.evictedKeys)
    info.field("evicted_clients", statistics.evictedClients)
    info.field("evicted_scripts", engine.scripting.evictedScripts)
    let exceeded = engine.eviction.exceededSince.map { engine.monotonicNanoseconds() - $0 } ?? 0
    info.field("total_eviction_exceeded_time", (engine.eviction.exceededNanoseconds + exceeded) / 1_000_000)
    info.field("current_eviction_exceeded_time", exceeded / 1_000_000)
    info.field("keyspace_hits", engine.keyspaceHits)
    info.field("keyspace_misses", engine.keyspaceMisses)
    info.field("pubsub_channels", engine.pubsub.channelCount)
    info.field("pubsub_patterns", engine.pubsub.patternCount)
    info.field("pubsubshard_channels", engine.pubsub.shardChannelCount)
    // Snapshots replace forks.
    info.field("latest_fork_usec", 0)
    info.field("total_forks", forks)
    info.field("migrate_cached_sockets", process.idleMigrationConnections)
    info.field("slave_expires_tracked_keys", engine.expiry.localCount)
    info.field("active_defrag_hits", engine.heap.state.pointee.movedBlocks)
    info.field("active_defrag_misses", 0)
    info.field("active_defrag_key_hits", 0)
    info.field("active_defrag_key_misses", 0)
    info.field("total_active_defrag_time", 0)
    info.field("current_active_defrag_time", 0)
    info.field("tracking_total_keys", engine.tracking.table.keyCount)
    info.field("tracking_total_items", engine.tracking.table.items)
    info.field("tracking_total_prefixes", engine.tracking.table.prefixCount)
    info.field("unexpected_error_replies", statistics.unexpectedErrorReplies)
    info.field("total_error_replies", statistics.errorReplies)
    info.field("dump_payload_sanitizations", statistics.checkedPayloads)
    info.field("total_reads_processed", statistics.reads)
    info.field("total_writes_processed", statistics.writes)
    info.field("io_threaded_reads_processed", statistics.threadedReads)
    info.field("io_threaded_writes_processed", statistics.threadedWrites)
    info.field("reply_buffer_shrinks", engine.clientMemory.replyBuffers.shrinks)
    info.field("reply_buffer_expands", engine.clientMemory.replyBuffers.expansions)
    // Fields of Redis 7.2 and 7.4.
    info.field("expired_subkeys", statistics.expiredFields)
    info.field("client_query_buffer_limit_disconnections", statistics.queryLimitDisconnections)
    info.field("client_output_buffer_limit_disconnections", statistics.outputLimitDisconnections)
    for (name, reason) in [("auth", AccessLog.Reason.auth), ("cmd", .command), ("key", .key), ("channel", .channel)] {
      info.field("acl_access_denied_\(name)", statistics.refusals[reason, default: 0])
    }
  }

  package static func commandstats(_ engine: Engine, into info: inout InfoBuilder) {
    info.section("Commandstats")
    for record in engine.table.records where record.calls > 0 || record.rejected > 0 || record.failed > 0 {
      let microseconds = record.nanoseconds / 1000
      let perCall = record.calls > 0 ? Double(record.nanoseconds) / 1000 / Double(record.calls) : 0
      info.field(
        "cmdstat_\(record.fullName)",
        "calls=\(record.calls),usec=\(microseconds),usec_per_call=\(InfoBuilder.twoDecimals(perCall))"
          + ",rejected_calls=\(record.rejected),failed_calls=\(record.failed)")
    }
  }

  package static func latencystats(_ engine: Engine, into info: inout InfoBuilder) {
    info.section("Latencystats")
    for record in engine.table.records {
      guard let histogram = record.histogram, histogram.total > 0 else { continue }
      let values = engine.settings.latencyPercentiles.map { percentile in
        let name = percentile == percentile.rounded() ? "\(Int(percentile))" : "\(percentile)"
        return "p\(name)=\(InfoBuilder.microseconds(histogram.nanoseconds(atPercentile: percentile)))"
      }
      info.field("latency_percentiles_usec_\(record.fullName)", values.joined(separator: ","))
    }
  }

  package static func errorstats(_ engine: Engine, into info: inout InfoBuilder) {
    info.section("Errorstats")
    for (code, count) in engine.statistics.errors.sorted(by: { $0.code < $1.code }) {
      info.field("errorstat_\(code)", "count=\(count)")
    }
  }
}
