internal import Synchronization
internal import TernEngine
internal import TernIndex
internal import TernSharding

/// A `RecordSchema` without its type.
protocol NamedSchema: PlacedSchema {
  var fingerprints: IndexFingerprints { get }
  var uniqueIndexes: String { get }
  var versions: RecordVersions { get }

  var hasReferences: Bool { get }

  /// Its records that refer to one of any collection.
  func referrers(to target: RecordAddress, skipsUnreadable: Bool, in db: borrowing Reader) throws -> [Referrer]
  /// The record at this key, if it is of a collection that this type refers to.
  func target(at key: RawBytes) -> RecordAddress?
  /// Throws if the value would give one of its records a new reference to a missing record.
  func checkReferences(of json: RawBytes, at key: RawBytes, in database: TernEngine.Database) throws
}

/// What a ``Record`` type declares, in the form that the indexes need, and the conversions between its values and keys.
final class RecordSchema<Value: Record>: NamedSchema {
  let layout: DocumentLayout
  let clusterLayout: ClusterLayout
  let fingerprints: IndexFingerprints
  let versions: RecordVersions = RecordVersions(Value.self)
  var version: Int { versions.current }
  let fields: [RecordField]
  /// The names of `fields` that people see and type. A getter whose name is unknown is called `computed1`.
  let labels: [String]
  /// What the log should say once about the declarations.
  let warnings: [String]
  /// The trees of indexes with a computed property, whose entries queries verify.
  let computedTrees: [Int]
  let references: [Reference<Value>]
  /// Stored, since each use of `references` looks up the array's type.
  let hasReferences: Bool
  /// `(email); (owner, title)`, by which instances compare them.
  let uniqueIndexes: String
  /// `DocumentLayout.counterKey`
  let counterKey: Bytes
  /// Higher ids of the program's own do not raise the counter, which would soon run out. 0 unless ids are integers.
  private let raisingIDMax: Int = (Value.ID.self as? any FixedWidthInteger.Type)?.halfOfRange ?? 0
  /// Why the type cannot be used.
  private let problem: TernError?
  /// The text and vector fields, if the type has any.
  let search: (any RecordSearchFields)? =
    (Value.self as? any _SearchedRecord.Type)?._searchFields as? any RecordSearchFields
  let shapes: QueryShapes = QueryShapes()
  private let recent: RecentRecords = RecentRecords()

  /// The one for this type.
  static var shared: RecordSchema {
    if let known: AnyObject = schemas.withLock({ $0[ObjectIdentifier(Value.self)] }) {
      return unsafeDowncast(known, to: RecordSchema.self)
    }
    // Outside of the lock, as it runs the program's code.
    let new: RecordSchema = RecordSchema()
    let first: AnyObject = schemas.withLock { schemas in
      let first: any DocumentSchema = schemas[ObjectIdentifier(Value.self)] ?? new
      schemas[ObjectIdentifier(Value.self)] = first
      return first
    }
    return unsafeDowncast(first, to: RecordSchema.self)
  }

