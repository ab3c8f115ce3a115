import Foundation
import TernDrivers
import TernWire
import TestSupport
import Testing

@testable import Tern

private struct Bare: Record {
  var id: Int, owner: String = "ada", cost: Int = 0, day: Int = 0, tags: [String] = [], code: Bytes = "ab"
}

/// `Bare` with the indexes that are suggested for it.
private struct Repaired: Record {
  var id: Int, owner: String = "ada", cost: Int = 0, day: Int = 0
  static let indexes: [RecordIndex<Self>] = [index(\.owner, \.day), index(\.cost)]
}

/// A node, and a client that reads its figures.
private final class Profiled {
  let log = LogLines()
  let node: Node
  let client: TestClient

  init() throws {
    node = try runningNode(.init(port: 0), log: log)
    client = try TestClient(port: try #require(node.port))
  }

  deinit { node.stop() }

  func places() throws -> [RESPValue] {
    try #require(try client.command("RECORDS", "CALLS", "LIMIT", "5000")["places"]?.elements)
  }

  /// Some fields of the row of the line above the caller's.
  func above(_ names: String = "call calls decoded returned scans", line: Int = #line) throws -> String {
    let row = try places().first { $0["place"]?.text == "\(#fileID):\(line - 1)" }
    return names.split(separator: " ").map { row?[String($0)] }.map { $0?.integerValue?.description ?? $0?.text ?? "-" }
      .joined(
        separator: " ")
  }
}

@Suite(.timeLimit(.minutes(3))) struct CallProfileTests {
  @Test func `a place whose closure often runs again is advised to be a procedure`() async throws {
    let profiled = try Profiled()
    let (node, tickets) = (profiled.node, profiled.node.keyspace.records(Ticket.self))
    for round in 1...50 {
      try await tickets.upsert(Ticket(id: 1, cost: 1))
      try await tickets.update(1) { if $0.cost == 1 { try node.standalone().write { try $0.upsert(Ticket(id: 1)) } } }
      #expect(try profiled.above("advice").contains("procedure") == (round == 50))
    }
    let count = node.keyspace.procedure("count") { db in db.count }
    try await count()
    #expect(try profiled.above("call calls advice") == "command APP.COUNT 1 -")
  }

  @Test func `each kind of call is counted at its place, without its values`() async throws {
    let profiled = try Profiled()
    let (node, tickets) = (profiled.node, profiled.node.keyspace.records(Ticket.self))
    try node.fill(tickets: 20)
    for id in 18...22 { _ = try await tickets.get(id) }
    #expect(try profiled.above() == "get ticket 5 3 3 0")
    for _ in 1...1500 { _ = try await tickets.get(1) }
    #expect(try profiled.above() == "get ticket 1500 1500 1500 0")
    _ = try await tickets.where(\.owner == "bob").page(5)
    #expect(
      try profiled.above("calls returned plan index")
        == "1 2 ticket on owner ordered by opened: searches (owner, opened), 2 entries -")
    _ = try await tickets.where(\.cost > 18).all()
    #expect(try profiled.above() == "query ticket 1 20 2 1")
    _ = try await tickets.where(\.cost > 18).count()
    #expect(try profiled.above() == "count ticket 1 20 0 1")
    _ = try await tickets.distinct(\.tags)
    #expect(try profiled.above() == "aggregate ticket 1 0 0 0")
    _ = try await node.keyspace.read { try ($0.get(Ticket.self, id: 1), $0.all(Ticket.where(\.cost > 18))) }
    #expect(try profiled.above() == "read 1 21 3 1")
    try await node.keyspace.transaction { try $0.count(of: Ticket.where(\.cost > 18)) }
    #expect(try profiled.above() == "transaction 1 20 0 1")
    try node.standalone().write { try $0.get(Ticket.self, id: 1) }
    #expect(try profiled.above() == "write 1 1 1 0")
    for try await _ in tickets.where(\.cost > 18).stream() {}
    #expect(try profiled.above("call calls returned scans") == "stream ticket 1 2 1")
    for try await _ in tickets.where(\.cost > 18).observe() { break }
    #expect(try profiled.above() == "observe ticket 1 20 2 1")
    for try await _ in node.keyspace.observe({ try $0.get(Ticket.self, id: 1) }) { break }
    #expect(try profiled.above() == "observe 1 1 1 0")
    try await tickets.insert { Ticket(id: $0, owner: "bob") }
    #expect(try profiled.above() == "insert ticket 1 0 0 0")
    try await tickets.update(1) { if $0.cost == 1 { try node.standalone().write { try $0.upsert(Ticket(id: 1)) } } }
    #expect(try profiled.places().first { $0["call"]?.text == "update ticket" }?["reruns"] == .integer(1))
    try await node.keyspace.run(.command("GET", "bob"))
    #expect(try profiled.above("call calls") == "command GET 1")
    _ = try? await node.keyspace.run(.command("bob"))

    let places = try profiled.places()
    #expect(!places.flatMap { $0.elements ?? [] }.contains { $0.text?.lowercased().contains("bob") == true })
    let times = places.compactMap { $0["usec"]?.integerValue }
    #expect(times == times.sorted(by: >) && times.count == places.count)
    #expect(try profiled.client.command("RECORDS", "RESETCALLS").text == "OK")
    #expect(try profiled.places().isEmpty)
  }

