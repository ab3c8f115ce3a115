import Tern
import TernEngine
import TestSupport
import Testing

#if Metrics
  import Metrics
  import MetricsTestKit
#endif
#if Tracing
  import InMemoryTracing
  import Instrumentation
  import Tracing
#endif

/// The metrics and spans of a node, with the package traits that enable them. Both are set once for the process.
@Suite(.serialized, .timeLimit(.minutes(5))) struct ObservabilityTests {
  @Test func `the figures are those of INFO`() throws {
    let node = try started(.init(port: 0))
    defer { node.stop() }
    let db = try node.standalone()
    try db.set("a", 1)
    _ = try db.get("a", as: Int.self)
    _ = try db.get("b", as: Int.self)
    let client = try TestClient(port: try #require(node.port))
    let info = try #require(try client.command("INFO", "stats").text)
    let figures = try node.figures
    #expect(figures["tern.writers.waited.memory_save.seconds"] == 0)
    #expect(figures["tern.keys.hits"] == 1 && figures["tern.keys.misses"] == 1)
    #expect(info.contains("keyspace_hits:1\r\n") && info.contains("keyspace_misses:1\r\n"))
    #expect(figures["tern.persistence.log.bytes"] == nil, "there is no log")
  }

  private struct Note: Record {
    var id: Int
    var text: String
  }

  @Test func `unreadable records are counted while they exist`() async throws {
    let node = try started(.init())
    defer { node.stop() }
    _ = node.keyspace.records(Note.self)
    try node.standalone().set("note:1", #"{"id":1}"#)
    try await waitUntil("an unreadable record") { try node.figures["tern.records.unreadable"] == 1 }
    try node.standalone().set("note:1", #"{"id":1,"text":"a"}"#)
    #expect(try node.figures["tern.records.unreadable"] == 0)
  }

  #if Metrics
    private static let metrics: TestMetrics = {
      let metrics = TestMetrics()
      MetricsSystem.bootstrap(metrics)
      return metrics
    }()

    @Test func `gauges carry the figures, and the node's label`() async throws {
      var configuration = Node.Configuration()
      configuration.metricsInterval = .milliseconds(20)
      configuration.metricsLabel = "observed"
      let metrics = Self.metrics
      let node = try started(configuration)
      defer { node.stop() }
      for i in 0..<5 { try node.standalone().set("key \(i)", i) }
      for i in 0..<5 { _ = try node.standalone().get("key \(i)", as: Int.self) }
      try await waitUntil("no gauge has five hits") {
        (try? metrics.expectGauge("tern.keys.hits", [("node", "observed")]))?.lastValue == 5
      }
      // The gauges are set one after the other.
      try await waitUntil("no gauge has the memory") {
        (try? metrics.expectGauge("tern.memory.used.bytes", [("node", "observed")]))?.lastValue ?? 0 > 0
      }
    }

    @Test func `a node that no longer writes the backup clears its gauges`() async throws {
      let (metrics, folder) = (Self.metrics, try TemporaryDirectory())
      var configuration = Node.Configuration(port: 0)
      configuration.metricsInterval = .milliseconds(20)
      configuration.metricsLabel = "deposed"
      configuration.backup = .init(to: .folder(folder.path))
      let (node, successor) = (try started(configuration), try started(.init(port: 0)))
      defer { for node in [node, successor] { node.stop() } }
      func bytes() -> TestRecorder? { try? metrics.expectGauge("tern.backup.bytes", [("node", "deposed")]) }
      try await waitUntil("the backup's size") { bytes()?.lastValue ?? 0 > 0 }
      let gauge = try #require(bytes())
      let (port, next) = (try #require(node.port), try #require(successor.port))
      _ = try TestClient(port: port).command("REPLICAOF", "127.0.0.1", "\(next)")
      try await waitUntil("the end of the gauge") { bytes() == nil }
      #expect(gauge.lastValue == 0)
    }
  #endif

  #if Tracing
    private static let tracer: InMemoryTracer = {
      let tracer = InMemoryTracer()
      InstrumentationSystem.bootstrap(tracer)
      return tracer
    }()

    @Test func `a forwarded write and a full sync are spans, without keys or values`() async throws {
      let tracer = Self.tracer
      let primary = try started(.init(port: 0, text: "repl-diskless-sync-delay 0"))
      defer { primary.stop() }
      try primary.standalone().set("before", 1)
      let port = try #require(primary.port)
      let replica = try started(.init(port: 0, replicaOf: .init(host: "127.0.0.1", port: port)))
      defer { replica.stop() }
      func span(_ name: String) -> FinishedInMemorySpan? {
        tracer.finishedSpans.first {
          $0.operationName == name && $0.attributes.get("server.port") == .int64(Int64(port))
        }
      }
      try await waitUntil("no span of the full sync") { span("tern.full_sync") != nil }
      #expect(try await replica.keyspace.increment("secret key", by: 987_654_321) == 987_654_321)
      try await waitUntil("no span of what was forwarded") { span("tern.forward") != nil }
      let forward = try #require(span("tern.forward"))
      #expect(
        forward.attributes.get("db.system.name") == .string("redis")
          && forward.attributes.get("db.operation.name") == .string("INCRBY"))
      #expect(
        forward.attributes.get("db.operation.batch.size") == .int64(1)
          && forward.attributes.get("tern.writes") == .bool(true))
      var said = ""
      forward.attributes.forEach { name, value in said += "\(name)=\(value) " }
      #expect(!said.contains("secret") && !said.contains("987654321"), "\(said)")
    }
  #endif
}
