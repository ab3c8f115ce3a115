internal import TernEngine

/// Orders to the driver. All parts of a node share one list, so that orders are carried out in the sequence in which
/// they were given.
final class EffectList {
  @exclusivity(unchecked) private(set) var pending: [NodeEffect] = []

  func append(_ effect: NodeEffect) { pending.append(effect) }

  func take() -> [NodeEffect] {
    defer { pending.removeAll(keepingCapacity: true) }
    return pending
  }
}

/// A part of a node that acts on the engine and gives orders to the driver. It does not know `NodeCore`: other facts
/// are arguments, and consequences for other parts are results. Parts are classes because waking a session can enter
/// the node again.
package class NodePart {
  let engine: Engine
  let effects: EffectList

  init(_ engine: Engine, _ effects: EffectList) { (self.engine, self.effects) = (engine, effects) }

  /// See `NodeCore.steadyTime`.
  final var steadyTime: Int64 { engine.steadyTime }
  package final var keyCount: Int { (0..<engine.databaseCount).reduce(0) { $0 + engine.database($1).count } }

  final func log(_ level: LogLevel, _ text: String) { effects.append(.log(level, text)) }

  final func disconnect(_ session: Session) {
    session.gates.insert(.closing)
    engine.sessions.killed.append(session)
  }
}
