internal import TernEngine

/// SORTBY. It keeps about twice as many rows as are asked for; after each sort, the last row that is still
/// wanted serves as a threshold, which rejects most of the later rows.
final class SortStage: Stage {
  private struct Entry {
    let row: PendingRow
    let keys: [RowValue?]
    let sequence: Int
    let bytes: Int
  }

  private let run: AggregationRun
  private let keys: [(slot: Slot, isAscending: Bool)]
  private let range: Range<Int>
  @exclusivity(unchecked) private var entries: [Entry] = []
  @exclusivity(unchecked) private var candidate: [RowValue?] = []
  private var threshold: Entry?
  private var seen: Int = 0
  private var keyBytesMax: Int = 0

  init(_ run: AggregationRun, _ keys: [(slot: Slot, isAscending: Bool)], _ range: Range<Int>) {
    (self.run, self.keys, self.range) = (run, keys, range)
  }

  func take(_ row: inout PendingRow) throws(CommandError) -> Verdict {
    if range.isEmpty { return .taken }
    seen += 1
    candidate.removeAll(keepingCapacity: true)
    var bytes: Int = 0
    for key in keys {
      let value: RowValue? = try run.value(key.slot, row)
      candidate.append(value)
      bytes += value?.bytes ?? 16
      try run.check(adding: bytes)
    }
    if let threshold, !precedes(candidate, seen, threshold) { return .taken }
    keyBytesMax = max(keyBytesMax, bytes)
    bytes = row.values.reduce(bytes + 112) { $0 + $1.bytes }
    try run.hold(bytes)
    entries.append(Entry(row: row, keys: candidate, sequence: seen, bytes: bytes))
    if entries.count / 2 > range.upperBound {
      try sortAndTrim()
      threshold = entries.last
    }
    return .taken
  }

  func flush(_ body: (inout PendingRow) throws(CommandError) -> Bool) throws(CommandError) {
    try sortAndTrim()
    entries.reverse()
    var (position, isWanted): (Int, Bool) = (0, true)
    while let entry: Entry = entries.popLast() {
      try run.hold(-entry.bytes)
      var row: PendingRow = entry.row
      if isWanted, position >= range.lowerBound { isWanted = try body(&row) }
      position += 1
    }
  }

  private func sortAndTrim() throws(CommandError) {
    let all: [Entry] = entries
    let order: [Int] = try sortedIndices(all.count, run.limit, nanoseconds: 30 + keyBytesMax / 16) {
      precedes(all[$0].keys, all[$0].sequence, all[$1])
    }
    entries = order.prefix(range.upperBound).map { all[$0] }
    for index in order.dropFirst(range.upperBound) { try run.hold(-all[index].bytes) }
  }

  /// Missing values come last in both directions. Equal rows keep their order, which a last key with DESC reverses.
  private func precedes(_ values: [RowValue?], _ sequence: Int, _ other: Entry) -> Bool {
    for i in keys.indices {
      switch (values[i], other.keys[i]) {
      case (nil, nil): continue
      case (nil, _): return false
      case (_, nil): return true
      case (let a?, let b?):
        let order: Int = a.compare(b)
        if order != 0 { return (order < 0) == keys[i].isAscending }
      }
    }
    return (sequence < other.sequence) == (keys.last?.isAscending ?? true)
  }
}

/// A sort that the time limit can end.
/// - Parameter nanoseconds: for one comparison
@inline(never)
func sortedIndices(_ count: Int, _ limit: WorkLimit, nanoseconds: Int, by precedes: (Int, Int) -> Bool)
  throws(CommandError) -> [Int]
{
  let order: [Int]? = try? (0..<count).sorted {
    try limit.spend(nanoseconds: nanoseconds)
    return precedes($0, $1)
  }
  guard let order else { throw WorkLimit.exceeded }
  return order
}
