internal import TernEngine

/// Connections that break at one end before they do at the other: the way in which one message comes twice.
extension World {
  /// From now on nothing that one end sends arrives. A while later that end's connection is reset, and it may reconnect
  /// and repeat its data. At last the original data arrives on the old connection, followed by its end.
  func resetHalf() {
    guard let id = connections.keys.sorted().randomElement(using: &random), let connection = connections[id],
      connection.isAccepted,
      !connection.clientIsClosed, !connection.serverIsClosed
    else { return }
    // Usually the connecting side has data to repeat.
    let toServer = Int.random(in: 0..<4, using: &random) > 0
    let delay = Int64.random(in: faults.halfResetDelay, using: &random)
    let early = Int64.random(in: 1...max(1, delay), using: &random)
    count(.halfReset)
    if toServer {
      connections[id]?.lastToServer = max(connection.lastToServer, now + delay)
    } else {
      connections[id]?.lastToClient = max(connection.lastToClient, now + delay)
    }
    after(early) { $0.finishHalfReset(id, toServer: toServer) }
  }

  private func finishHalfReset(_ id: Int, toServer: Bool) {
    guard let connection = connections[id], !connection.clientIsClosed, !connection.serverIsClosed else { return }
    if toServer {
      connections[id]?.toClient = []
      for case .bytes(let bytes) in connection.toServer { repeatOrder(bytes, to: connection.server) }
    } else {
      connections[id]?.toServer = []
    }
    reset(id)
  }

  /// A sentinel's order without a reply also arrives on another connection.
  private func repeatOrder(_ bytes: [UInt8], to host: Int) {
    guard processes[host] is SimulatedNode else { return }
    var parser = RESPReplyParser()
    parser.append(bytes)
    guard let words = (try? parser.next())?.elements?.compactMap(\.bytes), words.first == Array("TERN".utf8) else {
      return
    }
    let order = words.map { String(decoding: $0, as: UTF8.self) }
    count(.duplicate)
    note("again to \(processes[host].name): \(order.joined(separator: " "))")
    after(latency(), on: host) { world in (world.processes[host] as? SimulatedNode)?.take(order) }
  }
}
