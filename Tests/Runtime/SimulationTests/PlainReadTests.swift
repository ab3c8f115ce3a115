import TernEngine
import TernQuorum
import TestSupport
import Testing

@testable import TernNode
@testable import TernSimulation

/// Clients' reads of named keys wait only for writes of those keys. These followers ask their leader; `ReadLeaseTests`
/// has the others.
@Suite(.long) struct PlainReadTests {
  private static let roundTrip: Int64 = 20

  private let cluster: RelayCluster
  private let writer: Terminal
  private var world: World { cluster.world }
  private var readers: [Terminal] { [cluster.direct, cluster.client] }

  init() throws {
    cluster = try RelayCluster(readLeases: false)
    writer = cluster.connect(to: cluster.leader)
    world.faults.latency = Self.roundTrip / 2...Self.roundTrip / 2
    world.faults.diskLatency = 150...150
    cluster.everywhere("CONFIG", "SET", "appendfsync", "always")
    // The first read beside a write begins the recording.
    writer.send(["SET k v"])
    world.run(for: 1)
    for reader in readers { reader.send(["GET k"]) }
    #expect((readers + [writer]).flatMap { $0.replies(1) } == ["v", "v", "OK"])
    world.run(for: 600)
  }

  /// Sends the reads to the leader and to a follower while the disks delay the write. Returns how many of the two wait
  /// for it.
  private func waiting(_ reads: String..., beside write: String) -> Int {
    writer.send([write])
    world.run(for: 1)
    for reader in readers { reader.send(reads) }
    world.run(for: 4 * Self.roundTrip)
    let missing = readers.map { reads.count - $0.replies(reads.count, within: 1).count }
    for (reader, count) in zip(readers, missing) { #expect(reader.replies(count).count == count) }
    #expect(writer.replies(1).first?.hasPrefix("-") == false, "\(write)")
    return missing.count { $0 > 0 }
  }

  @Test(arguments: ["*2\r\n$3\r\nGET\r\n$1\r\nk\r\n", "get \"k\"\r\n"])
  func `beside other writes, a read takes no round trip on the leader and one on a follower`(request: String) {
    let second = cluster.connect(to: cluster.follower)
    for step in Int64(0)..<40 {
      world.after(step * 3) { _ in
        writer.send(["INCR n"])
        if step % 16 == 7 { second.send(["GET k"]) }
      }
    }
    world.run(for: 5)
    let trips = readers.map { reader in
      let start = world.now
      reader.send(bytes: Array(request.utf8))
      #expect(reader.replies(1) == ["v"])
      // One is the client's own.
      return Double(world.now - start) / Double(Self.roundTrip) - 1
    }
    #expect(trips == [0, 1])
    #expect(cluster.members.allSatisfy { $0.core?.program.snapshots.isPublishing == false })
    world.run(for: 120)
  }

  @Test func `only plain reads of other keys pass a write`() {
    #expect(waiting("MGET k a", "HGETALL h", "TTL k", "SUNION s t", beside: "INCR n") == 0)
    #expect(waiting("GET k", "GET n", beside: "INCR n") == 2)
    #expect(waiting("MULTI", "GET k", "EXEC", beside: "INCR n") == 0)
    #expect(waiting("MULTI", "GET k", "GET n", "EXEC", beside: "INCR n") == 2)
    #expect(waiting("MULTI", "DBSIZE", "EXEC", beside: "INCR n") == 2)
    for read in [
      "MGET k n", "LCS k n", "DBSIZE", "KEYS k", "SCAN 0", "SORT_RO s BY *", "XREAD STREAMS s 0",
      "EVAL_RO return(1) 1 k",
    ] {
      #expect(waiting(read, beside: "INCR n") == 2, "\(read)")
    }
    for reader in readers { reader.pipeline("HELLO 3", "CLIENT TRACKING on") }
    #expect(waiting("GET k", beside: "INCR n") == 2)
  }

  @Test func `commands without data do not make a pipeline wait`() {
    #expect(waiting("PING", "GET k", "ECHO a", "TIME", "GET k", beside: "INCR n") == 0)
    #expect(waiting("GET k", "SELECT 1", "GET k", "SELECT 0", beside: "INCR n") == 1)
    #expect(waiting("MULTI", "PING", "GET k", "EXEC", "GET k", beside: "INCR n") == 0)
    #expect(waiting("GET k", "PING", "GET n", beside: "INCR n") == 2)
  }

  @Test(arguments: ["SET w 1", "DBSIZE"])
  func `the reads before another command are answered first, and later ones keep their order`(other: String) {
    writer.send(["INCR n"])
    world.run(for: 1)
    for reader in readers { reader.send(["GET k", "STRLEN k", other, "GET k"]) }
    world.run(for: 4 * Self.roundTrip)
    for reader in readers { #expect(reader.replies(4, within: 1) == ["v", "1"]) }
    for reader in readers { #expect(reader.replies(2) == [other == "DBSIZE" ? "2" : "OK", "v"]) }
  }

  @Test func `a muted read does not release the reply to a write`() {
    writer.send(["INCR n"])
    cluster.direct.send(["CLIENT REPLY SKIP"])
    world.run(for: 1)
    cluster.direct.send(["GET k", "SET w 1"])
    world.run(for: 4 * Self.roundTrip)
    #expect(cluster.direct.replies(1, within: 1) == [])
    #expect(cluster.direct.replies(1) == ["OK"])
  }

  @Test func `the rest of a refused value is not taken for reads`() {
    let session = cluster.direct
    let ending = "\nget k\nget k\n"
    let size = 5 << 20
    cluster.leader.memoryBytes = 32 << 20
    world.run(for: 1500)
    session.send(bytes: Array("*3\r\n$3\r\nSET\r\n$1\r\nb\r\n$\(size)\r\n".utf8))
    session.send(bytes: [UInt8](repeating: 97, count: size - ending.utf8.count + 1))
    world.run(for: 200)
    session.send(bytes: Array("\(ending.dropFirst())\r\nSET w 1\r\nGET k\r\n".utf8))
    world.run(for: 4 * Self.roundTrip)
    let early = session.replies(3, within: 1)
    #expect(!early.contains("OK"))
    let replies = early + session.replies(3 - early.count)
    #expect(replies.first?.hasPrefix("-OOM") == true && replies.dropFirst() == ["OK", "v"], "\(replies)")
  }

  @Test func `a transaction waits if it was begun earlier, or is aborted by the write`() {
    for reader in readers { reader.pipeline("MULTI", "GET n") }
    #expect(waiting("MULTI", "GET k", "EXEC", beside: "INCR n") == 2)
    for reader in readers { reader.pipeline("WATCH n") }
    #expect(waiting("MULTI", "GET k", "EXEC", beside: "INCR n") == 2)
  }

  @Test func `a read waits for every kind of change of its key, and of users`() {
    let writes = [
      "EXPIRE k 900", "PERSIST k", "RENAME k j", "COPY j k", "MOVE k 1", "SWAPDB 0 1", "FLUSHALL",
      "XGROUP CREATE k g 0 MKSTREAM",
      "XADD k 1-1 a b", "XREADGROUP GROUP g c STREAMS k >", "XACK k g 1-1", "XSETID k 5-5", "DEL k",
      "EVAL redis.call('HSET','k','f',1) 0",
      "HEXPIRE k 900 FIELDS 1 f", "ACL SETUSER ada on >secret",
    ]
    for write in writes { #expect(waiting("EXISTS k", beside: write) == 2, "\(write)") }
    #expect(waiting("EXISTS k", beside: "INCR n") == 0)
  }

  @Test func `a read does not overtake the reply to an earlier write`() {
    writer.send(["INCR n"])
    world.run(for: 5)
    writer.send(["GET k"])
    #expect(writer.replies(2) == ["1", "v"])
  }

  @Test func `a follower whose stream is late waits for the writes that the leader has`() {
    #expect(cluster.connect(to: cluster.follower)("CLIENT PAUSE 100 WRITE") == "OK")
    writer.send(["SET k new"])
    cluster.client.send(["GET k"])
    #expect(cluster.client.replies(1) == ["new"])
  }

  @Test(arguments: ["GET k", "KEYS k", "SCAN 0", "RANDOMKEY"])
  func `a follower does not miss a key whose lifetime was prolonged after the leader's answer`(read: String) {
    writer.send(["PEXPIRE k 1000"])
    world.run(for: 985)
    cluster.client.send([read])
    world.run(for: 13)
    writer.send(["PERSIST k"])
    #expect(writer.replies(2) == ["1", "1"])
    #expect(cluster.client.replies(1).first?.contains(read == "GET k" ? "v" : "k") == true)
  }

  @Test func `nor does a scan that is long enough to run on a snapshot`() {
    writer.send(["MSET " + (0..<6000).map { "other:\($0) 1" }.joined(separator: " ")])
    #expect(writer.replies(1) == ["OK"])
    world.run(for: 600)
    `a follower does not miss a key whose lifetime was prolonged after the leader's answer`(read: "KEYS k")
  }

  @Test(.enabled(if: QuorumPlants.areCompiledIn), arguments: [false, true])
  func `reads are linearizable when a failover undoes a write, unless its keys have a gap`(hasGap: Bool) {
    cluster.leader.core?.program.snapshots.changes.plantsGap = hasGap
    var history = History()
    func read(_ reader: Terminal) {
      let id = history.invoke(.get, on: "b", by: "reader", at: world.now)
      let reply = reader("GET b")
      guard !reply.hasPrefix("-") else { return history.refuse(id, at: world.now) }
      history.complete(id, .text(reply == "nil" ? nil : reply), at: world.now)
    }
    world.partition([cluster.leader.host], from: [cluster.follower.host, cluster.other.host])
    _ = history.invoke(.set("undone"), on: "b", by: "writer", at: world.now)
    writer.send(["MSET a undone b undone"])
    world.run(for: 1)
    read(cluster.direct)
    #expect(world.run(for: 20_000) { _ in cluster.follower.core?.leads == true || cluster.other.core?.leads == true })
    read(cluster.client)
    world.heal()
    world.run(for: 3000)
    read(cluster.connect(to: cluster.leader))
    #expect(history.violations().isEmpty == !hasGap)
  }
}
