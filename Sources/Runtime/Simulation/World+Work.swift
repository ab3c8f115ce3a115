internal import TernEngine
internal import TernNode

/// Long commands.
extension World {
  /// The node's lock is held for that long. Its events wait, and another thread sends its signs of life, as `BusyWatch` in Sources/Runtime/Drivers does.
  package func occupy(_ node: SimulatedNode, for duration: Int64) {
    guard let identity = node.core?.process.identity, asleep[node.host] == nil else { return }
    noteFault("\(node.name) is busy for \(duration) ms")
    asleep[node.host] = []
    let incarnation: Int = node.incarnation
    for delay in stride(from: 200, to: duration, by: 100) {
      after(delay) { if $0.isAlive(node.host, incarnation) { $0.sendSign(BusySignal.request(of: identity), of: node) } }
    }
    after(duration) { if $0.isAlive(node.host, incarnation) { $0.wake(node.host) } }
  }

  private func sendSign(_ request: [UInt8], of sender: SimulatedNode) {
    sender.workedAt = sender.steadyTime
    for peer in nodes where sender.peers.contains(where: { $0.host == peer.address }) && canReach(sender.host, peer.host) {
      after(latency(), on: peer.host) { world in
        world.perform(in: peer) { core, now in
          guard
            case .success(let session) = core.openSession(address: "\(sender.address):1", localAddress: "\(peer.address):6379", now: now)
          else { return }
          _ = request.withUnsafeBytes { core.receive(session, $0, now: now) }
          core.closeSession(session, now: now)
        }
      }
    }
  }
}
