internal import TernQuorum

/// Tracks where a node's data are: in memory, arriving from a primary, only in the node's files, or lost. This is a
/// state machine without I/O, and the node's lock guards it. `Sync` is the type of a full sync that is being received.
///
/// A node replaces all of its data in three main situations: it loads its files at the start, it receives a full sync,
/// or it cuts its log at the *fork*, the last offset that it shares with a new leader. Three files take part:
///
/// 1. This file decides which changes are allowed, as the diagram below shows.
/// 2. `NodeCore+Rejoining.swift` takes a member back to the fork if that avoids a full sync. It does so by a *replay*:
///    either a *rollback*, which repeats the log from a snapshot in memory, or a *reload* of the member's own files.
/// 3. `replaceData` in `NodeCore+Data.swift` resets every part of the node that knew the old data. If you add such a
///    part, add its reset there. That file also states the invariants between those parts and this state.
///
/// ```
/// complete ─┬─ beginLoad ─────▶ loading ────── endLoad ───────────────────┬─▶ complete
///           ├─ beginRollback ─▶ rollingBack ── endReplay ─────────────────┤
///           ├─ beginSync ─────▶ receiving ──── installSync, abandonSync ──┤
///           │                    │     └ drop ─▶ dropped ─ installSync, ──┤
///           │                  unload                      acceptLoss     │
///           │                    ▼                                        │
///           └─ unload ────────▶ unloaded ───── installSync ───────────────┤
///                                └ beginReload ─▶ reloading ─ endReplay ──┘
/// ```
///
/// A rollback or a reload that fails ends in `dropped`. A full sync that fails in `unloaded` or `dropped` does not
/// leave that state: an `unloaded` node then reloads its files, and a `dropped` node waits for the next full sync.
///
/// The log keeps its end offset while memory is empty, so the node still looks up to date. Three rules prevent this
/// from causing a loss of data:
///
/// 1. While `lacksData` is true, the node serves no data and writes no file from memory.
/// 2. While `isOnlyInFiles` is true, a member votes with the position of its files, but cannot be promoted (quorum rule
///    17).
/// 3. Unless `files` is `matching`, the synced offset of the append-only file belongs to other data, so the node does
///    not report it to the quorum.
///
/// To add a transition, give it a method, a case in `DataTransition`, a row in `DataStateTests`, and simulator seeds
/// that reach it. If the method is called in a state that does not allow the transition, it must report a violated
/// invariant and change nothing.
enum DataState<Sync> {
  /// Memory holds all data up to the end of the log.
  case complete(Files)
  /// The node is reading its files, at its start or for DEBUG RELOAD.
  case loading(LoadingState, Files)
  /// A full sync is arriving while the old data are still in memory. Clients get LOADING if there is a `LoadingState`,
  /// and are served the old data otherwise.
  case receiving(Sync, LoadingState?, Files)
  /// The data were freed from memory, but the node's files still contain all of them. A full sync may be arriving.
  case unloaded(Sync?, LoadingState)
  /// The data were freed from memory and will not be loaded from the files. Only a full sync can bring them back.
  case dropped(Sync?, LoadingState, Files)
  /// A member has returned to a checkpoint, and is repeating its log from there up to the fork. A rollback ends within
  /// the event in which it began.
  case rollingBack(Files)
  /// A member is loading its own files again, up to the given position.
  case reloading(upTo: QuorumPosition, LoadingState)

  /// Whether the append-only file has caught up with the most recent replacement of the data. Whether that file is
  /// enabled and healthy is tracked separately, by `AOFState`.
  enum Files: Equatable {
    /// The append-only file belongs to the current data.
    case matching
    /// The append-only file still contains the replaced data, and must be rewritten.
    case awaitingRewrite
    /// The log was cut at the fork. Truncating the append-only file at the same offset is enough, so it needs no
    /// rewrite.
    case awaitingTruncation(Truncation)
  }

  // MARK: facts

  var isComplete: Bool { if case .complete = self { true } else { false } }

  /// Whether the old data were freed from memory, and neither a reload has begun nor a full sync has completed since.
  var isFreed: Bool {
    switch self {
    case .unloaded, .dropped: true
    case .complete, .loading, .receiving, .rollingBack, .reloading: false
    }
  }

