/// Lets followers publish the same keyspace events as their leader.
///
/// An effect is often another command than its cause: an expiry is logged as DEL, and SPOP as SREM. The leader of a
/// quorum therefore spells the names of such effects in mixed case. That costs no byte, and every reader of the log,
/// including Redis, ignores the case. Every other node marks only expiries and evictions, for its change feeds.
struct EventMark: Sendable {
  let name: StaticString
  let spelling: StaticString
  /// Published instead of the first event of the effect; empty for none.
  let event: StaticString
  let kind: KeyEventKind
  /// The effect's own event follows.
  var isAdditional: Bool = false
  /// The next effect stores the key again, and is not its creation.
  var isReplacement: Bool = false

  /// Members of different releases share these spellings, so none may change its meaning.
  private static let all: [EventMark] = [
    EventMark(name: "ZADD", spelling: "Zadd", event: "zincr", kind: .sortedSet),
    EventMark(name: "DEL", spelling: "Del", event: "expired", kind: .expired),
    EventMark(name: "DEL", spelling: "dEl", event: "evicted", kind: .evicted),
    EventMark(name: "DEL", spelling: "deL", event: "spop", kind: .set, isAdditional: true),
    EventMark(name: "DEL", spelling: "DEl", event: "", kind: .generic, isReplacement: true),
    EventMark(name: "UNLINK", spelling: "Unlink", event: "expired", kind: .expired),
    EventMark(name: "UNLINK", spelling: "uNlink", event: "evicted", kind: .evicted),
    EventMark(name: "SET", spelling: "Set", event: "incrbyfloat", kind: .string),
    EventMark(name: "SET", spelling: "sEt", event: "incrby", kind: .string),
    EventMark(name: "SREM", spelling: "Srem", event: "spop", kind: .set),
    EventMark(name: "SREM", spelling: "sRem", event: "", kind: .set),
    EventMark(name: "HDEL", spelling: "Hdel", event: "hexpired", kind: .hash),
    EventMark(name: "HDEL", spelling: "hDel", event: "", kind: .hash),
    EventMark(name: "HSET", spelling: "Hset", event: "hincrbyfloat", kind: .hash),
    EventMark(name: "HPEXPIREAT", spelling: "Hpexpireat", event: "", kind: .hash),
    EventMark(name: "RPUSH", spelling: "Rpush", event: "sortstore", kind: .list),
    EventMark(name: "RPUSH", spelling: "rPush", event: "", kind: .list),
    EventMark(name: "ZADD", spelling: "zAdd", event: "geosearchstore", kind: .sortedSet),
    EventMark(name: "ZADD", spelling: "zaDd", event: "georadiusstore", kind: .sortedSet),
    EventMark(name: "ZADD", spelling: "zadD", event: "", kind: .sortedSet),
    EventMark(name: "ZADD", spelling: "ZAdd", event: "zunionstore", kind: .sortedSet),
    EventMark(name: "ZADD", spelling: "ZaDd", event: "zinterstore", kind: .sortedSet),
    EventMark(name: "ZREMRANGEBYRANK", spelling: "Zremrangebyrank", event: "zremrangebyscore", kind: .sortedSet),
    EventMark(name: "ZREMRANGEBYRANK", spelling: "zRemrangebyrank", event: "zremrangebylex", kind: .sortedSet),
    EventMark(name: "XGROUP", spelling: "Xgroup", event: "", kind: .stream),
  ]

  /// The name itself if the effect causes this event anyway.
  @inline(never)
  static func spelling(of name: StaticString, for event: StaticString) -> StaticString {
    all.first { isSame($0.event, bytes(event)) && isSame($0.name, bytes(name)) }?.spelling ?? name
  }

  static func find(spelling: UnsafeRawBufferPointer) -> EventMark? { all.first { isSame($0.spelling, spelling) } }

  /// The mark of an effect in the leader's stream.
  @inline(never)
  static func find(for call: Call) -> EventMark? {
    guard concernsRecords(call) else { return find(spelling: call[0].buffer) }
    return EventMark(name: "", spelling: "", event: "", kind: .stream)
  }

  /// Subscribers are not told about the reserved groups and consumers of `StreamRecords`.
  private static func concernsRecords(_ call: Call) -> Bool {
    guard call.count > 3, call[3].buffer.starts(with: Engine.reservedChannelPrefix) else { return false }
    let name: String = call.command.pointee.fullName
    return name == "xclaim" || name.utf8.starts(with: "xgroup|".utf8)
  }

  private static func bytes(_ text: StaticString) -> UnsafeRawBufferPointer {
    UnsafeRawBufferPointer(start: text.utf8Start, count: text.utf8CodeUnitCount)
  }

  private static func isSame(_ text: StaticString, _ other: UnsafeRawBufferPointer) -> Bool {
    text.utf8CodeUnitCount == other.count && bytes(text).elementsEqual(other)
  }
}
