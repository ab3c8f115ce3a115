import Foundation
import Tern
import TernEngine
import TestSupport
import Testing

private func withShop<Value>(_ configuration: Node.Configuration = .init(port: 0), _ body: (Node) async throws -> Value)
  async throws
  -> Value
{
  let node = try Node(configuration: configuration)
  node.keyspace.register(Release.self, Take.self, Echo.self, Look.self)
  try node.start()
  defer { node.stop() }
  return try await body(node)
}

@Suite struct CustomCommandTests {
  @Test func `a command is the same in a closure, on the store, by name and from a client`() async throws {
    try await withShop { node in
      let db = try node.standalone()
      let client = try TestClient(port: try #require(node.port))
      for token in 1...4 { try db.set("lock:\(token)", token) }
      #expect(try db.write { try $0.run(Release(lock: "1", token: 1)) })
      #expect(try await node.keyspace.run(Release(lock: "2", token: 2)))
      #expect(try db.command("SHOP.RELEASE", "3", 3).integer == 1)
      #expect(try client.command("shop.release", "4", "4") == .integer(1))
      #expect(try client.command("SHOP.RELEASE", "4", "4") == .integer(0))
      #expect(try !db.write { try $0.run(Release(lock: "1", token: 1)) })
      #expect(try db.count == 0)
    }
  }

  @Test func `a command that throws changes nothing, and its error has its text`() async throws {
    try await withShop { node in
      let db = try node.standalone()
      let client = try TestClient(port: try #require(node.port))
      try db.set("stock:pen", 3)
      #expect(throws: SoldOut.self) { try db.write { try $0.run(Take(item: "pen", count: 4)) } }
      let soldOut = await failure { try await node.keyspace.run(Take(item: "pen", count: 4)) }
      #expect(soldOut?.message == "ERR SoldOut()" && soldOut?.isOutcomeUnknown == false)
      #expect(try client.command("SHOP.TAKE", "pen", "4") == .error(Array("ERR SoldOut()".utf8)))
      #expect(try db.get("stock:pen") == 3)
      try db.set("stock:ink", "many")
      let wrong = await failure { try await node.keyspace.run(Take(item: "ink", count: 1)) }
      #expect(wrong?.code == .notAnInteger)
    }
  }

  @Test func `within a transaction a command that throws undoes itself, or all if others have written before`()
    async throws
  {
    try await withShop { node in
      let data = try node.standalone()
      let client = try TestClient(port: try #require(node.port))
      try data.set("stock:pen", 3)
      #expect(try client.command("MULTI").text == "OK")
      for words in [["INCR", "n"], ["SHOP.TAKE", "pen", "9"], ["SHOP.TAKE", "pen", "1"]] {
        try client.send(RESPCommand.encode(words.map { Array($0.utf8) }))
        #expect(try client.receive().text == "QUEUED")
      }
      #expect(try client.command("EXEC") == .array([.integer(1), .error(Array("ERR SoldOut()".utf8)), .integer(2)]))
      // By name, within a closure that could catch the error.
      try data.write { db in
        #expect(throws: TernError.self) { try db.command("SHOP.TAKE", "pen", 9) }
        try db.increment("n")
      }
      #expect(try data.get("stock:pen") == 2)
      #expect(try data.get("n") == 2)
      #expect {
        try data.write { db in
          try db.increment("n")
          _ = try? db.command("SHOP.TAKE", "pen", 9)
        }
      } throws: { error in
        "\(error)".contains("the transaction is undone: SHOP.TAKE failed in it after it had written")
      }
      #expect(try data.get("stock:pen") == 2)
      #expect(try data.get("n") == 2)
      let left = try data.write { db in try db.run(Take(item: "pen", count: 1)) }
      #expect(left == 1)
    }
  }

  @Test func `arguments and results of all kinds arrive as they were`() async throws {
    try await withShop { node in
      let calls = [
        Echo(text: "ä \"b\"\r\n", day: Date(timeIntervalSince1970: 1_766_440_800.5)),
        Echo(text: "", note: "", tags: ["a", "b c"]),
        Echo(text: "x", number: 1, note: "\\n", ratio: -1e300, isOn: false, mode: .plain),
      ]
      for call in calls {
        let direct = try await node.keyspace.run(call)
        let (sent, _) = try await node.keyspace.pipelineResults(.command(call), .incr("n"))
        #expect(try sent.get() == direct && direct.note == call.note && direct.payload == call.payload)
      }
      #expect(Echo.name == "TERNTESTS.ECHO")
      #expect(try await node.keyspace.with(database: 3).run(Echo(text: "x")).text == "X")
    }
  }

  @Test func `wrong arguments are refused with a reason`() async throws {
    try await withShop { node in
      let client = try TestClient(port: try #require(node.port))
      #expect(
        try client.command("SHOP.RELEASE", "a").text == "ERR wrong number of arguments for 'shop.release' command")
      #expect(try client.command("SHOP.RELEASE", "a", "b").text == "ERR SHOP.RELEASE cannot read 'b' as token (Int)")
      #expect(
        try client.command("TERNTESTS.ECHO", "a").text == "ERR wrong number of arguments for 'terntests.echo' command")
      let words = ["a", "1", "", "", "x", "1", "1", "plain"]
      try client.send(RESPCommand.encode((["TERNTESTS.ECHO"] + words).map { Array($0.utf8) }))
      #expect(try client.receive().text?.hasPrefix("ERR TERNTESTS.ECHO cannot read 'x' as tags") == true)
    }
  }

  @Test func `a call with an id runs once, whichever client repeats it`() async throws {
    try await withShop { node in
      let client = try TestClient(port: try #require(node.port))
      try node.standalone().set("stock:pen", 5)
      #expect(try await node.keyspace.run(Take(item: "pen", count: 1), once: "order:1") == 4)
      #expect(try await node.keyspace.run(Take(item: "pen", count: 1), once: "order:1") == 4)
      #expect(try client.command("TERN.ONCE", "order:1", "1000", "shop.take", "pen", "1") == .integer(4))
      #expect(try client.command("TERN.ONCE", "order:2", "1000", "SHOP.TAKE", "pen", "1") == .integer(3))
      #expect(try await node.keyspace.run(Take(item: "pen", count: 1), once: "order:2") == 3)
      let other = await failure { try await node.keyspace.run(Take(item: "pen", count: 2), once: "order:1") }
      #expect(other?.message == "ERR the id 'order:1' was used for another call")
      #expect(await failure { try await node.keyspace.run(Take(item: "pen", count: 9), once: "order:3") } != nil)
      #expect(try await node.keyspace.run(Take(item: "pen", count: 3), once: "order:4") == 0)
      #expect(
        try client.command("TERN.ONCE", "x", "1000", "INCR", "n").text?.hasPrefix(
          "ERR 'INCR' is not a command that the program") == true)
      #expect(
        try client.command("TERN.ONCE", "x", "0", "SHOP.TAKE", "pen", "0").text?.hasPrefix("ERR a reply cannot be kept")
          == true)
      #expect(try node.standalone().get("stock:pen") == 0)
    }
  }

