package import TernEngine
package import TernSharding

/// The network of a `ServerPool`, with the sockets and timers of an event loop.
struct SocketNetwork: ServerNetwork {
  let reactor: Reactor
  private var access: ServerAccess

  /// - Parameter seeds: a certificate for one of their names is accepted from all servers of the cluster
  init(_ reactor: Reactor, _ seeds: [ServerAddress], _ access: ServerAccess) {
    self.reactor = reactor
    self.access = access
    self.access.identity = {
      var client: TLSClient? = access.identity()
      client?.aliases = seeds.map(\.host)
      return client
    }
  }

  var monotonicNanoseconds: Int64 { reactor.clock.monotonicNanoseconds() }

  func schedule(inMilliseconds delay: Int64, _ body: @escaping @Sendable () -> Void) {
    reactor.schedule(inMilliseconds: delay, body)
  }

  func connection(to address: ServerAddress, readsReplica: Bool) -> any ServerChannel {
    ServerLink(reactor, address, access, readsReplica: readsReplica)
  }
}

extension ServerLink: ServerChannel {}

extension ServerClient {
  /// A client with an event loop of its own.
  package convenience init(_ seeds: [ServerAddress], _ access: ServerAccess) {
    let reactor: Reactor = Reactor()
    self.init(SocketNetwork(reactor, seeds, access), seeds) {
      reactor.execute($0)
    } stop: {
      // The loop's thread cannot wait for itself.
      BackgroundThread.run { reactor.stop() }
    }
  }
}
