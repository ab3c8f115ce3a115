internal import TernEngine
internal import TernIndex
internal import TernSharding

/// The records, keys, jobs and locks of one tenant, owner or item. They share a slot of a Redis Cluster, so one
/// transaction can change them together there, too. See <doc:OnRedisCluster>.
///
/// ```swift
/// struct Order: Record {
///   var id: Int, item: String
///   static let indexes = [partition(\.item)]
/// }
/// ```
///
/// ```swift
/// let stock = Partition("pen")["stock"]
/// ```
///
/// If the tenants themselves are records, give their type the index `partition(\.id)`. The id of a `transaction(once:)`
/// is stored as a key, so take that id from the partition too: `Partition("pen")["payment:7"]`.
public struct Partition: Hashable, Sendable {
  package let bucket: Int
  private let prefix: [UInt8]

  /// The partition of the records that have this value in their partition key.
  public init<Value: RecordID>(_ value: Value) {
    var encoder: IndexEncoder = IndexEncoder()
    value.encode(forIndex: &encoder)
    bucket = Bucket.of(encoder.values.bytes)
    var name: [UInt8] = []
    encoder.values.bytes.withUnsafeBytes { Value.recordIDFormat.format.appendName(of: $0, to: &name) }
    // The keys of different partitions must differ, whatever the names are.
    let escaped: [UInt8] = name.flatMap { ":%".utf8.contains($0) ? Array("%\(Hex.text([$0]))".utf8) : [$0] }
    prefix = Bucket.tag(bucket) + ":".utf8 + escaped + ":".utf8
  }

  /// A name in this partition, for a key, a lock, a channel, or the id of a command that runs once: `{~84}:pen:stock`.
  public subscript(name: some KeyspaceBytes) -> Bytes { Bytes(prefix + Bytes(name).array) }
}

extension Record {
  /// An index whose first field is the type's partition key: see ``Partition``. A type can only have one such field.
  ///
  /// A record's partition key cannot change. New ids count up within each partition, with gaps.
  public static func partition<each Field: IndexField>(
    _ key: KeyPath<Self, some RecordID>, _ fields: repeat KeyPath<Self, each Field>
  ) -> RecordIndex<Self> {
    RecordIndex(fields: [RecordField(key)] + index(repeat each fields).fields, isUnique: false, isPartition: true)
  }
}

extension RecordSchema {
  /// The encoded partition key; nil if the type has none.
  func partition(of record: Value) -> [UInt8]? {
    guard let field: Int = clusterLayout.partitionField else { return nil }
    var encoder: IndexEncoder = IndexEncoder()
    fields[field].encode(record, &encoder)
    return encoder.values.bytes
  }
}

extension Writer {
  /// A new record of a type with a partition key. Each bucket has a counter, and only gives the ids whose home it is.
  /// So an insert on a Redis Cluster needs no other slot, and nor does a read by id.
  borrowing func newRecord<Value>(inPartitionOf schema: RecordSchema<Value>, _ make: (Value.ID) throws -> Value) throws
    -> Value
  where Value.ID: FixedWidthInteger {
    let bucket: Int = Bucket.of(schema.partition(of: try TernRecords<Value>.made(by: make, id: 1)) ?? [])
    let counter: Bytes = schema.counterKey(of: bucket)
    // The counter from before the partition key is in another slot, and no longer changes.
    let shared: Int = try Reader(database.engine, 0, coder: coder).get(schema.layout.counterKey, as: Int.self) ?? 0
    var skip: Int = 0
    while true {
      let id: Int = try newID(from: counter, span: skip + 2 * Bucket.count) { last in
        max(last, shared).adding(skip).flatMap { Bucket.number(after: $0, in: bucket) }
      }
      let key: Bytes = try schema.key(Value.ID(clamping: id)).name
      let isTaken: Bool =
        try reader.direct.tracker?.probing(key) { exists(try reader.key(Value.ID(clamping: id), schema).name) }
        ?? exists(key)
      if !isTaken { return try TernRecords<Value>.made(by: make, id: id) }
      skip = KeyWrite.step(after: max(skip, Bucket.count / 4))
    }
  }
}

extension TernError {
  static func partitionChanges(_ key: Bytes) -> TernError {
    TernError(.notEncodable, "the partition key of '\(key)' cannot change: delete the record, and insert it again")
  }
}
