/// The `Encoder` of one node of a `JSONTree`.
struct JSONWriter: Encoder, SingleValueEncodingContainer {
  let tree: JSONTree
  let index: Int

  var codingPath: [any CodingKey] { tree.path(to: index) }
  var userInfo: [CodingUserInfoKey: Any] { [:] }

  func container<Key: CodingKey>(keyedBy type: Key.Type) -> KeyedEncodingContainer<Key> {
    tree.begin(.object, at: index)
    return KeyedEncodingContainer(ObjectWriter<Key>(tree: tree, index: index))
  }

  func unkeyedContainer() -> any UnkeyedEncodingContainer {
    tree.begin(.array, at: index)
    return ArrayWriter(tree: tree, index: index)
  }

  func singleValueContainer() -> any SingleValueEncodingContainer { self }
  func encodeNil() { tree.set(index, verbatim: "null") }
  @inline(__always)
  func encode(_ value: some Encodable) throws { try tree.set(index, to: value) }
  func encode(_ value: Int128) throws { try tree.set(index, to: value) }
  func encode(_ value: UInt128) throws { try tree.set(index, to: value) }
}

private struct ObjectWriter<Key: CodingKey>: KeyedEncodingContainerProtocol {
  let tree: JSONTree
  let index: Int

  var codingPath: [any CodingKey] { tree.path(to: index) }

  @inline(__always)
  private func member(_ key: some CodingKey) -> Int { tree.add(key.stringValue, to: index) }

  func encodeNil(forKey key: Key) { tree.set(member(key), verbatim: "null") }
  @inline(__always)
  func encode(_ value: some Encodable, forKey key: Key) throws {
    try tree.fill(member(key), with: value)
  }
  func encode(_ value: Int128, forKey key: Key) throws { try tree.set(member(key), to: value) }
  func encode(_ value: UInt128, forKey key: Key) throws { try tree.set(member(key), to: value) }

  func nestedContainer<Other: CodingKey>(keyedBy type: Other.Type, forKey key: Key) -> KeyedEncodingContainer<Other> {
    JSONWriter(tree: tree, index: tree.container(key.stringValue, in: index)).container(keyedBy: type)
  }
  func nestedUnkeyedContainer(forKey key: Key) -> any UnkeyedEncodingContainer {
    JSONWriter(tree: tree, index: tree.container(key.stringValue, in: index)).unkeyedContainer()
  }
  func superEncoder() -> any Encoder { JSONWriter(tree: tree, index: member(JSONKey.superclass)) }
  func superEncoder(forKey key: Key) -> any Encoder { JSONWriter(tree: tree, index: member(key)) }
}

private struct ArrayWriter: UnkeyedEncodingContainer {
  let tree: JSONTree
  let index: Int

  var codingPath: [any CodingKey] { tree.path(to: index) }
  var count: Int { Int(tree.nodes[index].count) }

  func encodeNil() { tree.set(tree.add(to: index), verbatim: "null") }
  func encode(_ value: some Encodable) throws { try tree.fill(tree.add(to: index), with: value) }
  func encode(_ value: Int128) throws { try tree.set(tree.add(to: index), to: value) }
  func encode(_ value: UInt128) throws { try tree.set(tree.add(to: index), to: value) }

  func nestedContainer<Key: CodingKey>(keyedBy type: Key.Type) -> KeyedEncodingContainer<Key> {
    superEncoder().container(keyedBy: type)
  }
  func nestedUnkeyedContainer() -> any UnkeyedEncodingContainer { superEncoder().unkeyedContainer() }
  func superEncoder() -> any Encoder { JSONWriter(tree: tree, index: tree.add(to: index)) }
}
