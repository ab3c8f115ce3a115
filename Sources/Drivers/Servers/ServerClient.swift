package import TernEngine
package import TernSharding

/// Sends commands to the servers of a cluster, or to a single server, over connections that all callers share. From any thread.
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

  private let reactor: Reactor
  private let pool: ServerPool

  package init(_ seeds: [ServerAddress], _ access: ServerAccess) {
    let reactor = Reactor()
    self.reactor = reactor
    pool = ServerPool(SocketNetwork(reactor, seeds, access), seeds)
  }

  deinit {
    // The last reference may go on the reactor's own thread, which cannot wait for itself.
    BackgroundThread.run { [reactor, pool] in
      reactor.executeAndWait { pool.close("the client is closed") }
      reactor.stop()
    }
  }

  /// Asks the servers for the owners of all slots.
  package func refresh(_ completion: @escaping @Sendable (Result<SlotMap, ServerFailure>) -> Void) {
    reactor.execute { [pool] in pool.refresh(completion) }
  }

  /// A server has said that the slot has moved.
  package func note(_ slot: Int, movedTo address: ServerAddress) {
    reactor.execute { [pool] in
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
    reactor.execute { [pool] in
      var (address, isReplica) = (nil as ServerAddress?, false)
      let shards = pool.map?.shards ?? []
      switch target {
      case .server(let server): address = server
      case .shard(let index): address = shards.indices.contains(index) ? shards[index].primary : nil
      case .anyone: address = shards.randomElement()?.primary
      case .slot(let slot, let readsReplica):
        guard let shard = pool.map?.owner(of: slot).map({ shards[$0] }) else {
          return completion(.failure(.notSent("no server has the slot \(slot)")), nil)
        }
        let replica = readsReplica ? shard.replicas.randomElement() : nil
        isReplica = replica != nil
        address = replica ?? shard.primary
      }
      guard let address else { return completion(.failure(.notSent("no server is known")), nil) }
      pool.link(to: address, readsReplica: isReplica).send(bytes, replies: count, withinMilliseconds: limit) { completion($0, address) }
    }
  }
}
