import Tern
import TernEngine
import TernServices
import TestSupport
import Testing

@testable import MirrorTrials

/// Random transactions on servers that refuse one of their writes.
private struct RefusalTrial: Sendable {
  struct Order: Record {
    static let collectionName = "refusedOrder"
    static let indexes = [partition(\.item)]
    var id: Int, item: String
  }

  struct Delivery: PartitionedJob {
    var item: String
    var partition: Partition { Partition(item) }
  }

  enum Write: CaseIterable {
    case increment, push, replaceList, insert, enqueue, publish
    /// The servers do not have SADD.
    case add
    /// Too long under `Fault.shortStrings`, which no check before the write can tell.
    case pad
  }

  enum Fault: CaseIterable {
    case none, noPush, noSortedSets, noChannels, full, shortStrings, moving

    var commands: (begin: String, end: String)? {
      switch self {
      case .none, .moving: nil
      case .noPush: ("ACL SETUSER default -rpush", "ACL SETUSER default +@all")
      case .noSortedSets: ("ACL SETUSER default -zadd", "ACL SETUSER default +@all")
      case .noChannels: ("ACL SETUSER default resetchannels", "ACL SETUSER default allchannels")
      case .full: ("CONFIG SET maxmemory 1", "CONFIG SET maxmemory 0")
      case .shortStrings: ("CONFIG SET proto-max-bulk-len 1mb", "CONFIG SET proto-max-bulk-len 512mb")
      }
    }
  }

  struct Step: Equatable {
    let fault: Fault
    let writes: [Write]
    let isApplied: Bool
    let state: String
    /// What a script without checks has left.
    let remains: String
  }

  struct Servers {
    let store: TernKeyspace
    /// It does not wait for a move to end.
    let impatient: TernKeyspace
    let everywhere: (String) throws -> Void
    let whileMoving: (Bytes, () async throws -> Void) async throws -> Void
  }

  private static let pen = Partition("pen")

  /// With only these, the transaction uses one key without a hash tag.
  private static func list(for writes: [Write]) -> Bytes {
    writes.allSatisfy { $0 == .push || $0 == .replaceList } ? "cart" : pen["list"]
  }

  private static func apply(_ writes: [Write], in store: TernKeyspace) async throws {
    let list = list(for: writes)
    try await store.transaction { db in
      for write in writes {
        switch write {
        case .increment: try db.increment(pen["count"])
        case .push: try db.rpush(list, elements: ["x"])
        case .replaceList:
          db.delete(list)
          try db.rpush(list, elements: ["a", "b"])
        case .insert: try db.insert(Order.self) { Order(id: $0, item: "pen") }
        case .enqueue: try db.enqueue(Delivery(item: "pen"))
        case .publish: try db.publish(channel: "orders", message: "pen")
        case .add: try db.sadd(pen["set"], members: ["x"])
        case .pad:
          try db.setrange(pen["long"], offset: 1 << 20, value: "x")
          db.delete(pen["long"])
        }
      }
    }
  }

  private static func state(of store: TernKeyspace) async throws -> String {
    let lists = [
      try await store.run(.lrange("cart", start: 0, stop: -1)),
      try await store.run(.lrange(pen["list"], start: 0, stop: -1)),
    ]
    let count = try await store.get(pen["count"], as: Int.self) ?? 0
    let others = try await store.run(.exists(keys: [pen["long"], pen["set"]]))
    let orders = try await store.records(Order.self).where(\.item == "pen").count()
    return "\(lists) \(count) \(others) \(orders) \(try await Services(store).jobs(Delivery.self).counts().waiting)"
  }

  /// Shows where the servers stop a script that checks nothing.
  private static func runUnchecked(on store: TernKeyspace, key: Bytes) async throws -> String {
    let script = """
      local calls = {{'RPUSH', KEYS[1], 'a'}, {'PUBLISH', 'orders', 'x'}, {'DEL', KEYS[1]}, {'ZADD', KEYS[1], 0, \
      'z'}, {'DEL', KEYS[1]},
        {'SETRANGE', KEYS[1], 1048576, 'x'}, {'DEL', KEYS[1]}, {'SADD', KEYS[1], 's'}}
      for i, words in ipairs(calls) do if not pcall(redis.call, unpack(words)) then return i end end
      """
    return "\(try await store.run(.eval(script, keys: [key], as: Int.self)))"
  }

  static func run(seed: UInt64, on servers: Servers) async throws -> [Step] {
    var random = SplitMix64(seed: seed)
    var steps: [Step] = []
    _ = try await state(of: servers.store)
    for number in 0..<42 {
      let fault = Fault.allCases[number % Fault.allCases.count]
      var writes = (0..<Int.random(in: 1...3, using: &random)).compactMap { _ in
        Write.allCases.randomElement(using: &random)
      }
      writes = number % 4 == 2 ? [.replaceList] : [.increment] + writes + [.push]
      let key = Bytes("{\(list(for: writes).hashTag ?? "cart")}unchecked")
      _ = try await servers.store.run(.del(keys: [key]))
      _ = try await servers.store.run(.rpush(key, elements: ["first"]))
      var isApplied = false
      var remains = ""
      func attempt(on store: TernKeyspace) async throws {
        do {
          try await apply(writes, in: store)
          isApplied = true
        } catch let error as TernError {
          // On a busy machine, the impatient client may not wait for the refusal.
          #expect(!error.isOutcomeUnknown || fault == .moving, "seed \(seed): \(writes) under \(fault): \(error)")
        }
        remains = try await runUnchecked(on: servers.store, key: key)
      }
      if let begin = fault.commands?.begin { try servers.everywhere(begin) }
      if fault == .moving {
        try await servers.whileMoving(key) { try await attempt(on: servers.impatient) }
      } else {
        try await attempt(on: servers.store)
      }
      if let end = fault.commands?.end { try servers.everywhere(end) }
      steps.append(
        Step(
          fault: fault, writes: writes, isApplied: isApplied, state: try await state(of: servers.store),
          remains: remains))
    }
    return steps
  }

