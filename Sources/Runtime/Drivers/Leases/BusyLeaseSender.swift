internal import TernEngine
internal import TernNode

/// Sends the requests of a `BusyLease`, on the thread of the `BusySignaller`.
final class BusyLeaseSender: @unchecked Sendable {
  private static let idleMilliseconds: Int64 = 100
  /// Between the requests to a follower whose program does not read.
  private static let pauseMilliseconds: Int64 = 10
  private static let refusedMilliseconds: Int64 = 1000

  private let lease: BusyLease
  private let reactor: Reactor
  private let addresses: () -> [ServerAddress]
  private let makeLink: (ServerAddress) -> ServerLink
  /// The followers with an exchange under way.
  private var links: [ServerAddress: ServerLink] = [:]

  init(
    _ lease: BusyLease, _ reactor: Reactor, addresses: @escaping () -> [ServerAddress],
    makeLink: @escaping (ServerAddress) -> ServerLink
  ) {
    self.lease = lease
    self.reactor = reactor
    self.addresses = addresses
    self.makeLink = makeLink
  }

  private var now: Int64 { reactor.clock.monotonicNanoseconds() / 1_000_000 }

  /// Goes on until the reactor stops.
  func poll() {
    let left: Int64 = lease.dueTime - now
    reactor.schedule(inMilliseconds: left > 0 ? min(left, Self.idleMilliseconds) : Self.pauseMilliseconds) {
      self.poll()
    }
    guard left <= 0 else { return }
    for address in addresses() where links[address] == nil {
      links[address] = makeLink(address)
      send(to: address, answering: 0)
    }
  }

  func stop() { for address in links.keys { close(address) } }

  private func send(to address: ServerAddress, answering answered: Int64) {
    guard let request: BusyLease.Request = lease.request(answering: answered, now: now) else { return close(address) }
    links[address]?.send(request.bytes, replies: 1, withinMilliseconds: Self.refusedMilliseconds) { [self] outcome in
      guard let reply: RESPValue = try? outcome.get().first, let asked: Int64 = lease.take(reply, to: request) else {
        reactor.schedule(inMilliseconds: Self.refusedMilliseconds) { self.close(address) }
        return
      }
      let pause: Int64 = asked > answered ? 0 : asked > 0 ? 1 : Self.pauseMilliseconds
      reactor.schedule(inMilliseconds: pause) { self.send(to: address, answering: asked) }
    }
  }

  private func close(_ address: ServerAddress) {
    links.removeValue(forKey: address)?.close("this member is no longer busy")
  }
}
