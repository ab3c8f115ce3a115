internal import TernEngine
internal import TernIndex

/// The replies of RECORDS for a `RecordSchema` of any type. As in `RecordSearch`, a method returns nil if its budget is
/// not enough.
protocol InspectedSchema: RuledSchema, ImportingSchema, ExportingSchema {
  var version: Int { get }
  var noIndexes: TernError { get }
  var lockedBudget: Int { get }
  var referredCollections: [String] { get }
  /// The id, and the indexed fields.
  var inspectedFields: [InspectedField] { get }
  var columns: [RecordColumn] { get }
  var generatedColumn: String? { get }

  func summary(budget: inout Int, in view: IndexView) throws -> RESPValue?
  func page(of query: WrittenQuery, budget: inout Int, in view: IndexView) throws -> RESPValue?
  func count(of query: WrittenQuery, budget: inout Int, in view: IndexView) throws -> RESPValue?
  func problems(in view: IndexView) throws(TernError) -> [RecordProblem]

  func store(_ json: [UInt8], as mode: StoreMode, in db: borrowing Writer) throws -> Bytes?
  func checkTyped(_ json: [UInt8], replacing old: Bytes?) throws(TernError)
  func address(written id: [UInt8], in db: borrowing Reader) throws -> RecordAddress
  func replace(_ old: Bytes, at address: RecordAddress, by json: [UInt8], in db: borrowing Writer) throws
}

extension RecordSchema: InspectedSchema {
  /// A page ends with the record that reaches this size, so that the console can show any page in full.
  private static var pageBytesMax: Int { 1 << 20 }
  /// The records that one RECORDS SCAN tests.
  private static var scanStep: Int { 1000 }

  /// With room for the lookups that lead to so many records.
  var lockedBudget: Int { RecordSearch<Value>.lockedBudget * 8 / 5 }
  var referredCollections: [String] { references.map(\.target) }

  var inspectedFields: [InspectedField] {
    let indexed: [InspectedField] = zip(labels, fields).map { name, field in
      InspectedField(name: name, field: field, target: references.first { $0.field.isSame(as: field) }?.target)
    }
    let idTarget: String? = references.first { $0.field.isID(of: Value.self) }?.target
    let id = InspectedField(name: "id", field: .id(of: Value.self), target: idTarget)
    return [id] + indexed.filter { $0.name != id.name }
  }

  func summary(budget: inout Int, in view: IndexView) throws -> RESPValue? {
    var (records, unreadable): (RESPValue, RESPValue) = (.null, .null)
    if view.progress == nil {
      guard
        let count: Int = try RecordSearch(Value.where(.all).skippingUnreadable(), self).count(budget: &budget, in: view)
      else {
        return nil
      }
      records = .integer(Int64(count))
      unreadable = .integer(Int64(view.unreadableCount))
    }
    let stored: Int = versions.stored(
      final: RecordVersions.final(in: versions.key.array.withUnsafeBytes(view.keys.entry)))
    let indexes: [RESPValue] = layout.indexes.map { index in
      .words((index.isUnique ? "unique (" : "(") + index.fields.map { labels[$0] }.joined(separator: ", ") + ")")
    }
    return .named([
      "name": .words(layout.name), "records": records, "unreadable": unreadable, "version": .integer(Int64(version)),
      "stored": stored < version ? .integer(Int64(stored)) : nil, "indexes": .array(indexes),
    ])
  }

  func count(of query: WrittenQuery, budget: inout Int, in view: IndexView) throws -> RESPValue? {
    try prepare(query, in: view).count(budget: &budget, in: view).map { .integer(Int64($0)) }
  }

  func page(of query: WrittenQuery, budget: inout Int, in view: IndexView) throws -> RESPValue? {
    let search: RecordSearch<Value> = try prepare(query, in: view)
    let size: Int = query.filters.isEmpty ? query.limit : min(Self.scanStep, budget / 4)
    guard let found: FoundRows = try search.find(size, after: query.cursor, budget: &budget, in: view) else {
      return nil
    }
    var rows: [RecordRow] = []
    var matches: [Value] = []
    var (bytes, examined): (Int, Int) = (0, 0)
    for row in found.rows.prefix(size) where rows.count < query.limit && bytes < Self.pageBytesMax {
      examined += 1
      let record: Value = try search.record(in: row)
      guard query.filters.allSatisfy({ $0.holds(for: record) }) else { continue }
      rows.append(row)
      matches.append(record)
      bytes += row.json.count
    }
    // The cursor follows the last examined record, whether or not that matches.
    let end = FoundRows(
      rows: Array(found.rows.dropFirst(max(0, examined - 1)).prefix(2)), unreadableCount: found.unreadableCount)
    let page: RecordPage<Value> = try search.page(1, of: end)
    let records: [RESPValue.KeyValue] = rows.map {
      .init(key: .bulkString($0.id.withUnsafeBytes(layout.key)), value: .bulkString($0.json))
    }
    return .named([
      "records": .map(records), "references": query.wantsReferences ? .array(referredKeys(of: matches)) : nil,
      "unreadable": query.skipsUnreadable ? .integer(Int64(page.unreadableCount)) : nil,
      "examined": query.filters.isEmpty ? nil : .integer(Int64(examined)),
      "next": page.next.map { RESPValue.words($0.description) } ?? RESPValue.null,
    ])
  }

  private func prepare(_ query: WrittenQuery, in view: IndexView) throws(TernError) -> RecordSearch<Value> {
    guard isUsable else {
      throw TernError(.configuration, "the declaration of \(Value.self) is not valid; its queries in Swift say why")
    }
    _ = try view.complete()
    do throws(TernError) { if !query.skipsUnreadable { try view.checkReadable() } } catch {
      throw TernError(error.code, "\(error.message) (see RECORDS PROBLEMS, or add SKIPUNREADABLE)")
    }
    let condition = RecordCondition<Value>(node: .joining(query.conditions, all: true), compared: query.compared)
    return try RecordSearch(
      RecordQuery(condition: condition, order: query.order, skipsUnreadable: query.skipsUnreadable), self)
  }

  /// For each record, a map from its fields to the keys that they refer to. The JSON may have other names, or wrap the
  /// ids.
  private func referredKeys(of records: [Value]) -> [RESPValue] {
    let known: [InspectedField] = inspectedFields
    let names: [String] = references.map { reference in
      known.first { $0.field.isSame(as: reference.field) }?.name ?? "id"
    }
    return records.map { record in
      .map(
        zip(names, references).compactMap { name, reference in
          (try? reference.key(record)).map {
            RESPValue.KeyValue(
              key: .words(name), value: .bulkString((reference.spellings(of: $0)?.likeliest ?? $0).array))
          }
        })
    }
  }
}

extension RESPValue {
  static func words(_ text: String) -> RESPValue { .bulkString(Array(text.utf8)) }

  /// A map without the values that are nil.
  static func named(_ pairs: KeyValuePairs<String, RESPValue?>) -> RESPValue {
    .map(pairs.compactMap { name, value in value.map { KeyValue(key: .words(name), value: $0) } })
  }
}
