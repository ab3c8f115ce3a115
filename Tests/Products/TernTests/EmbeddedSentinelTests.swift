import Foundation
import Tern
import TernEngine
import TernServices
import TestSupport
import Testing

@Suite(.timeLimit(.minutes(5))) struct EmbeddedSentinelTests {
  /// Two machines with a node and a sentinel each, and a third with only a sentinel.
  private struct Deployment {
    static let password = "open sesame"
    let folders = (0..<3).map { _ in TemporaryFolder() }
    let ports: [Int]
    var nodes: [Node] = []
    var sentinels: [Sentinel] = []

    init() throws {
      ports = try FreePorts.find(5)
      nodes = try (0..<2).map(startNode)
      sentinels = try (0..<3).map(startSentinel)
    }

    func endpoint(_ machine: Int) -> Node.Configuration.Endpoint { .init(host: "127.0.0.1", port: ports[machine]) }

    func startNode(_ machine: Int) throws -> Node {
      try started(
        .init(
          port: ports[machine], directory: folders[machine].path, replicaOf: machine == 0 ? nil : endpoint(0),
          password: Self.password, text: "repl-diskless-sync-delay 0"))
    }

    func startSentinel(_ machine: Int) throws -> Sentinel {
      var configuration = Sentinel.Configuration(
        primary: endpoint(0), directory: folders[machine].path, port: ports[2 + machine], password: Self.password,
        downAfter: .seconds(2))
      configuration.text = "sentinel failover-timeout mymaster 5000"
      let sentinel = try Sentinel(configuration: configuration)
      try sentinel.start()
      return sentinel
    }

    func diagnosis(ofSentinel machine: Int) throws -> [String] {
      let client = try TestClient(port: ports[2 + machine])
      try client.expectOK("AUTH", Self.password)
      return try client.command("TERN", "DOCTOR").elements?.compactMap(\.text) ?? []
    }

    func awaitVerdict(_ verdict: String, of machines: [Int]) async throws {
      try await waitUntil("the verdict \(verdict)") {
        try machines.allSatisfy { try diagnosis(ofSentinel: $0).first?.hasPrefix(verdict) == true }
      }
    }

    func stop() {
      for sentinel in sentinels { sentinel.stop() }
      for node in nodes { node.stop() }
    }
  }

  @Test func `two machines with data and a third sentinel survive the loss of the primary's machine`() async throws {
    var deployment = try Deployment()
    defer { deployment.stop() }
    #expect(deployment.sentinels[2].primary == deployment.endpoint(0))
    #expect(deployment.sentinels[2].primary(of: "another") == nil)
    try await deployment.awaitVerdict("SAFE", of: [0, 1, 2])
    let events = deployment.sentinels[2].events
    for _ in 0..<50 { try await deployment.nodes[1].keyspace.increment("count") }

    deployment.sentinels[0].stop()
    let client = try TestClient(port: deployment.ports[0])
    try client.expectOK("AUTH", Deployment.password)
    try client.send("SHUTDOWN", "NOW")
    let change = await events.first { $0.name == "+switch-master" }
    #expect(change?.details == "mymaster 127.0.0.1 \(deployment.ports[0]) 127.0.0.1 \(deployment.ports[1])")
    #expect(deployment.sentinels[2].primary(of: "mymaster") == deployment.endpoint(1))
    #expect(try await deployment.nodes[1].keyspace.increment("count") == 51)
    try await deployment.awaitVerdict("AT RISK: only the primary", of: [2])

    // Its arguments still name the first primary.
    deployment.nodes[0].stop()
    deployment.nodes[0] = try deployment.startNode(0)
    deployment.sentinels[0] = try deployment.startSentinel(0)
    try await deployment.awaitVerdict("SAFE", of: [0, 1, 2])
    #expect(deployment.sentinels[0].primary == deployment.endpoint(1))
    #expect(try await deployment.nodes[0].keyspace.get("count", as: Int.self) == 51)
  }

  private struct Order: Record { var id: Int }
  private struct Mail: Job { var number: Int }

  @Test func `ids, receipts, locks and jobs hold through a failover, on either node`() async throws {
    let deployment = try Deployment()
    defer { deployment.stop() }
    let stores = deployment.nodes.map(\.keyspace)
    let services = stores.map { Services($0) }
    let counters = stores.map { store in store.procedure("count") { (db, key: String) in try db.increment(key) } }
    try await deployment.awaitVerdict("SAFE", of: [0, 1, 2])
    var ids: [Int] = []
    func work(round: Int) async throws {
      for machine in 0..<2 {
        ids.append(try await stores[machine].records(Order.self).insert { Order(id: $0) }.id)
        #expect(try await counters[machine]("paid", once: "the only order") == 1)
        try await services[machine].jobs(Mail.self).enqueue(Mail(number: 2 * round + machine))
      }
    }

    try await work(round: 0)
    try await services[0].withLock("report", waiting: .seconds(10)) { fence in
      let client = try TestClient(port: deployment.ports[4])
      try client.expectOK("AUTH", Deployment.password)
      try client.expectOK("SENTINEL", "FAILOVER", "mymaster")
      try await waitUntil("the failover") { deployment.sentinels[2].primary == deployment.endpoint(1) }
      await #expect(throws: (any Error).self) {
        try await services[1].withLock("report", waiting: .milliseconds(100)) { _ in }
      }
      try await stores[0].transaction { db in try db.require(fence) }
    }
    try await work(round: 1)
    #expect(Set(ids).count == 4)

    let worker = services[0].jobs(Mail.self).worker(concurrency: 2) { mail, _ in
      _ = try await stores[0].sadd("sent", members: [mail.number])
    }
    let working = Task { try await worker.run() }
    try await waitUntil("four mails") { try await stores[1].scard("sent") == 4 }
    working.cancel()
    _ = await working.result
  }

  @Test func `a sentinel from a file keeps its state there, and says that it lacks a password`() async throws {
    let node = try started(.init(port: 0, password: "secret"))
    defer { node.stop() }
    let directory = try TemporaryDirectory()
    let (file, port) = (directory.file("sentinel.conf"), try FreePorts.one())
    let text = "port \(port)\r\nbind 127.0.0.1\r\nsentinel monitor shop 127.0.0.1 \(try #require(node.port)) 1\r\n"
    try text.write(toFile: file, atomically: true, encoding: .utf8)
    let sentinel = try Sentinel(configuration: .init(file: file))
    let events = sentinel.events
    let service = Task { try await sentinel.run() }
    #expect(await events.first { _ in true }?.name == "+monitor")
    #expect(try String(contentsOfFile: file, encoding: .utf8).contains("sentinel myid "))
    let client = try TestClient(port: port)
    try await waitUntil("the doctor to miss the password") {
      let verdict = try client.command("TERN", "DOCTOR").elements?.first?.text ?? ""
      return verdict.hasPrefix("DOWN") && verdict.contains("sentinel auth-pass shop")
    }

    let rest = sentinel.events
    try client.send("SHUTDOWN")
    try await service.value
    for await _ in rest {}
    #expect(sentinel.port == nil && sentinel.primary == nil)
    #expect(code { try sentinel.start() } == .notStartable)
  }

  @Test func `mistakes are errors that name their cause`() throws {
    let folder = TemporaryFolder()
    let local = Node.Configuration.Endpoint(host: "127.0.0.1", port: try FreePorts.one())
    func message(_ configuration: Sentinel.Configuration) -> String {
      do { _ = try Sentinel(configuration: configuration) } catch { return error.description }
      return "no error"
    }
    #expect(message(.init(file: folder.path + "/absent.conf")).contains("absent.conf"))
    #expect(message(.init(primary: local, directory: folder.path, quorum: 0)).contains("Quorum must be 1 or greater"))
    #expect(message(.init(primary: local, directory: folder.path, port: 0)).contains("needs a fixed port"))
    #expect(message(.init(primary: .init(host: "192.0.2.1", port: 1), directory: folder.path)).contains("password"))

    let node = try started(.init(port: 0))
    defer { node.stop() }
    let sentinel = try Sentinel(
      configuration: .init(primary: local, directory: folder.path, port: try #require(node.port)))
    #expect(code { try sentinel.start() } == .addressUnavailable)
  }
}
