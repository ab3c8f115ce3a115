import Tern
import Testing

@testable import TernSimulation
@testable import TernTesting

private struct Seat: Record {
  var id: Int, show: Int
  static let indexes = [index(\.show)]
}

private struct Guest: Record {
  var id: Int, name: String
  static let indexes = [unique(\.name)]
}

private struct Wrapped: Error, Codable {}

/// Notes an oversold seat unless it counts all 30 seats of the show.
private func sell(in db: borrowing Writer) throws -> Int {
  let sold = (try? db.count(of: Seat.where(\.show == 7))) ?? 0
  if sold < 30 { try db.increment("oversold") }
  return sold
}

private func countWrappingErrors(in db: borrowing Reader) throws -> Int {
  do { return try db.count(of: Seat.where(\.show == 7)) } catch { throw Wrapped() }
}

/// Makes the node build its indexes again, unless the transaction is undone.
private func dropIndexes(in db: borrowing Writer) throws {
  try db.forcing { for _ in 0..<2 { _ = try db.command("SWAPDB", "0", "1") } }
}

private struct Sell: CustomCommand {
  static let name = "TEST.SELL"
  func run(_ db: borrowing Writer) throws -> Int { try sell(in: db) }
}

extension TernKeyspace {
  /// Stores the records without declaring their collection.
  fileprivate func fillSeats() async throws {
    try await transaction { db in
      for id in 0..<3000 { try db.set("seat:\(id)", #"{"id":\#(id),"show":\#(id % 100)}"#) }
    }
  }
}

/// Closures that catch the errors with which Tern discards a run.
@Suite(.timeLimit(.minutes(5))) struct CaughtErrorTests {
  @Test(arguments: [
    ("tern-script-time-limit 20", "while true do end"),
    ("tern-script-memory-limit 4mb", "return #string.rep('x', 16000000)"),
    ("tern-script-memory-limit 4mb", "local all = {} for i = 1, 1e7 do all[i] = i end return 1"),
  ])
  func `a script that meets a limit ends the transaction`(limit: String, script: String) async throws {
    let node = try Node(configuration: .init(text: limit))
    try node.start()
    defer { node.stop() }
    await #expect(throws: TernError.self) {
      try await node.keyspace.transaction { db in try db.set("result", (try? db.eval(script, as: Int.self)) ?? 0) }
    }
    #expect(try await !node.keyspace.exists("result"))
  }

  enum Call: CaseIterable {
    case read, wrappingRead, observer, transaction, wrappingTransaction, procedure, wrappingProcedure, command
  }

  private func count(by call: Call, in store: TernKeyspace, declaringIn all: TernKeyspace) async throws -> Int? {
    try await store.fillSeats()
    let selling = all.procedure("sell") { (db: borrowing Writer) in try sell(in: db) }
    let counting = all.procedure("count") { (db: borrowing Writer) in try countWrappingErrors(in: db.reader) }
    all.register(Sell.self)
    _ = all.records(Seat.self)
    switch call {
    case .read: return try await store.read { (try? $0.count(of: Seat.where(\.show == 7))) ?? 0 }
    case .wrappingRead: return try await store.read { try countWrappingErrors(in: $0) }
    case .observer: return try await store.observe { try countWrappingErrors(in: $0) }.first { _ in true }
    case .transaction: return try await store.transaction { try sell(in: $0) }
    case .wrappingTransaction: return try await store.transaction { try countWrappingErrors(in: $0.reader) }
    case .procedure: return try await selling()
    case .wrappingProcedure: return try await counting()
    case .command: return try await store.run(Sell())
    }
  }

  @Test(arguments: Call.allCases) func `a closure on a node waits for a new index`(call: Call) async throws {
    let node = try runningNode()
    defer { node.stop() }
    let store = node.keyspace.with(timeLimit: .seconds(200))
    #expect(try await count(by: call, in: store, declaringIn: store) == 30)
    #expect(try await !store.exists("oversold"))
  }

  @Test(arguments: Call.allCases, [true, false])
  func `a closure on a simulated instance waits for a new index`(call: Call, isLeader: Bool) async throws {
    let cluster = SimulatedCluster(seed: 1, instances: 3)
    let store = try #require(cluster.instances.first { $0.isLeader == isLeader }).keyspace
    #expect(try await count(by: call, in: store, declaringIn: cluster.keyspace) == 30)
    #expect(try await !store.exists("oversold"))
  }

  @Test func `a discarded run leaves none of its writes`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    let store = node.keyspace
    try await store.fillSeats()
    try #require(try await store.records(Seat.self).where(\.show == 7).count() == 30)
    var counts: [Int] = []
    try await store.transaction { db in
      try db.increment("runs")
      if counts.isEmpty { try dropIndexes(in: db) }
      counts.append(try sell(in: db))
    }
    #expect(counts == [0, 30])
    #expect(try await store.get("runs", as: Int.self) == 1)
    #expect(try await !store.exists("oversold"))
  }

