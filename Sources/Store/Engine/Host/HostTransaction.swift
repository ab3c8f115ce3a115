/// A transaction of the embedding program. All its effects are one unit, as between MULTI and EXEC, and nothing of it
/// stays if the program's closure throws.
///
/// Undoing uses a savepoint of the heap, which is opened at the first change (`Engine.willChange`), the roots of the
/// tables, a few counters, and a mark in the collected effects. A few short changes need no savepoint (`KeyJournal`).
/// Notifications of changes (watches, caches, blocked clients, events, messages) cannot be undone, so they wait for the
/// commit.
struct HostTransaction {
  /// The state before the first change.
  struct Restorable {
    var dirty: Int64
    var expired: Int64
    var effects: Effects.Mark
    var changes: ChangeRecorder.Mark
    var flushedCount: Int
    var expiryPosition: (database: Int, position: UInt64)
    /// `Heap.liveBytes` and `GrowthGuard.heldBytes`.
    var liveBytes: Int
    var heldBytes: Int
  }

  let notices: PendingNotices
  /// The number of nested transactions: EXEC, scripts, and closures of the program.
  var depth: Int = 0
  /// The user whose client has called the custom command that is running.
  var caller: [UInt8]?
  /// The session for commands of the embedding program, created when it is first needed.
  var session: Session?
  /// See `Engine.referee`.
  var referee: AnyObject?
  var restorable: Restorable?
  /// See `Engine.afterUndo`.
  var undoActions: [() -> Void] = []
  /// Changes before the savepoint was opened.
  var journal = KeyJournal()
  /// The earlier states of the tables that were not empty. The array is reused.
  var states: [(table: KeyTable, state: KeyTable.State)] = []
  /// The earlier function libraries, after a change. They are not on the heap.
  var libraries: [[UInt8]]?
  /// The number of values whose bytes the program is reading in place. A savepoint keeps them from being overwritten.
  var loans: Int = 0
  /// The closure can throw, so changes must be undoable.
  var isUndoable = false
  /// The transaction is a `Rehearsal`, and must leave the data as they were.
  var isRehearsal: Bool = false
  /// See `ExpiredKeyReports`.
  var expiredKeyListener: ExpiredKeyReports.Listener?
  /// Nothing had been written when the script within the closure began.
  var scriptBeganFirst = false
  /// A script had to be undone after the closure had written. There is only one savepoint, so everything is undone.
  var failure: CommandError?
  /// The error with which the running closure must end, even if it catches it. See `ClosureRun`.
  var discardReason: (any Error)?
  /// The number of nested `ClosureRun`s.
  var runDepth: Int = 0
  /// `RecordChecks` has something to check when the outermost run ends.
  var hasDeferredChecks: Bool = false
}

extension Effects {
  /// A position in the effects of the present unit.
  struct Mark {
    let bytes: Int
    let count: Int
    let selectedDatabase: Int
  }
}

extension Engine {
  /// Begins a unit of the embedding program. Until it ends, commands behave as within EXEC: they do not block, and are
  /// not units of their own.
  package func beginHostTransaction(isUndoable: Bool) {
    hostTransaction.depth += 1
    hostTransaction.isUndoable = isUndoable
  }

  /// Makes the changes of a script undoable, as it may be stopped at any time. Returns false within a closure whose
  /// transaction already does that.
  func beginScript() -> Bool {
    guard !hostTransaction.isUndoable else {
      hostTransaction.depth += 1
      hostTransaction.scriptBeganFirst = !hasHostChanges
      return false
    }
    beginHostTransaction(isUndoable: true)
    return true
  }

  func endScript(ownsTransaction: Bool, isUndone: Bool) {
    guard ownsTransaction else {
      hostTransaction.depth -= 1
      guard isUndone, hostTransaction.restorable != nil, scripting.scripts?.run?.hasWritten ?? false else { return }
      if hostTransaction.scriptBeganFirst {
        undoHostChanges()
      } else {
        hostTransaction.failure = CommandError(
          "ERR the transaction is undone: a script in it was ended, or failed and leaves nothing behind")
      }
      return
    }
    if isUndone { rollBackHostTransaction() } else { commitHostTransaction() }
  }

  /// Must precede every change that the embedding program makes in its transaction. Only the first call does anything.
  @inline(__always)
  package func willChange() {
    if hostTransaction.isUndoable, !heap.state.pointee.isTracking { openSavepoint() }
  }

  /// Like `willChange`, before a command.
  @inline(__always)
  func willChange(_ call: Call) {
    if hostTransaction.isUndoable, !heap.state.pointee.isTracking { noteChange(call) }
  }

  @inline(never)
  private func noteChange(_ call: Call) {
    guard let index = call.command.pointee.changedKey?.index(call.count) else { return openSavepoint() }
    noteChange(call.key(index), in: call.session.databaseIndex)
  }

  @inline(__always)
  func noteChange(_ key: KeyView, in database: Int) {
    if hostTransaction.restorable == nil { beginChanges() }
    if hostTransaction.loans > 0 || !hostTransaction.journal.note(key, in: tables[database], database: database) {
      openSavepoint()
    }
  }

  /// Precedes changes without a command: reading removes expired keys and fields.
  func willChangeBeside() { if hot.pointee.keepsNotices { willChange() } }