  private init() {
    let name: String = Value.collectionName
    let unnamed: [RecordIndex<Value>] = Value.declaredIndexes
    let declaredNames = DeclaredNames(in: unnamed)
    let declared: [RecordIndex<Value>] = unnamed.map(declaredNames.applied)
    let version: Int = versions.current
    var fields: [RecordField] = []
    var indexes: [DocumentLayout.Index] = []
    var spellings: [ArraySlice<RecordField>] = []
    for index in declared.prefix(DocumentLayout.indexesMax) {
      // Every index ends with the id anyway.
      let endsWithID: Bool = !index.isUnique && index.fields.last?.isID(of: Value.self) == true
      let positions: [Int] = index.fields.dropLast(endsWithID ? 1 : 0).map { field in
        if let known: Int = fields.firstIndex(where: field.isSame) { return known }
        fields.append(field)
        return fields.count - 1
      }
      guard !positions.isEmpty else { continue }
      indexes.append(DocumentLayout.Index(positions, isUnique: index.isUnique))
      spellings.append(index.fields.prefix(positions.count))
    }
    let partitionKeys: [RecordField] = declared.filter(\.isPartition).compactMap(\.fields.first)
    if let key: RecordField = partitionKeys.first, !fields.contains(where: key.isSame) { fields.append(key) }
    self.fields = fields
    references = declared.compactMap { index in
      var reference = index.reference as? Reference<Value>
      if let field: RecordField = index.fields.first { reference?.field = field }
      return reference
    }
    hasReferences = !references.isEmpty
    let identities: [FieldIdentity] = fields.map(FieldIdentity.of)
    let layoutFields: [DocumentLayout.Field] = zip(Self.distinctNames(of: identities), fields).map { name, field in
      DocumentLayout.Field(name, isArray: field.isArray, format: field.valueFormat)
    }
    layout = DocumentLayout(
      name, prefix: Array("\(name):".utf8), ids: Value.ID.recordIDFormat.format, fields: layoutFields, indexes: indexes,
      isEvictable: Value.isEvictable)
    labels = Self.labels(of: fields)
    warnings =
      declaredNames.problem.map { ["\(Value.self) has \($0), so its collection cannot be used."] }
      ?? DeclaredNames<Value>.warnings(about: fields, labels: labels)
    computedTrees = indexes.indices.filter { indexes[$0].fields.contains { identities[$0].isDerived } }.map(
      DocumentLayout.tree)
    fingerprints = IndexFingerprints(of: "\(name) \(Value.ID.self) \(version)", fields: identities, indexes: indexes)
    clusterLayout = ClusterLayout(
      layout, fields, spellings: spellings, partitionKey: partitionKeys.first, version: version)
    uniqueIndexes = layout.uniqueIndexNames.joined(separator: "; ")
    counterKey = layout.counterKey
    var reason: String? = Value.ignoredIndexes ?? declaredNames.problem
    if name.isEmpty { reason = "an empty collectionName" }
    if declared.count > DocumentLayout.indexesMax { reason = "more than \(DocumentLayout.indexesMax) indexes" }
    if partitionKeys.contains(where: { !$0.mayBeSame(as: partitionKeys[0]) }) { reason = "more than one partition key" }
    if !partitionKeys.isEmpty, Bytes(name).hashTag != nil {
      reason = "both a partition key and a hash tag in its collectionName"
    }
    if let reference: Reference<Value> = references.first(where: { $0.rule == .setNull && $0.clear == nil }) {
      reason = "`onDelete: .setNull` for its \(reference.name), which is not an optional `var`"
    }
    problem = (reason ?? search?.problem).map { TernError(.configuration, "\(Value.self) has \($0)") }
  }

  /// Unnamed getters may share their function, but an error must tell their indexes apart.
  private static func distinctNames(of identities: [FieldIdentity]) -> [String] {
    identities.enumerated().map { position, identity in
      let isRepeated: Bool = !identity.isNamed && identities[..<position].contains { $0.name == identity.name }
      return isRepeated ? "\(identity.name)\(position)" : identity.name
    }
  }

  private static func labels(of fields: [RecordField]) -> [String] {
    let names: [String] = fields.map(\.name)
    var unnamedCount: Int = 0
    return zip(names, fields).map { name, field in
      let known: Substring = name.prefix { $0 != "<" }
      if known == name { return name }
      let isOnlyGetter: Bool = names.count { $0.hasPrefix(known) } == 1
      if !known.isEmpty, isOnlyGetter, type(of: field.path).valueType == FoldedText.self { return known + "folded" }
      unnamedCount += 1
      return "\(known)computed\(unnamedCount)"
    }
  }

  /// Some of the records that this process has written last, or has tried to write.
  func recentRecords() -> [Value] {
    recent.allJSON.compactMap { json in json.withUnsafeBytes { try? RecordJSON.decode(Value.self, from: $0) } }
  }

  /// Whether `Writer.check` can refuse a record.
  var hasRules: Bool { !uniqueIndexes.isEmpty || hasReferences || clusterLayout.partitionField != nil }

  /// The position among the indexed fields, `SortField.id` or `SortField.unindexed`.
  func position(of field: RecordField) -> Int {
    // Equal literals are usually one object.
    for i in fields.indices where fields[i].path === field.path && layout.fields[i].name != "id" { return i }
    if field.isID(of: Value.self) { return SortField.id }
    return fields.firstIndex(where: field.isSame) ?? SortField.unindexed
  }

  // MARK: keys and values

  /// The key under which a record is stored, with the record's encoded id.
  struct Key: Sendable {
    /// As in index entries.
    let id: [UInt8]
    let name: Bytes
  }