  /// Whether the node's files hold the only complete copy of its data, because memory is empty or being reloaded.
  var isOnlyInFiles: Bool {
    switch self {
    case .unloaded, .reloading: true
    case .complete, .loading, .receiving, .dropped, .rollingBack: false
    }
  }

  /// Whether a rollback or a reload is running logged commands for a second time. Those commands must not publish
  /// anything again.
  var repeatsCommands: Bool {
    switch self {
    case .rollingBack, .reloading: true
    case .complete, .loading, .receiving, .unloaded, .dropped: false
    }
  }

  /// Whether memory lacks some or all of the data that the log's end offset implies.
  var lacksData: Bool { isFreed || repeatsCommands }

  /// Whether clients get the error LOADING, which tells them that data are on their way. A `dropped` node that is not
  /// receiving a full sync answers MASTERDOWN instead.
  var answersLoading: Bool { if case .dropped(nil, _, _) = self { false } else { progress != nil } }

  /// The full sync that is being received, if any.
  var sync: Sync? {
    switch self {
    case .receiving(let sync, _, _): sync
    case .unloaded(let sync, _), .dropped(let sync, _, _): sync
    case .complete, .loading, .rollingBack, .reloading: nil
    }
  }

  /// The progress of the load that clients are waiting for, or nil while clients are served.
  var progress: LoadingState? {
    switch self {
    case .loading(let progress, _), .unloaded(_, let progress), .dropped(_, let progress, _),
      .reloading(_, let progress):
      progress
    case .receiving(_, let progress, _): progress
    case .complete, .rollingBack: nil
    }
  }

  var files: Files {
    switch self {
    case .complete(let files), .loading(_, let files), .receiving(_, _, let files), .dropped(_, _, let files),
      .rollingBack(let files):
      files
    case .unloaded, .reloading: .matching
    }
  }

  // MARK: loading files

  /// Records that the node has begun to read its files. The driver calls this a second time, with a new `progress`,
  /// once it knows the size of the files.
  mutating func beginLoad(_ progress: LoadingState) {
    switch self {
    case .complete, .loading: enter(.loading(progress, files), by: .beginLoad)
    case .receiving(let sync, _, _): enter(.receiving(sync, progress, files), by: .beginLoad)
    case .reloading(let end, _): self = .reloading(upTo: end, progress)
    case .unloaded, .dropped, .rollingBack: invariant(false, "only a reload reads files in place of missing data")
    }
  }

  /// Applies `change` to the current `LoadingState`. Does nothing while clients are served.
  mutating func noteProgress(_ change: (inout LoadingState) -> Void) {
    guard var progress: LoadingState = progress else { return }
    change(&progress)
    switch self {
    case .loading: self = .loading(progress, files)
    case .receiving(let sync, _, _): self = .receiving(sync, progress, files)
    case .unloaded: self = .unloaded(sync, progress)
    case .dropped: self = .dropped(sync, progress, files)
    case .reloading(let end, _): self = .reloading(upTo: end, progress)
    case .complete, .rollingBack: break
    }
  }

  mutating func endLoad() {
    switch self {
    case .loading: enter(.complete(files), by: .endLoad)
    case .receiving(let sync, _, _): enter(.receiving(sync, nil, files), by: .endLoad)
    // A full sync has changed the state while DEBUG RELOAD was reading its file, so there is no load left to end.
    case .complete, .unloaded, .dropped, .rollingBack, .reloading: break
    }
  }

  // MARK: full syncs

  /// Records that a full sync has begun to arrive.
  ///
  /// - Parameter shown: The progress to report while clients get LOADING, or nil if the node may go on serving its old
  ///   data during the sync.
  mutating func beginSync(_ sync: Sync, showing shown: LoadingState?) {
    switch self {
    case .complete, .loading: enter(.receiving(sync, progress ?? shown, files), by: .beginSync)
    case .dropped(nil, let progress, _): enter(.dropped(sync, progress, files), by: .beginSync)
    case .receiving, .dropped, .unloaded, .rollingBack, .reloading:
      invariant(false, "a full sync waits for other syncs and for replays")
    }
  }

