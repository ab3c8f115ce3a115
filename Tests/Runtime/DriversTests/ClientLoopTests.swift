import TernEngine
import TernNode
import TestSupport
import Testing

@testable import TernDrivers

/// Several event loops. Clients are assigned in turn, so neighbours in a list are on different loops.
@Suite struct ClientLoopTests {
  private func connect(_ count: Int, to server: TestHost) throws -> [TestClient] {
    try (0..<count).map { _ in
      let client = try TestClient(port: server.port)
      #expect(try client.command("PING").text == "PONG")
      return client
    }
  }

  private func field(_ name: String, of client: TestClient) throws -> Int? {
    try client.info().integer(name).map(Int.init)
  }

  @Test func `clients are divided evenly, and get their ids in the order of arrival`() throws {
    let server = try TestHost("io-threads 3")
    let clients: [TestClient] = try (0..<30).map { _ in try TestClient(port: server.port) }
    let ids: [Int64] = try clients.compactMap {
      if case .integer(let id) = try $0.command("CLIENT", "ID") { id } else { nil }
    }
    #expect(ids.count == 30 && ids == ids.sorted())
    #expect(server.host.loops.map(\.connectionCount) == [10, 10, 10])
    #expect(try field("io_threads_active", of: clients[0]) == 1)
    #expect(try field("io_threaded_reads_processed", of: clients[0]) == 20)
    #expect(try clients[1].command("CONFIG", "GET", "io-threads").elements?.last?.text == "3")
  }

  @Test(arguments: [false, true]) func `pipelines on all loops are answered in order, and no write is lost`(
    usesPoll: Bool
  ) throws {
    let server = try TestHost("io-threads 4", usesPoll: usesPoll)
    let clients: [TestClient] = try connect(12, to: server)
    for round in 0..<30 {
      for (i, client) in clients.enumerated() {
        try client.send(
          (0..<20).flatMap { _ in RESPCommand.encode("INCR", "own\(i)") + RESPCommand.encode("INCR", "all") })
      }
      for client in clients {
        for n in 1...20 {
          #expect(try client.receive() == .integer(Int64(round * 20 + n)))
          _ = try client.receive()
        }
      }
    }
    #expect(try clients[0].command("GET", "all").text == "7200")
  }

  @Test func `messages, monitors and invalidations reach other loops in order`() throws {
    let server = try TestHost("io-threads 4")
    let clients: [TestClient] = try connect(4, to: server)
    let (monitor, subscriber, tracker, writer) = (clients[0], clients[1], clients[2], clients[3])
    _ = try subscriber.command("SUBSCRIBE", "news")
    _ = try tracker.command("HELLO", "3")
    #expect(try tracker.command("CLIENT", "TRACKING", "ON").text == "OK")
    _ = try tracker.command("GET", "k")
    #expect(try monitor.command("MONITOR").text == "OK")
    for i in 0..<200 { #expect(try writer.command("PUBLISH", "news", "\(i)") == .integer(1)) }
    #expect(try writer.command("SET", "k", "new").text == "OK")
    for i in 0..<200 {
      #expect(try subscriber.receive().elements?.last?.text == "\(i)")
      #expect(try monitor.receive().text?.hasSuffix(#""PUBLISH" "news" "\#(i)""#) == true)
    }
    #expect(try tracker.command("GET", "k").elements?.first?.text == "invalidate")
    #expect(try tracker.receive().text == "new")
  }

  @Test func `clients on different loops wake each other, and continue their pipelines`() throws {
    let server = try TestHost("io-threads 3")
    let clients: [TestClient] = try connect(3, to: server)
    // One token goes round: each client waits for it, and passes it to the next.
    for (i, client) in clients.enumerated() {
      let turn: [UInt8] =
        RESPCommand.encode("BLMOVE", "at\(i)", "at\((i + 1) % 3)", "LEFT", "LEFT", "0")
        + RESPCommand.encode("INCR", "n\(i)")
      try client.send((0..<200).flatMap { _ in turn })
    }
    let starter = try TestClient(port: server.port)
    #expect(try starter.command("LPUSH", "at0", "token") == .integer(1))
    for client in clients {
      for n in 1...200 {
        #expect(try client.receive().text == "token")
        #expect(try client.receive() == .integer(Int64(n)))
      }
    }
  }

  @Test func `a setting is in effect when its reply arrives`() throws {
    let server = try TestHost("io-threads 2")
    let client: TestClient = try connect(2, to: server)[1]
    for seconds in 1...200 {
      #expect(try client.command("CONFIG", "SET", "tcp-keepalive", "\(seconds)").text == "OK")
      #expect(server.host.limits.keepaliveSeconds == seconds)
    }
  }

  @Test func `clients of other loops are refused, killed, and closed at the end`() throws {
    let server = try TestHost("io-threads 3\nmaxclients 4")
    let clients: [TestClient] = try connect(4, to: server)
    let extra = try TestClient(port: server.port)
    #expect(try extra.receive().text == "ERR max number of clients reached")
    #expect(try extra.receiveOrEnd() == nil)
    guard case .integer(let id) = try clients[1].command("CLIENT", "ID") else { throw TestFailure("no id") }
    #expect(try clients[2].command("CLIENT", "KILL", "ID", "\(id)") == .integer(1))
    #expect(try clients[1].receiveOrEnd() == nil)
    server.host.stop()
    for client in clients { #expect(try client.receiveOrEnd() == nil) }
    #expect(server.host.loops.map(\.connectionCount) == [0, 0, 0])
  }

  @Test(arguments: [(1, 1), (7, 1), (8, 2), (16, 4), (128, 4)])
  func `a server has one loop for every four cores, and at most four`(cores: Int, loops: Int) {
    #expect(ClientLoop.defaultCount(cores: cores) == loops)
  }

  @Test(
    arguments: [
      ([:], 64), (["proc/self/status": "Name:\ttern\nCpus_allowed:\t03,000000ff\nCpus_allowed_list:\t0-7,32-33"], 10),
      (["sys/fs/cgroup/cpu.max": "250000 100000"], 2), (["sys/fs/cgroup/cpu.max": "50000 100000"], 1),
      (["sys/fs/cgroup/cpu.max": "max 100000"], 64),
      (["sys/fs/cgroup/cpu/cpu.cfs_quota_us": "800000", "sys/fs/cgroup/cpu/cpu.cfs_period_us": "100000"], 8),
      (["sys/fs/cgroup/cpu/cpu.cfs_quota_us": "-1", "sys/fs/cgroup/cpu/cpu.cfs_period_us": "100000"], 64),
    ] as [([String: String], Int)])
  func `only the cores that the process may use count`(files: [String: String], cores: Int) throws {
    let root = try TemporaryDirectory()
    for (path, text) in files { try root.write(Array("\(text)\n".utf8), to: path) }
    withExtendedLifetime(root) { #expect(ProcessorCount.current(online: 64, root: root.path) == cores) }
  }
}
