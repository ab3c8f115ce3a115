internal import TernEngine
internal import TernNode
internal import TernSharding

/// A key as a server of the target has it.
struct TargetValue: Sendable {
  let key: MirrorKey
  /// As DUMP returns it; nil if the key does not exist.
  var payload: [UInt8]?
  /// In milliseconds since 1970; 0 for none.
  var expiry: Int64 = 0
  /// What the script of `Audit.question` has found.
  var answer: [RESPValue] = []
  /// For a key that does not exist: whether it was removed, and not lost. nil if that cannot be told yet.
  var wasRemoved: Bool? = true
  /// Its server has restarted without the slot, so clients have written without knowing the node's value.
  var isSlotLost: Bool = false
}

/// Stores the target's values in the node, after a switch.
///
/// The node may have the last copy of a key. So it only removes one if the connection that finds it absent has also reported a change of
/// it, or if the `Witness` confirms that. After a slot was lost, it also keeps the first value that it replaces at each key.
struct Adoption {
  /// A server that lacks keys which the node keeps.
  private(set) var lossy: ServerAddress?
  /// Records that are not under the node's name for them. An earlier release has stored them there, until a client moved them.
  private var notPlain: Set<MirrorKey> = []

  /// Returns the keys that must be read next.
  ///
  /// - Parameter isReported: the server has reported a change of the key since it was last read
  mutating func take(_ value: TargetValue, from server: ServerAddress, isReported: Bool, _ context: MirrorContext) throws -> [MirrorKey] {
    var own: MirrorKey = value.key
    switch context.targetKeys.role(of: value.key) {
    case .plain, .source: break
    case .record(let record): own = MirrorKey(record.key)
    case .claim, .index, .note, .ignored: return []
    }
    func locate() -> MirrorKey? { context.withCore { core in own.entry(in: core).map { context.targetKeys.location(of: own, $0) } } }
    let location: MirrorKey? = locate()
    func store() throws {
      if value.isSlotLost, location != nil {
        let copy: [[UInt8]] = [Array("COPY".utf8), own.name, Witness.lostPrefix + own.name, Array("DB".utf8), Array("0".utf8)]
        _ = try context.withCore { try $0.execute(forMirror: copy, in: own.database, now: context.wallMilliseconds) }
      }
      try context.withCore {
        try $0.restore(own.name, in: own.database, value.payload, expiry: value.expiry, now: context.wallMilliseconds)
      }
    }
    guard value.payload == nil else {
      notPlain.remove(own)
      try store()
      // The record may have been in another bucket, and that value may be the newer one.
      guard let location, location != own, location != value.key, locate() != location else { return [] }
      return [location]
    }
    guard let location, value.key == location || value.key == own else { return [] }
    guard let wasRemoved: Bool = value.wasRemoved else { throw Malformed("its slot is moving, or a server does not answer") }
    guard wasRemoved else {
      if context.withCore({ own.entry(in: $0)?.isExpired(at: context.wallMilliseconds) }) == false { lossy = server }
      return []
    }
    guard value.key == location else {
      notPlain.insert(own)
      return [location]
    }
    guard notPlain.remove(own) != nil || isReported || location == own else { return [own] }
    try store()
    return []
  }
}
