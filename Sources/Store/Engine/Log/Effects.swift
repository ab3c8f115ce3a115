/// Collects the effects of writes as canonical, deterministic commands. At the end of each unit (a command or an EXEC),
/// they are appended to the log. Several effects are surrounded by MULTI and EXEC.
package struct Effects: @unchecked Sendable {
  private struct State {
    var count = 0
    /// The database that is selected at the end of the log; -1 if unknown, so that the next effect begins with SELECT.
    var selectedDatabase = -1
    /// Set while a stream is executed that is logged as it was received.
    var isSuspended = false
    /// The log of a replica is exactly the primary's stream. Effects of its own clients (PUBLISH, or writes to a
    /// writable replica) are not logged, as the offsets would differ.
    var isFollowing = false
    var marksEvents: Bool = false
    var marksRemovals: Bool = false
    var replayedMark: EventMark?
    var isReplacingKey: Bool = false
    var signature: [UInt8]?
  }

  package let log: Log
  private let state: UnsafeMutablePointer<State>
  private let staging = ReplyBuffer(capacity: 4096)

  init(log: Log) {
    self.log = log
    state = .allocate(capacity: 1)
    state.initialize(to: State())
  }

  func destroy() {
    staging.destroy()
    state.deinitialize(count: 1)
    state.deallocate()
  }

  @inline(__always) package var isRecording: Bool {
    log.isActive && !state.pointee.isSuspended && !state.pointee.isFollowing
  }

  package var isSuspended: Bool {
    get { state.pointee.isSuspended }
    nonmutating set { state.pointee.isSuspended = newValue }
  }

  /// Runs `body` without recording effects.
  func suspended(_ body: () -> Void) {
    let wasSuspended = isSuspended
    isSuspended = true
    body()
    isSuspended = wasSuspended
  }

  /// Records the effects of `body` as a primary would, and returns them. `undo` must remove them.
  func capture(inDatabase database: Int, _ body: () -> Void, undo: () -> Void) -> [UInt8] {
    let before: State = state.pointee
    let wasActive: Bool = log.isActive
    let start: Int = staging.count
    state.pointee = State(count: before.count, selectedDatabase: database)
    log.isActive = true
    body()
    let captured: [UInt8] = Array(staging.bytes[start...])
    undo()
    staging.truncate(to: start)
    state.pointee = before
    log.isActive = wasActive
    return captured
  }

  package var isFollowing: Bool {
    get { state.pointee.isFollowing }
    nonmutating set { state.pointee.isFollowing = newValue }
  }

  /// Expiries and evictions have their `EventMark`s in any log, so that change feeds can report them.
  package var marksRemovals: Bool {
    get { state.pointee.marksRemovals }
    nonmutating set { state.pointee.marksRemovals = newValue }
  }

  /// `.expired` or `.evicted` if the spelling of an effect's name marks it as such a removal; otherwise nil.
  package static func removalKind(ofSpelling spelling: UnsafeRawBufferPointer) -> KeyEventKind? {
    guard let mark: EventMark = EventMark.find(spelling: spelling) else { return nil }
    // HDEL has marks only for expired fields. Their events have the kind of all events of hashes.
    if "\(mark.name)" == "HDEL" { return .expired }
    return mark.kind == .expired || mark.kind == .evicted ? mark.kind : nil
  }

  /// The log is that of a quorum, and has `EventMark`s.
  package var marksEvents: Bool {
    get { state.pointee.marksEvents }
    nonmutating set { state.pointee.marksEvents = newValue }
  }

  /// An effect of the leader is about to be applied; nil afterwards.
  func replay(_ mark: EventMark?) { state.pointee.replayedMark = mark }

  /// Returns whether the leader has published this event, too. `publish` gets the one that it has published before or
  /// instead.
  func isLeadersEvent(_ kind: KeyEventKind, publish: (KeyEventKind, StaticString) -> Void) -> Bool {
    guard kind != .new else { return !exchange(&state.pointee.isReplacingKey, with: false) }
    guard let mark: EventMark = state.pointee.replayedMark.take() else { return true }
    state.pointee.isReplacingKey = mark.isReplacement
    if mark.event.utf8CodeUnitCount > 0 { publish(mark.kind, mark.event) }
    return mark.isAdditional
  }

  /// Precedes each unit from now on: see `Session.signature`.
  func sign(with signature: [UInt8]?) { state.pointee.signature = signature }

  /// The next effect selects its database, as a new reader starts at the end of the log.
  package func forgetDatabase() { state.pointee.selectedDatabase = -1 }
  /// Sets the database that is selected after a stream was appended to the log.
  package func setSelectedDatabase(_ database: Int) { state.pointee.selectedDatabase = database }
  package var selectedDatabase: Int { state.pointee.selectedDatabase }

  /// Begins an effect with `count` arguments, which follow one by one.
  @inline(__always)
  package func begin(_ database: Int, _ count: Int, _ name: StaticString) {
    if state.pointee.selectedDatabase != database { select(database) }
    state.pointee.count &+= 1
    staging.array(count)
    staging.bulk(UnsafeRawPointer(name.utf8Start), name.utf8CodeUnitCount)
  }

  /// Begins an effect whose cause has published another keyspace event than the effect would.
  ///
  /// - Parameter event: empty for none; nil if it is the effect's own after all
  @inline(__always)
  package func begin(_ database: Int, _ count: Int, _ name: StaticString, event: StaticString?) {
    guard let event, marksEvents else { return begin(database, count, name) }
    begin(database, count, EventMark.spelling(of: name, for: event))
  }

  /// Begins the effect of an expiry or an eviction.
  package func beginRemoval(_ database: Int, _ count: Int, _ name: StaticString, event: StaticString) {
    guard marksEvents || marksRemovals else { return begin(database, count, name) }
    begin(database, count, EventMark.spelling(of: name, for: event))
  }

  /// Adds a complete effect with a key and a value. This takes a third less time than separate calls.
  @inline(never)
  package func append(_ database: Int, _ name: StaticString, _ key: KeyView, _ value: UnsafeRawBufferPointer) {
    if state.pointee.selectedDatabase != database { select(database) }
    state.pointee.count &+= 1
    staging.command(name, UnsafeRawBufferPointer(start: key.bytes, count: key.count), value)
  }

  @inline(never)
  package func append(_ database: Int, _ name: StaticString, _ key: KeyView, _ value: Int64) {
    withUnsafeTemporaryAllocation(byteCount: 24, alignment: 8) { text in
      guard let base = text.baseAddress else { return }
      append(database, name, key, UnsafeRawBufferPointer(start: base, count: Decimal.write(value, to: base)))
    }
  }

  @inline(never)
  private func select(_ database: Int) {
    state.pointee.selectedDatabase = database
    staging.array(2)
    staging.bulk("SELECT")
    staging.bulk(integer: Int64(database))
  }

  @inline(__always) package func argument(_ bytes: UnsafeRawPointer, _ count: Int) { staging.bulk(bytes, count) }
  @inline(__always) package func argument(_ bytes: UnsafeRawBufferPointer) { staging.bulk(bytes) }
  @inline(__always) package func argument(_ key: KeyView) { staging.bulk(key.bytes, key.count) }
  @inline(__always) package func argument(_ value: Int64) { staging.bulk(integer: value) }
  @inline(__always) package func argument(_ text: StaticString) { staging.bulk(text) }
  package func argument(_ bytes: [UInt8]) { staging.bulk(bytes) }

  /// Records the call as it was received, with its name in upper case.
  package func verbatim(_ call: Call, database: Int) {
    guard isRecording else { return }
    begin(database, call.count, call.command.pointee.spec.name)
    for i in 1..<max(1, call.count) { argument(call[i].buffer) }
  }

  var mark: Mark {
    Mark(bytes: staging.count, count: state.pointee.count, selectedDatabase: state.pointee.selectedDatabase)
  }

  /// Removes the effects after the mark.
  func rewind(to mark: Mark) {
    staging.truncate(to: mark.bytes)
    state.pointee.count = mark.count
    state.pointee.selectedDatabase = mark.selectedDatabase
  }

  /// The present unit has effects.
  @inline(__always) package var isPending: Bool { state.pointee.count > 0 }

  /// Those effects, as encoded commands. Valid until the next one.
  package var pendingBytes: UnsafeRawBufferPointer { staging.bytes }

  /// The end of a unit.
  @inline(__always)
  package func commit() {
    if isPending { commitSlow() }
  }

  private func commitSlow() {
    if state.pointee.signature != nil { appendSignature() }
    if state.pointee.count > 1 { Effects.multi.withUnsafeBytes { log.append($0) } }
    log.append(staging.bytes)
    if state.pointee.count > 1 { Effects.exec.withUnsafeBytes { log.append($0) } }
    staging.removeAll()
    state.pointee.count = 0
  }

  @inline(never)
  private func appendSignature() { log.append(state.pointee.signature ?? []) }

  private static let multi = RESPCommand.encode("MULTI")
  private static let exec = RESPCommand.encode("EXEC")
}
