/// Elements that a command popped from the first non-empty key.
public struct Popped<Value: Hashable & Sendable>: Hashable, Sendable {
  /// The key that the elements were popped from.
  public var key: Bytes
  /// The element or member that was popped, or an array if the command pops several.
  public var value: Value
  /// Creates a result from a key and the value that was popped from it.
  public init(key: Bytes, value: Value) {
    self.key = key
    self.value = value
  }
}

extension Reply {
  func asPoppedElement(_ call: StaticString = #function) throws(TernError) -> Popped<Bytes>? {
    if isNull { return nil }
    let parts = try exactly(2, "a key and an element", call)
    return Popped(key: try parts[0].asBytes(call), value: try parts[1].asBytes(call))
  }

  func asPoppedElements(_ call: StaticString = #function) throws(TernError) -> Popped<[Bytes]>? {
    if isNull { return nil }
    let parts = try exactly(2, "a key and elements", call)
    return Popped(key: try parts[0].asBytes(call), value: try parts[1].asBytesArray(call))
  }

  func asPoppedMember(_ call: StaticString = #function) throws(TernError) -> Popped<KeyspaceContent.Scored>? {
    if isNull { return nil }
    let parts = try exactly(3, "a key, a member and its score", call)
    let scored = KeyspaceContent.Scored(member: try parts[1].asBytes(call), score: try parts[2].asDouble(call))
    return Popped(key: try parts[0].asBytes(call), value: scored)
  }

  func asPoppedMembers(_ call: StaticString = #function) throws(TernError) -> Popped<[KeyspaceContent.Scored]>? {
    if isNull { return nil }
    let parts = try exactly(2, "a key and members", call)
    return Popped(key: try parts[0].asBytes(call), value: try parts[1].asScored(call))
  }
}
