internal import TernEngine
internal import TernIndex
internal import TernSharding

/// A record's values in one unique index.
struct UniqueValue: Hashable {
  /// Of its holder's entry: see `BucketScript`.
  private let head: [UInt8]
  private let collection: String
  fileprivate let index: String

  /// For an index that includes the partition key, or of a collection in one slot.
  init(head: [UInt8], _ placement: RecordPlacement) {
    self.head = head
    collection = placement.layout.name
    index = placement.uniqueIndexName(ofHead: head)
  }

  init(_ claim: RecordPlacement.Claim, _ placement: RecordPlacement) {
    head = Array("c".utf8) + claim.key
    collection = placement.layout.name
    index = claim.index.map { placement.layout.name(of: placement.layout.indexes[$0]) } ?? "id"
  }

  /// nil if only records of one bucket can have the value.
  var claimKey: [UInt8]? { head.first == UInt8(ascii: "c") ? Array(head.dropFirst()) : nil }

  /// The records of a bucket that have the value.
  func holders(in bucket: Int, _ placement: RecordPlacement) -> RangeRead {
    RangeRead(head: head, .all, in: bucket, placement)
  }

  static func all(of record: PlacedRecord) -> [UniqueValue] {
    record.heads.filter { $0.first == UInt8(ascii: "u") }.map { UniqueValue(head: $0, record.placement) }
      + record.claims.filter { $0.index != nil }.map { UniqueValue($0, record.placement) }
  }
}

/// A record cannot be written, since another one has its unique value.
struct Duplicate: Error {
  struct Holder: Equatable {
    let key: [UInt8]
    let bucket: Int?
  }

  let key: [UInt8]
  let value: UniqueValue
  let holder: Holder

  /// In the words of a node.
  var error: TernError {
    TernError(
      line:
        """
        DUPLICATE '\(printable(key))' has the same \(value.index) as '\(printable(holder.key))', but the index is \
        unique.
        """
    )
  }
}
