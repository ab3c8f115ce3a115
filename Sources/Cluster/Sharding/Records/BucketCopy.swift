internal import TernEngine
internal import TernIndex

/// The records that a collection has in one bucket at one moment.
///
/// It gives a range the state that `stateOfRange` in `BucketScript` would have given it. So any query can run without a
/// round trip, and its commit still only depends on its own range.
package final class BucketCopy {
  package typealias Record = (key: [UInt8], state: SlotCommit.State)
  private typealias Row = (entry: [UInt8], state: SlotCommit.State)

  private let placement: RecordPlacement
  private let records: [Record]
  /// In the order of the index.
  private lazy var rows: [Row] = records.flatMap(rows(of:)).sorted { $0.entry.precedes($1.entry) }

  package init(_ records: [Record], _ placement: RecordPlacement) {
    self.records = records
    self.placement = placement
  }

  /// For a range of index entries, and not one of unique values or claims.
  package func state(of range: RangeRead) -> RangeRead.State {
    let start: Int = position(of: range.entries.lower)
    var found: ArraySlice<Row> = rows[start..<max(start, position(of: range.entries.upper))]
    let isDescending: Bool = range.source?.isDescending == true
    switch range.extent {
    case .count: return RangeRead.State(fingerprint: ServerScript.text(found.count), count: found.count, lastEntry: [])
    case .first(let limit): found = isDescending ? found.suffix(limit) : found.prefix(limit)
    case .all: break
    }
    if isDescending { found.reverse() }
    var text: [UInt8] = []
    for (entry, state) in found {
      text += Array("\(entry.count) \(state.bytes.count) \(state.expiry) ".utf8) + entry + state.bytes
    }
    return RangeRead.State(
      fingerprint: ServerScript.fingerprint(text), count: found.count, lastEntry: found.last?.entry ?? [])
  }

  private func rows(of record: Record) -> [Row] {
    guard let placed: PlacedRecord = record.state.string?.withUnsafeBytes({ placement.place(record.key, $0) }) else {
      return []
    }
    let tail: [UInt8] = placed.id + placed.name + [UInt8(truncatingIfNeeded: placed.name.count)]
    return Set(placed.heads).map { ($0 + tail, record.state) }
  }

  /// The number of entries before a bound.
  private func position(of bound: [UInt8]) -> Int {
    var open: Range<Int> = rows.indices
    while !open.isEmpty {
      let middle: Int = open.lowerBound + open.count / 2
      open = rows[middle].entry.precedes(bound) ? middle + 1..<open.upperBound : open.lowerBound..<middle
    }
    return open.lowerBound
  }
}
