internal import TernEngine
internal import TernNode

/// The log level of failed handshakes. Only one per second is logged at `notice`, so that port scans do not fill the log.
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

extension NodeHost {
  /// Starts the TLS handshake with a client, which gets a session if that succeeds. Call this on the main loop.
  func shakeHands(_ descriptor: Int32, _ address: ConnectionAddress) {
    // Handshakes have the same limit as clients, but are counted separately. A client beyond `maxclients` gets its error after it.
    guard handshakes < limits.clients, let cipher = security.serverIdentity?.accept() else {
      _ = posixClose(descriptor)
      return soon { core in
        core.engine.statistics.connectionsReceived += 1
        core.engine.statistics.connectionsRejected += 1
      }
    }
    handshakes += 1
    let handshake = Handshake(mainLoop, descriptor, cipher, .server) { [unowned self] outcome in
      handshakes -= 1
      switch outcome {
      case .success(let descriptor): admitClient(descriptor, address, cipher: cipher)
      case .failure(let error):
        let level = refusedHandshakes.level(now: clock.monotonicNanoseconds() / 1_000_000)
        log(level, "Error accepting a client connection: \(error) (addr=\(address.remote))")
      }
    }
    handshake.start(withinMilliseconds: limits.handshakeMilliseconds)
    if busyService.servingLoop != nil { busyService.add(handshake) }
  }

  /// Loads renewed certificates for new connections. Call this on the main loop.
  func renewCertificates() {
    inBackground { [self] in
      let configuration = withCore { $0.configuration }
      switch relistenLock.withLock({ security.renew(configuration) }) {
      case .unchanged: break
      case .done: log(.notice, "The TLS certificates have changed, and are used for new connections from now on")
      case .failed(let reason): log(.warning, "The TLS certificates have changed, but the new ones cannot be used: \(reason)")
      }
    }
  }
}
