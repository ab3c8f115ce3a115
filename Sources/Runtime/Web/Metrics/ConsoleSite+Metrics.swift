internal import TernDrivers
internal import TernEngine
internal import TernNode

/// `metrics`, with the names and labels of redis_exporter.
extension ConsoleSite {
  func metrics(_ request: WebRequest) async throws(WebError) -> WebResponse {
    let viewer = try await basicViewer(of: request)
    let began = ContinuousClock.now
    let replies: [RESPValue]
    do {
      let connection = try await NodeConnection.open(to: host, from: viewer.address, as: viewer.user, on: group)
      defer { connection.close() }
      var commands = [["INFO", "everything"]]
      commands +=
        isSentinel
        ? [["SENTINEL", "MASTERS"]] : [["SLOWLOG", "LEN"], ["SLOWLOG", "GET", "1"], ["LATENCY", "LATEST"]]
      replies = try await connection.ask(commands.map { $0.map { Array($0.utf8) } })
    } catch {
      throw WebError(status: 503, text: "\(error)")
    }
    guard let text = replies[0].bytes else {
      throw .forbidden("The user '\(viewer.name)' gets no figures: \(replies[0].text ?? "no answer")")
    }
    var page = MetricsPage()
    page.add(InfoText(text), now: host.clock.wallMilliseconds())
    if isSentinel {
      for master in replies[1].elements ?? [] { page.add(sentinelMaster: master) }
    } else {
      page.add(slowlog: replies[1], replies[2])
      for event in replies[3].elements ?? [] { page.add(latencyEvent: event) }
      let configuration = host.withCore { $0.configuration }
      page.gauge("config_maxclients", Double(configuration.maxclients))
      page.gauge("config_maxmemory", Double(configuration.maxmemory ?? 0))
    }
    page.gauge("up", 1)
    page.gauge("exporter_last_scrape_error", 0, [("err", "")])
    page.gauge("exporter_last_scrape_duration_seconds", Double((ContinuousClock.now - began).microseconds) / 1_000_000)
    return WebResponse(
      type: "text/plain; version=0.0.4; charset=utf-8", headers: [(name: "Cache-Control", value: "no-store")],
      page.text.utf8)
  }
}

extension MetricsPage {
  mutating func add(_ info: InfoText, now: Int64) {
    addInstance(info)
    for section in info.sections {
      for field in section.fields {
        switch section.name {
        case "commandstats": addCommand(field)
        case "latencystats": addPercentiles(field, info)
        case "errorstats":
          if let count = Self.number(InfoText.parts(field.value)["count"]) {
            counter("errors_total", count, [("err", String(field.name.dropFirst("errorstat_".count)))])
          }
        case "keyspace": addDatabase(field)
        default: add(field, info)
        }
      }
    }
    for name in ["tern_commit", "tern_sync"] { addHistogram(name, info) }
    for reason in MemoryBudget.Reason.allCases {
      guard let seconds: Double = info.number(reason.infoField) else { continue }
      counter("tern_writers_waited_seconds_total", seconds, [("reason", reason.rawValue)])
    }
    if let standing: String = info[LeaseReport.infoField] {
      for name in LeaseReport.names { gauge("tern_read_lease", standing == name ? 1 : 0, [("state", name)]) }
    }
    if let uptime = info.number("uptime_in_seconds") { gauge("start_time_seconds", Double(now / 1000) - uptime) }
  }

  private static func number(_ text: String?) -> Double? {
    switch text {
    case "ok": 1
    case "err": 0
    default: text.flatMap { Double($0) }
    }
  }

  private mutating func addInstance(_ info: InfoText) {
    let names = [
      "role", "redis_version", "redis_build_id", "redis_mode", "os", "maxmemory_policy", "tcp_port", "run_id",
      "process_id",
      "master_replid",
    ]
    gauge("instance_info", 1, names.map { ($0, info[$0] ?? "") } + [("tern_version", info["tern_version"] ?? "")])
    guard info["role"] == "slave" else { return }
    gauge(
      "slave_info", 1,
      [
        ("master_host", info["master_host"] ?? ""), ("master_port", info["master_port"] ?? ""),
        ("read_only", info["slave_read_only"] ?? ""),
      ])
  }

