internal import TernEngine
internal import TernNode

/// Sends snapshots and the log to replicas.
extension SimulatedNode {
  func pump(_ session: Session) {
    guard let core, let entry = sessions[Int(session.id)] else { return }
    flush(session)
    while true {
      entry.isWindowFull = world.connections[entry.connection]?.toClient.count ?? 0 >= world.faults.sendWindow
      guard !entry.isWindowFull, let (bytes, end) = nextPiece(for: session, core) else { return }
      world.send(bytes, on: entry.connection, fromClient: false)
      core.streamSent(session, upTo: end, now: now)
    }
  }

  private func nextPiece(for session: Session, _ core: NodeCore) -> (bytes: [UInt8], end: Int64)? {
    switch core.nextStream(for: session, limit: 16 << 10) {
    case nil: return nil
    case .bytes(let bytes, let end, _): return (bytes, end)
    case .disk(let start):
      guard var bytes: [UInt8] = log?.backlog?.read(from: start, limit: 4 << 10) else {
        core.diskReadFailed(session, from: start, "it no longer exists", now: now)
        return nil
      }
      guard core.tookFromDisk(session, &bytes, from: start) != nil else { return nil }
      return (bytes, start + Int64(bytes.count))
    }
  }

  func perform(_ transfer: NodeEffect.Transfer) {
    guard let core else { return }
    guard let entry = sessions[Int(transfer.session.id)] else {
      return core.transferCompleted(transfer.session, group: transfer.group, failure: "connection lost", now: now)
    }
    flush(transfer.session)
    let bytes = transfer.preamble + Self.encode(transfer.job).bytes + transfer.trailer
    for start in stride(from: 0, to: bytes.count, by: 1000) {
      world.send(Array(bytes[start..<min(start + 1000, bytes.count)]), on: entry.connection, fromClient: false)
    }
    core.transferCompleted(transfer.session, group: transfer.group, now: now)
  }
}
