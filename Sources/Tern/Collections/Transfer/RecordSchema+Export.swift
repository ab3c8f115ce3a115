internal import TernDrivers
internal import TernEngine
internal import TernIndex

/// Exports for a `RecordSchema` of any type.
protocol ExportingSchema {
  /// The number of records. Throws unless all of them can be read.
  func exportCount(in view: IndexView) throws -> Int
  /// The keys and lines of some records, from an id on, and the id of the next one.
  ///
  /// - Parameters:
  ///   - isDeclared: gives them the form that the type has now, with its defaults and without unknown fields
  ///   - query: leaves out the records that do not meet its conditions, so a page may be empty
  func exportPage(
    from id: [UInt8], isDeclared: Bool, matching query: WrittenQuery?, in view: IndexView
  ) throws -> (records: [RESPValue.KeyValue], next: [UInt8]?)
}

extension RecordSchema: ExportingSchema {
  func exportCount(in view: IndexView) throws -> Int {
    try view.complete().checkReadable()
    return try SearchRun(RecordSearch(Value.where(.all), self), in: view).count()
  }

  func exportPage(
    from id: [UInt8], isDeclared: Bool, matching query: WrittenQuery?, in view: IndexView
  ) throws -> (records: [RESPValue.KeyValue], next: [UInt8]?) {
    guard var source: Plan.Source = try RecordSearch(Value.where(.all), self).planByID(in: view).sources.first else {
      return ([], nil)
    }
    source.range.lower = id
    var rows: [(id: [UInt8], json: [UInt8])] = []
    var next: [UInt8]?
    // A page is read under the node's lock.
    var bytesLeft: Int = 1 << 16
    view.walk(source, batch: .max) { hit in
      if rows.count < BatchPace.recordsMax, bytesLeft > 0 {
        rows.append((Array(hit.id), Array(hit.value)))
      } else {
        next = Array(hit.id)
      }
      bytesLeft -= hit.value.count
      return next == nil
    }
    if let query {
      rows = try rows.filter { id, json in
        let record: Value = try decode(json, id: id)
        guard query.conditions.allSatisfy({ $0.holds(for: record) }) else { return false }
        return query.filters.allSatisfy { $0.holds(for: record) }
      }
    }
    var converter = RowConverter(self)
    let records: [RESPValue.KeyValue] = try rows.map { id, json in
      let expiry: Int64? = expiry(of: id, in: view)
      let line: [UInt8] =
        isDeclared
        ? converter.cellsLine(of: try RecordJSON.encode(decode(json, id: id), reversal: .never), expiry: expiry)
        : converter.line(of: json, expiry: expiry)
      return RESPValue.KeyValue(key: .bulkString(id.withUnsafeBytes(layout.key)), value: .bulkString(line))
    }
    return (records, next)
  }

  func expiry(of id: [UInt8], in view: IndexView) -> Int64? {
    id.withUnsafeBytes(layout.key).withUnsafeBytes(view.keys.entry)?.expiry
  }
}
