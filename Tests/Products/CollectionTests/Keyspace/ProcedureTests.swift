import Foundation
import Tern
import TernServices
import TernWire
import TestSupport
import Testing
import VirtualClock

enum PaymentError: Error, Codable, Equatable {
  case overdrawn(by: Int, note: String)
}

private enum HiddenError: Error, Codable, Equatable {
  case refused(Int)
}

private struct PlainError: Error {}

private struct Parcel: Codable, Equatable {
  enum Size: String, Codable { case small, large }

  var size: Size
  var weights: [String: Double]
  var sent: Date
  var note: String?
}

private struct Occupant: CustomCommand {
  static let name = "APP.TAKEN"
  func run(_ db: borrowing Writer) throws -> Int { 1 }
}

private struct Bank {
  let pay: Procedure<String, Int, Int>
  let fail: Procedure<String, Void>
  let listed: Procedure<Int>
  let echo: Procedure<Parcel, Parcel.Size?, [Int?], Bytes, Date, String?, [String]>

  init(_ store: TernKeyspace) {
    pay = store.procedure("pay") { (db, payer: String, amount: Int) in
      let balance = try db.increment("balance:\(payer)", by: -amount)
      guard balance >= 0 else { throw PaymentError.overdrawn(by: -balance, note: "a line\r\nand ünïcode") }
      return balance
    }
    fail = store.procedure("fail") { (db, kind: String) in
      try db.set("trace", kind)
      switch kind {
      case "hidden": throw HiddenError.refused(1)
      case "plain": throw PlainError()
      case "own": throw TernError(.notFound, "there is no such wallet")
      case "long": throw PaymentError.overdrawn(by: 1, note: String(repeating: "x", count: 100_000))
      case "type": try db.rpush("trace", elements: ["a"])
      default: break
      }
    }
    listed = store.procedure("bank.listed", throwing: HiddenError.self) { _ -> Int in throw HiddenError.refused(2) }
    echo = store.procedure("echo") {
      (_, parcel: Parcel, size: Parcel.Size?, list: [Int?], bytes: Bytes, date: Date, text: String?) in
      Bank.texts(parcel, size, list, bytes.array, date.timeIntervalSinceReferenceDate, text)
    }
  }

  static func texts(_ values: Any?...) -> [String] { values.map { String(reflecting: $0) } }
}