  /// As `id as? Int`, without the dynamic cast.
  @inline(__always)
  static func integer(_ id: Value.ID) -> Int? { Value.ID.self == Int.self ? unsafeBitCast(id, to: Int.self) : nil }

  static func indexID(of id: Value.ID) -> [UInt8] {
    if let number: Int = integer(id) { return FieldValues.encoding(of: number) }
    var encoder: IndexEncoder = .forID
    id.encode(forIndex: &encoder)
    return encoder.values.bytes
  }

  @inline(__always)
  private static func isEncoding(_ bytes: RawBytes, of id: Value.ID) -> Bool {
    guard let number: Int = integer(id) else { return indexID(of: id).withUnsafeBytes(bytes.compare) == 0 }
    return FieldValues.isEncoding(bytes, of: number)
  }

  /// A text id keeps its spelling here. `locate` finds the record's own.
  func key(_ id: Value.ID) throws(TernError) -> Key {
    if let problem { throw problem }
    let encoded: [UInt8] = Self.indexID(of: id)
    let key = Key(id: encoded, name: Bytes(encoded.withUnsafeBytes { layout.key(of: $0) }))
    guard key.id.count <= IDFormat.bytesMax else {
      if let shorter: Bytes = spellings(of: key)?.fallback { return self.key(named: shorter) }
      throw TernError(.notEncodable, "the id in '\(key.name)' is longer than \(IDFormat.bytesMax - 1) bytes")
    }
    return key
  }

  /// The counter that could give this record's id again; nil if there is none.
  func idUse(of key: Key) -> IDUse? {
    guard raisingIDMax > 0, let id: Int64 = Decimal.parse(Array(key.name.array.dropFirst(layout.prefix.count))), id > 0,
      id <= raisingIDMax
    else { return nil }
    return IDUse(
      counter: clusterLayout.partitionField == nil ? counterKey : counterKey(of: Bucket.of(number: id)), last: Int(id))
  }

  func counterKey(of bucket: Int) -> Bytes { Bytes(Bucket.tag(bucket) + counterKey.array) }

  func values(of record: Value) -> FieldValues {
    var values = FieldValues(capacity: fields.count + 2)
    withUnsafePointer(to: record) { appendFields(at: $0, to: &values) }
    return values
  }

  private func appendFields(at record: UnsafeRawPointer, to values: inout FieldValues) {
    var encoder = IndexEncoder(values: consume values)
    for i in fields.indices {
      fields[i].reader.encode(record, &encoder)
      encoder.values.endField()
    }
    values = encoder.values
  }

  /// The JSON of a record that its type can read back, and that the indexes will accept.
  ///
  /// - Parameters:
  ///   - final: the collection's final version: see `RecordVersions`
  ///   - old: the stored value, whose unknown fields are kept
  func encode(_ record: Value, at key: Key, final: Int, replacing old: Bytes? = nil, hasUnknownFields: Bool = true)
    throws(TernError)
    -> Bytes
  {
    do throws(DocumentError) {
      if let reason: String = search?.problem(of: record) { throw DocumentError(reason) }
      var json: [UInt8]
      do {
        json = try versions.json(of: record, final: final, replacing: old, hasUnknownFields: hasUnknownFields)
      } catch {
        try checkEntries(values(of: record), id: key.id)
        throw DocumentError("cannot be encoded: \(RecordJSON.explain(error))", cause: error)
      }
      let fields: FieldValues
      do throws(DocumentError) { fields = try readBack(json, id: key.id).fields } catch {
        guard layout.ids == .text else { throw error }
        json = respelled(json, for: key)
        fields = try readBack(json, id: key.id).fields
      }
      try checkEntries(fields, id: key.id)
      return Bytes(json)
    } catch {
      let cause: TernError.Code? = (error.cause as? TernError)?.code
      let code: TernError.Code = [.notFinal, .newerVersion].first { $0 == cause } ?? .notEncodable
      throw TernError(code, "the record for '\(key.name)' \(error.reason)")
    }
  }

