import Foundation
import Tern
import TernTesting
import Testing

@testable import MirrorTrials

private struct Town: Record, Equatable {
  static let collectionName = "{map}town"
  var id: String
  var sign = ""
}

private struct Road: Record {
  static let collectionName = "{map}road"
  static let indexes = [
    reference(\.from, to: Town.self, onDelete: .cascade), reference(\.to, to: Town.self, onDelete: .setNull),
  ]
  var id: Int
  var from: String?
  var to: String?
}

/// On a Redis Cluster, each spelling of its id has another slot.
private struct Word: Record, Equatable {
  var text: String
  var uses = 0
  var id: String { "vi/" + text }
}

private struct Sample: Record {
  static let indexes = [index(\.time), index(\.level), index(\.price)]
  var id: Int, time: Date, level: Double, price: Decimal
}

/// Values that are equal in Swift find the same record.
@Suite struct EqualValueTests {
  /// The first is the composed one.
  private static func spellings(_ name: String) -> [String] {
    ["\u{1EC7}", "e\u{323}\u{302}", "\u{EA}\u{323}"].map { name + $0 }
  }

  private static func code(of body: () async throws -> Void) async -> TernError.Code? {
    do { try await body() } catch { return (error as? TernError)?.code }
    return nil
  }

  /// Reads, changes and finally deletes the only word.
  private static func use(word spellings: [String], on store: TernKeyspace) async throws {
    let words = store.records(Word.self)
    for word in spellings.map({ Word(text: $0) }) {
      #expect(await code { try await words.insert(word) } == .duplicate)
      #expect(await code { try await store.transaction { try $0.insert(word) } } == .duplicate)
      try await words.upsert(word)
      try await store.transaction { try $0.update(word) }
      try await words.update(word.id) { $0.uses += 1 }
      #expect(try await words.expire(word.id, in: .seconds(3600)))
      #expect(try await words.get(word.id)?.uses == 1)
      #expect(try await store.transaction { try $0.get(Word.self, id: word.id) }?.uses == 1)
    }
    #expect(try await words.where(\.id == "vi/" + spellings[2]).count() == 1)
    #expect(try await words.delete("vi/" + spellings[2]))
    #expect(try await words.count() == 0)
  }

  /// Refers to the only town, and deletes it.
  private static func use(town spellings: [String], on store: TernKeyspace) async throws {
    let roads = store.records(Road.self)
    for (id, name) in spellings.enumerated() {
      try await roads.upsert(Road(id: id, from: name))
      try await store.transaction { try $0.upsert(Road(id: id + 10, to: name)) }
    }
    #expect(await code { try await roads.insert(Road(id: 20, from: spellings[1] + "x")) } == .reference)
    #expect(try await store.records(Town.self).delete(spellings[2]))
    #expect(try await roads.all().map(\.to) == [nil, nil, nil])
  }

  private static func useNewRecords(on store: TernKeyspace) async throws {
    let names = spellings("new")
    try await store.records(Word.self).insert(Word(text: names[1]))
    try await use(word: names, on: store)
    try await store.records(Town.self).insert(Town(id: names[1], sign: names[1]))
    let town = try #require(try await store.records(Town.self).get(names[0]))
    #expect(Bytes(town.id) == Bytes(names[0]) && Bytes(town.sign) == Bytes(names[1]))
    try await use(town: names, on: store)
  }

  @Test(arguments: [false, true]) func `all spellings of an id find one record on any instance`(leads: Bool)
    async throws
  {
    let cluster = SimulatedCluster(seed: 1, instances: 3)
    for instance in cluster.instances {
      _ = (
        instance.keyspace.records(Word.self), instance.keyspace.records(Town.self), instance.keyspace.records(Road.self)
      )
    }
    let store: TernKeyspace = try #require(cluster.instances.first { $0.isLeader == leads }).keyspace
    try await Self.useNewRecords(on: store)
    let names = Self.spellings("stored")
    try await store.transaction { db in
      try db.set("word:vi/" + names[1], Bytes(JSONValueCoder().encode(Word(text: names[1]))))
      try db.set("{map}town:" + names[1], Bytes(JSONValueCoder().encode(Town(id: names[1]))))
    }
    try await Self.use(word: names, on: store)
    try await Self.use(town: names, on: store)
  }

  @Test func `all spellings of an id find one record on a Redis Cluster`() throws {
    try ModelWorld(seed: 1).run { world in
      let store = try await world.connect().store
      let names = Self.spellings("moved")
      // The first use of the collection moves this key to its bucket.
      try await store.set("word:vi/" + names[1], Bytes(JSONValueCoder().encode(Word(text: names[1]))))
      try await Self.use(word: names, on: store)
      try await Self.useNewRecords(on: store)
    }
  }

  @Test func `two stored records with equal ids stay apart`() async throws {
    let node = try Node()
    try node.start()
    defer { node.stop() }
    let names = Self.spellings("twin")
    for i in 0...1 {
      try await node.keyspace.set(
        "{map}town:" + names[i], Bytes(JSONValueCoder().encode(Town(id: names[i], sign: "\(i)"))))
    }
    let (towns, roads) = (node.keyspace.records(Town.self), node.keyspace.records(Road.self))
    for i in 0...1 { try await roads.insert(Road(id: i, from: names[i])) }
    #expect(try await towns.get(names).map { $0?.sign } == ["0", "1", "0"])
    try await towns.delete(names[0])
    #expect(try await roads.all().map(\.id) == [1])
    #expect(try await roads.problems().isEmpty)
    for name in names {
      #expect(try await towns.get(name)?.sign == "1")
      #expect(try await node.keyspace.snapshot().read { try $0.get(Town.self, id: name) }?.sign == "1")
      #expect(try await towns.key(of: name) == Bytes("{map}town:" + names[1]))
    }
  }

  @Test func `a query finds a record by the date and the numbers that were written`() async throws {
    let node = try Node()
    try node.start()
    defer { node.stop() }
    let samples = node.keyspace.records(Sample.self)
    for seconds in [1.0 / 3, -0.1, 0.9999999999, 5e6 + 1.0 / 7, 8e8 + 1.0 / 3, .infinity] as [Double] {
      let time = Date(timeIntervalSinceReferenceDate: seconds)
      try await samples.upsert(
        Sample(id: 1, time: time, level: -0.0, price: Decimal(sign: .plus, exponent: -2, significand: 100)))
      #expect(
        try await samples.where(\.time == time).where(\.level == 0).where(\.price == 1).count() == 1, "\(seconds)")
    }
  }
}
