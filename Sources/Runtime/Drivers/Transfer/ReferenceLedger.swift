internal import TernEngine

/// What the first pass of an import knows about the rows so far: their keys, their unique values, and the records that
/// they refer to and that neither exist nor have had a row. Keys and values are hashes, as CHECK reports them.
struct ReferenceLedger {
  private let refusesRepeatedIDs: Bool
  private var keys: Set<Int64> = []
  /// The key of the row that has each unique value, or the line of a row without an id.
  private var owners: [Int64: Int64] = [:]
  /// The first reference to each missing record.
  private var missing: [Int64: (line: Int, message: String)] = [:]

  init(refusesRepeatedIDs: Bool) { self.refusesRepeatedIDs = refusesRepeatedIDs }

  /// Whether an import that stopped after the rows so far would leave a reference to a missing record.
  var hasOpenReferences: Bool { !missing.isEmpty }

  /// An error for each missing record, in the order of the lines.
  var problems: [String] {
    missing.values.sorted { ($0.line, $0.message) < ($1.line, $1.message) }.map(\.message)
  }

  /// Throws if the row conflicts with earlier rows, which the server cannot see.
  ///
  /// - Parameter findings: the row's key or null, its unique values, and a key and an error for each missing record
  mutating func add(_ findings: RESPValue, line: Int) throws(Malformed) {
    guard let parts: [RESPValue] = findings.elements, parts.count == 3 else { return }
    let key: Int64? = parts[0].integerValue
    if let key {
      let isNew: Bool = keys.insert(key).inserted
      if !isNew, refusesRepeatedIDs { throw Malformed("line \(line): an earlier row has the same id") }
      missing[key] = nil
    }
    let owner: Int64 = key ?? Int64(line)
    for value in (parts[1].elements ?? []).compactMap(\.integerValue) {
      guard let earlier: Int64 = owners.updateValue(owner, forKey: value), earlier != owner else { continue }
      throw Malformed("line \(line): an earlier row has the same value in a unique index")
    }
    for reference in (parts[2].elements ?? []).compactMap(\.elements) {
      guard let target: Int64 = reference.first?.integerValue, !keys.contains(target) else { continue }
      guard key != nil else {
        throw Malformed("line \(line): a row without an id can refer only to an existing record or an earlier row")
      }
      if missing[target] == nil { missing[target] = (line, reference.last?.text ?? "line \(line)") }
    }
  }
}
