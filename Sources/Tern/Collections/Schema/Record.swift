/// A type of the program whose values are kept in ``TernRecords``, and found by their fields. See
/// <doc:Collections>.
///
/// ```swift
/// struct Ticket: Record {
///   enum State: String, Codable, Indexable { case open, closed }
///   var id: Int, owner: String, state: State, opened: Date, tags: [String]
///   static let indexes = [index(\.owner, \.opened), index(\.state), index(\.tags)]
/// }
/// ```
///
/// Each record is one key with JSON: `ticket:7`. The node decodes it under its lock to index it, so the type's
/// `init(from:)` and its indexed properties must be quick, and must not call the node. Their values must depend on
/// nothing but the stored record, so not on the clock.
public protocol Record: Codable, Sendable, _CheckedRecordDeclarations {
  /// The type of the id: `Int`, `Int64`, `String`, `UUID`, ``PairID``, or a wrapper of one of these. See ``RecordID``.
  associatedtype ID: RecordID

  /// The record's id, which forms the end of its key. An update cannot change it.
  var id: ID { get }

  /// The indexes, made with ``index(_:)``, ``unique(_:)``, ``partition(_:_:)`` and `reference(_:to:onDelete:)`; at
  /// most 64. None by default.
  static var indexes: [RecordIndex<Self>] { get }

  /// The name of the collection. The records' keys begin with this name and a colon. By default it is the type's name
  /// in lower case, so set it before you rename the type. Also set it if two types share a name, because a node refuses
  /// a second type with the same default name.
  ///
  /// A key that does not end in an id as Tern writes it is an ordinary key outside of the collection. With integer ids,
  /// examples are `ticket:02` and `ticket:count`.
  static var collectionName: String { get }

  /// Whether `maxmemory-policy` may remove records that nothing refers to, as from a cache. False by default.
  static var isEvictable: Bool { get }

  /// The fields and rules that this type has given up on purpose. None by default. See ``SchemaChange``.
  static var schemaChanges: [SchemaChange] { get }
}

extension Record {
  /// The default name of the collection, which is the type's name in lower case: `ticket` for the type `Ticket`.
  public static var collectionName: String { DefaultNameProbe.name(of: Self.self).lowercased() }

  /// The default list of indexes. It is empty, unless the type declares `indexes` as a single index or an optional
  /// list.
  public static var indexes: [RecordIndex<Self>] { otherwiseDeclaredIndexes ?? [] }

  /// False by default, so `maxmemory-policy` does not remove the records.
  public static var isEvictable: Bool { false }

  /// None by default.
  public static var schemaChanges: [SchemaChange] { [] }

  /// An index on one or several fields. It serves conditions on its first fields, and an order by the remaining ones.
  /// An array has an entry for each element.
  ///
  /// Types can share indexes and queries through a protocol. A key path to one of the protocol's requirements names the
  /// same field as the key path to the type's own property.
  public static func index<each Field: IndexField>(_ fields: repeat KeyPath<Self, each Field>) -> RecordIndex<Self> {
    var all: [RecordField] = []
    for field in repeat each fields { all.append(RecordField(field)) }
    return RecordIndex(fields: all, isUnique: false)
  }

  /// A unique index on one or several fields. It serves queries as ``index(_:)`` does, and a write fails
  /// with ``TernError/Code/duplicate`` if another record has the same values. Records with nil in one of the fields
  /// never conflict.
  ///
  /// The index is stored with the data, and binds every writer. Duplicates that are older than the index stay in the
  /// collection, and ``TernRecords/problems()`` lists them.
  ///
  /// A Redis server or a `tern-server` as the leader does not learn your rules. Concurrent writes can then get past the
  /// index, and the log says so.
  public static func unique<each Field: IndexField>(_ fields: repeat KeyPath<Self, each Field>) -> RecordIndex<Self> {
    RecordIndex(fields: index(repeat each fields).fields, isUnique: true)
  }
}

/// One of a record type's ``Record/indexes``.
public struct RecordIndex<Value>: Sendable {
  var fields: [RecordField]
  let isUnique: Bool
  /// Its first field is the partition key.
  var isPartition: Bool = false
  /// A `Reference`, if it is one.
  var reference: (any Sendable)?
  /// The argument of ``named(_:)``.
  var names: [String]?
}

extension RecordIndex where Value: Record {
  init(_ reference: Reference<Value>) { self.init(fields: [reference.field], isUnique: false, reference: reference) }
}

/// A property of a record, without its type. Key paths are immutable.
struct RecordField: @unchecked Sendable {
  let path: AnyKeyPath
  let isArray: Bool
  /// Whether Tern has formed this field for the record's id, which is then certain in every build.
  var isKnownID: Bool = false
  let reader: FieldReader
  /// nil unless a declaration names the field.
  private(set) var declaredIdentity: FieldIdentity?

  init<Value, Field: IndexField>(_ path: KeyPath<Value, Field>) {
    self.path = path
    isArray = Field.hasIndexElements
    reader = FieldReader(path)
  }

  /// Appends its values, and does not end the field. `Value` must be the root of the path.
  func encode<Value>(_ record: Value, _ encoder: inout IndexEncoder) {
    withUnsafePointer(to: record) { reader.encode($0, &encoder) }
  }

  /// `owner`, `address.city`
  var name: String { FieldIdentity.of(self).name }

  func named(_ name: String) -> RecordField {
    var copy: RecordField = self
    copy.declaredIdentity = FieldIdentity(path, declaredName: name)
    return copy
  }
}

/// Encodes a property of the record at an address. It is not generic, so its callers look up no types at run time.
enum FieldReader: @unchecked Sendable {
  case integer(offset: Int)
  case text(offset: Int)
  case other((UnsafeRawPointer, inout IndexEncoder) -> Void)

  init<Value, Field: IndexField>(_ path: KeyPath<Value, Field>) {
    // To follow a key path takes longer than to encode the value.
    switch MemoryLayout<Value>.offset(of: path) {
    case let offset? where Field.self == Int.self: self = .integer(offset: offset)
    case let offset? where Field.self == String.self: self = .text(offset: offset)
    case let offset?:
      self = .other { ($0 + offset).assumingMemoryBound(to: Field.self).pointee.encodeIndexElements(to: &$1) }
    case nil:
      self = .other { $0.assumingMemoryBound(to: Value.self).pointee[keyPath: path].encodeIndexElements(to: &$1) }
    }
  }

  func encode(_ record: UnsafeRawPointer, _ encoder: inout IndexEncoder) {
    switch self {
    case .integer(let offset): record.load(fromByteOffset: offset, as: Int.self).encodeIndexElements(to: &encoder)
    case .text(let offset):
      (record + offset).assumingMemoryBound(to: String.self).pointee.encodeIndexElements(to: &encoder)
    case .other(let encode): encode(record, &encoder)
    }
  }
}
