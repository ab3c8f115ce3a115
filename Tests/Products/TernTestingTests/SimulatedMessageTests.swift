import Tern
import TernTesting
import Testing

@Suite(.timeLimit(.minutes(5))) struct SimulatedMessageTests {
  private let numbers: MessageChannel<Int> = "numbers"

  private func settled(seed: UInt64, nodes: Int = 3) -> SimulatedCluster {
    // A follower learns of commits in another way if its copy counts only on disk.
    let storage: SimulatedCluster.Storage = seed.isMultiple(of: 2) ? .everySecond : .always
    let cluster: SimulatedCluster = SimulatedCluster(
      seed: seed, nodes: nodes, clients: 0, durability: .quorum, storage: storage)
    #expect(cluster.run(for: .seconds(20), untilSettled: true))
    return cluster
  }

  /// Subscribes on each node.
  private func subscriptions(in cluster: SimulatedCluster) async throws -> [String: MessageSubscription<Int>] {
    var all: [String: MessageSubscription<Int>] = [:]
    for instance in cluster.instances { all[instance.name] = try await instance.keyspace.subscribe(to: numbers) }
    return all
  }

  /// Ends all processes, and returns what their subscriptions have got. Nil stands for a gap.
  private func received(_ subscriptions: [String: MessageSubscription<Int>], in cluster: SimulatedCluster) async throws
    -> [String: [Int?]]
  {
    var all: [String: [Int?]] = [:]
    for (name, subscription) in subscriptions {
      try cluster.crash(name)
      all[name] = []
      for await event in subscription {
        if case .message(let number, _) = event { all[name]?.append(number) } else { all[name]?.append(nil) }
      }
    }
    return all
  }

  @Test func `code for any store subscribes, and learns of a new leader`() async throws {
    let cluster: SimulatedCluster = settled(seed: 1)
    let store: TernKeyspace = cluster.keyspace
    var events = try await store.subscribe(to: numbers).makeAsyncIterator()
    try await store.publish(1, to: numbers)
    #expect(await events.next() == .message(1, channel: "numbers"))
    #expect(cluster.crashPrimary())
    #expect(try cluster.redisClient.publish(channel: "numbers", message: "2") == 1)
    #expect(await events.next() == .missed(count: nil))
    #expect(await events.next() == .message(2, channel: "numbers"))
  }

  @Test func `a message that a minority has is never delivered, and those who had it report a gap`() async throws {
    let cluster: SimulatedCluster = settled(seed: 2)
    let subscriptions = try await subscriptions(in: cluster)
    try await cluster.keyspace.publish(1, to: numbers)
    let leader: String = try #require(cluster.leader)
    try cluster.isolate(leader)
    try cluster.writeUncommitted { db in try db.publish(-1, to: numbers) }
    cluster.advance(by: .seconds(8))
    try await cluster.keyspace.publish(2, to: numbers)
    cluster.heal()
    #expect(cluster.run(for: .seconds(60), untilSettled: true))
    try await cluster.keyspace.publish(3, to: numbers)
    cluster.advance(by: .seconds(1))
    for (name, values) in try await received(subscriptions, in: cluster) {
      #expect(values == (name == leader ? [1, nil, 2, 3] : [1, 2, 3]), "\(name)")
    }
  }

  @Test(arguments: [true, false])
  func `a follower delivers a message when the quorum has it, without waiting for a beat`(
    hasQuorum: Bool
  ) async throws {
    let cluster: SimulatedCluster = settled(seed: 3, nodes: 5)
    let subscriptions = try await subscriptions(in: cluster)
    if !hasQuorum {
      for name in cluster.nodeNames.filter({ $0 != cluster.leader }).prefix(3) { try cluster.isolate(name) }
    }
    for number in 0..<3 {
      try cluster.writeUncommitted { db in try db.publish(number, to: numbers) }
      cluster.advance(by: .milliseconds(hasQuorum ? 60 : 0))
    }
    if !hasQuorum { cluster.advance(by: .milliseconds(500)) }
    for (name, values) in try await received(subscriptions, in: cluster) {
      #expect(values == (hasQuorum ? [0, 1, 2] : []), "\(name)")
    }
  }

  @Test(arguments: 1...2 as ClosedRange<UInt64>)
  func `under random faults a subscription has the committed messages, or a gap for them`(
    seed: UInt64
  ) async throws {
    let cluster: SimulatedCluster = settled(seed: seed)
    let subscriptions = try await subscriptions(in: cluster)
    var faults: SimulatedCluster.Faults = .mixed
    // A subscription ends with its process.
    (faults.crashPeriod, faults.shutdownPeriod, faults.failingDiskPeriod) = (nil, nil, nil)
    cluster.sufferFaults(faults, for: .seconds(15))
    for number in 0..<100 {
      // The list records which of the messages were committed.
      _ = try? cluster.writeUncommitted { db in
        try db.rpush("log", elements: [number])
        try db.publish(number, to: numbers)
      }
      cluster.advance(by: .milliseconds(150))
    }
    cluster.endFaults()
    #expect(cluster.run(for: .seconds(120), untilSettled: true))
    cluster.advance(by: .seconds(2))
    let committed: [Int?] = try await cluster.keyspace.lrange("log", start: 0, stop: -1).map { $0.as(Int.self) }
    for (name, values) in try await received(subscriptions, in: cluster) {
      var rest: ArraySlice<Int?> = committed[...]
      for (index, run) in values.split(separator: nil, omittingEmptySubsequences: false).enumerated() {
        if index > 0 { rest = rest.drop { !run.isEmpty && $0 != run.first } }
        #expect(rest.starts(with: run), "seed \(seed), \(name): \(values) of \(committed)")
        rest = rest.dropFirst(run.count)
      }
      #expect(rest.isEmpty || values.last == .some(nil), "seed \(seed), \(name): \(values) of \(committed)")
    }
  }
}
