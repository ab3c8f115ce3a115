internal import TernEngine
internal import TernIndex
internal import TernSharding

/// What the removal of records does to all that refer to them. It only reads, so RECORDS PREVIEW can make one on a
/// snapshot.
struct RecordRemoval {
  /// The records themselves, and then those that cascade.
  let doomed: [RecordAddress]
  /// The keys of `doomed`.
  let keys: Set<Bytes>
  /// The records that stay, and lose a reference.
  let cleared: [Referrer]
  let obstacles: [(referrer: RecordAddress, target: Bytes)]

  /// - Parameter checked: the prefixes of collections whose unreadable records are no obstacle, as after another
  ///   instance has searched them
  init(of records: [RecordAddress], checked: [Bytes], in db: borrowing Reader) throws {
    let coverage: CopyCoverage? = db.direct.tracker?.coverage
    let engine: Engine = db.database.engine
    let schemas: [any NamedSchema] =
      coverage?.referring ?? engine.derived.followers.compactMap { ($0 as? IndexSet)?.schema as? any NamedSchema }
    var doomed: [RecordAddress] = records
    var keys: Set<Bytes> = Set(records.map(\.key))
    var obstacles: [(referrer: RecordAddress, target: Bytes)] = []
    var cleared: [Referrer] = []
    var next: Int = 0
    var lack: (any Error)?
    while next < doomed.count {
      db.note(record: doomed[next].key, doomed[next].schema)
      for schema in schemas where schema.hasReferences {
        let isChecked: Bool = checked.contains { $0.array == schema.layout.prefix }
        var referrers: [Referrer] = []
        do { referrers = try schema.referrers(to: doomed[next], skipsUnreadable: isChecked, in: db) } catch {
          // A Redis Cluster gets one request for the referrers of all records so far.
          guard coverage?.isIncomplete == true else { throw error }
          lack = error
        }
        for referrer in referrers {
          switch referrer.rule.action {
          case .restrict: obstacles.append((referrer.record, doomed[next].key))
          case .cascade: if keys.insert(referrer.record.key).inserted { doomed.append(referrer.record) }
          case .setNull: cleared.append(referrer)
          }
        }
      }
      next += 1
    }
    if let lack { throw lack }
    self.doomed = doomed
    self.keys = keys
    self.cleared = cleared.filter { !keys.contains($0.record.key) }
    self.obstacles = obstacles.filter { !keys.contains($0.referrer.key) }
  }
}
