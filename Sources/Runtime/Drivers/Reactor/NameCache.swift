internal import TernEngine

/// Looks up names on other threads, one lookup for each name at a time. If the name servers are slow or down, the
/// previous answer is used, so that a failover does not depend on them. Used on the reactor's thread.
final class NameCache: @unchecked Sendable {
  typealias Completion = (Result<[SocketAddress], SystemError>) -> Void

  /// How long a new answer may take if there is a previous one.
  private static let timeoutMilliseconds: Int64 = 30
  private static let namesMax: Int = 256

  private var known: [ServerAddress: [SocketAddress]] = [:]
  /// The names that are being looked up. Those that are overdue have no waiters.
  private var lookups: [ServerAddress: (waiters: [Completion], isOverdue: Bool)] = [:]

  /// - Parameter completion: called once, later
  func resolve(_ host: String, port: Int, on reactor: Reactor, _ completion: @escaping Completion) {
    let name: ServerAddress = ServerAddress(host: host, port: port)
    let isNew: Bool = lookups[name] == nil
    lookups[name, default: ([], false)].waiters.append(completion)
    if known[name] != nil {
      reactor.schedule(inMilliseconds: lookups[name]?.isOverdue == true ? 0 : Self.timeoutMilliseconds) {
        self.useKnown(name)
      }
    }
    guard isNew else { return }
    let isBegun: Bool = BackgroundThread.run { [self] in
      let result: Result<[SocketAddress], SystemError> = Result { () throws(SystemError) in
        try SocketAddress.resolve(host, port: port)
      }
      reactor.execute { self.finish(name, result) }
    }
    if !isBegun { reactor.execute { self.finish(name, .failure(SystemError(Int32(SystemError.again)))) } }
  }

  private func useKnown(_ name: ServerAddress) {
    guard let waiters = lookups[name]?.waiters, let addresses = known[name] else { return }
    lookups[name] = ([], true)
    for waiter in waiters { waiter(.success(addresses)) }
  }

  private func finish(_ name: ServerAddress, _ result: Result<[SocketAddress], SystemError>) {
    if case .failure(let error) = result, error.code == SystemError.again {
      useKnown(name)
    } else {
      if known.count >= Self.namesMax { known = [:] }
      known[name] = try? result.get()
    }
    for waiter in lookups.removeValue(forKey: name)?.waiters ?? [] { waiter(result) }
  }
}
