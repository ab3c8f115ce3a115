/// Misleading signs of life and death. Sentinels replace a leader at once if its connections break and its port refuses
/// new ones. That must be safe if the leader is alive, and a dead leader must be replaced even without these signs.
extension World {
  /// For a while, a firewall rejects everything from the other nodes and the sentinels to one node. They see what they
  /// would see after a crash. The node notices nothing, and its clients still reach it.
  func rejectPeers(of host: Int) {
    guard processes[host].isUp, rejecting.insert(host).inserted else { return }
    count(.firewall)
    noteFault("a firewall rejects the peers of \(processes[host].name)")
    for (id, connection) in connections.sorted(by: { $0.key < $1.key })
    where connection.isAccepted && !connection.isSilent {
      if isRejected(connection) {
        breakOneEnd(id, atServer: false)
      } else if connection.client == host {
        breakOneEnd(id, atServer: true)
      }
    }
    after(Int64.random(in: faults.healDelay, using: &random)) { $0.rejecting.remove(host) }
  }

  func isRejected(_ connection: Connection) -> Bool {
    rejecting.contains(connection.server) && connection.client != connection.server
      && (processes[connection.client] is SimulatedNode || processes[connection.client] is SimulatedSentinel)
  }

  /// Resets one end. The other one stays half-open until `faults.halfOpenLength` is over, as if its keepalive had
  /// failed then.
  func breakOneEnd(_ id: Int, atServer: Bool) {
    connections[id]?.toServer = []
    connections[id]?.toClient = []
    enqueue(.end(reason: "Connection reset by peer"), on: id, toServer: atServer)
    connections[id]?.isSilent = true
    endLater(id, toServer: !atServer)
  }

  /// The process at one end has ended, and no reset reaches the other.
  func leaveHalfOpen(_ id: Int, byClient: Bool) {
    count(.halfOpen)
    if byClient { connections[id]?.clientIsClosed = true } else { connections[id]?.serverIsClosed = true }
    connections[id]?.isSilent = true
    endLater(id, toServer: byClient)
  }

  /// A proxy accepts the connection for a server that is down. It answers nothing, and closes it after a while.
  func acceptByProxy(_ id: Int) {
    count(.proxy)
    connections[id]?.serverIsClosed = true
    connections[id]?.isSilent = true
    let delay: Int64 = latency()
    schedule(.connectResult(connection: id, failure: nil), after: delay)
    connections[id]?.lastToClient = now + delay
    endLater(id, toServer: false)
  }

  private func endLater(_ id: Int, toServer: Bool) {
    after(Int64.random(in: faults.halfOpenLength, using: &random)) { world in
      world.connections[id]?.isSilent = false
      world.enqueue(.end(reason: "Connection timed out"), on: id, toServer: toServer)
    }
  }
}
