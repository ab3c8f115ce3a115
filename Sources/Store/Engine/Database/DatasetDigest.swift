internal import CTern

/// The checksum of DEBUG DIGEST. It equals that of redis-server 7.0, so that tests can compare the data of both.
///
/// There are two operations on 20 bytes. *xor* adds the SHA-1 of something, in any order. *mix* does the same and then
/// hashes the result, so that the order matters. The digest of a key mixes its name, type code and value, and a mark if
/// it expires. The total mixes the number of each database, and xors the digests of its keys.
struct DatasetDigest {
  private(set) var bytes = [UInt8](repeating: 0, count: 20)

  init() {}

  init(_ databases: Databases) {
    for index in databases.indices where databases[index].count > 0 {
      mix(bigEndian(UInt32(index)))
      databases.tables[index].tree.forEach { entry in
        var digest: DatasetDigest = DatasetDigest()
        digest.mix(entry.keyBytes)
        digest.mixValue(of: entry)
        xor(digest.bytes)
      }
    }
  }

  mutating func xor(_ part: some Sequence<UInt8>) {
    for (i, byte) in SHA1.digest(part).enumerated() { bytes[i] ^= byte }
  }

  mutating func mix(_ part: some Sequence<UInt8>) {
    xor(part)
    bytes = SHA1.digest(bytes)
  }

  mutating func mixValue(of entry: Entry) {
    mix(bigEndian(DatasetDigest.code(entry.type)))
    switch entry.type {
    case .string: mixString(of: entry)
    case .list: entry.forEachElement { mix($0) }
    case .set: entry.forEachMember { xor($0) }
    case .hash:
      entry.forEachField { field, value, expiry in
        var pair = DatasetDigest()
        pair.mix(field)
        pair.mix(value)
        if expiry != nil { pair.xor(Array("!!hexpire!!".utf8)) }
        xor(pair.bytes)
      }
    case .sortedSet:
      entry.forEachScored { member, score in
        var pair = DatasetDigest()
        pair.mix(member)
        pair.mix(DatasetDigest.text(score))
        xor(pair.bytes)
      }
    case .stream:
      entry.streamView.forEachEntry { item in
        mix(Array("\(item.id.milliseconds).\(item.id.sequence)".utf8))
        item.forEachField { field, value in
          field.withBytes { mix($0) }
          value.withBytes { mix($0) }
        }
      }
    case .module:
      guard let (type, root) = entry.moduleValue else { break }
      var items: any IteratorProtocol<ValueItem> = type.items(root)
      while let item: ValueItem = items.next() { mix(item) }
    }
    if entry.hasExpiry { xor(Array("!!expire!!".utf8)) }
  }

  private mutating func mix(_ item: ValueItem) {
    switch item {
    case .signed(let value): mix(Array(String(value).utf8))
    case .unsigned(let value): mix(Array(String(value).utf8))
    case .float(let value): mix(Self.text(Double(value)))
    case .double(let value): mix(Self.text(value))
    case .string: break
    case .piece(let bytes): mix(bytes)
    }
  }

  private mutating func mixString(of entry: Entry) {
    switch entry.string {
    case .bytes(let value): mix(value)
    case .integer(let value): mix(Array(String(value).utf8))
    case nil: break
    }
  }

  /// Redis counts the type of modules before streams.
  private static func code(_ type: ValueType) -> UInt32 {
    type == .stream ? 6 : type == .module ? 5 : UInt32(type.rawValue)
  }

  /// C's `%.17g`.
  private static func text(_ score: Double) -> [UInt8] {
    var text = [CChar](repeating: 0, count: 32)
    let count = tern_format_double(score, &text)
    return text.prefix(Int(count)).map { UInt8(bitPattern: $0) }
  }
}

extension Entry {
  /// A fingerprint of the value, and of whether the key expires, as `DEBUG DIGEST-VALUE` has it. O(n) in the elements.
  /// On any thread, while a snapshot holds the entry.
  package var valueDigest: [UInt8] {
    var digest = DatasetDigest()
    digest.mixValue(of: self)
    return digest.bytes
  }
}
