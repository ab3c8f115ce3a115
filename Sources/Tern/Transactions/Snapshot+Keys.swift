internal import TernEngine

/// The six classic kinds of values. It never gets another case.
///
/// Values of other types, such as Bloom filters, appear as `string`, with the payload of `DUMP` as their content.
/// ``KeyspaceType`` tells them apart.
public enum ValueKind: String, Hashable, Sendable, CaseIterable {
  /// Bytes, or a number.
  case string
  /// Elements in order.
  case list
  /// Members, each once.
  case set
  /// Members with scores, `zset` in Redis's words.
  case sortedSet = "zset"
  /// Fields with values.
  case hash
  /// Entries with ids.
  case stream
}

/// A whole value. For a type that is not a ``ValueKind``, it is `string` with the payload of `DUMP`, which `RESTORE`
/// accepts.
public enum KeyspaceContent: Hashable, Sendable {
  /// The bytes.
  case string(Bytes)
  /// The elements from the first to the last.
  case list([Bytes])
  /// In any order.
  case set([Bytes])
  /// By score, then by member.
  case sortedSet([Scored])
  /// In any order.
  case hash([Field])
  /// By id.
  case stream([Entry])

  /// A member of a sorted set.
  public struct Scored: Hashable, Sendable {
    /// The member.
    public var member: Bytes
    /// The score, which orders the members.
    public var score: Double
    /// A member with its score.
    public init(member: Bytes, score: Double) {
      self.member = member
      self.score = score
    }
  }
  /// A field of a hash, or of a stream's entry.
  public struct Field: Hashable, Sendable {
    /// The field's name.
    public var name: Bytes
    /// Its value.
    public var value: Bytes
    /// A field with its value.
    public init(name: Bytes, value: Bytes) {
      self.name = name
      self.value = value
    }
  }
  /// An entry of a stream.
  public struct Entry: Hashable, Sendable {
    /// `milliseconds-number`.
    public var id: Bytes
    /// In the order in which they were added.
    public var fields: [Field]
    /// An entry with its fields.
    public init(id: Bytes, fields: [Field]) {
      self.id = id
      self.fields = fields
    }
  }

  /// The kind of this value.
  public var kind: ValueKind {
    switch self {
    case .string: .string
    case .list: .list
    case .set: .set
    case .sortedSet: .sortedSet
    case .hash: .hash
    case .stream: .stream
    }
  }
}

extension KeyspaceReading where Self: ~Copyable {
  /// The whole value at `key`, nil if there is none. O(n) in its elements.
  public func content(of key: some KeyspaceBytes) throws(TernError) -> KeyspaceContent? {
    let key = Bytes(key)
    guard let type: KeyspaceType = try valueType(of: key) else { return nil }
    switch type.kind {
    case .string, nil: return try command(type == .string ? "GET" : "DUMP", key).bytes.map(KeyspaceContent.string)
    case .list: return .list(try command("LRANGE", key, 0, -1).asBytesArray())
    case .set: return .set(try command("SMEMBERS", key).asBytesArray())
    case .hash: return .hash(try command("HGETALL", key).asFields())
    case .sortedSet: return .sortedSet(try command("ZRANGE", key, 0, -1, "WITHSCORES").asScored())
    case .stream: return .stream(try command("XRANGE", key, "-", "+").asStreamEntryArray())
    }
  }
}

extension Snapshot {
  /// A key that a snapshot holds.
  public struct Item: Sendable {
    /// Its name.
    public let key: Bytes
    /// The type of its value.
    public let type: KeyspaceType
    /// The kind of its ``content``.
    public let kind: ValueKind
    /// When the key expires, in milliseconds since 1970; nil if it does not.
    public let expiresAtUnixMilliseconds: Int64?
    let database: Int
    let snapshot: Snapshot

    /// The whole value. O(n) in its elements.
    public var content: KeyspaceContent? {
      get throws { try snapshot.read(database: database) { try $0.content(of: key) } }
    }
  }

  /// The keys of a database, in any order, each once.
  ///
  /// - Parameter pattern: a glob, as in `KEYS`.
  public func items(database: Int = 0, matching pattern: some KeyspaceBytes = "*") -> Items {
    let pattern = Bytes(pattern)
    return Items(snapshot: self, database: database, pattern: pattern == "*" ? nil : pattern.array)
  }

  /// Walks a snapshot's keys; needs memory for a few hundred keys at a time, and no lock.
  public struct Items: Sequence, Sendable {
    let snapshot: Snapshot
    let database: Int
    let pattern: [UInt8]?

    /// Starts at the first key.
    public func makeIterator() -> Iterator { Iterator(items: self) }

    /// Returns one key after the other.
    public struct Iterator: IteratorProtocol {
      private let items: Items
      private var position: UInt64?
      private var batch: [Item] = []

      init(items: Items) {
        self.items = items
        position = items.snapshot.source.databases.indices.contains(items.database) ? 0 : nil
      }

      /// The next key; nil at the end.
      public mutating func next() -> Item? {
        while batch.isEmpty, let at = position { fill(at) }
        return batch.popLast()
      }

      private mutating func fill(_ at: UInt64) {
        let source = items.snapshot.source
        var found: [Item] = []
        position = source.databases[items.database].visit(at: at) { entry in
          guard !entry.isExpired(at: source.time) else { return }
          if let pattern = items.pattern, !Glob.matches(pattern, entry.keyBytes) { return }
          let type: KeyspaceType = KeyspaceType(rawValue: "\(entry.typeName)")
          found.append(
            Item(
              key: Bytes(Array(entry.keyBytes)), type: type, kind: type.kind ?? .string,
              expiresAtUnixMilliseconds: entry.expiry,
              database: items.database, snapshot: items.snapshot))
        }
        batch = found
      }
    }
  }
}
