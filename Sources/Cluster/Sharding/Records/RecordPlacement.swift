internal import TernEngine
package import TernIndex

/// A schema whose records can be on a Redis Cluster.
package protocol PlacedSchema: DocumentSchema {
  var clusterLayout: ClusterLayout { get }
}

/// What a Redis Cluster stores about the declarations of a collection.
package struct ClusterLayout: Sendable {
  /// How a field is described. The texts or their hashes are stored, so they must not change between releases.
  package struct Field: Sendable {
    /// For the layout key, if it is the partition key.
    package let name: String
    /// Differs whenever the field's index entries may differ.
    package let entries: String
    /// The same, but it only differs if they are known to: two versions do not see each other's unique values then.
    let claims: String

    package init(name: String, entries: String, claims: String) {
      self.name = name
      self.entries = entries
      self.claims = claims
    }
  }

  /// Begins the index entries of this version of the declarations.
  package let version: [UInt8]
  /// The position of the partition key among the fields.
  package let partitionField: Int?
  let partitionName: String?
  /// By the number of the index. A unique index keeps its signature while other declarations change.
  let uniqueSignatures: [Int: [UInt8]]

  package init(_ layout: DocumentLayout, fields: [Field], version: Int, partitionField: Int?) {
    func hash(_ text: String) -> [UInt8] {
      withUnsafeBytes(of: Array(text.utf8).withUnsafeBytes { XXH3.hash($0) }.littleEndian) { Array($0.prefix(4)) }
    }
    let indexes: [String] = layout.indexes.map { index in
      index.fields.map { fields[$0].entries }.joined(separator: ", ") + (index.isUnique ? "!" : "")
    }
    self.version = Array("i".utf8) + hash("\(version) " + indexes.joined(separator: "; "))
    self.partitionField = partitionField
    partitionName = partitionField.map { fields[$0].name }
    var signatures: [Int: [UInt8]] = [:]
    var taken: Set<String> = []
    for (number, index) in layout.indexes.enumerated() where index.isUnique {
      var text: String = index.fields.map { fields[$0].claims }.joined(separator: ", ") + "!"
      // Indexes on fields without names must not share their values.
      while !taken.insert(text).inserted { text += "!" }
      signatures[number] = Array(Hex.text(hash(text)).utf8)
    }
    uniqueSignatures = signatures
  }
}