  @Test func `a command that is not registered is an error that says what to do`() async throws {
    struct Other: CustomCommand {
      func run(_ db: borrowing Writer) -> Bool { true }
    }
    try await withShop { node in
      let error = await failure { try await node.keyspace.run(Other()) }
      #expect(error?.code == .unknownCommand)
      #expect(
        error?.message
          == "TERNTESTS.CUSTOMCOMMANDTESTS.OTHER is not registered: call register(Other.self) on every instance")
    }
  }

  @Test func `a name that clients cannot use keeps the node from starting`() throws {
    struct Plain: CustomCommand {
      static let name = "RELEASE"
      func run(_ db: borrowing Writer) -> Bool { true }
    }
    struct Twice: CustomCommand {
      static let name = "SHOP.RELEASE"
      func run(_ db: borrowing Writer) -> Bool { true }
    }
    struct Spaced: CustomCommand {
      static let name = "SHOP.A B"
      func run(_ db: borrowing Writer) -> Bool { true }
    }
    for (types, text) in [
      ([Plain.self], "it needs a dot, as in SHOP.RELEASE"),
      ([Release.self, Twice.self], "two commands are called 'SHOP.RELEASE'"),
      ([Spaced.self], "use letters, digits and dots"),
    ] as [([any CustomCommand.Type], String)] {
      let node = try Node()
      for type in types { node.keyspace.register(type) }
      #expect {
        try node.start()
      } throws: { error in
        (error as? TernError)?.code == .configuration && "\(error)".contains(text)
      }
    }
  }

  @Test func `a command must not call its node`() async throws {
    final class Box: Sendable { let node: Node; init(_ node: Node) { self.node = node } }
    struct Reenter: CustomCommand {
      @TaskLocal static var box: Box?
      static let name = "SHOP.REENTER"
      func run(_ db: borrowing Writer) throws -> Int? { try Reenter.box?.node.standalone().get("a") }
    }
    try await withShop { node in
      node.keyspace.register(Reenter.self)
      Reenter.$box.withValue(Box(node)) {
        #expect {
          try node.standalone().write { try $0.run(Reenter()) }
        } throws: { error in
          (error as? TernError)?.code == .reentrant
        }
      }
      let value = try node.standalone().get("a", as: Int.self)
      #expect(value == nil)
    }
  }
}