  /// The JSON with which an upsert replaces `old`.
  ///
  /// - Parameter json: the record as `encode` has returned it without `old`
  /// - Throws: ``TernError/Code/newerVersion`` if only a later version of the type can read `old`.
  func keepingUnknownFields(of old: Bytes, in json: Bytes, for record: Value, at key: Key, final: Int)
    throws(TernError) -> Bytes
  {
    let isKept: Bool = old.withKeyspaceBytes { old in json.withKeyspaceBytes { JSONMembers.areKept(of: old, in: $0) } }
    guard !isKept else { return json }
    let merged: Bytes = try encode(record, at: key, final: final, replacing: old)
    guard version == 1, case let known = Set(columns.map(\.name)), !known.isEmpty,
      (try? decode(old.array, id: key.id)) == nil
    else { return merged }
    // Only decoding finds the unknown fields of nested values, so an unreadable record keeps just the outermost ones.
    let completed = Bytes(JSONFields.adding(from: old.array, except: known, to: merged.array))
    return completed.count <= DocumentLayout.documentBytesMax ? completed : merged
  }

  private func checkEntries(_ fields: FieldValues, id: [UInt8]) throws(DocumentError) {
    try id.withKeyspaceBytes { (id) throws(DocumentError) in try Postings.check(fields, id: id, layout) }
  }

  /// Decodes a record that is about to be stored, and keeps the result for the index.
  private func readBack(_ json: [UInt8], id: [UInt8]) throws(DocumentError) -> (fields: FieldValues, targets: [Bytes?])
  {
    try json.withKeyspaceBytes { (json) throws(DocumentError) in try Self.checkSize(json) }
    let record: Value
    do { record = try json.withUnsafeBytes { try RecordJSON.decode(Value.self, from: $0) } } catch {
      throw DocumentError("cannot be read back as \(Value.self): \(RecordJSON.explain(error))")
    }
    guard id.withUnsafeBytes({ Self.isEncoding($0, of: record.id) }) else {
      throw DocumentError(
        "is read back with another id: \(Value.self) must decode its id, which a `let` with an initial value prevents")
    }
    let targets: [Bytes?] = hasReferences ? references.map { try? $0.key(record) } : []
    let fields: FieldValues = values(of: record)
    json.withUnsafeBytes { json in id.withUnsafeBytes { recent.add(json, id: $0, fields: fields, targets: targets) } }
    return (fields, targets)
  }

  /// The keys that a record which is about to be stored refers to; none if it cannot be read.
  func targets(in json: RawBytes, id: [UInt8]) -> [Bytes?] {
    id.withUnsafeBytes { recent.targets(in: json, id: $0) } ?? (try? readBack(Array(json), id: id))?.targets ?? []
  }

  /// Decodes, changes and encodes a record.
  func update(_ old: Bytes, at key: Key, final: Int, _ change: (inout Value) throws -> Void) throws -> (
    record: Value, json: Bytes
  ) {
    var hasUnknownFields: Bool = true
    let stored: Value? = old.array.withUnsafeBytes {
      try? RecordJSON.decode(Value.self, from: $0, hasUnknownFields: &hasUnknownFields)
    }
    // `decode` explains the problem.
    var record: Value =
      if let stored, key.id.withUnsafeBytes({ Self.isEncoding($0, of: stored.id) }) { stored } else {
        try decode(old.array, id: key.id)
      }
    let (id, partition): (Value.ID, [UInt8]?) = (record.id, partition(of: record))
    try change(&record)
    guard self.partition(of: record) == partition else { throw TernError.partitionChanges(key.name) }
    guard record.id == id else { throw TernError(.notEncodable, "an update cannot change the id of '\(key.name)'") }
    return (record, try encode(record, at: key, final: final, replacing: old, hasUnknownFields: hasUnknownFields))
  }

  private static func checkSize(_ value: RawBytes) throws(DocumentError) {
    guard value.count > DocumentLayout.documentBytesMax else { return }
    throw DocumentError(
      "is longer than \(DocumentLayout.documentBytesMax) bytes", isForeign: DocumentLayout.isForeign(value))
  }

  /// Also checks that the record is at its own key.
  func read(_ value: RawBytes, id: RawBytes) throws(DocumentError) -> Value {
    let record: Value
    do { record = try RecordJSON.decode(Value.self, from: value) } catch {
      throw DocumentError(
        "cannot be read as \(Value.self): \(RecordJSON.explain(error))", cause: error,
        isForeign: DocumentLayout.isForeign(value))
    }
    guard Self.isEncoding(id, of: record.id) else {
      throw DocumentError("holds the record with the id \(printable("\(record.id)".utf8))")
    }
    return record
  }

