internal import Synchronization
internal import TernEngine
internal import TernNode

/// Sends a member's `BusySignal` while a long command keeps its main loop from ticking. It has a thread and connections
/// of its own, and never takes the node's lock.
///
/// It is silent unless a `WorkSample` shows work, so a leader that hangs is replaced after the election timeout.
final class BusySignaller: @unchecked Sendable {
  private static let periodMilliseconds: Int64 = 100

  /// Who gets the signal, and how.
  struct Audience: Sendable {
    var addresses: [ServerAddress] = []
    var login: [[UInt8]]?
    var source: String?
  }

  let audience: Mutex<Audience> = Mutex(Audience())
  /// Monotonic milliseconds.
  let workedAt: Atomic<Int64> = Atomic(.min / 2)
  private let reactor: Reactor = Reactor()
  private unowned let host: NodeHost
  private let request: [UInt8]
  private let mainClock: ThreadClock = ThreadClock()
  // Used on the reactor's thread.
  private var links: [ServerAddress: ServerLink] = [:]
  private var leaseSender: BusyLeaseSender?
  private var lastSample: WorkSample?

  /// Call this on the main loop, and `stop` before the host is released.
  init(_ host: NodeHost) {
    self.host = host
    request = BusySignal.request(of: host.options.identity)
    reactor.execute { self.look() }
    // A server has no program that reads snapshots.
    guard !host.options.isServerProcess else { return }
    let lease: BusyLease = host.lock.withLock { host.core.program.snapshots.board.busyLease }
    reactor.execute { self.keep(lease) }
  }

  func stop() {
    reactor.execute {
      self.closeLinks()
      self.leaseSender.take()?.stop()
    }
    reactor.stop()
  }

  private func keep(_ lease: BusyLease) {
    leaseSender = BusyLeaseSender(lease, reactor) {
      self.audience.withLock { $0.addresses }
    } makeLink: {
      self.makeLink(to: $0, self.audience.withLock { $0 })
    }
    leaseSender?.poll()
  }

  private func look() {
    reactor.schedule(inMilliseconds: Self.periodMilliseconds) { self.look() }
    let sample = WorkSample(host, main: mainClock)
    let before: WorkSample = exchange(&lastSample, with: sample) ?? sample
    guard host.effects.ticker.silence > Ticker.periodMilliseconds + 50 else { return closeLinks() }
    guard sample.showsWork(since: before) else { return }
    workedAt.store(sample.time / 1_000_000, ordering: .relaxed)
    let audience: Audience = audience.withLock { $0 }
    for address in audience.addresses {
      let link: ServerLink = links[address].flatMap { $0.isOver ? nil : $0 } ?? makeLink(to: address, audience)
      links[address] = link
      // Another member that is busy, too, needs no more than a few.
      if link.openBytes < 16 * request.count { link.send(request, replies: 1, withinMilliseconds: 5000) { _ in } }
    }
  }

  private func makeLink(to address: ServerAddress, _ audience: Audience) -> ServerLink {
    var access: ServerAccess = ServerAccess(name: "", identity: host.security.linkIdentity)
    access.source = audience.source
    access.probe = audience.login == nil ? nil : .tern
    return ServerLink(
      reactor, address, access, greetings: audience.login.map { [.required([Array("AUTH".utf8)] + $0)] } ?? [])
  }

  private func closeLinks() {
    for link in links.values { link.close("this member is no longer busy") }
    links = [:]
  }
}