  /// A node that only gets the applied transactions must have the same data after each step.
  static func repeatOnNode(_ steps: [Step], seed: UInt64) async throws {
    let node = try Node()
    _ = node.keyspace.records(Order.self)
    try node.start()
    defer { node.stop() }
    for step in steps {
      if step.isApplied { try await apply(step.writes, in: node.keyspace) }
      let state = try await state(of: node.keyspace)
      try #require(state == step.state, "seed \(seed): \(step.writes) under \(step.fault)")
    }
    #expect(steps.allSatisfy { $0.fault != .none || $0.isApplied != $0.writes.contains(.add) }, "seed \(seed)")
  }
}

/// A transaction is applied as a whole or not at all, although Redis never undoes a script.
@Suite(.serialized) struct RefusalTests {
  private func onModel(seed: UInt64) throws -> [RefusalTrial.Step] {
    nonisolated(unsafe) var steps: [RefusalTrial.Step] = []
    try ModelWorld(seed: seed).run { world in
      world.cluster.scripts.lacking = ["SADD"]
      let servers = RefusalTrial.Servers(
        store: try await world.connect().store, impatient: try await world.connect(limit: .milliseconds(100)).store,
        everywhere: world.everywhere, whileMoving: world.whileMoving)
      steps = try await RefusalTrial.run(seed: seed, on: servers)
    }
    return steps
  }

  @Test func `the model and real servers refuse the same writes, and no transaction leaves a part`() async throws {
    let cluster = try RedisCluster(hasReplicas: false, timeout: 15_000, ["--rename-command", "SADD", "TEST.SADD"])
    func everywhere(_ line: String) throws {
      for server in cluster.primaries { #expect(try !server.call(bytes: words(line)).isError, "\(line)") }
    }
    for seed in testSeeds(1...2) {
      try everywhere("FLUSHALL")
      let servers = RefusalTrial.Servers(
        store: try await RedisClusterKeyspace(cluster.addresses).keyspace,
        impatient: try await RedisClusterKeyspace(cluster.addresses, limit: .milliseconds(100)).keyspace,
        everywhere: everywhere
      ) { key, body in
        let owner = try cluster.server(of: String(key))
        let next = ((cluster.primaries.firstIndex { $0 === owner } ?? 0) + 1) % 3
        try await cluster.move(slotOf: String(key), to: next, whileMoving: body)
      }
      let real = try await RefusalTrial.run(seed: seed, on: servers)
      try await RefusalTrial.repeatOnNode(real, seed: seed)
      for (modelled, step) in zip(try onModel(seed: seed), real) { try #require(modelled == step, "seed \(seed)") }
      #expect(Set(real.map(\.remains)).count >= 5)
    }
  }

  private struct Charge: CustomCommand {
    func run(_ db: borrowing Writer) throws -> Int {
      let total = try db.increment("{ada}charged")
      try db.setrange("{ada}long", offset: 1 << 20, value: "x")
      try db.publish(channel: "charges", message: "ada")
      return total
    }
  }

  @Test func `a command that runs once is not repeated after a refusal`() throws {
    try ModelWorld(seed: 1).run { world in
      let store = try await world.connect().store
      world.everywhere("ACL SETUSER default resetchannels")
      await #expect { try await store.run(Charge(), once: "{ada}1") } throws: {
        ($0 as? TernError)?.serverCode == "NOPERM"
      }
      #expect(try await store.get("{ada}charged", as: Int.self) == nil)
      // The first write stays only if the server also refuses to undo it.
      world.everywhere("ACL SETUSER default allchannels -del")
      world.everywhere("CONFIG SET proto-max-bulk-len 1mb")
      await #expect { try await store.run(Charge(), once: "{ada}1") } throws: {
        ($0 as? TernError)?.code == .outcomeUnknown
      }
      #expect(try await store.get("{ada}charged", as: Int.self) == 1)
    }
  }

  private struct Mail: Job { var text: String }

  @Test func `a job is queued whole or not at all, and a full server hands out its jobs`() throws {
    try ModelWorld(seed: 1).run { world in
      let store = try await world.connect().store
      let mails = Services(store).jobs(Mail.self)
      world.everywhere("ACL SETUSER default -rpush")
      await #expect { try await mails.enqueue(Mail(text: "a")) } throws: { ($0 as? TernError)?.serverCode == "NOPERM" }
      #expect(try await store.run(.dbsize()) == 0)
      world.everywhere("ACL SETUSER default +@all")
      let id = try await mails.enqueue(Mail(text: "a"))
      world.everywhere("CONFIG SET maxmemory 1")
      await #expect { try await mails.enqueue(Mail(text: "b")) } throws: { ($0 as? TernError)?.serverCode == "OOM" }
      var sync = SyncJobs(queue: Bytes(Mail.queue), worker: "w", lease: 1000)
      sync.joins = true
      sync.wanted = 1
      #expect(try await store.run(sync).jobs.map(\.id) == [id])
    }
  }
}