  @Test func `a command that a closure calls by its name discards the closure's run`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    let store = node.keyspace
    store.register(Sell.self)
    try await store.fillSeats()
    try #require(try await store.records(Seat.self).where(\.show == 7).count() == 30)
    var counts: [Int?] = []
    try await store.transaction { db in
      if counts.isEmpty { try dropIndexes(in: db) }
      counts.append(try? db.command("TEST.SELL").integer)
    }
    #expect(counts == [nil, 30])
    #expect(try await !store.exists("oversold"))
  }

  @Test func `an insert is not lost while its unique index is being built`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    let store = node.keyspace
    let guests = store.records(Guest.self)
    try await guests.insertInBatches((0..<1500).map { Guest(id: $0, name: "guest \($0)") })
    var outcomes: [Bool] = []
    try await store.transaction { db in
      if outcomes.isEmpty { try dropIndexes(in: db) }
      outcomes.append((try? db.insert(Guest(id: 2000, name: "ada"))) != nil)
    }
    #expect(outcomes == [false, true])
    #expect(try await guests.get(2000)?.name == "ada")
  }

  @Test func `a snapshot gives the whole count or throws`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    let store = node.keyspace
    try await store.fillSeats()
    _ = store.records(Seat.self)
    let snapshot = try await store.snapshot()
    // The node may have finished the index before the snapshot.
    do {
      let count = try snapshot.read { (try? $0.count(of: Seat.where(\.show == 7))) ?? 0 }
      #expect(count == 30)
    } catch let error as TernError {
      #expect(error.code == .loading)
    }
  }

  @Test func `an optimistic transaction never writes a plan from an incomplete index`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    let store = node.keyspace
    try await store.fillSeats()
    _ = store.records(Seat.self)
    // The node may have finished the index before the snapshot.
    do {
      try await store.optimistic(watching: ["sold"]) { snapshot in
        (try? snapshot.read { try $0.count(of: Seat.where(\.show == 7)) }) ?? 0
      } write: { db, count in
        try db.set("sold", count)
      }
      #expect(try await store.get("sold", as: Int.self) == 30)
    } catch let error as TernError {
      #expect(error.code == .loading)
      #expect(try await !store.exists("sold"))
    }
  }

  @Test(arguments: [true, false]) func `a run that has met the memory limit fails`(isLeader: Bool) async throws {
    let cluster = SimulatedCluster(seed: 1, instances: 3)
    let instance = try #require(cluster.instances.first { $0.isLeader == isLeader })
    try cluster.running(instance.name).memoryBytes = 8 << 20
    cluster.advance(by: .milliseconds(200))
    let large = String(repeating: "x", count: 1_100_000)
    for usesCommand in [true, false] {
      let error = await #expect(throws: TernError.self) {
        try await instance.keyspace.transaction { db in
          if usesCommand { _ = try? db.command("SETNX", "large", large) } else { try? db.set("large", large) }
          try db.increment("stored")
        }
      }
      #expect(error?.serverCode == "OOM")
    }
    #expect(try await !instance.keyspace.exists("stored"))
  }

  @Test(arguments: [true, false]) func `a closure can catch ordinary errors`(isLeader: Bool) async throws {
    let cluster = SimulatedCluster(seed: 1, instances: 3)
    try await cluster.keyspace.records(Guest.self).insert(Guest(id: 1, name: "ada"))
    let store = try #require(cluster.instances.first { $0.isLeader == isLeader }).keyspace
    let codes = try await store.transaction { db in
      var codes: [TernError.Code?] = []
      do { try db.insert(Guest(id: 2, name: "ada")) } catch { codes.append((error as? TernError)?.code) }
      do throws(TernError) { _ = try db.command("LLEN", "guest:1") } catch { codes.append(error.code) }
      try db.increment("continued")
      return codes
    }
    #expect(codes == [.duplicate, .wrongType])
    #expect(try await store.get("continued", as: Int.self) == 1)
  }
}