  /// Like `willChange`, for a change of function libraries.
  func willChangeLibraries() {
    willChange()
    if hostTransaction.isUndoable, hostTransaction.libraries == nil {
      hostTransaction.libraries = scripting.librarySources
    }
  }

  /// The library's state for the commits of all instances.
  package var referee: AnyObject? {
    get { hostTransaction.referee }
    set { hostTransaction.referee = newValue }
  }

  /// Whether changes stay if the program's closure throws.
  package var keepsHostChanges: Bool { !hostTransaction.isUndoable }

  /// Calls `action` if the changes so far are undone, for state outside the keyspace. There must be such changes.
  package func afterUndo(_ action: @escaping () -> Void) { hostTransaction.undoActions.append(action) }

  private func beginChanges() {
    hostTransaction.restorable = HostTransaction.Restorable(
      dirty: hot.pointee.dirty, expired: hot.pointee.expired, effects: effects.mark,
      changes: hot.pointee.hasRecordedChanges ? derived.changes.mark : ChangeRecorder.Mark(),
      flushedCount: reclaimer.mark, expiryPosition: expiry.cursor, liveBytes: heap.liveBytes,
      heldBytes: GrowthGuard(self).heldBytes)
    hot.pointee.keepsNotices = true
  }

  @inline(never)
  private func openSavepoint() {
    if hostTransaction.restorable == nil { beginChanges() }
    hostTransaction.states.removeAll(keepingCapacity: true)
    for table in tables where !table.isUnused { hostTransaction.states.append((table, table.state.pointee)) }
    derived.save()
    heap.openSavepoint()
  }

  /// Why a unit must be rolled back although its closure has returned.
  package var hostTransactionFailure: CommandError? { hostTransaction.failure }

  /// The closure has returned. The caller ends the unit (`endUnit`).
  package func commitHostTransaction() {
    hostTransaction.depth -= 1
    hostTransaction.isUndoable = false
    guard hostTransaction.restorable != nil else { return }
    hostTransaction.restorable = nil
    if hostTransaction.libraries != nil { hostTransaction.libraries = nil }
    if !hostTransaction.undoActions.isEmpty { hostTransaction.undoActions.removeAll(keepingCapacity: true) }
    hostTransaction.journal.removeAll()
    if heap.state.pointee.isTracking { heap.commitSavepoint() }
    hot.pointee.keepsNotices = false
    guard !hostTransaction.notices.all.isEmpty else { return }
    for notice in hostTransaction.notices.take() { tell(notice) }
  }

  /// The closure has thrown. Restores the state before its first change.
  package func rollBackHostTransaction() {
    hostTransaction.depth -= 1
    hostTransaction.isUndoable = false
    hostTransaction.failure = nil
    undoHostChanges()
  }

  /// Undoes the changes of the program's transaction, which goes on.
  package func discardHostChanges() {
    hostTransaction.failure = nil
    undoHostChanges()
  }

  /// The amount of changes since the savepoint was opened.
  struct HostChanges: Equatable {
    var dirty: Int64 = 0
    var effects = 0
    var notices = 0
    var changesLibraries = false
  }

  var hostChanges: HostChanges {
    guard let before = hostTransaction.restorable else { return HostChanges() }
    return HostChanges(
      dirty: hot.pointee.dirty - before.dirty, effects: effects.mark.count - before.effects.count,
      notices: hostTransaction.notices.all.count,
      changesLibraries: hostTransaction.libraries != nil)
  }

  /// A savepoint may be open without any changes.
  package var hasHostChanges: Bool { hostChanges != HostChanges() }

  func undoHostChanges() {
    guard let before = hostTransaction.restorable else { return }
    hostTransaction.restorable = nil
    _ = hostTransaction.notices.take()
    if heap.state.pointee.isTracking {
      heap.rollBackSavepoint()
      for table in tables { table.becomeUnused() }
      for (table, state) in hostTransaction.states { table.state.pointee = state }
      derived.restore()
    }
    hostTransaction.journal.undo(in: tables, derived)
    hot.pointee.keepsNotices = false
    hot.pointee.dirty = before.dirty
    hot.pointee.expired = before.expired
    effects.rewind(to: before.effects)
    derived.changes.rewind(to: before.changes)
    reclaimer.mark = before.flushedCount
    expiry.cursor = before.expiryPosition
    while let action: () -> Void = hostTransaction.undoActions.popLast() { action() }
    if let libraries = hostTransaction.libraries {
      scripting.replaceLibraries(libraries)
      hostTransaction.libraries = nil
    }
  }

  // MARK: deferred notifications

  func keep(_ notice: PendingNotices.Notice) { hostTransaction.notices.append(notice) }

  private func tell(_ notice: PendingNotices.Notice) {
    switch notice {
    case .change(let kind, let event, let name, let database):
      name.withUnsafeBytes { tellObservers(kind, event, self.database(database).key($0), in: database) }
    case .event(let kind, let event, let name, let database):
      name.withUnsafeBytes { notify(kind, event, self.database(database).key($0), in: database) }
    case .message(let message, let channel, let sharded):
      message.withUnsafeBytes { message in channel.withUnsafeBytes { _ = publish(message, to: $0, sharded: sharded) } }
    case .brokenWatch(let session, let key, let exists): watches.breakWatch(of: session, key, exists: exists)
    case .wholeDatabases(let databases, let areRemovals): noteChanges(inDatabases: databases, areRemovals: areRemovals)
    case .invalidationOfAll: tracking.invalidateAll()
    }
  }
}