  func decode(_ value: [UInt8], id: [UInt8]) throws(TernError) -> Value {
    try value.withKeyspaceBytes { (value) throws(TernError) in try decode(inPlace: value, id: id) }
  }

  func decode(inPlace value: RawBytes, id: [UInt8]) throws(TernError) -> Value {
    do throws(DocumentError) {
      return try id.withUnsafeBufferPointer { (id) throws(DocumentError) in try read(value, id: RawBytes(id)) }
    } catch {
      if let record: Value = record(in: value, withIDEqualTo: id) { return record }
      throw TernError(error.code, "'\(Bytes(id.withUnsafeBytes(layout.key)))' \(error.reason)")
    }
  }

  func readFields(of value: RawBytes, id: RawBytes, into values: inout FieldValues) throws(DocumentError) {
    if layout.ids == .text { IDSpellings.note(id: id, layout) }
    if recent.readFields(of: value, id: id, into: &values) { return }
    try Self.checkSize(value)
    var record: Value = try read(value, id: id)
    withUnsafePointer(to: &record) { appendFields(at: $0, to: &values) }
  }

  /// Names the key in the error of a read, if the key holds something other than a string.
  static func named(_ error: any Error, _ key: Key) -> any Error {
    guard (error as? TernError)?.code == .wrongType else { return error }
    return TernError(.notConvertible, "'\(key.name)' is not a string, and so cannot be read as \(Value.self)")
  }

  // MARK: indexes

  /// The indexes in a closure's engine, which may be incomplete.
  func indexes(in db: borrowing Reader) throws(TernError) -> IndexView {
    if let problem { throw problem }
    guard var view: IndexView = IndexView(db.database.engine, where: { $0.schema === self }) else {
      // The program may declare the collection later.
      if db.trace != nil { db.direct.tracker?.hasUnnamedKeys = true }
      throw noIndexes
    }
    if view.isEmpty { try db.checkFirstSync() }
    view.notes = db.trace?.notes
    view.reads = db.direct.tracker?.ranges
    return view
  }

  var isUsable: Bool { problem == nil }

  var noIndexes: TernError {
    TernError(
      line:
        "NOINDEX the indexes of '\(layout.name)' are not here: declare them by calling "
        + "keyspace.records(\(Value.self).self) on every instance. On a Redis Cluster, explain(), problems() "
        + "and searches by words or vectors do not work")
  }
}

extension ClusterLayout {
  /// - Parameter spellings: the key paths that each index was declared with. The stored names come from these, since
  ///   they must not depend on whether the program's symbols show two paths to be one field.
  fileprivate init(
    _ layout: DocumentLayout, _ fields: [RecordField], spellings: [ArraySlice<RecordField>], partitionKey: RecordField?,
    version: Int
  ) {
    var fields: [RecordField] = fields
    let partitionField: Int? = partitionKey.flatMap { fields.firstIndex(where: $0.isSame) }
    if let partitionField, let partitionKey { fields[partitionField] = partitionKey }
    let indexes: [DocumentLayout.Index] = zip(layout.indexes, spellings).map { index, own in
      fields += own
      return DocumentLayout.Index(Array(fields.indices.suffix(own.count)), isUnique: index.isUnique)
    }
    let spelled = DocumentLayout(
      layout.name, prefix: layout.prefix, ids: layout.ids, fields: [], indexes: indexes, isEvictable: false)
    self.init(
      spelled, fields: fields.map { FieldIdentity.of($0).stored }, version: version, partitionField: partitionField)
  }
}

extension FixedWidthInteger {
  fileprivate static var halfOfRange: Int { Int(clamping: Self.max) / 2 }
}

extension DocumentError {
  var code: TernError.Code { (cause as? TernError)?.code == .newerVersion ? .newerVersion : .notConvertible }
}

extension DocumentLayout {
  /// The counter of generated ids. It has the hash tag of the collection's name, if that has one.
  var counterKey: Bytes { Bytes("tern:ids:" + name) }

  var uniqueIndexNames: [String] { indexes.filter(\.isUnique).map(name) }
}

private let schemas: Mutex<[ObjectIdentifier: any DocumentSchema]> = Mutex([:])
