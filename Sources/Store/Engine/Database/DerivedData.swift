// How indexes and live queries learn that a record has changed, whichever command has changed it:
//
// 1. `Database` signals the change. `DerivedData` passes the key to each `KeyFollower` that has asked for the key's
//    prefix (this file). The follower of a collection is its `IndexSet`.
// 2. The `IndexSet` has the collection's `RecordSchema` decode the new value. It compares the resulting index entries
//    with the record's previous entries (`Postings`), and updates its trees. The trees consist of heap blocks, so
//    savepoints and snapshots include them. A write from Swift was already decoded before it was sent, and
//    `RecentRecords` keeps that result to save a second decoding.
// 3. If a Redis client's command has stored a value that cannot be decoded, `RecordChecks` undoes the command. That
//    file also describes the checks of unique indexes and references.
// 4. `ChangeRecorder` notes the key, and its old and new index entries. After the transaction, `FootprintListeners`
//    wakes each observer whose *footprint* contains one of them. A footprint is the set of keys and index ranges that
//    the observer's closure has read.
// 5. The `Observer` runs its closure again on the consumer's task. It delivers the result once the data that the
//    closure has read are committed.
//
// `SearchIndex.swift` describes how the indexes of the search module follow a change.

/// Keeps a value on the heap that is derived from the keys of database 0 with some prefixes, such as an index. It is
/// neither logged nor saved: each node derives its own. Rollbacks and snapshots include it, as it consists of heap
/// blocks below one root.
///
/// Calls are made under the node's lock, also in the middle of a command. They must not change keys.
package protocol KeyFollower: AnyObject, Sendable {
  var prefixes: [[UInt8]] { get }
  /// Commands have defined the follower, and not the program. It is part of the data then: files have it
  /// (`DefinitionFormat`), and a flush removes it.
  var isStored: Bool { get }
  /// Frees the value.
  var valueType: any HeapValue.Type { get }
  /// The keys with its prefixes are never evicted.
  var keepsKeys: Bool { get }

  /// A key with one of the prefixes may have changed. The follower looks at its present value.
  func follow(_ key: UnsafeRawBufferPointer, at access: DerivedAccess)
  /// All keys were replaced, and the value was discarded.
  func keysWereReplaced()
  /// The keys and the value are those of an earlier time again.
  func keysWereRestored()
  /// Builds a small part of the value. Returns false if it is complete.
  func build(at access: DerivedAccess) -> Bool
  /// Why the node should get no clients. It is only asked while the node serves, and the value is complete.
  func unreadiness(at access: DerivedAccess) -> String?
}

extension KeyFollower {
  package var keepsKeys: Bool { false }
  package func keysWereRestored() {}
  package func unreadiness(at access: DerivedAccess) -> String? { nil }
}

/// Keeps memory and snapshots between commands, as the cursors of searches do.
package protocol MemoryKeeper: AnyObject {
  /// Frees unused memory, and returns the number of bytes still in use. Called at every tick.
  func maintain(in engine: Engine) -> Int
}

/// What a `KeyFollower` works with: its value, and the keys.
package struct DerivedAccess {
  fileprivate let database: Database
  fileprivate let slot: UnsafeMutablePointer<ValueBlock?>

  /// nil until the follower begins to build. Until then, `follow` is not called.
  package var root: ValueBlock? {
    get { slot.pointee }
    nonmutating set { slot.pointee = newValue }
  }
  package var heap: ValueHeap { ValueHeap(database.table.heap) }
  package var keys: KeyTree { database.table.tree }
  package var reader: KeyReader { KeyReader(tree: keys, hash: database.byteHash, now: now) }
  /// Milliseconds since 1970.
  package var now: Int64 { database.now }

  /// Finds a key without any side effect, even if it has expired.
  package func entry(_ name: UnsafeRawBufferPointer) -> Entry? {
    let key: KeyView = database.key(name)
    return database.table.locate(key.hash, key.bytes, key.count)?.entry
  }

  package var writes: IndexedWrites { database.engine.derived.writes }

  package var checks: RecordChecks { database.engine.derived.checks }

  /// nil while nobody needs them.
  package var changes: ChangeRecorder? { database.hot.pointee.recordsChanges ? database.engine.derived.changes : nil }

  /// The follower has left work for `build`.
  package func requestBuilding() { database.engine.derived.isIncomplete = true }

  /// Writes to the node's log. The engine of a snapshot has none.
  package func log(_ level: LogLevel, _ text: String) { database.engine.delegate?.report(.log(level, text)) }
}

