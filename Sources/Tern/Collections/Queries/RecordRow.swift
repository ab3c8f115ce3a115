internal import TernIndex

/// A record that a query has found. It is decoded after the lock is released, unless the search needed its fields.
///
/// It has no type parameter: code that is not specialized would look up the metadata of its arrays for each row.
struct RecordRow: Sendable {
  final class Decoded<Value: Sendable>: Sendable {
    let record: Value
    init(_ record: Value) { self.record = record }
  }

  /// The values of the order's fields and the id, each inverted if it is descending. Rows sort by these bytes,
  /// whichever plan found them.
  let sortKey: [UInt8]
  let id: [UInt8]
  let json: [UInt8]
  /// A `Decoded` of the search's type.
  var decoded: (any AnyObject & Sendable)?
}

/// The rows of a page, and one more if there is another page.
struct FoundRows: Sendable {
  let rows: [RecordRow]
  let unreadableCount: Int
}

extension [RecordRow] {
  /// Also removes duplicates.
  mutating func sort(keeping limit: Int) {
    var kept: [RecordRow] = []
    for row in sorted(by: { $0.sortKey.precedes($1.sortKey) })
    where kept.count < limit && kept.last?.sortKey != row.sortKey {
      kept.append(row)
    }
    self = kept
  }

  /// Where a row is, or belongs, in sorted rows.
  func position(of row: RecordRow) -> Int {
    var (low, high): (Int, Int) = (0, count)
    while low < high {
      let middle: Int = (low + high) / 2
      if self[middle].sortKey.precedes(row.sortKey) { low = middle + 1 } else { high = middle }
    }
    return low
  }
}