  /// Records that the full sync has failed or was given up.
  mutating func abandonSync(plants: QuorumPlants) {
    if plants.has(.forgetsFreedData) {
      self = .complete(files)
      return
    }
    switch self {
    case .receiving: enter(.complete(files), by: .abandonSync)
    case .unloaded(.some, let progress): enter(.unloaded(nil, progress), by: .abandonSync)
    case .dropped(.some, let progress, _): enter(.dropped(nil, progress, files), by: .abandonSync)
    case .complete, .loading, .unloaded, .dropped, .rollingBack, .reloading:
      invariant(false, "only a full sync that has begun fails")
    }
  }

  /// Records that the data of the full sync have replaced the old data. The append-only file must then be rewritten.
  mutating func installSync() {
    guard sync != nil else { return invariant(false, "only a full sync that has begun is installed") }
    enter(.complete(.awaitingRewrite), by: .installSync)
  }

  // MARK: freeing memory

  /// Records that the data were freed from memory while the files contain all of them.
  mutating func unload(_ progress: LoadingState) {
    switch self {
    case .complete(.matching), .receiving(_, _, .matching), .unloaded: enter(.unloaded(sync, progress), by: .unload)
    case .complete, .receiving, .loading, .dropped, .rollingBack, .reloading:
      invariant(false, "data are left only to files that have them")
    }
  }

  /// Records that the data were freed for good, to make room for a full sync or because a replay has failed.
  mutating func drop(_ progress: LoadingState) {
    switch self {
    case .receiving, .rollingBack, .reloading: enter(.dropped(sync, progress, files), by: .drop)
    case .complete, .loading, .unloaded, .dropped:
      invariant(false, "data are dropped only for a full sync or after a failed replay")
    }
  }

  /// Records that the node was promoted after its data were dropped, so it continues with an empty keyspace.
  mutating func acceptLoss() {
    guard case .dropped(nil, _, _) = self else {
      return invariant(false, "a node goes on empty only if its data cannot return")
    }
    enter(.complete(.awaitingRewrite), by: .acceptLoss)
  }

  // MARK: returning to an earlier offset

  mutating func beginRollback() {
    guard isComplete else { return invariant(false, "a rollback begins with complete data") }
    enter(.rollingBack(files), by: .beginRollback)
  }

  mutating func beginReload(upTo end: QuorumPosition) {
    guard case .unloaded(nil, let progress) = self else {
      return invariant(false, "a reload begins with empty memory and no full sync")
    }
    enter(.reloading(upTo: end, progress), by: .beginReload)
  }

  /// Records that the rollback or the reload has succeeded.
  mutating func endReplay() {
    guard repeatsCommands else { return invariant(false, "only a replay that has begun ends") }
    enter(.complete(files), by: .endReplay)
  }

  // MARK: the append-only file

  /// Records that the data were replaced, so the append-only file must be rewritten.
  mutating func outdateFiles() { setFiles(.awaitingRewrite, by: .outdateFiles) }

  /// Records that the log was cut, and that the append-only file must be truncated at the same offset.
  mutating func requestTruncation(_ truncation: Truncation) {
    guard case .complete(.matching) = self else {
      return invariant(false, "only files that had the data are truncated")
    }
    setFiles(.awaitingTruncation(truncation), by: .requestTruncation)
  }

  /// Turns a pending truncation into a full rewrite. Called when the node gives up its current append-only files, after
  /// which truncating them would no longer be enough.
  mutating func cancelTruncation() { if case .awaitingTruncation = files { outdateFiles() } }

  /// Records that the append-only file belongs to the current data again, because it was opened, truncated or
  /// rewritten.
  mutating func filesCaughtUp() { if files != .matching { setFiles(.matching, by: .filesCaughtUp) } }

  private mutating func setFiles(_ files: Files, by transition: DataTransition) {
    switch self {
    case .complete: enter(.complete(files), by: transition)
    case .loading(let progress, _): enter(.loading(progress, files), by: transition)
    case .receiving(let sync, let progress, _): enter(.receiving(sync, progress, files), by: transition)
    case .dropped(let sync, let progress, _): enter(.dropped(sync, progress, files), by: transition)
    case .unloaded, .reloading, .rollingBack:
      invariant(false, "files stay as they are during a replay, and while they are the only copy")
    }
  }

  /// Changes the state, and reports the transition to the tests' coverage check.
  private mutating func enter(_ next: DataState, by transition: DataTransition) {
    self = next
    reach(transition)
  }
}
