/// Keeps a value on the heap that is derived from the keys of database 0 with one prefix, such as an index. It is neither logged nor saved:
/// each node derives its own. Rollbacks and snapshots include it, as it consists of heap blocks below one root.
///
/// Calls are made under the node's lock, also in the middle of a command. They must not change keys.
package protocol KeyFollower: AnyObject, Sendable {
  /// At least two bytes.
  var prefix: [UInt8] { get }
  /// Frees the value.
  var valueType: any HeapValue.Type { get }

  /// A key with the prefix may have changed. The follower looks at its present value.
  func follow(_ key: UnsafeRawBufferPointer, at place: DerivedPlace)
  /// All keys were replaced, and the value was discarded.
  func keysWereReplaced()
  /// Builds a small part of the value. Returns false if it is complete.
  func build(at place: DerivedPlace) -> Bool
}

/// What a `KeyFollower` works with: its value, and the keys.
package struct DerivedPlace {
  fileprivate let database: Database
  fileprivate let slot: UnsafeMutablePointer<ValueBlock?>

  /// nil until the follower begins to build. It hears of no changes before that.
  package var root: ValueBlock? {
    get { slot.pointee }
    nonmutating set { slot.pointee = newValue }
  }
  package var heap: ValueHeap { ValueHeap(database.table.heap) }
  package var keys: KeyTree { database.table.tree }
  /// Milliseconds since 1970.
  package var now: Int64 { database.now }

  /// Finds a key without any side effect, even if it has expired.
  package func entry(_ name: UnsafeRawBufferPointer) -> Entry? {
    let key: KeyView = database.key(name)
    return database.table.locate(key.hash, key.bytes, key.count)?.entry
  }

  /// Like `entry`, for many keys at once, whose cache misses overlap.
  package func forEachEntry(_ count: Int, _ name: (Int) -> UnsafeRawBufferPointer, _ body: (Int, Entry?) -> Void) {
    database.forEachKey(count, { database.key(name($0)) }) { i, key in body(i, database.table.locate(key.hash, key.bytes, key.count)?.entry)
    }
  }

  /// Writes to the node's log. The engine of a snapshot has none.
  package func log(_ level: LogLevel, _ text: String) { database.engine.delegate?.report(.log(level, text)) }
}

/// The followers of an engine, and the roots of their values.
package final class DerivedData {
  /// The part that belongs to a snapshot.
  struct State: @unchecked Sendable {
    let followers: [any KeyFollower]
    let roots: [ValueBlock?]
  }

  /// The steps that are taken at once when the keys are replaced, or a follower is added. They are enough for a small keyspace.
  private static let promptSteps: Int = 4

  private let databases: Databases
  @exclusivity(unchecked) package private(set) var followers: [any KeyFollower] = []
  @exclusivity(unchecked) private var prefixes: [[UInt8]] = []
  @exclusivity(unchecked) private var roots: [UnsafeMutablePointer<ValueBlock?>] = []
  /// The roots when the savepoint was opened.
  @exclusivity(unchecked) private var saved: [ValueBlock?] = []
  /// A value may be incomplete.
  @exclusivity(unchecked) private var isIncomplete: Bool = false

  init(_ databases: Databases) { self.databases = databases }

  deinit { for root in roots { root.deallocate() } }

  /// One of 64 bits, by the first two bytes of a key. It lets most other keys skip the comparison of prefixes.
  @inline(__always)
  static func bit(_ key: UnsafeRawPointer) -> UInt64 { 1 &<< UInt64(key.load(as: UInt8.self) &* 7 &+ (key + 1).load(as: UInt8.self)) }

  /// Adds a follower, outside of any transaction.
  package func add(_ follower: any KeyFollower) {
    append(follower, root: nil)
    databases.hot.pointee.followedKeys |= follower.prefix.withUnsafeBytes { $0.count < 2 ? 0 : $0.baseAddress.map(Self.bit) ?? 0 }
    isIncomplete = true
    build(steps: Self.promptSteps)
  }

  private func append(_ follower: any KeyFollower, root: ValueBlock?) {
    let slot: UnsafeMutablePointer<ValueBlock?> = .allocate(capacity: 1)
    slot.initialize(to: root)
    followers.append(follower)
    prefixes.append(follower.prefix)
    roots.append(slot)
  }

  /// - Parameter number: the position in `followers`
  package func place(of number: Int) -> DerivedPlace { DerivedPlace(database: databases[0], slot: roots[number]) }

  /// Must follow each change of a key in database 0.
  func follow(_ key: KeyView) {
    for i in prefixes.indices where roots[i].pointee != nil && key.buffer.starts(with: prefixes[i]) {
      followers[i].follow(key.buffer, at: place(of: i))
    }
  }

  // MARK: building

  /// Whether `build` has something to do. It waits for the end of a load, which replays old values, or replaces all keys.
  package var needsBuilding: Bool { isIncomplete && !databases.hot.pointee.gates.contains(.loading) }

  /// Takes up to `steps` steps for each follower. Returns whether there is more to do.
  @discardableResult
  package func build(steps: Int) -> Bool {
    guard needsBuilding else { return false }
    isIncomplete = false
    for i in followers.indices where (0..<steps).allSatisfy({ _ in followers[i].build(at: place(of: i)) }) { isIncomplete = true }
    return isIncomplete
  }

  /// Database 0 has other keys now.
  func restart() {
    guard !followers.isEmpty else { return }
    discardValues()
    for i in followers.indices {
      roots[i].pointee = nil
      followers[i].keysWereReplaced()
    }
    isIncomplete = true
    build(steps: Self.promptSteps)
  }

  /// Frees the values in steps. The roots are left as they are.
  func discardValues() {
    for (follower, root) in zip(followers, roots) {
      if let block: ValueBlock = root.pointee { databases.tables[0].heap.discard(block, of: follower.valueType) }
    }
  }

  // MARK: savepoints and snapshots

  func save() {
    saved.removeAll(keepingCapacity: true)
    for root in roots { saved.append(root.pointee) }
  }

  func restore() {
    for (root, block) in zip(roots, saved) { root.pointee = block }
    isIncomplete = !followers.isEmpty
  }

  var state: State { State(followers: followers, roots: roots.map(\.pointee)) }

  /// For the engine of a snapshot, which only reads the values.
  func view(_ state: State) { for (follower, root) in zip(state.followers, state.roots) { append(follower, root: root) } }
}
