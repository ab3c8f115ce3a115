internal import TernEngine
internal import TernNode

/// The log level of failed handshakes. Only one per second is logged at `notice`, so that port scans do not fill the
/// log.
struct RefusedHandshakes {
  private static let pauseMilliseconds: Int64 = 1000
  private var nextNotice = Int64.min

  /// - Parameter now: monotonic
  mutating func level(now: Int64) -> LogLevel {
    guard now >= nextNotice else { return .verbose }
    nextNotice = now + Self.pauseMilliseconds
    return .notice
  }
}

/// Turns accepted connections into clients, and divides them among the event loops. Used on the main loop, or by the
/// `BusyService` while that loop stands still.
final class Admissions: @unchecked Sendable {
  private unowned let host: NodeHost
  let busyService: BusyService = BusyService()
  /// A new client, while the main loop waits for the lock to open its session.
  private var arriving: (client: ClientConnection, address: ConnectionAddress)?
  /// Encrypted connections whose clients have no session yet.
  private var handshakes: Int = 0
  private var refusedHandshakes: RefusedHandshakes = RefusedHandshakes()

  init(_ host: NodeHost) { self.host = host }

  /// Whether the open connections have reached `maxclients`.
  var isFull: Bool { host.loops.reduce(handshakes) { $0 + $1.connectionCount } >= host.limits.clients }

  /// - Parameter cipher: the state of an encrypted connection after its handshake
  func admitClient(_ descriptor: Int32, _ address: ConnectionAddress, cipher: (any SecureStream)? = nil) {
    let loop: ClientLoop = busyService.servingLoop ?? leastUsedLoop
    let client = ClientConnection(host: host, loop: loop, descriptor: descriptor, cipher: cipher)
    if !address.isUnixSocket { Sockets.setNoDelay(descriptor, true) }
    client.setKeepalive()
    if busyService.servingLoop != nil {
      // The lock is held, and time does not pass for the script that holds it.
      client.open(address, host.core, now: host.core.engine.now)
      busyService.add(client)
    } else {
      // Sessions are opened here and not on their loops, so that their ids and `maxclients` follow the order of
      // arrival.
      let now: Int64 = host.clock.wallMilliseconds()
      arriving = (client, address)
      host.withCore { openArriving($0, now: now) }
    }
    client.onLoop { $0.start() }
  }

  /// The main loop is the last one to stop. It also takes the connections that will be refused, to close them as fast
  /// as it accepts them.
  private var leastUsedLoop: ClientLoop {
    if host.effects.ticker.isStopped || isFull { return host.loops[0] }
    return host.loops.min { $0.connectionCount < $1.connectionCount } ?? host.loops[0]
  }

  /// Opens the session of the client for which the main loop waits for the lock. Call this under the lock.
  func openArriving(_ core: NodeCore, now: Int64) {
    guard let (client, address) = arriving else { return }
    arriving = nil
    client.open(address, core, now: now)
  }

  /// Starts the TLS handshake with a client, which gets a session if that succeeds.
  func shakeHands(_ descriptor: Int32, _ address: ConnectionAddress) {
    // Handshakes have the same limit as clients, but are counted separately. A client beyond `maxclients` gets its
    // error after it.
    guard handshakes < host.limits.clients, let cipher = host.security.serverIdentity?.accept() else {
      Descriptor.close(descriptor)
      return host.soon { core in
        core.engine.statistics.connectionsReceived += 1
        core.engine.statistics.connectionsRejected += 1
      }
    }
    handshakes += 1
    let handshake = Handshake(host.mainLoop, descriptor, cipher, .server) { [unowned self] outcome in
      handshakes -= 1
      switch outcome {
      case .success(let descriptor): admitClient(descriptor, address, cipher: cipher)
      case .failure(let error):
        let level = refusedHandshakes.level(now: host.clock.monotonicNanoseconds() / 1_000_000)
        host.log(level, "Error accepting a client connection: \(error) (addr=\(address.remote))")
      }
    }
    handshake.start(withinMilliseconds: host.limits.handshakeMilliseconds)
    if busyService.servingLoop != nil { busyService.add(handshake) }
  }
}
