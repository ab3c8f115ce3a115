internal import TernQuorum

/// Where a node's data are: a state machine without I/O. `Sync` is a full sync that is being received.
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
/// A rollback or a reload that fails ends in `dropped`. A sync that fails leaves `unloaded` and `dropped` as they are:
/// the first then reloads, and the second waits for the next sync.
///
/// The log's offset stays while memory is empty, so the node still looks up to date. Three rules keep that from losing
/// data:
///
/// 1. While `lacksData`, nothing is served, and no file is written from memory.
/// 2. While `isOnlyInFiles`, a member votes with the position of its files, but is not promoted (quorum rule 17).
/// 3. Unless the `files` match, their synced offset belongs to other data, and is not reported to the quorum.
///
/// To add a transition, give it a method and a `DataTransition`, a row in `DataStateTests`, and seeds that reach it. In
/// a state that does not allow it, it must violate an invariant and change nothing. This type only decides.
/// `NodeCore+Data.swift` resets the other parts of the node, and states the invariants between them and this state.
enum DataState<Sync> {
  /// Memory has the data up to the end of the log.
  case complete(Files)
  /// Files are being read, at the start or for DEBUG RELOAD.
  case loading(LoadingState, Files)
  /// A full sync arrives beside the old data. They are served unless there is a `LoadingState`.
  case receiving(Sync, LoadingState?, Files)
  /// Memory was freed, and the files have all data.
  case unloaded(Sync?, LoadingState)
  /// Memory was freed, and only a full sync brings the data back.
  case dropped(Sync?, LoadingState, Files)
  /// The log is repeated from a checkpoint. This ends within the event in which it began.
  case rollingBack(Files)
  /// A member loads its own files again.
  case reloading(upTo: QuorumPosition, LoadingState)

  /// Whether the append-only file has followed the last replacement of the data. `AOFState` knows whether it is on and
  /// healthy.
  enum Files: Equatable {
    case matching
    case awaitingRewrite
    /// Cutting it would do instead of a rewrite.
    case awaitingTruncation(Truncation)
  }

  // MARK: facts

  var isComplete: Bool { if case .complete = self { true } else { false } }

  /// The old data are gone, and nothing is loaded in their place yet.
  var isFreed: Bool {
    switch self {
    case .unloaded, .dropped: true
    case .complete, .loading, .receiving, .rollingBack, .reloading: false
    }
  }

  var isOnlyInFiles: Bool {
    switch self {
    case .unloaded, .reloading: true
    case .complete, .loading, .receiving, .dropped, .rollingBack: false
    }
  }

  /// Commands run a second time, so they must not publish anything.
  var repeatsCommands: Bool {
    switch self {
    case .rollingBack, .reloading: true
    case .complete, .loading, .receiving, .unloaded, .dropped: false
    }
  }

  /// Memory has less than the log's offset claims.
  var lacksData: Bool { isFreed || repeatsCommands }

  /// Clients get LOADING while data are on their way. Without a sync, `dropped` answers MASTERDOWN.
  var answersLoading: Bool { if case .dropped(nil, _, _) = self { false } else { progress != nil } }

  var sync: Sync? {
    switch self {
    case .receiving(let sync, _, _): sync
    case .unloaded(let sync, _), .dropped(let sync, _, _): sync
    case .complete, .loading, .rollingBack, .reloading: nil
    }
  }

  /// nil while clients are served.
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

  /// The driver calls this again when it knows the size of the files.
  mutating func beginLoad(_ progress: LoadingState) {
    switch self {
    case .complete, .loading: enter(.loading(progress, files), by: .beginLoad)
    case .receiving(let sync, _, _): enter(.receiving(sync, progress, files), by: .beginLoad)
    case .reloading(let end, _): self = .reloading(upTo: end, progress)
    case .unloaded, .dropped, .rollingBack: invariant(false, "only a reload reads files in place of missing data")
    }
  }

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
    // A full sync has overtaken DEBUG RELOAD.
    case .complete, .unloaded, .dropped, .rollingBack, .reloading: break
    }
  }

  // MARK: full syncs

  /// - Parameter shown: nil if the old data may be served meanwhile
  mutating func beginSync(_ sync: Sync, showing shown: LoadingState?) {
    switch self {
    case .complete, .loading: enter(.receiving(sync, progress ?? shown, files), by: .beginSync)
    case .dropped(nil, let progress, _): enter(.dropped(sync, progress, files), by: .beginSync)
    case .receiving, .dropped, .unloaded, .rollingBack, .reloading:
      invariant(false, "a full sync waits for other syncs and for replays")
    }
  }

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

  mutating func installSync() {
    guard sync != nil else { return invariant(false, "only a full sync that has begun is installed") }
    enter(.complete(.awaitingRewrite), by: .installSync)
  }

  // MARK: freeing memory

  mutating func unload(_ progress: LoadingState) {
    switch self {
    case .complete(.matching), .receiving(_, _, .matching), .unloaded: enter(.unloaded(sync, progress), by: .unload)
    case .complete, .receiving, .loading, .dropped, .rollingBack, .reloading:
      invariant(false, "data are left only to files that have them")
    }
  }

  mutating func drop(_ progress: LoadingState) {
    switch self {
    case .receiving, .rollingBack, .reloading: enter(.dropped(sync, progress, files), by: .drop)
    case .complete, .loading, .unloaded, .dropped:
      invariant(false, "data are dropped only for a full sync or after a failed replay")
    }
  }

  /// The node was promoted, and goes on empty.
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

  /// The rollback or the reload has succeeded.
  mutating func endReplay() {
    guard repeatsCommands else { return invariant(false, "only a replay that has begun ends") }
    enter(.complete(files), by: .endReplay)
  }

  // MARK: the append-only file

  /// The data were replaced.
  mutating func outdateFiles() { setFiles(.awaitingRewrite, by: .outdateFiles) }

  mutating func requestTruncation(_ truncation: Truncation) {
    guard case .complete(.matching) = self else {
      return invariant(false, "only files that had the data are truncated")
    }
    setFiles(.awaitingTruncation(truncation), by: .requestTruncation)
  }

  /// The files were given up, so cutting them would no longer do.
  mutating func cancelTruncation() { if case .awaitingTruncation = files { outdateFiles() } }

  /// They were opened, truncated or rewritten.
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

  private mutating func enter(_ next: DataState, by transition: DataTransition) {
    self = next
    reach(transition)
  }
}