  private mutating func add(_ field: InfoText.Field, _ info: InfoText) {
    let name = field.name
    if let counterName = MetricNames.counters[name] {
      if let value = Self.number(field.value) { counter(counterName, value) }
    } else if let gaugeName = MetricNames.gauges[name] {
      if let value = Self.number(field.value) { gauge(gaugeName, value) }
    } else if name == "latest_fork_usec" {
      if let value = Self.number(field.value) { gauge("latest_fork_seconds", value / 1_000_000) }
    } else if name.hasPrefix("tern_check_difference") {
      addDifference(field.value, isResolved: info.number("tern_check_differing_members") == 0)
    } else if name.isReplicaField {
      addReplica(InfoText.parts(field.value))
    } else if ["master_link_status", "master_last_io_seconds_ago", "master_sync_in_progress", "slave_repl_offset"]
      .contains(name)
    {
      let primary = [("master_host", info["master_host"] ?? ""), ("master_port", info["master_port"] ?? "")]
      if name == "master_link_status" {
        gauge("master_link_up", field.value == "up" ? 1 : 0, primary)
      } else if let value = Self.number(field.value) {
        gauge(name, value, primary)
      }
    } else if name.hasPrefix("master"), name.dropFirst(6).allSatisfy(\.isNumber), field.value.hasPrefix("name=") {
      addMaster(InfoText.parts(field.value))
    }
  }

  /// - Parameter text: the member, a space, and its keys
  private mutating func addDifference(_ text: String, isResolved: Bool) {
    let member: Substring = text.prefix { $0 != " " }
    let keys: Substring = text.dropFirst(member.count + 1)
    gauge("tern_check_difference", isResolved ? 0 : 1, [("member", String(member)), ("keys", String(keys))])
  }

  private mutating func addReplica(_ parts: [String: String]) {
    let labels = [
      ("slave_ip", parts["ip"] ?? ""), ("slave_port", parts["port"] ?? ""), ("slave_state", parts["state"] ?? ""),
    ]
    if let offset = Self.number(parts["offset"]) { gauge("connected_slave_offset_bytes", offset, labels) }
    if let lag = Self.number(parts["lag"]), lag >= 0 { gauge("connected_slave_lag_seconds", lag, labels) }
  }

  private mutating func addCommand(_ field: InfoText.Field) {
    let parts = InfoText.parts(field.value)
    let labels = [("cmd", String(field.name.dropFirst("cmdstat_".count)))]
    if let calls = Self.number(parts["calls"]) { counter("commands_total", calls, labels) }
    if let microseconds = Self.number(parts["usec"]) {
      counter("commands_duration_seconds_total", microseconds / 1_000_000, labels)
    }
    if let rejected = Self.number(parts["rejected_calls"]) {
      counter("commands_rejected_calls_total", rejected, labels)
    }
    if let failed = Self.number(parts["failed_calls"]) { counter("commands_failed_calls_total", failed, labels) }
  }

  private mutating func addPercentiles(_ field: InfoText.Field, _ info: InfoText) {
    let command = String(field.name.dropFirst("latency_percentiles_usec_".count))
    guard let statistics = info["cmdstat_\(command)"].map(InfoText.parts) else { return }
    for (name, value) in InfoText.parts(field.value).sorted(by: { $0.key < $1.key }) {
      guard let percentile = Double(name.dropFirst()), let value = Double(value) else { continue }
      add("latency_percentiles_usec", "summary", value, [("cmd", command), ("quantile", "\(percentile)")])
    }
    add("latency_percentiles_usec", "summary", Self.number(statistics["usec"]) ?? 0, [("cmd", command)], suffix: "_sum")
    add(
      "latency_percentiles_usec", "summary", Self.number(statistics["calls"]) ?? 0, [("cmd", command)], suffix: "_count"
    )
  }

