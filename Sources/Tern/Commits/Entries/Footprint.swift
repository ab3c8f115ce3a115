internal import TernEngine
internal import TernIndex
internal import TernNode

/// The conditions of an entry: what its call has read. If none of it has changed, the call would run the same way
/// again.
struct Footprint {
  enum State {
    case absent
    case present
    /// `expiry` is 0 if the key has none, and nil if it does not matter.
    case string(Bytes, expiry: Int64?)
    /// One field of a hash.
    case field(Bytes, value: Bytes?)
    /// It exists, and the log has not changed it since the rehearsal.
    case unchanged
  }

  typealias TreeRange = (tree: Int, bounds: ByteRange, entries: Int)

  /// Keys that queries have covered, whether they exist or not.
  struct Region {
    /// A collection's prefix; empty for all keys.
    var prefix: Bytes
    /// The `IndexFingerprints.whole` of the indexes that the ranges refer to.
    var schema: Int64 = 0
    /// Empty for all keys with the prefix.
    var ranges: [TreeRange] = []
    /// When the collection's next record expires, for a leader that cannot use the ranges.
    var nextExpiry: Int64?
  }

  /// For a longer string, the leader reads its log instead of comparing the bytes.
  private static let stringBytesMax: Int = 1024

  var keys: [(name: Bytes, state: State)] = []
  var regions: [Region] = []
  /// The data that a closure has read, and its time in milliseconds since 1970.
  var rehearsal: (position: HistoryPosition, time: Int64)?

  init() {}

  /// The engine must be as it was before the rehearsal.
  init(_ watch: KeyTracker, in db: borrowing Reader, at position: HistoryPosition) {
    rehearsal = (position, db.unixMilliseconds)
    keys.reserveCapacity(watch.keys.count)
    for key in watch.keys {
      guard let fields: [Bytes] = watch.fields[key] else {
        keys.append((key, Self.state(of: key, in: db.database)))
        continue
      }
      for field in fields { keys.append((key, .field(field, value: try? db.hget(key, field: field)))) }
    }
    for key in watch.dependencies { keys.append((key, db.exists(key) ? .unchanged : .absent)) }
    // One that is missing now was written by the closure.
    for key in watch.references where db.exists(key) { keys.append((key, .present)) }
    if watch.hasUnnamedKeys { regions.append(Region(prefix: "")) }
    guard let reads: [RangeReads.Read] = watch.ranges?.all, !reads.isEmpty else { return }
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
    // Another build may count a record that this one cannot read, which could hide a removal.
    if view.unreadableCount == 0 || view.missed() == nil { schema.fingerprints.addLabels(to: &region.ranges) }
    return region
  }
}

extension ByteRange {
  /// In the tree of ids, each id is followed by its record's entries, which differ on a leader with other indexes. This
  /// removes them from the bounds.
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