/// The followers of an engine, and the roots of their values.
package final class DerivedData {
  /// The part that belongs to a snapshot or a savepoint.
  package struct State: @unchecked Sendable {
    package var followers: [any KeyFollower] = []
    package var roots: [ValueBlock?] = []
  }

  /// The steps that are taken at once when the keys are replaced, or a follower is added. They are enough for a small
  /// keyspace.
  private static let promptSteps: Int = 4

  private let databases: Databases
  @exclusivity(unchecked) package private(set) var followers: [any KeyFollower] = []
  @exclusivity(unchecked) private var prefixes: [[[UInt8]]] = []
  @exclusivity(unchecked) private var roots: [UnsafeMutablePointer<ValueBlock?>] = []
  /// The state when the savepoint was opened.
  @exclusivity(unchecked) private var saved: State = State()
  /// A value may be incomplete.
  @exclusivity(unchecked) fileprivate var isIncomplete: Bool = false
  /// Counts how often the values had to be built for other keys.
  package private(set) var generation: Int = 0
  let writes: IndexedWrites = IndexedWrites()
  package let checks: RecordChecks = RecordChecks()
  package let changes: ChangeRecorder
  package var keepers: [any MemoryKeeper] = []

  init(_ databases: Databases) {
    self.databases = databases
    changes = ChangeRecorder(databases.hot)
  }

  deinit { for root in roots { root.deallocate() } }

  /// One of 64 bits, by the first two bytes of a key. It lets most other keys skip the comparison of prefixes.
  @inline(__always)
  static func bit(_ key: UnsafeRawPointer) -> UInt64 {
    1 &<< UInt64(key.load(as: UInt8.self) &* 7 &+ (key + 1).load(as: UInt8.self))
  }

  /// The `bit` of each prefix.
  static func bits(of prefixes: some Sequence<[UInt8]>) -> UInt64 {
    prefixes.reduce(0) { bits, prefix in
      bits | prefix.withUnsafeBytes { $0.count < 2 ? .max : $0.baseAddress.map(bit) ?? 0 }
    }
  }

  /// A rollback removes the follower again.
  package func add(_ follower: any KeyFollower) {
    adopt(State(followers: followers + [follower], roots: state.roots + [nil]))
    if follower.isStored { changes.noteAll() }
    beginBuilding()
  }

  /// Gives the value of a follower to another one, which may continue to build it.
  ///
  /// - Parameter number: the position in `followers`
  package func replace(at number: Int, by follower: any KeyFollower) {
    followers[number] = follower
    changes.noteAll()
    adopt(state)
    beginBuilding()
  }

  /// Removes a follower, and frees its value in steps.
  package func remove(at number: Int) {
    var state: State = state
    let follower: any KeyFollower = state.followers.remove(at: number)
    if let root: ValueBlock = state.roots.remove(at: number) {
      databases.tables[0].heap.discard(root, of: follower.valueType)
    }
    adopt(state)
    changes.noteAll()
    changes.onIndexChange?()
  }

  /// Also for the engine of a snapshot, which only reads the values.
  func adopt(_ state: State) {
    while roots.count > state.roots.count { roots.removeLast().deallocate() }
    while roots.count < state.roots.count { roots.append(.allocate(capacity: 1)) }
    for (slot, root) in zip(roots, state.roots) { slot.initialize(to: root) }
    followers = state.followers
    prefixes = followers.map(\.prefixes)
    databases.hot.pointee.followedKeys = Self.bits(of: prefixes.joined())
  }

  /// - Parameter number: the position in `followers`
  package func access(of number: Int) -> DerivedAccess { DerivedAccess(database: databases[0], slot: roots[number]) }

  /// Must follow each change of a key in database 0.
  func follow(_ key: KeyView) {
    for i in prefixes.indices
    where roots[i].pointee != nil && prefixes[i].contains(where: { key.buffer.starts(with: $0) }) {
      DeepStack.run { followers[i].follow(key.buffer, at: access(of: i)) }
    }
  }

  /// The same after the event that the change has caused.
  func follow(_ key: KeyView, after kind: KeyEventKind, _ event: StaticString) {
    guard kind == .generic, event.utf8CodeUnitCount > 3, ["expire", "persist"].contains("\(event)") else {
      return follow(key)
    }
    writes.change = .expiry
    follow(key)
    writes.change = .any
  }

  /// Visits the guards that follow this key.
  func forEachGuard(of key: UnsafeRawBufferPointer, _ body: (any RecordGuard, DerivedAccess) -> Void) {
    for i in prefixes.indices where prefixes[i].contains(where: { key.starts(with: $0) }) {
      if let follower: any RecordGuard = followers[i] as? any RecordGuard { body(follower, access(of: i)) }
    }
  }

  /// Whether a follower or the catalog protects this key of database 0 from eviction.
  func keeps(_ key: UnsafeRawBufferPointer) -> Bool {
    prefixes.indices.contains { i in prefixes[i].contains { key.starts(with: $0) } && followers[i].keepsKeys }
      || checks.keeps(key, in: databases[0].engine)
  }

  /// That of the first follower that has a reason. All are asked.
  package func unreadiness() -> String? {
    followers.indices.compactMap { followers[$0].unreadiness(at: access(of: $0)) }.first
  }

  // MARK: building

  /// Whether `build` has something to do. It waits for the end of a load, which replays old values, or replaces all
  /// keys.
  package var needsBuilding: Bool { isIncomplete && !databases.hot.pointee.gates.contains(.loading) }

  /// Takes up to `steps` steps for each follower. Returns whether there is more to do.
  @discardableResult
  package func build(steps: Int) -> Bool {
    guard needsBuilding else { return false }
    isIncomplete = false
    // A step copies the root if a snapshot has it.
    let before: State = state
    defer { if !hasRoots(of: before) { changes.onIndexChange?() } }
    DeepStack.run {
      for i in followers.indices where (0..<steps).allSatisfy({ _ in followers[i].build(at: access(of: i)) }) {
        isIncomplete = true
      }
    }
    return isIncomplete
  }

  /// Database 0 has other keys now.
  ///
  /// - Parameter stored: replaces the stored followers
  func restart(stored: [any KeyFollower]? = nil) {
    checks.keysWereReplaced(in: databases[0].engine)
    guard !followers.isEmpty || stored?.isEmpty == false else { return }
    generation += 1
    changes.noteAll()
    discardValues()
    let all: [any KeyFollower] = stored.map { followers.filter { !$0.isStored } + $0 } ?? followers
    adopt(State(followers: all, roots: all.map { _ in nil }))
    for follower in all { follower.keysWereReplaced() }
    beginBuilding()
  }

  private func beginBuilding() {
    changes.onIndexChange?()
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

  @inline(__always)
  func save() { if !roots.isEmpty || !saved.roots.isEmpty { saveState() } }

  @inline(never)
  private func saveState() {
    saved.followers = followers
    saved.roots.removeAll(keepingCapacity: true)
    for root in roots { saved.roots.append(root.pointee) }
  }

  func restore() {
    adopt(saved)
    isIncomplete = !followers.isEmpty
  }

  /// The keys and the adopted state are those of a `RestorePoint`.
  func resumeAfterRewind() {
    checks.keysWereReplaced(in: databases[0].engine)
    let startsAgain: Bool = roots.contains { $0.pointee == nil }
    for (follower, root) in zip(followers, roots) {
      if root.pointee == nil { follower.keysWereReplaced() } else { follower.keysWereRestored() }
    }
    beginBuilding()
    if startsAgain || isIncomplete { generation += 1 }
  }

  func hasRoots(of state: State) -> Bool { roots.elementsEqual(state.roots) { $0.pointee == $1 } }

  /// As `adopt`, and cheap if only the roots differ.
  func show(_ state: State) {
    guard followers.elementsEqual(state.followers, by: { $0 === $1 }) else { return adopt(state) }
    for (slot, root) in zip(roots, state.roots) { slot.pointee = root }
  }

  var state: State { State(followers: followers, roots: roots.map(\.pointee)) }
}