/// The keys of one collection on a Redis Cluster. The clients and the mirror both write them, by `BucketScript`.
///
/// ```
/// {~b}ticket:7                         the record `ticket:7`, in the bucket of its partition key, or else in the
///                                      *home* of its id
/// {~b}tern:index:ticket                a sorted set with all index entries of the bucket
/// {~c}tern:claim:ticket:INDEX:VALUES   the bucket of the record that has these values in a unique index, and a token
/// {~h}tern:claim:ticket:id:ID          the same for the id of a record that is not in its home
/// tern:layout:ticket                   how the records are spread; absent while some may have the keys that a node
///                                      gives them
/// tern:unindexed:ticket                exists while an id may have a hash tag: such a record stays in the tag's slot,
///                                      without entries
/// ```
///
/// On a single server, or if its name has a hash tag, a collection is not *spread*: it has one bucket without a tag,
/// and no claims.
package struct RecordPlacement: Sendable {
  package let schema: any PlacedSchema
  package let isSpread: Bool

  package init(_ schema: any PlacedSchema, isRedisCluster: Bool) {
    self.schema = schema
    isSpread = isRedisCluster && !Self.hasTag(schema.layout.prefix)
  }

  static func hasTag(_ name: [UInt8]) -> Bool { name.withUnsafeBytes { HashSlot.tag(of: $0).count < $0.count } }

  package var layout: DocumentLayout { schema.layout }
  package var buckets: Range<Int> { 0..<(isSpread ? Bucket.count : 1) }
  /// The value of a record decides about its bucket.
  package var isPartitioned: Bool { isSpread && schema.clusterLayout.partitionField != nil }

  package func tag(_ bucket: Int) -> [UInt8] { isSpread ? Bucket.tag(bucket) : [] }
  package func indexKey(_ bucket: Int) -> [UInt8] { tag(bucket) + "tern:index:\(layout.name)".utf8 }
  package var layoutKey: [UInt8] { Array("tern:layout:\(layout.name)".utf8) }
  package var unindexedKey: [UInt8] { Array("tern:unindexed:\(layout.name)".utf8) }

  /// The value at `layoutKey`.
  package var layoutText: String {
    isSpread ? "spread by " + (schema.clusterLayout.partitionName ?? "id") : "in one slot"
  }

  // MARK: records, by the keys that they have on a node

  package func id(of key: [UInt8]) -> [UInt8]? { key.withUnsafeBytes(layout.id) }

  /// False for a key whose own hash tag decides about its slot.
  package func isIndexed(_ key: [UInt8]) -> Bool { !isSpread || isPartitioned || !Self.hasTag(key) }

  package func home(of key: [UInt8]) -> Int {
    guard isSpread else { return 0 }
    let name: [UInt8] = Array(key.dropFirst(layout.prefix.count))
    return (layout.ids == .integer ? Decimal.parse(name) : nil).map(Bucket.of(number:)) ?? Bucket.of(name)
  }

  /// Decodes a record, and derives its entries.
  package func place(_ key: [UInt8], _ value: RawBytes) -> PlacedRecord {
    var record: PlacedRecord = PlacedRecord(key, in: home(of: key), self)
    record.heads = [head(tree: 0)]
    do throws(DocumentError) {
      let id: [UInt8] = record.id
      let outcome: Result<(FieldValues, Postings), DocumentError> = id.withUnsafeBytes { id in
        Result { () throws(DocumentError) in
          let fields: FieldValues = try schema.fields(of: value, id: id)
          return (fields, try Postings(fields, id: id, expiry: nil, layout))
        }
      }
      let (fields, postings): (FieldValues, Postings) = try outcome.get()
      if let field: Int = schema.clusterLayout.partitionField {
        place(&record, inPartition: fields.bytes(ofField: field))
      }
      postings.forEach { add($0, to: &record) }
    } catch {
      record.error = error
      record.heads = error.isForeign ? [] : record.heads + [head(tree: Self.unreadableTree)]
    }
    return record
  }

  /// Has the records that this version of the program cannot read.
  package static let unreadableTree: Int = 3

  package func head(tree: Int) -> [UInt8] { schema.clusterLayout.version + [UInt8(truncatingIfNeeded: tree)] }

  private func place(_ record: inout PlacedRecord, inPartition value: [UInt8]) {
    record.partition = withUnsafeBytes(of: value.withUnsafeBytes { XXH3.hash($0) }.littleEndian) { Array($0) }
    guard isSpread, case let bucket = Bucket.of(value), bucket != record.bucket else { return }
    record.bucket = bucket
    record.claims.append(idClaim(record.key))
  }

  private func add(_ posting: Postings.Posting, to record: inout PlacedRecord) {
    record.heads.append(head(tree: posting.tree) + posting.values)
    let number: Int = posting.tree - DocumentLayout.tree(ofIndex: 0)
    guard !posting.hasNull, let signature: [UInt8] = schema.clusterLayout.uniqueSignatures[number] else { return }
    guard needsClaims(number) else { return record.heads.append(Array("u".utf8) + signature + posting.values) }
    let values: [UInt8] = Array(posting.values)
    let claim: Claim = Claim(key: claimKey(Bucket.of(values), signature, values), index: number)
    if !record.claims.contains(claim) { record.claims.append(claim) }
  }

  /// The name of the unique index that a head which begins with `u` belongs to.
  package func uniqueIndexName(ofHead head: [UInt8]) -> String {
    let number: Int? = schema.clusterLayout.uniqueSignatures.first { head.dropFirst().starts(with: $0.value) }?.key
    return number.map { layout.name(of: layout.indexes[$0]) } ?? "values"
  }

  // MARK: claims

  /// A key that reserves a value for one record of the whole collection.
  package struct Claim: Hashable, Sendable {
    package let key: [UInt8]
    /// The number of the unique index; nil for an id.
    package let index: Int?
  }

  /// Records with the same values in a unique index are in the same bucket if it includes the partition key.
  private func needsClaims(_ number: Int) -> Bool {
    isSpread && !layout.indexes[number].fields.contains { $0 == schema.clusterLayout.partitionField }
  }

  package var hasClaimedIndex: Bool { schema.clusterLayout.uniqueSignatures.keys.contains(where: needsClaims) }

  private func claimKey(_ bucket: Int, _ signature: [UInt8], _ values: [UInt8]) -> [UInt8] {
    tag(bucket) + "tern:claim:\(layout.name):".utf8 + signature + ":".utf8 + values
  }

  package func idClaim(_ key: [UInt8]) -> Claim {
    Claim(key: claimKey(home(of: key), Array("id".utf8), id(of: key) ?? []), index: nil)
  }

  /// The index and the values of a claim's key, which is given without its tag; nil if it is not one of this
  /// collection.
  package func claim(named name: ArraySlice<UInt8>) -> (index: Int?, values: [UInt8])? {
    let prefix: [UInt8] = Array("tern:claim:\(layout.name):".utf8)
    guard name.starts(with: prefix) else { return nil }
    let rest: ArraySlice<UInt8> = name.dropFirst(prefix.count)
    if rest.starts(with: "id:".utf8) { return (nil, Array(rest.dropFirst(3))) }
    return schema.clusterLayout.uniqueSignatures.first { rest.starts(with: $0.value) }.map {
      ($0.key, Array(rest.dropFirst(9)))
    }
  }
}

