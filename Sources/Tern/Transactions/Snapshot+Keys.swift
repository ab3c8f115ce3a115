internal import TernEngine

/// The whole value of a key. A value of any other type, such as a Bloom filter, appears as `string`, with the payload
/// of `DUMP`, which `RESTORE` accepts.
public enum KeyspaceContent: Hashable, Sendable {
  /// The bytes of a string.
  case string(Bytes)
  /// The elements of a list, from the first to the last.
  case list([Bytes])
  /// The members of a set, in any order.
  case set([Bytes])
  /// The members of a sorted set, ordered by score and then by member.
  case sortedSet([Scored])
  /// The fields of a hash, in any order.
  case hash([Field])
  /// The entries of a stream, ordered by id.
  case stream([Entry])

  /// A member of a sorted set.
  public struct Scored: Hashable, Sendable {
    /// The member's bytes.
    public var member: Bytes
    /// The score, which orders the members.
    public var score: Double
    /// Creates a member of a sorted set with its score.
    public init(member: Bytes, score: Double) {
      self.member = member
      self.score = score
    }
  }
  /// A field of a hash, or of a stream's entry.
  public struct Field: Hashable, Sendable {
    /// The field's name.
    public var name: Bytes
    /// The field's value.
    public var value: Bytes
    /// Creates a field from its name and its value.
    public init(name: Bytes, value: Bytes) {
      self.name = name
      self.value = value
    }
  }
  /// An entry of a stream.
  public struct Entry: Hashable, Sendable {
    /// The entry's id, in the form `milliseconds-number`.
    public var id: Bytes
    /// The entry's fields, in the order in which they were added.
    public var fields: [Field]
    /// Creates an entry of a stream from its id and its fields.
    public init(id: Bytes, fields: [Field]) {
      self.id = id
      self.fields = fields
    }
  }
}

extension KeyspaceReading where Self: ~Copyable {
  /// The whole value at `key`, nil if there is none. O(n) in its elements.
  public func content(of key: some KeyspaceBytes) throws(TernError) -> KeyspaceContent? {
    let key = Bytes(key)
    guard let type: KeyspaceType = try valueType(of: key) else { return nil }
    switch type {
    case .list: return .list(try command("LRANGE", key, 0, -1).asBytesArray())
    case .set: return .set(try command("SMEMBERS", key).asBytesArray())
    case .hash: return .hash(try command("HGETALL", key).asFields())
    case .sortedSet: return .sortedSet(try command("ZRANGE", key, 0, -1, "WITHSCORES").asScored())
    case .stream: return .stream(try command("XRANGE", key, "-", "+").asStreamEntryArray())
    default: return try command(type == .string ? "GET" : "DUMP", key).bytes.map(KeyspaceContent.string)
    }
  }
}

extension Snapshot {
  /// A key that a snapshot holds.
  public struct Item: Sendable {
    /// The key's name.
    public let key: Bytes
    /// The type of the key's value.
    public let type: KeyspaceType
    /// When the key expires, in milliseconds since 1970; nil if it does not.
    public let expiresAtUnixMilliseconds: Int64?
    let database: Int
    let snapshot: Snapshot

    /// The key's whole value. O(n) in its elements.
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

  /// A sequence of the keys in one database of a snapshot. Iterating needs memory for a few hundred keys at a time, and
  /// no lock.
  public struct Items: Sequence, Sendable {
    let snapshot: Snapshot
    let database: Int
    let pattern: [UInt8]?

    /// Creates an iterator that starts at the first key.
    public func makeIterator() -> Iterator { Iterator(items: self) }

    /// An iterator over the keys in one database of a snapshot.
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
              key: Bytes(Array(entry.keyBytes)), type: type,
              expiresAtUnixMilliseconds: entry.expiry,
              database: items.database, snapshot: items.snapshot))
        }
        batch = found
      }
    }
  }
}
