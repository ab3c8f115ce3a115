package import TernEngine

/// The result of an aggregation without the values of its documents, which are read for one page at a time. Only one
/// thread may use it at a time.
package struct PendingRows: @unchecked Sendable {
  private let source: any RowSource
  private let bytesMax: Int
  /// In the order of the reply.
  private let properties: [(name: [UInt8], slot: Slot)]
  private let names: Set<[UInt8]>
  /// The number of properties that precede those of `LOAD *`.
  private let loadAllPosition: Int?
  private var rows: [PendingRow] = []
  /// See `RowTable.total`.
  var total: Int = 0
  /// An estimate of its memory.
  private(set) var bytes: Int

  init(_ run: AggregationRun, properties: [(name: [UInt8], slot: Slot)], loadAllPosition: Int?) {
    source = run.source
    bytesMax = run.bytesMax
    self.properties = properties
    names = loadAllPosition == nil ? [] : Set(properties.map(\.name))
    self.loadAllPosition = loadAllPosition
    bytes = run.source.byteCount
  }

  var count: Int { rows.count }

  /// Returns the bytes that the row takes.
  mutating func append(_ row: PendingRow) -> Int {
    let added: Int = row.values.reduce(row.values.isEmpty ? 24 : 56) { $0 + $1.bytes }
    rows.append(row)
    bytes += added
    return added
  }

  /// - Parameter range: nil for all rows
  package func table(_ limit: WorkLimit, range: Range<Int>? = nil) throws(CommandError) -> RowTable {
    let run: AggregationRun = AggregationRun(source, limit, bytesMax: bytesMax)
    var table: RowTable = RowTable()
    table.total = total
    func hold(_ bytes: Int) throws(CommandError) {
      table.bytes += bytes
      try run.hold(bytes)
      try limit.spend(nanoseconds: bytes / 2)
    }
    for row in rows[range ?? rows.indices] {
      var cells: RowTable.Row = []
      cells.reserveCapacity(properties.count)
      try hold(48 + 24 * properties.count)
      for position in 0...properties.count {
        if position == loadAllPosition {
          for cell in source.allValues(inRow: row.number) where !names.contains(cell.name) {
            try hold(64 + cell.name.count + cell.value.bytes)
            cells.append(cell)
          }
        }
        guard position < properties.count, let value: RowValue = try run.value(properties[position].slot, row) else {
          continue
        }
        // The name is shared, but each row of the reply repeats it.
        try hold(properties[position].name.count + value.bytes)
        cells.append((properties[position].name, value))
      }
      table.rows.append(cells)
    }
    return table
  }
}
