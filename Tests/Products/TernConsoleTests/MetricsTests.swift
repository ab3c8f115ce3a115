import Foundation
import Tern
import TernEngine
import Testing

@testable import TernWeb

@Suite struct MetricsTests {
  @Test func `the page is in Prometheus's format, with redis_exporter's names`() async throws {
    let site = try Site()
    try await site.node.keyspace.transaction { db in try db.set("a", "1") }
    for _ in 0..<5 { _ = try await site.run("GET", "a") }
    let page = await site.get("metrics")
    #expect(page.headers["content-type"]?.hasPrefix("text/plain; version=0.0.4") == true)
    var types: [Substring] = []
    for line in page.text.split(separator: "\n") {
      if line.hasPrefix("# TYPE ") {
        types.append(line.split(separator: " ")[2])
      } else {
        let isSample = line.wholeMatch(of: /redis_[a-z0-9_]+(\{([a-z_]+="([^"\\\n]|\\.)*",?)*\})? [-+0-9.eE]+/) != nil
        #expect(isSample, "\(line)")
        #expect(types.last.map { line.hasPrefix($0) } == true, "\(line)")
      }
    }
    #expect(Set(types).count == types.count)
    for line in [
      "redis_up 1", "redis_db_keys{db=\"db0\"} 1", "redis_commands_total{cmd=\"get\"} 5", "redis_connected_slaves 0",
      "redis_config_maxclients 10000",
    ] { #expect(page.text.contains("\n\(line)\n"), "\(line)") }
    // The metrics on the dashboards of redis_exporter.
    for name in [
      "redis_uptime_in_seconds", "redis_start_time_seconds", "redis_connected_clients", "redis_blocked_clients",
      "redis_memory_used_bytes",
      "redis_memory_max_bytes", "redis_commands_processed_total", "redis_commands_duration_seconds_total",
      "redis_keyspace_hits_total",
      "redis_keyspace_misses_total", "redis_net_input_bytes_total", "redis_net_output_bytes_total",
      "redis_expired_keys_total",
      "redis_evicted_keys_total", "redis_db_keys_expiring", "redis_instance_info", "redis_slowlog_length",
      "redis_rejected_connections_total",
      "redis_rdb_last_bgsave_status", "redis_mem_fragmentation_ratio", "redis_latency_percentiles_usec",
    ] { #expect(types.contains { $0 == name }, "\(name)") }
  }

  @Test func `a synced write is in the histogram`() async throws {
    let folder = FileManager.default.temporaryDirectory.appendingPathComponent("tern-metrics-\(UUID())")
    defer { try? FileManager.default.removeItem(at: folder) }
    let site = try Site(.init(directory: folder.path, text: "appendonly yes\nappendfsync always"))
    defer { site.node.stop() }
    _ = try await site.run("SET", "a", "1")
    let page = await site.get("metrics").text
    #expect(page.contains(/\nredis_tern_sync_duration_seconds_bucket\{le="\+Inf"\} [1-9]/))
    #expect(page.contains("\nredis_tern_commit_duration_seconds_count 1\n"))
  }

  @Test func `the sample alerts use only metrics that exist`() async throws {
    let rules = URL(fileURLWithPath: #filePath + "/../../../../Samples/Prometheus/alerts.yaml").standardized
    let site = try Site()
    defer { site.node.stop() }
    let page = await site.get("metrics").text
    #expect(page.contains("\nredis_tern_writers_waited_seconds_total{reason=\"memory_save\"} 0\n"))
    let known = Set(MetricNames.gauges.values).union(MetricNames.counters.values)
    for name in try String(contentsOf: rules, encoding: .utf8).matches(of: /redis_([a-z_]+)/).map({ String($0.1) }) {
      #expect(known.contains(name) || page.contains("\nredis_\(name){"), "\(name)")
    }
  }

  @Test(arguments: [0, 1]) func `a member whose data differ is named with its keys`(differingCount: Int) {
    let fields = "tern_check_differing_members:\(differingCount)\r\ntern_check_difference0:ab12 'a b' (missing)\r\n"
    var page = MetricsPage()
    page.add(InfoText("# Persistence\r\n" + fields), now: 0)
    #expect(page.text.contains("\nredis_tern_check_differing_members \(differingCount)\n"))
    #expect(page.text.contains("_check_difference{member=\"ab12\",keys=\"'a b' (missing)\"} \(differingCount)\n"))
  }

  @Test func `labels are escaped`() {
    var page = MetricsPage()
    page.gauge("a", .infinity, [("b", "\"\\\n")])
    #expect(page.text == "# TYPE redis_a gauge\nredis_a{b=\"\\\"\\\\\\n\"} +Inf\n")
  }
}