@Suite(.timeLimit(.minutes(3))) struct ProcedureTests {
  @Test func `arguments, results and errors are the same on the leader and on a follower`() async throws {
    let trio = try await VirtualTrio()
    let leader = try await trio.leader()
    let stores = try (0..<3).map { try #require(trio[(leader + $0) % 3]).keyspace }
    let banks = stores.map(Bank.init)
    for (store, bank) in zip(stores, banks).prefix(2) {
      try await store.set("balance:ada", 100)
      #expect(try await bank.pay("ada", 30) == 70)
      await #expect(throws: PaymentError.overdrawn(by: 1, note: "a line\r\nand ünïcode")) {
        try await bank.pay("ada", 71)
      }
      #expect(try await store.get("balance:ada") == 70)
      try await checkErrors(of: bank)
      #expect(try await !store.exists("trace"))
      try await checkArguments(of: bank)
    }
    #expect(try await banks[1].pay("ada", 5, once: "order:1") == 65)
    #expect(try await banks[0].pay("ada", 5, once: "order:1") == 65)
    let reuse = await #expect(throws: TernError.self) { try await banks[2].pay("ada", 6, once: "order:1") }
    #expect(reuse?.message.contains("was used for another call") == true)
    await #expect(throws: PaymentError.self) { try await banks[1].pay("ada", 500, once: "order:2") }
    #expect(try await stores[1].transaction { db in try db.run(banks[1].pay, "ada", 5) } == 60)
    await trio.stopAll()
  }

  private func checkErrors(of bank: Bank) async throws {
    func failure(_ kind: String) async -> TernError? {
      await #expect(throws: TernError.self) { try await bank.fail(kind) }
    }
    await #expect(throws: HiddenError.refused(2)) { try await bank.listed() }
    let advice = "to catch it as HiddenError, list that private type in procedure(_:throwing:)"
    #expect(await failure("hidden")?.message == "ERR refused(1) (\(advice))")
    #expect(await failure("plain")?.message == "ERR PlainError()")
    #expect(await failure("own") == TernError(.notFound, "there is no such wallet"))
    #expect(await failure("type")?.code == .wrongType)
    let long = try #require(await failure("long"))
    #expect(long.message.hasPrefix("ERR overdrawn") && !long.isOutcomeUnknown)
  }

  private func checkArguments(of bank: Bank) async throws {
    let date = Date(timeIntervalSinceReferenceDate: 800_000_000.123_456_7)
    let parcel = Parcel(size: .large, weights: ["a": 0.1], sent: date)
    for (size, text) in [(nil, nil), (.small, ""), (nil, "\\"), (.large, nil)] as [(Parcel.Size?, String?)] {
      let bytes = Bytes([0xFF] + "tern:types:".utf8)
      let seconds = date.timeIntervalSinceReferenceDate
      let expected = Bank.texts(parcel, size, [1, nil] as [Int?], bytes.array, seconds, text)
      #expect(try await bank.echo(parcel, size, [1, nil], bytes, date, text) == expected)
    }
  }

  @Test func `a Redis client calls a procedure by its name, if its user may`() async throws {
    let node = try runningNode(.init(port: 0))
    defer { node.stop() }
    let bank = Bank(node.keyspace)
    #expect(bank.pay.name == "APP.PAY" && bank.listed.name == "BANK.LISTED")
    let client = try TestClient(port: try #require(node.port))
    try client.expectOK("SET", "balance:ada", "100")
    #expect(try client.command("app.pay", "ada", "30") == .integer(70))
    for _ in 0..<2 { #expect(try client.command("TERN.ONCE", "a", "9000", "APP.PAY", "ada", "5") == .integer(65)) }
    try client.expectOK("APP.FAIL", "no")
    #expect(try client.command("APP.PAY", "ada", "66").text?.hasPrefix("ERR overdrawn(by: 1") == true)
    #expect(try client.command("APP.PAY", "ada").text == "ERR wrong number of arguments for 'app.pay' command")
    let noNumber = try client.command("APP.PAY", "ada", "x")
    #expect(noNumber.text == "ERR APP.PAY takes a value of type Int as argument 2")
    try client.expectOK("ACL", "SETUSER", "default", "-app.pay")
    #expect(try client.command("APP.PAY", "ada", "1").text?.hasPrefix("NOPERM") == true)
    #expect(try await node.keyspace.get("balance:ada") == 65)
  }

  @Test func `a Redis client and Swift share the id of a call`() async throws {
    let node = try runningNode(.init(port: 0))
    defer { node.stop() }
    let bank = Bank(node.keyspace)
    let client = try TestClient(port: try #require(node.port))
    try client.expectOK("SET", "balance:ada", "100")
    #expect(try await bank.pay("ada", 5, once: "swift") == 95)
    #expect(try client.command("TERN.ONCE", "swift", "9000", "APP.PAY", "ada", "5") == .integer(95))
    #expect(try client.command("TERN.ONCE", "client", "9000", "APP.PAY", "ada", "5") == .integer(90))
    #expect(try await bank.pay("ada", 5, once: "client") == 90)
  }

  @Test func `a procedure inserts records and jobs, but adds nothing to a full memory`() async throws {
    let node = try runningNode(.init(port: 0))
    defer { node.stop() }
    struct Notice: Job { var ticket: Int }
    let open = node.keyspace.procedure("open") { (db, owner: String) in
      let ticket = try db.insert(Ticket.self) { Ticket(id: $0, owner: owner) }
      try db.enqueue(Notice(ticket: ticket.id))
      return ticket
    }
    #expect(try await open("ada") == Ticket(id: 1))
    #expect(try await Services(node.keyspace).jobs(Notice.self).counts().waiting == 1)
    try TestClient(port: try #require(node.port)).expectOK("CONFIG", "SET", "maxmemory", "1")
    #expect(await #expect(throws: TernError.self) { try await open("bob") }?.serverCode == "OOM")
    #expect(try await node.keyspace.records(Ticket.self).count() == 1)
  }

  @Test func `a procedure or closure that crosses the memory limit is undone`() async throws {
    let node = try runningNode(Node.Configuration(port: 0))
    defer { node.stop() }
    let value = String(repeating: "x", count: 100_000)
    let fill = node.keyspace.procedure("fill") { (db, count: Int) in
      for number in 0..<count { try db.set("key:\(number)", value) }
      return count
    }
    try TestClient(port: try #require(node.port)).expectOK("CONFIG", "SET", "maxmemory", "4mb")
    #expect(try node.health.memoryLimit == 4 << 20)
    for count in [50, 100_000] {
      #expect(await #expect(throws: TernError.self) { try await fill(count) }?.serverCode == "OOM")
      let awaited = await #expect(throws: TernError.self) {
        try await node.keyspace.transaction { db in for number in 0..<count { try db.set("key:\(number)", value) } }
      }
      #expect(awaited?.serverCode == "OOM")
      let direct = #expect(throws: TernError.self) {
        try node.standalone().write { db in for number in 0..<count { try db.set("key:\(number)", value) } }
      }
      #expect(direct?.serverCode == "OOM")
      #expect(try node.standalone().get("key:0", as: String.self) == nil)
    }
    #expect(try await fill(10) == 10)
  }

  @Test(arguments: ["twice", "taken", "two words"])
  func `a name that is invalid or taken stops the start, and its calls`(name: String) async throws {
    let node = try Node(configuration: .init(port: 0))
    node.keyspace.register(Occupant.self)
    _ = node.keyspace.procedure("twice") { _ in 1 }
    let second = node.keyspace.procedure(name) { _ in 2 }
    #expect(await #expect(throws: TernError.self) { try await second() }?.code == .configuration)
    #expect(#expect(throws: TernError.self) { try node.start() }?.code == .configuration)
  }

  @Test func `a procedure that captures its keyspace does not keep a stopped node`() async throws {
    weak var released: Node?
    do {
      let node = try runningNode(.init(port: 0))
      released = node
      let store = node.keyspace.with(database: 2)
      let mark = store.procedure("mark") { db in try db.set("database", store.database) }
      try await mark()
      #expect(try await store.get("database") == 2)
      node.stop()
    }
    try await waitUntil("the node is released") { released == nil }
  }
}
