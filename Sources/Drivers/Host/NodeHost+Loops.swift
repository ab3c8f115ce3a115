internal import TernEngine
internal import TernNode

/// Divides the clients among the event loops.
extension NodeHost {
  /// Call this on the main loop, or from the `BusyService`.
  ///
  /// - Parameter cipher: the state of an encrypted connection after its handshake
  func admitClient(_ descriptor: Int32, _ address: ConnectionAddress, cipher: (any SecureStream)? = nil) {
    let loop: ClientLoop = busyService.servingLoop ?? leastUsedLoop
    let client = ClientConnection(host: self, loop: loop, descriptor: descriptor, cipher: cipher)
    if !address.isUnixSocket { SocketOptions.setNoDelay(descriptor, true) }
    client.setKeepalive()
    if busyService.servingLoop != nil {
      // The lock is held, and time does not pass for the script that holds it.
      client.open(address, core, now: core.engine.now)
      busyService.add(client)
    } else {
      // Sessions are opened here and not on their loops, so that their ids and `maxclients` follow the order of arrival.
      let now: Int64 = clock.wallMilliseconds()
      arriving = (client, address)
      withCore { openArriving($0, now: now) }
    }
    client.onLoop { $0.start() }
  }

  /// The main loop is the last one to stop.
  private var leastUsedLoop: ClientLoop { isStopping ? loops[0] : loops.min { $0.connectionCount < $1.connectionCount } ?? loops[0] }

  /// Opens the session of the client for which the main loop waits for the lock. Call this under the lock.
  func openArriving(_ core: NodeCore, now: Int64) {
    guard let (client, address) = arriving else { return }
    arriving = nil
    client.open(address, core, now: now)
  }

  /// Like `leave`, after commands of clients. Their replies must follow their effects: a client that has its answer from CONFIG SET relies
  /// on the setting. So other loops wait here for the main loop. They need not wait for the stream to replicas, which most writes have.
  func leaveBeforeReplies(on loop: ClientLoop) {
    guard !loop.isMain, core.hasEffectsBesidesStreams else { return leave() }
    lock.unlock()
    mainLoop.executeAndWait { self.drain() }
  }

  /// Call this on the main loop.
  func measureLoops(now: Int64) -> EventLoopUsage {
    let totals: [Reactor.Totals] = loops.map { $0.measure() }
    loopUsage.note(
      passes: totals.reduce(0) { $0 &+ $1.passes }, busyNanoseconds: totals.reduce(0) { $0 &+ $1.busyNanoseconds }, now: now)
    return loopUsage
  }
}
