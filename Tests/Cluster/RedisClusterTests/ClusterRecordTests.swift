import Foundation
import Synchronization
import Tern
import TernEngine
import TernServices
import TestSupport
import Testing

/// Records, jobs and messages on real redis-servers. They take seconds to form a cluster, so each test does much with
/// one.
@Suite(.serialized) struct ClusterRecordTests {
  private typealias Owned = Item<ByOwner>

  private func code(_ body: () async throws -> Void) async -> TernError.Code? {
    do { try await body() } catch { return (error as? TernError)?.code }
    return nil
  }

  @Test func `random writes and queries give the results of a node, while slots move`() async throws {
    let cluster = try RedisCluster(hasReplicas: false)
    let store = try await RedisClusterKeyspace(cluster.addresses).keyspace
    try await compare(ByID.self, on: store, cluster)
    try await compare(ByOwner.self, on: store, cluster)
    #expect(try cluster.primaries.allSatisfy { try $0.call("KEYS", "{~*}item:*").elements?.isEmpty == false })
    let server = try RedisServer(port: try FreePorts.one())
    try await compare(ByOwner.self, on: try await RedisClusterKeyspace(["127.0.0.1:\(server.port)"]).keyspace, nil)
  }

  private func compare<Way: Spreading>(_ way: Way.Type, on store: TernKeyspace, _ cluster: RedisCluster?)
    async throws
  {
    var trial = RecordTrial<Way>(seed: 7)
    @Sendable func names() async throws -> [Bytes] {
      try await store.run(.keys(pattern: "*")).filter { isRecord($0.array) }
    }
    @Sendable func isRecord(_ key: [UInt8]) -> Bool {
      RecordTrial<Way>.isRecord(key) || key.starts(with: "owned:".utf8) && Way.isPartitioned
    }
    for number in 0..<90 {
      try await trial.step(writer: store, reader: store) {
        try RecordTrial<Way>.decode(try await names().concurrentMap { try await store.get($0, as: Bytes.self)?.array })
      } settle: {
        try await waitUntil("it has expired") {
          try await names().concurrentMap { try await store.run(.pttl($0)) }.allSatisfy { $0 < 0 }
        }
      }
      guard number % 30 == 29, let cluster, let key = try await names().first else { continue }
      nonisolated(unsafe) var count: Task<Int, any Error>?
      try await cluster.move(slotOf: String(key), to: number / 30) {
        count = Task { try await store.records(Item<Way>.self).count() }
      }
      if let count { #expect(try await count.value == names().count) }
    }
    try await trial.repeatOnNode()
  }

  private struct Note: Record, Equatable {
    static let collectionName = "note"
    static let indexes = [index(\.text)]
    var id: String, text: String
  }

  private struct NextNote: Record {
    static let collectionName = "note"
    static let indexes = [index(\.text), unique(\.length)]
    var id: String, text: String
    var length: Int { text.count }
  }

  private struct PartitionedNote: Record {
    static let collectionName = "note"
    static let indexes = [partition(\.text)]
    var id: String, text: String
  }

  private struct BrokenNote: Record {
    static let collectionName = "note"
    var id: String, text: Int
  }

  private struct ShopNote: Record {
    static let collectionName = "{shop}note"
    static let indexes = [index(\.text)]
    var id: Int, text: String
  }

  @Test func `records of an earlier release and of another version are indexed before a query answers`() async throws {
    let cluster = try RedisCluster(hasReplicas: false)
    let store = try await RedisClusterKeyspace(cluster.addresses).keyspace
    for i in 0..<300 { _ = try cluster.ask("SET", "note:\(i)", #"{"id":"\#(i)","text":"t\#(i % 3)"}"#, "EX", "1000") }
    for i in 0..<300 { _ = try cluster.ask("SET", "{shop}note:\(i)", #"{"id":\#(i),"text":"t\#(i % 3)"}"#) }
    _ = try cluster.ask("SET", "note:count", "7")
    let (notes, next) = (store.records(Note.self), store.records(NextNote.self))
    #expect(try await notes.where(\.text == "t1").count() == 100)
    #expect(try await store.records(ShopNote.self).where(\.text == "t1").count() == 100)
    #expect(
      try await store.run(.ttl(try await notes.key(of: "5"))) > 900 && cluster.ask("GET", "note:count").text == "7")
    #expect(
      try cluster.ask("EXISTS", "note:5").integerValue == 0 && cluster.ask("EXISTS", "{shop}note:5").integerValue == 1)

    // Both versions write, and each finds what the other has written.
    #expect(await code { try await next.insert(NextNote(id: "new", text: "xy")) } == .duplicate)
    try await next.insert(NextNote(id: "new", text: "three"))
    try await notes.upsert(Note(id: "5", text: "four"))
    #expect(try await next.where(\.length == 4).all().map(\.id) == ["5"])
    #expect(try await notes.where(\.text == "three").all().map(\.id) == ["new"])

    try await store.records(BrokenNote.self).upsert(BrokenNote(id: "5", text: 1))
    #expect(await code { _ = try await notes.count() } == .notConvertible)
    #expect(try await notes.skippingUnreadable().count() == 300)
    try await notes.delete("5")
    #expect(await code { _ = try await store.records(PartitionedNote.self).get("1") } == .configuration)

    // An id with a hash tag stays beside its keys, as in the earlier release, and queries say that they cannot find it.
    try await store.transaction { db in
      try db.insert(Note(id: "{u}a", text: "t"))
      try db.increment("{u}notes")
    }
    #expect(try await notes.get("{u}a")?.text == "t" && cluster.ask("EXISTS", "note:{u}a").integerValue == 1)
    try await notes.insert(Note(id: "{v}", text: "t"))
    for id in ["{v}", "{u}a"] {
      await #expect { try await notes.count() } throws: { "\($0)".hasPrefix("NOINDEX the id in 'note:\(id)'") }
      try await notes.delete(id)
    }
    #expect(try await notes.count() == 300)
  }

  private struct Delivery: PartitionedJob {
    var owner: String, item: Int
    var partition: Partition { Partition(owner) }
  }

  @Test func `live queries, subscriptions and commands that wait go on after lost connections and moved slots`()
    async throws
  {
    let cluster = try RedisCluster(hasReplicas: false)
    let store = try await RedisClusterKeyspace(cluster.addresses).keyspace
    let items = store.records(Owned.self)
    var updates = items.where(\.rank > 0).order(by: \.rank).observe(limit: 2).makeAsyncIterator()
    #expect(try await updates.next()?.isEmpty == true)
    let (sharded, broadcast) = (MessageChannel<String>(Partition("ada")["news"]), MessageChannel<String>("news"))
    var messages = try await store.subscribe(toAll: [sharded, broadcast]).makeAsyncIterator()
    try await store.transaction { db in
      try db.insert(Owned(id: 1, owner: "ada", rank: 5))
      try db.publish("one", to: sharded)
    }
    #expect(try await updates.next()?.inserted.map(\.id) == [1])
    #expect(await messages.next() == .message("one", channel: sharded.name))
    try await store.publish("two", to: broadcast)
    #expect(await messages.next() == .message("two", channel: "news"))

    for server in cluster.primaries { try server.call("CLIENT", "KILL", "TYPE", "pubsub") }
    try await items.insert(Owned(id: 2, owner: "bob", rank: 3))
    #expect(try await updates.next()?.map(\.id) == [2, 1])
    #expect(await messages.next() == .missed(count: nil))
    let popped = Task { try await store.blpop(keys: [Partition("ada")["list"]], timeout: 0) }
    for index in 0..<2 { try await cluster.move(slotOf: String(sharded.name), to: index) }
    try await items.update(1) { $0.rank = 1 }
    #expect(try await updates.next()?.map(\.id) == [1, 2])
    try await store.run(.rpush(Partition("ada")["list"], elements: ["x"]))
    #expect(try await popped.value?.value == "x")
    #expect(try await store.blpop(keys: ["empty"], timeout: 0.01) == nil)
    try await items.expire(2, in: .milliseconds(50))
    #expect(try await updates.next()?.removed.map(\.id) == [2])
    try await useQueue(store, cluster)
  }

  private func useQueue(_ store: TernKeyspace, _ cluster: RedisCluster) async throws {
    let deliveries = Services(store).jobs(Delivery.self)
    for server in cluster.primaries { try server.call("CONFIG", "RESETSTAT") }
    for number in 0..<60 {
      try await store.transaction { db in
        let item = try db.insert(Owned.self) { Owned(id: $0, owner: "o\(number % 12)", rank: -2) }
        try db.enqueue(Delivery(owner: item.owner, item: item.id), priority: number % 2, unique: "u\(number)")
      }
    }
    let late = try await deliveries.enqueue(Delivery(owner: "o1", item: 0), delay: .seconds(1000))
    #expect(try await deliveries.counts() == JobCounts(waiting: 60, delayed: 1))
    #expect(try await deliveries.state(of: late) == .delayed)
    #expect(try await deliveries.cancel(late))
    #expect(try cluster.primaries.allSatisfy { try $0.call("KEYS", "tern:jobs:data:*").elements?.isEmpty == false })
    let worker = deliveries.worker(concurrency: 5) { delivery, job in
      try await store.transaction { db in
        try db.complete(job.ticket)
        try db.update(Owned.self, id: delivery.item) { $0.rank += 1 }
      }
    }
    let run = Task { try await worker.run() }
    try await waitUntil("all are delivered") {
      try await store.records(Owned.self).where(\.rank == -1).count() == 60
    }
    run.cancel()
    try await run.value
    #expect(try await deliveries.counts() == JobCounts())
    #expect(try await store.run(.keys(pattern: "tern:jobs:*")).allSatisfy { $0.starts(with: "tern:jobs:number:".utf8) })
    // No key was copied.
    #expect(
      try cluster.primaries.allSatisfy { try $0.call("INFO", "commandstats").text?.contains("cmdstat_dump") == false })
  }

  @Test func `a program follows a switch and the return, with its records, live queries and subscriptions`()
    async throws
  {
    let cluster = try RedisCluster(hasReplicas: false)
    let node = try Node()
    let items = node.keyspace.records(Owned.self)
    try node.start()
    defer { node.stop() }
    // As an earlier release has stored them, before the type had a partition key.
    for id in 1...200 {
      try await node.keyspace.set(
        "owned:\(id)", #"{"id":\#(id),"owner":"o\#(id % 9)","rank":0,"tags":[],"mail":"m\#(id)"}"#)
    }
    try await node.keyspace.set("tern:ids:owned", 5000)
    let channel = MessageChannel<String>("news")
    var messages = try await node.keyspace.subscribe(to: channel).makeAsyncIterator()
    var updates = items.where(\.rank > 0).observe().makeAsyncIterator()
    #expect(try await updates.next()?.isEmpty == true)
    let popped = Task { try await node.keyspace.blpop(keys: ["list"], timeout: 0) }
    let mirror = try await node.mirror(to: cluster.addresses)
    try await items.delete(200)
    try await waitUntil("the mirror is in step") { try mirror.status.isInStep }
    // The switch finds and repairs an index that the target has lost.
    for server in cluster.primaries {
      for key in try server.call("KEYS", "*tern:index:*").elements?.prefix(1) ?? [] {
        try server.call("DEL", key.text ?? "")
      }
    }
    try await mirror.switchOver()

    #expect(try await items.count() == 199)
    #expect(try await items.get(7)?.mail == "m7")
    #expect(await code { try await items.insert(Owned(id: 7, owner: "other", rank: 0)) } == .duplicate)
    #expect(await code { try await items.insert(Owned(id: 900, owner: "other", rank: 0, mail: "m7")) } == .duplicate)
    let new = try await items.insert { Owned(id: $0, owner: "ada", rank: 1) }
    #expect(new.id > 5000)
    #expect(try await updates.next()?.inserted == [new])
    #expect(await messages.next() == .missed(count: nil))
    try await node.keyspace.publish("there", to: channel)
    #expect(await messages.next() == .message("there", channel: "news"))
    try await node.keyspace.rpush("list", elements: ["x"])
    #expect(try await popped.value?.value == "x")
    try await items.delete(8)
    try await items.delete(9)
    try await items.insert(Owned(id: 9, owner: "bob", rank: 0, mail: "m8"))
    for server in cluster.primaries { try server.call("CONFIG", "SET", "maxmemory", "1") }
    #expect(try await items.get(10)?.mail == "m10")
    #expect(try await node.keyspace.transaction { try $0.get(Owned.self, id: 10)?.mail } == "m10")
    #expect(try await items.delete(10))
    for server in cluster.primaries { try server.call("CONFIG", "SET", "maxmemory", "0") }
    // A server that loses the claim of an id lets another partition take the id, too.
    try await items.insert(Owned(id: 10, owner: "eve", rank: 0))
    for server in cluster.primaries {
      let script = "for _, key in ipairs(redis.call('KEYS', '*tern:claim:owned:id:*')) do redis.call('DEL', key) end"
      try server.call("EVAL", script, "0")
    }
    try await items.insert(Owned(id: 10, owner: "joe", rank: 0))

    try await mirror.returnHere()
    try await items.update(new.id) { $0.rank = 2 }
    #expect(await messages.next() == .missed(count: nil))
    #expect(try await updates.next()?.updated.map(\.rank) == [2])
    #expect(try await items.count() == 199)
    #expect(try await items.get(8) == nil)
    #expect(try await items.get(9)?.owner == "bob")
    #expect(["eve", "joe"].contains(try await items.get(10)?.owner))
    #expect(try await node.keyspace.keys(pattern: "*tern:[ic][nl]*").isEmpty)
  }
}
