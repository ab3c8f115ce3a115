internal import TernEngine
internal import TernIndex
internal import TernNode

/// The conditions of an entry: the keys and index ranges that its call has read. If none of them has changed on the
/// leader, running the call there would give the same result, so the leader can apply its writes.
///
/// For a closure, the footprint comes from a *rehearsal*: a run on a follower's data that is then undone.
struct Footprint {
  /// The condition that one key must meet on the leader.
  enum State {
    case absent
    /// The key exists and has no lifetime, so that a record may refer to it.
    case present
    /// The key holds this string. `expiry` is its required expiry time in milliseconds since 1970, or 0 if it must not
    /// expire, or nil if the expiry time does not matter.
    case string(Bytes, expiry: Int64?)
    /// This field of the hash has this value, or is absent if the value is nil.
    case field(Bytes, value: Bytes?)
    /// The key exists, and the leader's log shows no write to it since the rehearsal.
    case unchanged
  }

  /// A range of one index tree, with the number of entries that the rehearsal found in it.
  typealias TreeRange = (tree: Int, bounds: ByteRange, entries: Int)

  /// A set of keys that queries have covered. It includes keys that do not exist, so that an insert is also a conflict.
  struct Region {
    /// The key prefix of a collection. An empty prefix covers all keys.
    var prefix: Bytes
    /// The fingerprint (`IndexFingerprints.whole`) of the index declarations that `ranges` refers to.
    var schema: Int64 = 0
    /// The index ranges that were read. If there are none, the region covers all keys with the prefix.
    var ranges: [TreeRange] = []
    /// When the collection's next record expires, in milliseconds since 1970. A leader that cannot check the ranges
    /// uses it to notice that a record has expired since the rehearsal.
    var nextExpiry: Int64?
  }

  /// The longest string that is sent for comparison. For a longer string, the leader looks for writes in its log
  /// instead.
  private static let stringBytesMax: Int = 1024

  var keys: [(name: Bytes, state: State)] = []
  var regions: [Region] = []
  /// The log position of the data on which the closure was rehearsed, and the rehearsal's time in milliseconds
  /// since 1970. It is nil if the entry does not come from a closure.
  var rehearsal: (position: HistoryPosition, time: Int64)?

  init() {}

  /// Builds the conditions for everything that a rehearsed closure has used. The closure's writes must already be
  /// undone, so that `db` shows the values that the closure found.
  init(_ tracker: KeyTracker, in db: borrowing Reader, at position: HistoryPosition) {
    rehearsal = (position: position, time: db.unixMilliseconds)
    keys.reserveCapacity(tracker.keys.count)
    for key in tracker.keys {
      guard let fields: [Bytes] = tracker.fields[key] else {
        keys.append((key, Self.state(of: key, in: db.database)))
        continue
      }
      for field in fields { keys.append((key, .field(field, value: try? db.hget(key, field: field)))) }
    }
    for key in tracker.dependencies { keys.append((key, db.exists(key) ? .unchanged : .absent)) }
    // A referenced key that is missing now was created by the closure itself, so it needs no condition.
    for key in tracker.references where db.exists(key) { keys.append((key, .present)) }
    if tracker.hasUnnamedKeys { regions.append(Region(prefix: "")) }
    guard let reads: [RangeReads.Read] = tracker.ranges?.all, !reads.isEmpty else { return }
    for case let set as IndexSet in db.database.engine.derived.followers {
      let own: [RangeReads.Read] = reads.filter { $0.set === set }
      if !own.isEmpty, let view = IndexView(db.database.engine, where: { $0 === set }) {
        regions.append(Self.region(of: own, in: view))
      }
    }
  }

  private static func state(of key: Bytes, in database: TernEngine.Database) -> State {
    guard let entry: Entry = database.peek(key) else { return .absent }
    guard entry.type == .string else { return .unchanged }
    return entry.withStringBytes {
      $0.count <= stringBytesMax ? .string(Bytes(keyspaceBytes: $0), expiry: entry.expiry ?? 0) : .unchanged
    }
  }

  /// Returns the region for the reads of one collection. It covers the whole collection if a read cannot be expressed
  /// as a range.
  private static func region(of reads: [RangeReads.Read], in view: IndexView) -> Region {
    let whole = Region(prefix: Bytes(view.set.layout.prefix), nextExpiry: view.nextExpiry)
    guard let schema: any NamedSchema = view.set.schema as? any NamedSchema else { return whole }
    var region: Region = whole
    region.schema = schema.fingerprints.whole
    for read in reads {
      let range: ByteRange = read.tree == 0 ? read.range.widened(toWhole: view.set.layout.ids) : read.range
      guard let tree: Int = read.tree, let entries: Int = view.entryCount(tree: tree, in: range) else { return whole }
      region.ranges.append((tree, range, entries))
    }
    // Labels let a leader with other index declarations check the ranges by counting their entries. They are omitted if
    // this instance cannot decode some record: the leader's build may count that record, which could hide the removal
    // of another.
    if view.unreadableCount == 0 || view.missed() == nil { schema.fingerprints.addLabels(to: &region.ranges) }
    return region
  }
}

extension ByteRange {
  /// Returns this range of the tree of ids with bounds that consist of ids only. In that tree, each id is followed by
  /// its record's index entries. Those differ on a leader with other indexes, so they must not be part of a bound.
  fileprivate func widened(toWhole ids: IDFormat) -> ByteRange {
    func id(in bound: [UInt8]) -> ByteRange? {
      guard let count: Int = bound.withUnsafeBytes(ids.valueFormat.length) else { return nil }
      return count < bound.count && bound[count] != 0xFF ? ByteRange(value: Array(bound.prefix(count))) : nil
    }
    return ByteRange(lower: id(in: lower)?.lower ?? lower, upper: id(in: upper)?.upper ?? upper)
  }
}

extension TernEngine.Database {
  func peek(_ name: Bytes) -> Entry? { name.array.withUnsafeBytes { peek(key($0)) } }
}