  private mutating func addHistogram(_ name: String, _ info: InfoText) {
    guard let buckets = info[name + "_buckets"].map(InfoText.parts), let count = info.number(name + "_count") else {
      return
    }
    let family: String = name + "_duration_seconds"
    for (bound, count) in buckets.sorted(by: { Double($0.key) ?? 0 < Double($1.key) ?? 0 }) {
      add(family, "histogram", Double(count) ?? 0, [("le", bound)], suffix: "_bucket")
    }
    add(family, "histogram", count, [("le", "+Inf")], suffix: "_bucket")
    add(family, "histogram", info.number(name + "_seconds") ?? 0, [], suffix: "_sum")
    add(family, "histogram", count, [], suffix: "_count")
  }

  private mutating func addDatabase(_ field: InfoText.Field) {
    let parts = InfoText.parts(field.value)
    let labels = [("db", field.name)]
    if let keys = Self.number(parts["keys"]) { gauge("db_keys", keys, labels) }
    if let expiring = Self.number(parts["expires"]) { gauge("db_keys_expiring", expiring, labels) }
    if let milliseconds = Self.number(parts["avg_ttl"]) { gauge("db_avg_ttl_seconds", milliseconds / 1000, labels) }
  }

  mutating func add(slowlog length: RESPValue, _ latest: RESPValue) {
    if let length = length.integerValue, !latest.isError { gauge("slowlog_length", Double(length)) }
    let entry = latest.elements?.first?.elements ?? []
    guard !latest.isError else { return }
    gauge("slowlog_last_id", Double(entry.first?.integerValue ?? 0))
    gauge("last_slow_execution_duration_seconds", Double(entry.count > 2 ? entry[2].integerValue ?? 0 : 0) / 1_000_000)
  }

  /// `name, time of the latest spike, its milliseconds, the longest one's`
  mutating func add(latencyEvent event: RESPValue) {
    guard let parts = event.elements, parts.count >= 3, let name = parts[0].text, let time = parts[1].integerValue,
      let milliseconds = parts[2].integerValue
    else { return }
    gauge("latency_spike_last", Double(time), [("event_name", name)])
    gauge("latency_spike_duration_seconds", Double(milliseconds) / 1000, [("event_name", name)])
  }

  // MARK: sentinels

  /// `name=mymaster,status=ok,address=127.0.0.1:7001,slaves=2,sentinels=3`
  private mutating func addMaster(_ parts: [String: String]) {
    let labels = [("master_name", parts["name"] ?? ""), ("master_address", parts["address"] ?? "")]
    gauge(
      "sentinel_master_status", parts["status"] == "ok" ? 1 : 0, labels + [("master_status", parts["status"] ?? "")])
    if let replicas = Self.number(parts["slaves"]) { gauge("sentinel_master_slaves", replicas, labels) }
    if let sentinels = Self.number(parts["sentinels"]) { gauge("sentinel_master_sentinels", sentinels, labels) }
  }

  /// An entry of SENTINEL MASTERS.
  mutating func add(sentinelMaster entry: RESPValue) {
    let fields = entry.elements ?? []
    var report: [String: String] = [:]
    for i in stride(from: 0, to: fields.count - 1, by: 2) { report[fields[i].text ?? ""] = fields[i + 1].text }
    let labels = [("master_name", report["name"] ?? ""), ("master_address", Cluster.address(report))]
    let settings = [
      ("quorum", "setting_ckquorum"), ("failover-timeout", "setting_failover_timeout"),
      ("parallel-syncs", "setting_parallel_syncs"),
      ("down-after-milliseconds", "setting_down_after_milliseconds"), ("config-epoch", "config_epoch"),
    ]
    for (field, name) in settings {
      if let value = Self.number(report[field]) { gauge("sentinel_master_\(name)", value, labels) }
    }
    if let reply = Self.number(report["last-ok-ping-reply"]) {
      gauge("sentinel_master_last_ok_ping_reply_seconds", reply / 1000, labels)
    }
  }
}