  @Test func `the suggested index ends the waste`() async throws {
    let profiled = try Profiled()
    let (bare, repaired) = (profiled.node.keyspace.records(Bare.self), profiled.node.keyspace.records(Repaired.self))
    for id in 1...20 {
      _ = try await (bare.insert(Bare(id: id, cost: id)), repaired.insert(Repaired(id: id, cost: id)))
    }
    _ = try await bare.where(\.owner == "ada").order(by: \.day, .descending).page(2)
    #expect(try profiled.above("type index") == #"Bare index(\.owner, \.day)"#)
    _ = try await repaired.where(\.owner == "ada").order(by: \.day, .descending).page(2)
    #expect(try profiled.above("decoded scans index") == "2 0 -")
    _ = try await bare.sum(\.cost)
    #expect(try profiled.above("decoded index") == #"20 index(\.cost)"#)
    _ = try await repaired.sum(\.cost)
    #expect(try profiled.above("decoded index") == "0 -")
    _ = try await bare.where(\.cost > 5 && \.owner == "ada").all()
    #expect(try profiled.above("index") == #"index(\.owner, \.cost)"#)
    _ = try await bare.where(\.cost > 5).order(by: \.day).page(2)
    #expect(try profiled.above("index") == #"index(\.cost), index(\.day)"#)
    guard KeyPathLayout.isKnown else { return }
    _ = try await bare.where(\.cost == 5 || \.owner.folded == "eve").all()
    #expect(try profiled.above("index") == #"index(\.cost), index(\.owner.folded)"#)
  }

  @Test func `a field of bytes can be listed, and can form groups`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    let bare = node.keyspace.records(Bare.self)
    try await bare.upsert(Bare(id: 1, cost: 2))
    let (codes, counts, sums) = try await (
      bare.distinct(\.code), bare.count(by: \.code), bare.sum(\.cost, by: \.code)
    )
    #expect(codes == ["ab"] && counts == ["ab": 1] && sums == ["ab": 2])
  }

  @Test func `places beyond the limit share one row`() throws {
    let profiled = try Profiled()
    DispatchQueue.concurrentPerform(iterations: 2) { [node = profiled.node] _ in
      for line in 1...UInt(1030) { try? node.standalone().read(line: line) { _ in } }
    }
    let places = try profiled.places()
    #expect(places.count == 1025)
    #expect(places.filter { $0["calls"] != .integer(2) }.map { $0["place"]?.text } == ["(other places)"])
    #expect(try profiled.client.command("RECORDS", "CALLS")["more"] == .integer(1015))
  }

  @Test func `a slow closure reaches the slow log`() async throws {
    let profiled = try Profiled()
    _ = try profiled.client.command("CONFIG", "SET", "slowlog-log-slower-than", "1000")
    try await profiled.node.keyspace.transaction(line: 7) { _ in
      let end = ContinuousClock.now + .milliseconds(2)
      while .now < end {}
    }
    await withCheckedContinuation { done in profiled.node.host.soon { _ in done.resume() } }
    let entries = try profiled.client.command("SLOWLOG", "GET").elements?.map {
      $0.elements?[3].elements?.compactMap(\.text)
    }
    #expect(entries?.contains(["swift", "transaction", "\(#fileID):7"]) == true)
  }

  @Test func `a place is logged again when it is much worse`() throws {
    let profiled = try Profiled()
    let site = CallSite("Shop/Cart.swift", 3)
    for milliseconds in [100, 250, 3000, 4000, 100, 15_000] {
      profiled.node.closures.note(Int64(milliseconds) * 1_000_000, site)
      profiled.node.callSites.handle(site, .read).noteRun(nanoseconds: milliseconds * 1_000_000)
    }
    func logged(_ text: String) -> [Int] {
      profiled.log.containing(text).flatMap { $0.split(separator: " ").compactMap { Int($0) } }
    }
    #expect(logged("held the node") == [100, 3000, 15_000])
    #expect(logged("(read) ran") == [3000, 15_000])
  }

  @Test func `wrong options and users without the right are refused`() throws {
    let profiled = try Profiled()
    let client = profiled.client
    for word in ["0", "-1", "x"] { #expect(try client.command("RECORDS", "CALLS", "LIMIT", word).isError) }
    #expect(try client.command("RECORDS", "RESETCALLS", "ALL").isError)
    #expect(try client.command("RECORDS", "CALLS", "CLUSTER")["missing"] == .array([]))
    #expect(throws: TernError.self) { try profiled.node.standalone().command("RECORDS", "CALLS", "CLUSTER") }
    _ = try (client.command("MULTI"), client.command("RECORDS", "CALLS", "CLUSTER"))
    #expect(try client.command("EXEC").elements?.first?.isError == true)
    _ = try (
      client.command("ACL", "SETUSER", "app", "on", ">pw", "~*", "+@all", "-@admin"),
      client.command("AUTH", "app", "pw")
    )
    for name in ["CALLS", "RESETCALLS"] {
      #expect(try client.command("RECORDS", name).text?.hasPrefix("NOPERM") == true)
    }
    withExtendedLifetime(profiled) {}
  }

  @Test func `a member that is older, or refuses, is named`() {
    var report = CallReport(own: [])
    report.add(.error(Array("ERR unknown subcommand 'CALLS'".utf8)), of: "a")
    report.add(.error(Array("NOPERM no".utf8)), of: "b")
    report.add(.integer(1), of: "c")
    #expect(report.missing.map { $0.prefix(10) } == ["a counts n", "b refuses:", "c has sent"])
    #expect(report.reply(limit: 1)["instances"] == .integer(1))
  }
}
