internal import Synchronization
package import TernEngine

/// Sends commands to the servers of a cluster, or to a single server, over connections that all callers share. From any
/// thread.
package final class ServerClient: Sendable {
  package enum Target: Hashable, Sendable {
    /// The primary that has the slot, or one of its replicas.
    case slot(Int, readsReplica: Bool)
    /// The primary of a shard, by its index in the slot map.
    case shard(Int)
    /// Any primary.
    case anyone
    case server(ServerAddress)
  }

  /// Runs a closure on the network's thread.
  package typealias Executor = @Sendable (@escaping @Sendable () -> Void) -> Void

  private let pool: ServerPool
  private let subscriptions: ServerSubscriptions
  private let execute: Executor
  private let stop: @Sendable () -> Void
  private let counter: Atomic<Int> = Atomic(0)

  /// - Parameter stop: ends the network's thread. It is called there, after the client was released.
  package init(
    _ network: any ServerNetwork, _ seeds: [ServerAddress], execute: @escaping Executor,
    stop: @escaping @Sendable () -> Void
  ) {
    pool = ServerPool(network, seeds)
    subscriptions = ServerSubscriptions(pool)
    self.execute = execute
    self.stop = stop
  }

  deinit {
    close()
    execute(stop)
  }

  /// Requests that were sent are lost, and later ones are not sent.
  package func close() {
    execute { [pool, subscriptions] in
      subscriptions.close()
      pool.close("the client is closed")
    }
  }

  package var monotonicNanoseconds: Int64 { pool.network.monotonicNanoseconds }

  package func schedule(inMilliseconds delay: Int64, _ body: @escaping @Sendable () -> Void) {
    execute { [pool] in pool.network.schedule(inMilliseconds: delay, body) }
  }

  /// Returns a closure that ends the subscription.
  ///
  /// - Parameter hear: gets the position of the topic, on the network's thread
  package func listen(
    to topics: [ServerSubscriptions.Topic], _ hear: @escaping @Sendable (Int, ServerSubscriptions.Event) -> Void
  ) -> @Sendable () -> Void {
    let id: Int = nextNumber()
    execute { [subscriptions] in
      for (i, topic) in topics.enumerated() { subscriptions.add(topic, id: id) { hear(i, $0) } }
    }
    return { [self] in execute { [subscriptions] in for topic in topics { subscriptions.remove(topic, id: id) } } }
  }

  private func nextNumber() -> Int { counter.wrappingAdd(1, ordering: .relaxed).newValue }

  /// Spreads requests over several servers.
  private static func element<Element>(of all: [Element], _ requestNumber: Int) -> Element? {
    var generator: SplitMix64 = SplitMix64(seed: UInt64(truncatingIfNeeded: requestNumber))
    return all.randomElement(using: &generator)
  }

  /// Asks the servers for the owners of all slots.
  package func refresh(_ completion: @escaping @Sendable (Result<SlotMap, ServerFailure>) -> Void) {
    execute { [pool] in pool.refresh(completion) }
  }

  /// A server has said that the slot has moved.
  package func note(_ slot: Int, movedTo address: ServerAddress) {
    execute { [pool] in
      pool.note(slot, movedTo: address)
      pool.refresh { _ in }
    }
  }

  /// - Parameters:
  ///   - bytes: encoded commands.
  ///   - count: the number of their replies.
  package func send(
    _ bytes: [UInt8], replies count: Int, to target: Target, withinMilliseconds limit: Int64,
    _ completion: @escaping @Sendable (Result<[RESPValue], LeaderLinkFailure>, ServerAddress?) -> Void
  ) {
    let requestNumber: Int = nextNumber()
    execute { [pool] in
      var (address, isReplica) = (nil as ServerAddress?, false)
      let shards = pool.map?.shards ?? []
      switch target {
      case .server(let server): address = server
      case .shard(let index): address = shards.indices.contains(index) ? shards[index].primary : nil
      case .anyone: address = Self.element(of: shards, requestNumber)?.primary
      case .slot(let slot, let readsReplica):
        guard let shard = pool.map?.owner(of: slot).map({ shards[$0] }) else {
          return completion(.failure(.notSent("no server has the slot \(slot)")), nil)
        }
        let replica = readsReplica ? Self.element(of: shard.replicas, requestNumber) : nil
        isReplica = replica != nil
        address = replica ?? shard.primary
      }
      guard let address else { return completion(.failure(.notSent("no server is known")), nil) }
      pool.link(to: address, readsReplica: isReplica).send(bytes, replies: count, withinMilliseconds: limit) {
        completion($0, address)
      }
    }
  }
}
