import Foundation
import Logging
import Tern
import TernEngine
import TestSupport
import Testing

/// Custom commands as operators and clients see them.
@Suite struct CustomCommandVisibilityTests {
  private func start(_ configuration: Node.Configuration = .init(port: 0)) throws -> (Node, TestClient) {
    let node = try Node(configuration: configuration)
    node.keyspace.register(Release.self, Take.self, Echo.self, Look.self)
    try node.start()
    return (node, try TestClient(port: try #require(node.port)))
  }

  @Test func `COMMAND describes it`() throws {
    let (node, client) = try start()
    defer { node.stop() }
    let info = try #require(try client.command("COMMAND", "INFO", "shop.release").elements?.first?.elements)
    #expect(info[0].text == "shop.release" && info[1] == .integer(3))
    #expect(info[2].elements?.compactMap(\.text).contains("write") == true)
    let docs = try #require(try client.command("COMMAND", "DOCS", "shop.release").elements)
    let fields = try #require(docs.last?.elements)
    #expect(fields[1].text == "Releases a lock.")
    let arguments = try #require(fields.last?.elements)
    #expect(arguments.map { $0.elements?[1].text } == ["lock", "token"])
    #expect(arguments.map { $0.elements?[3].text } == ["string", "integer"])
    let all = try #require(try client.command("COMMAND", "LIST").elements).compactMap(\.text)
    #expect(Set(all).isSuperset(of: ["shop.release", "shop.take", "terntests.echo", "tern.once"]))
    #expect(try client.command("COMMAND", "LIST", "FILTERBY", "MODULE", "shop").elements?.count == 3)
    #expect(
      try client.command("COMMAND", "GETKEYS", "SHOP.RELEASE", "a", "1") == .array([.bulkString(Array("lock:a".utf8))]))
    #expect(
      try client.command("COMMAND", "GETKEYS", "TERN.ONCE", "i", "9", "SHOP.RELEASE", "a", "1").elements?.first?.text
        == "lock:a")
    #expect(
      try client.command("COMMAND", "COUNT").integerValue
        == Int64(try #require(client.command("COMMAND").elements).count))
  }

  @Test func `users need the right to call it, and to its keys`() async throws {
    var configuration = Node.Configuration(port: 0)
    configuration.users = [
      Node.User("one", password: "p", .keys("lock:a*"), .allow(command: "shop.release"), .allow(command: "tern.once")),
      Node.User("all", password: "p", .keys("*"), .allow(.write)),
      Node.User("none", password: "p", .keys("*"), .allow(.read)),
    ]
    let (node, client) = try start(configuration)
    defer { node.stop() }
    #expect(try client.command("AUTH", "one", "p").text == "OK")
    #expect(try client.command("SHOP.RELEASE", "a1", "1") == .integer(0))
    #expect(try client.command("SHOP.RELEASE", "b1", "1").text == "NOPERM No permissions to access a key")
    #expect(
      try client.command("SHOP.TAKE", "pen", "1").text
        == "NOPERM User one has no permissions to run the 'shop.take' command")
    #expect(try client.command("TERN.ONCE", "i", "99", "SHOP.RELEASE", "a1", "1") == .integer(0))
    #expect(
      try client.command("TERN.ONCE", "j", "99", "SHOP.RELEASE", "b1", "1").text
        == "NOPERM No permissions to access a key")
    #expect(
      try client.command("TERN.ONCE", "j", "99", "SHOP.TAKE", "pen", "0").text?.hasPrefix("NOPERM User one") == true)
    #expect(try client.command("AUTH", "all", "p").text == "OK")
    #expect(try client.command("SHOP.LOOK").elements?.first?.text == "all")
    #expect(try client.command("AUTH", "none", "p").text == "OK")
    #expect(try client.command("SHOP.LOOK").text?.hasPrefix("NOPERM") == true)
    #expect(try await node.keyspace.run(Look())[0] == nil)
    #expect(try client.command("AUTH", "default", "").text == "OK")
    #expect(
      try client.command("ACL", "DRYRUN", "one", "SHOP.RELEASE", "b", "1").text?.contains("no permissions to access")
        == true)
    #expect(try client.command("ACL", "CAT", "write").elements?.compactMap(\.text).contains("shop.take") == true)
  }

  @Test func `INFO, the slowlog and MONITOR have calls from clients and from Swift`() async throws {
    let (node, client) = try start(.init(port: 0, text: "slowlog-log-slower-than 0"))
    defer { node.stop() }
    let monitor = try TestClient(port: try #require(node.port))
    #expect(try monitor.command("MONITOR").text == "OK")
    try node.standalone().set("stock:pen", 1)
    _ = try client.command("SHOP.TAKE", "pen", "1")
    await #expect(throws: TernError.self) { try await node.keyspace.run(Take(item: "pen", count: 2)) }
    _ = try await node.keyspace.run(Take(item: "pen", count: 0))
    let info = try #require(try client.command("INFO", "commandstats").text)
    let line = try #require(info.split(separator: "\r\n").first { $0.hasPrefix("cmdstat_shop.take:") })
    #expect(line.contains("calls=3,") && line.contains("failed_calls=1"))
    let slow = try #require(try client.command("SLOWLOG", "GET", "20").elements).compactMap {
      $0.elements?[3].elements?.map(\.text)
    }
    #expect(slow.contains(["SHOP.TAKE", "pen", "1"]) && slow.contains(["SHOP.TAKE", "pen", "2"]))
    var seen: [String] = []
    while seen.count < 3 { if let text = try monitor.receive().text, text.contains("SHOP.TAKE") { seen.append(text) } }
    #expect(seen[0].hasSuffix(#""SHOP.TAKE" "pen" "1""#) && seen[1].hasSuffix(#"in-process] "SHOP.TAKE" "pen" "2""#))
    #expect(try node.figures["tern.command.shop.take.calls"] == 3)
    #expect(try node.figures["tern.command.shop.take.failed"] == 1)
  }

  @Test func `a command that takes long is reported, even before it returns`() async throws {
    struct Sleep: CustomCommand {
      static let name = "SHOP.SLEEP"
      var milliseconds: Int
      func run(_ db: borrowing Writer) throws -> Bool {
        // A command that ends within it does not end the watch.
        _ = try db.command("SHOP.LOOK")
        usleep(UInt32(milliseconds) * 1000)
        return true
      }
    }
    let log = Collected()
    let node = try Node(
      configuration: .init(port: 0), logger: Logger(label: "test") { _ in CollectingHandler(collected: log) })
    node.keyspace.register(Sleep.self, Look.self)
    try node.start()
    defer { node.stop() }
    let client = try TestClient(port: try #require(node.port))
    #expect(try client.command("SHOP.SLEEP", "4000") == .integer(1))
    try await waitUntil("nothing was logged", within: .seconds(10)) {
      log.all.contains { $0.contains("held the node for") }
    }
    #expect(log.all.contains { $0.contains("SHOP.SLEEP has been running for") })
  }
}