/// The value of a claim: the bucket of its record in three digits, a time in thirteen, and eleven random characters.
/// The write that has taken the claim is refused after that time.
package struct ClaimToken: Hashable, Sendable {
  package let bytes: [UInt8]

  /// Without a time, it belongs to no write that is under way.
  package init(bucket: Int, deadline: Int64 = 0, random: UInt64 = 0) {
    func padded(_ text: String, _ length: Int) -> String {
      String((String(repeating: "0", count: length) + text).suffix(length))
    }
    bytes = Array((padded("\(bucket)", 3) + padded("\(deadline)", 13) + padded(String(random, radix: 36), 11)).utf8)
  }

  package init(_ bytes: [UInt8]) { self.bytes = bytes }

  package static let length: Int = 27

  /// nil if a client has stored something else.
  package var bucket: Int? {
    guard bytes.count == Self.length, let number: Int = Int(String(decoding: bytes.prefix(3), as: UTF8.self)) else {
      return nil
    }
    return (0..<Bucket.count).contains(number) ? number : nil
  }
}

/// A record in its bucket.
package struct PlacedRecord: Sendable {
  package let placement: RecordPlacement
  /// As on a node.
  package let key: [UInt8]
  let id: [UInt8]
  package var bucket: Int
  /// Its entries without the id, which ends each of them: see `BucketScript`.
  package var heads: [[UInt8]] = []
  package var claims: [RecordPlacement.Claim] = []
  /// A hash of its partition key.
  var partition: [UInt8] = []
  /// Why the value has no index entries.
  package var error: DocumentError?

  /// One without a value.
  package init(_ key: [UInt8], in bucket: Int, _ placement: RecordPlacement) {
    self.placement = placement
    self.key = key
    self.bucket = bucket
    id = placement.id(of: key) ?? []
  }

  /// Its key on the cluster.
  package var storedKey: [UInt8] { placement.tag(bucket) + key }
}
