internal import TernEngine
internal import TernIndex
internal import TernNode

/// Looks through the stored values, in steps, to find out whether a `TypeConflict` is real.
struct EvidenceSearch {
  enum State {
    case searching, proven
    /// The data have no such values now.
    case unproven
    /// The type has been in use under its present name, so it is not new.
    case disproven
  }

  /// One step takes about a millisecond with either limit.
  private static let keysPerStep: Int = 10_000
  private static let recordsPerStep: Int = 500

  let conflict: TypeConflict
  private(set) var state: State = .searching
  /// Why the type cannot read one of the values, if that is the evidence.
  private(set) var example: String?
  private var cursor: UInt64 = 0

  init(_ conflict: TypeConflict) { self.conflict = conflict }

  mutating func step(in engine: Engine) {
    guard state == .searching else { return }
    switch conflict.evidence {
    case .needless: state = .proven
    case .member, .unreadable: search(conflict.type.subject, in: engine)
    case .values(let other):
      guard let isUnused: Bool = isOwnSubjectUnused(in: engine) else { return }
      if isUnused { search(other, in: engine) } else { state = .disproven }
    }
  }

  /// nil while the type's indexes are being built.
  private func isOwnSubjectUnused(in engine: Engine) -> Bool? {
    let subject: CatalogLine.Subject = conflict.type.subject
    guard conflict.type.jobs == nil else { return jobs(of: subject, in: engine) == nil }
    guard let view = IndexView(engine, where: { $0.layout.name == subject.name }), view.progress == nil else {
      return nil
    }
    return view.isEmpty
  }

  private func jobs(of queue: CatalogLine.Subject, in engine: Engine) -> [Bytes]? {
    guard let db = try? Reader(engine, 0, coder: JSONValueCoder()) else { return nil }
    return conflict.type.jobs?(queue.name, db)
  }

  private mutating func search(_ subject: CatalogLine.Subject, in engine: Engine) {
    if conflict.type.jobs != nil {
      let jobs: [Bytes]? = jobs(of: subject, in: engine)
      // A queue is mostly empty, but the older instances of a rolling deploy go on adding jobs with the old names.
      let expectsJobs: Bool =
        jobs != nil && conflict.reminder != nil && (engine.delegate as? NodeCore)?.hasPeers == true
      state = expectsJobs || jobs?.contains { isEvidence($0.array) } == true ? .proven : .unproven
    } else if let collection: Catalog.Collection = engine.derived.checks.stored.collection(named: subject.name) {
      searchRecords(of: collection, in: engine.database(0))
    } else {
      state = .unproven
    }
  }

  private mutating func searchRecords(of collection: Catalog.Collection, in database: TernEngine.Database) {
    var recordCount: Int = 0
    for _ in 0..<Self.keysPerStep / 100 where recordCount < Self.recordsPerStep {
      let (next, keys): (UInt64, [[UInt8]]) = database.scan(from: cursor, count: 100, matching: collection.owns)
      recordCount += keys.count
      cursor = next
      if keys.contains(where: { key in database.checked.record(at: key).map { isEvidence($0) } == true }) {
        state = .proven
        return
      }
      if cursor == 0 {
        state = .unproven
        return
      }
    }
  }

  private mutating func isEvidence(_ json: [UInt8]) -> Bool {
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
      example = paths.contains { reason.contains($0.split(separator: ".").last ?? "") } ? reason : nil
      return example != nil
    }
  }
}

extension JSONDocument {
  /// The positions of the values other than null at a path such as `address.zip`, in every element of the arrays on the
  /// way.
  func values(at path: String) -> [Int] {
    path.split(separator: ".").reduce([0]) { (containers: [Int], name: Substring) -> [Int] in
      containers.flatMap { tokens[$0].kind == .array ? Array(children(of: $0)) : [$0] }
        .filter { tokens[$0].kind == .object }
        .flatMap {
          name == StoredField.anyKey ? Array(children(of: $0)) : member(String(name), of: $0).map { [$0] } ?? []
        }
        .filter { tokens[$0].kind != .null }
    }
  }
}
