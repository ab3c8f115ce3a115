internal import TernEngine
internal import TernIndex

/// Looks through the stored values, in steps, to find out whether a `TypeConflict` is real.
struct EvidenceSearch {
  enum State { case searching, proven, disproven }

  /// One step takes about a millisecond with either limit.
  private static let keysPerStep: Int = 10_000
  private static let recordsPerStep: Int = 500

  let conflict: TypeConflict
  private(set) var state: State = .searching
  private var cursor: UInt64 = 0

  init(_ conflict: TypeConflict) { self.conflict = conflict }

  mutating func step(in engine: Engine) {
    guard state == .searching else { return }
    guard conflict.evidence != .needless else {
      state = .proven
      return
    }
    var searched: CatalogLine.Subject = conflict.type.subject
    if case .values(let other) = conflict.evidence {
      guard let isEmpty: Bool = isOwnSubjectEmpty(in: engine) else { return }
      guard isEmpty else {
        state = .disproven
        return
      }
      searched = other
    }
    guard conflict.type.jobs == nil else {
      state = jobs(of: searched, in: engine).contains { isEvidence($0.array) } ? .proven : .disproven
      return
    }
    guard let collection: Catalog.Collection = engine.derived.checks.stored.collection(named: searched.name) else {
      state = .disproven
      return
    }
    searchRecords(of: collection, in: engine.database(0))
  }

  /// nil while the type's indexes are being built.
  private func isOwnSubjectEmpty(in engine: Engine) -> Bool? {
    let subject: CatalogLine.Subject = conflict.type.subject
    guard conflict.type.jobs == nil else { return jobs(of: subject, in: engine).isEmpty }
    guard let view = IndexView(engine, where: { $0.layout.name == subject.name }), view.progress == nil else {
      return nil
    }
    return view.isEmpty
  }

  private func jobs(of queue: CatalogLine.Subject, in engine: Engine) -> [Bytes] {
    guard let db = try? Reader(engine, 0, coder: JSONValueCoder()) else { return [] }
    return conflict.type.jobs?(queue.name, db) ?? []
  }

  private mutating func searchRecords(of collection: Catalog.Collection, in database: TernEngine.Database) {
    var recordCount: Int = 0
    for _ in 0..<Self.keysPerStep / 100 where recordCount < Self.recordsPerStep {
      let (next, keys): (UInt64, [[UInt8]]) = database.scan(from: cursor, count: 100, matching: collection.owns)
      recordCount += keys.count
      cursor = next
      if keys.contains(where: { database.checked.record(at: $0).map(isEvidence) == true }) {
        state = .proven
        return
      }
      if cursor == 0 {
        state = .disproven
        return
      }
    }
  }

  private func isEvidence(_ json: [UInt8]) -> Bool {
    switch conflict.evidence {
    case .values, .needless: return true
    case .member(let path):
      guard let document = json.withUnsafeBytes({ try? JSONDocument($0) }) else { return false }
      return !document.values(at: path).isEmpty
    case .unreadable(let paths):
      // A value that is damaged in another way is no reason to refuse the start, as it could not be repaired then.
      guard json.first == UInt8(ascii: "{"), let reason: String = DeepStack.run({ conflict.type.objection(json) })
      else {
        return false
      }
      return paths.contains { reason.contains($0.split(separator: ".").last ?? "") }
    }
  }
}

extension JSONDocument {
  /// The positions of the values other than null at a path such as `address.zip`, in every element of the arrays on the
  /// way.
  func values(at path: String) -> [Int] {
    path.split(separator: ".").reduce([0]) { (containers: [Int], name: Substring) -> [Int] in
      containers.flatMap { tokens[$0].kind == .array ? Array(children(of: $0)) : [$0] }
        .compactMap { tokens[$0].kind == .object ? member(String(name), of: $0) : nil }
        .filter { tokens[$0].kind != .null }
    }
  }
}
