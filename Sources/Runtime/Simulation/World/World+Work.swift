internal import TernEngine
internal import TernNode

/// Long commands.
extension World {
  /// The node's lock is held for that long. Its events wait, and another thread sends its signs of life, as
  /// `BusySignaller` in Sources/Runtime/Drivers does.
  package func occupy(_ node: SimulatedNode, for duration: Int64) {
    guard let identity = node.core?.process.identity, asleep[node.host] == nil else { return }
    noteFault("\(node.name) is busy for \(duration) ms")
    asleep[node.host] = []
    let incarnation: Int = node.incarnation
    for delay in stride(from: 200, to: duration, by: 100) {
      after(delay) { if $0.isAlive(node.host, incarnation) { $0.sendSign(BusySignal.request(of: identity), of: node) } }
    }
    if let lease: BusyLease = node.core?.program.snapshots.board.busyLease,
      nodes.contains(where: { $0.core?.program.snapshots.isPublishing == true })
    {
      for peer in nodes where peer !== node { renew(lease, of: node, with: peer, answering: 0, until: now + duration) }
    }
    after(duration) { if $0.isAlive(node.host, incarnation) { $0.wake(node.host) } }
  }

  private func sendSign(_ request: [UInt8], of sender: SimulatedNode) {
    sender.workedAt = sender.steadyTime
    for peer in nodes
    where sender.peers.contains(where: { $0.host == peer.address }) && canReach(sender.host, peer.host) {
      after(latency(), on: peer.host) { _ = $0.deliver(request, from: sender, to: peer) }
    }
  }

  /// As `BusyLeaseSender` does.
  private func renew(
    _ lease: BusyLease, of sender: SimulatedNode, with peer: SimulatedNode, answering questions: Int64, until end: Int64
  ) {
    guard now < end, sender.core?.program.snapshots.board.busyLease === lease else { return }
    guard canReach(sender.host, peer.host),
      let request: BusyLease.Request = lease.request(answering: questions, now: sender.steadyTime)
    else {
      return after(10) { $0.renew(lease, of: sender, with: peer, answering: 0, until: end) }
    }
    after(latency(), on: peer.host) { [incarnation = peer.incarnation] world in
      guard world.isAlive(peer.host, incarnation),
        let reply: RESPValue = world.deliver(request.bytes, from: sender, to: peer)
      else {
        return
      }
      world.after(1 + world.latency()) { world in
        guard world.isAlive(peer.host, incarnation) else { return }
        world.renew(lease, of: sender, with: peer, answering: lease.take(reply, to: request) ?? 0, until: end)
      }
    }
  }

  /// Runs one request on a connection of its own, and returns the reply.
  private func deliver(_ request: [UInt8], from sender: SimulatedNode, to peer: SimulatedNode) -> RESPValue? {
    var parser = RESPReplyParser(limits: .trusted)
    perform(in: peer) { core, now in
      guard
        case .success(let session) = core.openSession(
          address: "\(sender.address):1", localAddress: "\(peer.address):6379", now: now)
      else { return }
      _ = request.withUnsafeBytes { core.receive(session, $0, now: now) }
      parser.append(session.reply.bytes)
      core.closeSession(session, now: now)
    }
    return try? parser.next()
  }
}
