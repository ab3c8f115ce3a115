internal import TernEngine

/// The sessions of replicas, and of connections that have sent REPLCONF. `DownstreamMachine` knows them by their ids.
final class ReplicaConnections: NodePart {
  private var sessions: [Int: Session] = [:]
  let backpressure: Backpressure

  override init(_ engine: Engine, _ effects: EffectList) {
    backpressure = Backpressure(engine, effects)
    super.init(engine, effects)
  }

  subscript(id: Int) -> Session? { sessions[id] }
  func contains(_ session: Session) -> Bool { sessions[Int(session.id)] != nil }
  func add(_ session: Session) { sessions[Int(session.id)] = session }
  /// Returns false if it was not one of them.
  func remove(_ session: Session) -> Bool { sessions.removeValue(forKey: Int(session.id)) != nil }
  func close(_ id: Int) { if let session = sessions.removeValue(forKey: id) { disconnect(session) } }

  func send(_ bytes: [UInt8], to id: Int) {
    guard let session = sessions[id] else { return }
    // The replies to a replica's own commands are muted, as they would corrupt the stream.
    session.reply.unmuted { session.reply.raw(bytes) }
    engine.sessions.touch(session)
  }
}
