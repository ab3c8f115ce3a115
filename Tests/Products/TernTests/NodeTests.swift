import Logging
import ServiceLifecycle
import Tern
import TernEngine
import TestSupport
import Testing

#if canImport(Glibc)
  import Glibc
#elseif canImport(Darwin)
  import Darwin
#endif

/// A folder that is removed after the test.
final class TemporaryFolder: Sendable {
  let path: String
  init() {
    path = "/tmp/tern-test-\(UInt64.random(in: 0...UInt64.max))"
  }
  deinit {
    for folder in [path + "/appendonlydir", path] {
      if let stream = opendir(folder) {
        while let entry = readdir(stream) {
          let name = withUnsafeBytes(of: entry.pointee.d_name) {
            String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self)
          }
          if name != ".", name != ".." { unlink(folder + "/" + name) }
        }
        closedir(stream)
      }
      rmdir(folder)
    }
  }
}

@Suite struct NodeTests {
  @Test func `what Swift writes is seen on the port, and the other way round`() throws {
    let node = try started(.init(port: 0))
    defer { node.stop() }
    let data = try node.standalone()
    try data.write { db in
      try db.set("name", "Ada")
      try db.increment("n", by: 41)
      #expect(try db.increment("n") == 42)
    }
    let client = try TestClient(port: try #require(node.port))
    #expect(try client.command("GET", "name").text == "Ada")
    #expect(try client.command("INCR", "n") == .integer(43))
    #expect(try data.get("n", as: Int.self) == 43)
    #expect(try data.read { db in try db.get("name", as: String.self) } == "Ada")
    #expect(try data.get("n") == Array("43".utf8))
    #expect(try data.get("absent", as: String.self) == nil)
  }

  @Test func `keys expire after their lifetime`() throws {
    let node = try started()
    defer { node.stop() }
    let db = try node.standalone()
    try db.set("a", 1, expiresIn: .seconds(100))
    try db.set("b", 2.5)
    guard case .limited(let left)? = try db.lifetime(of: "a") else {
      Issue.record("no lifetime")
      return
    }
    #expect(left <= .seconds(100) && left > .seconds(90))
    #expect(try db.lifetime(of: "b") == .unlimited)
    #expect(try db.lifetime(of: "c") == nil)
    #expect(try db.persist("a"))
    #expect(try db.lifetime(of: "a") == .unlimited)
    #expect(try db.expire("a", in: .zero))
    #expect(try !db.exists("a"))
    #expect(try db.delete("b"))
    #expect(try db.count == 0)
  }

  @Test func `a write is one transaction on a replica, and a replica refuses writes`() throws {
    let primary = try started(.init(port: 0, text: "repl-diskless-sync-delay 0"))
    defer { primary.stop() }
    try primary.standalone().set("before", "1")
    let port = try #require(primary.port)
    let replica = try started(.init(replicaOf: .init(host: "127.0.0.1", port: port)))
    defer { replica.stop() }
    try blockUntil("no full sync") { try replica.localData.exists("before") }
    try primary.standalone().write { db in
      for i in 0..<100 { try db.set("x\(i)", i) }
    }
    try blockUntil("no stream") {
      let count = try replica.localData.count
      #expect(count == 1 || count == 101)
      return count == 101
    }
    #expect { try replica.localData.set("a", "b") } throws: { ($0 as? TernError)?.code == .readOnly }
  }

  @Test(arguments: ["no", "yes"]) func `writes of the program reach a replica in order`(compression: String) throws {
    let text = "repl-diskless-sync-delay 0\nrepl-compression \(compression)"
    let primary = try started(.init(port: 0, text: text))
    defer { primary.stop() }
    try primary.standalone().set("before", "1")
    let replica = try started(.init(replicaOf: .init(host: "127.0.0.1", port: try #require(primary.port)), text: text))
    defer { replica.stop() }
    try blockUntil("no full sync") { try replica.localData.exists("before") }
    // Pauses, so that the link catches up, and more is written while it is about to.
    let padding = String(repeating: "v", count: 400)
    for i in 0..<20_000 {
      try primary.standalone().rpush("list", elements: ["\(i) \(padding)"])
      if i % 2000 == 0 { usleep(5000) }
    }
    try blockUntil("the replica does not have all") { try replica.localData.llen("list") == 20_000 }
    #expect(
      try replica.localData.lrange("list", start: 0, stop: -1)
        == primary.standalone().lrange("list", start: 0, stop: -1))
  }

  @Test func `errors have a code for their cause`() throws {
    let node = try started(.init(port: 0))
    defer { node.stop() }
    let db = try node.standalone()
    try db.set("text", "abc")
    #expect { try db.increment("text") } throws: { ($0 as? TernError)?.code == .notAnInteger }
    #expect { try db.get("text", as: Int.self) } throws: { ($0 as? TernError)?.code == .notConvertible }
    #expect { try db.read(database: 99) { $0.count } } throws: { ($0 as? TernError)?.code == .noSuchDatabase }
    #expect { try db.set("text", "abc", expiresIn: .zero) } throws: { ($0 as? TernError)?.code == .other }
    #expect { try node.start() } throws: { ($0 as? TernError)?.code == .notStartable }
    #expect { try Node(configuration: .init(text: "maxclients none")) } throws: {
      ($0 as? TernError)?.code == .configuration
    }
    #expect { try Node(configuration: .init(persistence: .snapshots)) } throws: {
      ($0 as? TernError)?.code == .configuration
    }
    let second = try Node(configuration: .init(port: node.port))
    let refusal = #expect(throws: TernError.self) { try second.start() }
    #expect(refusal?.code == .addressUnavailable)
    #expect(refusal?.message.hasSuffix("or choose another with `port` or TERN_PORT") == true)
  }

  @Test(arguments: [Node.Configuration.Persistence.snapshots, .appendOnly(.everySecond)])
  func `data come back after a clean stop`(persistence: Node.Configuration.Persistence) throws {
    let folder = TemporaryFolder()
    let configuration = Node.Configuration(directory: folder.path, persistence: persistence)
    do {
      let node = try started(configuration)
      try node.standalone().set("kept", "yes")
      node.stop()
    }
    let node = try started(configuration)
    defer { node.stop() }
    #expect(try node.standalone().get("kept", as: String.self) == "yes")
  }

  @Test func `two nodes do not share a directory`() throws {
    let folder = TemporaryFolder()
    let first = try started(.init(directory: folder.path, persistence: .snapshots))
    defer { first.stop() }
    let second = try Node(configuration: .init(directory: folder.path, persistence: .snapshots))
    #expect { try second.start() } throws: { ($0 as? TernError)?.code == .storage }
  }

  @Test func `it runs as a service, and ends with graceful shutdown`() async throws {
    let node = try Node(configuration: .init(port: 0))
    let group = ServiceGroup(services: [node], logger: Logger(label: "test"))
    async let running: Void = group.run()
    for _ in 0..<2000 where (try? node.standalone().exists("a")) == nil { try await Task.sleep(for: .milliseconds(5)) }
    let port = try #require(node.port)
    #expect(try TestClient(port: port).command("PING").text == "PONG")
    await group.triggerGracefulShutdown()
    try await running
    #expect(throws: (any Error).self) { try TestClient(port: port) }
  }

  @Test func `SHUTDOWN of a client ends the node and not the program`() async throws {
    let node = try started(.init(port: 0))
    let port = try #require(node.port)
    async let running: Void = node.run()
    let client = try TestClient(port: port)
    try client.send("SHUTDOWN", "NOSAVE")
    try await running
    #expect(node.port == nil)
  }

  @Test func `threads write side by side, and no increment is lost`() async throws {
    let node = try started()
    defer { node.stop() }
    try await withThrowingTaskGroup(of: Void.self) { group in
      for _ in 0..<4 {
        group.addTask { for _ in 0..<5000 { try node.standalone().increment("n") } }
      }
      try await group.waitForAll()
    }
    #expect(try node.standalone().get("n", as: Int.self) == 20_000)
  }
}
