internal import Synchronization
package import TernEngine
internal import TernReplication

/// The point of exchange between the `SnapshotPublisher` and the program's threads. The publisher posts snapshots here.
/// Readers pick them up without the node's lock, and leave their statistics and side effects for the publisher to
/// apply.
///
/// The board's own mutex and atomics guard its state. Times are milliseconds of `NodeCore.steadyTime`.
package final class SnapshotBoard: Sendable {
  package enum Freshness: Equatable, Sendable {
    case local
    /// The snapshot must include every write that was acknowledged more than this many milliseconds ago.
    case behind(Int64)
    case linearizable
  }

  package enum Lookup: Sendable {
    case found(ReadBasis)
    /// The reader must ask the leader for its commit offset with `Relay.askForSnapshot`, which then provides a
    /// snapshot.
    case needsLeader
    /// The reader must take the node's lock to get a snapshot.
    case needsLock
  }

  /// The node's evidence that a snapshot is up to date.
  enum Confirmation {
    case none
    /// This node leads, and its lease guarantees that no other member can lead before `until`.
    case lease(ReadBasis, until: Int64)
    /// This node follows, and must ask the leader before a linearizable read. It has every write that was acknowledged
    /// before `freshAt`, if that time is known.
    case leader(freshAt: Int64?)
    /// This node follows and holds a read lease: before `until`, no write is acknowledged unless this node has received
    /// it (rule 19).
    case readLease(ReadBasis, until: Int64)
  }

  /// A side effect of a read that must be applied under the node's lock, such as telling eviction that a key was
  /// accessed.
  package typealias Chore = @Sendable (Engine) -> Void

  /// What readers have done since the publisher last called `settle`.
  struct Usage {
    var isWanted: Bool = false
    var reads: Int64 = 0
    var chores: [Chore] = []
  }

  private struct State {
    var newest: PublishedSnapshot?
    var end: PublishedSnapshot.LogPoint?
    var confirmation: Confirmation = .none
    var usage: Usage = Usage()
    var hasFreshRead: Bool = false
  }

  private static let choresMax: Int = 4096

  package let busyLease: BusyLease = BusyLease()
  private let allowsCommands: Atomic<Bool> = Atomic(true)
  private let wantsAccesses: Atomic<Bool> = Atomic(false)
  private let state: Mutex<State> = Mutex(State())
  private let clockOffset: Atomic<Int64> = Atomic(0)
  private let hits: Atomic<Int64> = Atomic(0)
  private let misses: Atomic<Int64> = Atomic(0)

  // MARK: readers

  /// Looks for a published snapshot that is fresh enough. The lookup also tells the publisher that snapshots are still
  /// wanted.
  ///
  /// - Parameter time: any moment between the start of the read and now
  package func find(_ freshness: Freshness, at time: Int64) -> Lookup {
    state.withLock { state in
      state.usage.isWanted = true
      guard state.usage.chores.count < Self.choresMax else { return .needsLock }
      if case .linearizable = freshness { state.hasFreshRead = true }
      let lookup: Lookup =
        switch (freshness, state.confirmation) {
        case (.local, _): state.newest.map { .found(ReadBasis(snapshot: $0)) } ?? .needsLock
        case (_, .lease(let basis, let end)) where time < end || time < busyLease.end: .found(basis)
        case (.behind(let age), .leader(let freshAt?)) where time - freshAt < age:
          state.newest.map { .found(ReadBasis(snapshot: $0)) } ?? .needsLock
        case (_, .readLease(let basis, let end)) where time < end: .found(basis)
        case (.behind(let age), .readLease(let basis, let end)) where time - end < age: .found(basis)
        case (_, .leader), (_, .readLease): .needsLeader
        case (_, .lease), (_, .none): .needsLock
        }
      if case .found = lookup { state.usage.reads &+= 1 }
      return lookup
    }
  }

  /// Returns the newest published snapshot if it is known to include `position`, and `needsLock` otherwise.
  package func find(including position: HistoryPosition) -> Lookup {
    let history: ReplicationID? = ReplicationID(position.replid)
    return state.withLock { state in
      state.usage.isWanted = true
      guard let newest: PublishedSnapshot = state.newest, let end: PublishedSnapshot.LogPoint = state.end else {
        return .needsLock
      }
      let includesPosition: Bool = end.history == history && end.offset >= position.offset
      guard includesPosition, state.usage.chores.count < Self.choresMax else { return .needsLock }
      state.usage.reads &+= 1
      return .found(ReadBasis(snapshot: newest))
    }
  }

  /// The newest published snapshot, or nil while publishing is paused. Unlike `find`, this does not count as a read,
  /// and so does not keep publishing going.
  package var newest: PublishedSnapshot? { state.withLock { $0.newest } }

  /// The milliseconds to add to this node's wall clock so that keys expire by the leader's clock. This is a copy of
  /// `Engine.leaderClockOffset` that needs no lock.
  package var leaderClockOffset: Int64 { clockOffset.load(ordering: .relaxed) }

  /// Whether commands that are addressed to the leader may be answered from a snapshot. False if MONITOR must show each
  /// command, or if another node evicts keys and so must see each access.
  package var servesCommands: Bool { allowsCommands.load(ordering: .relaxed) }

  /// Whether reads must report the keys that they access, because the eviction policy uses them. This is a copy of
  /// `SnapshotSource.countsAccesses` that needs no lock.
  package var countsAccesses: Bool { wantsAccesses.load(ordering: .relaxed) }

  /// Adds reads to the statistics. This is for reads that got their snapshot by asking the leader, since `find` has not
  /// counted them.
  package func count(reads: Int) { state.withLock { $0.usage.reads &+= Int64(reads) } }

  package func count(hits found: Int64 = 0, misses missed: Int64 = 0) {
    if found > 0 { hits.wrappingAdd(found, ordering: .relaxed) }
    if missed > 0 { misses.wrappingAdd(missed, ordering: .relaxed) }
  }

  /// Queues `chore` to run under the node's lock at the next `settle`. While the queue is full, lookups return
  /// `needsLock`, which keeps it from growing further.
  package func add(_ chore: @escaping Chore) { state.withLock { $0.usage.chores.append(chore) } }

  // MARK: the publisher

  func post(
    newest: PublishedSnapshot?, upTo end: PublishedSnapshot.LogPoint?, confirmation: Confirmation,
    clockOffset offset: Int64
  ) {
    clockOffset.store(offset, ordering: .relaxed)
    state.withLock { state in
      state.newest = newest
      state.end = end
      state.confirmation = confirmation
    }
  }

  /// Returns whether any linearizable read has looked for a snapshot since the last call of this method.
  func takeFreshRead() -> Bool { state.withLock { exchange(&$0.hasFreshRead, with: false) } }

  /// Stops reads under this follower's read lease at once. Later linearizable reads must ask the leader.
  func endFollowerLease() {
    state.withLock { if case .readLease = $0.confirmation { $0.confirmation = .leader(freshAt: nil) } }
  }

  /// Applies the statistics and queued side effects of reads to the engine, and refreshes the board's copies of the
  /// engine's settings. Returns whether any reader has looked for a snapshot since the last call. The caller holds the
  /// node's lock.
  func settle(in engine: Engine) -> Bool {
    let usage: Usage = state.withLock { exchange(&$0.usage, with: Usage()) }
    SnapshotSource(engine).count(
      reads: usage.reads, hits: hits.exchange(0, ordering: .relaxed), misses: misses.exchange(0, ordering: .relaxed))
    let countsOwnAccesses: Bool = engine.expiresKeys && !engine.gates.contains(.monitors)
    allowsCommands.store(countsOwnAccesses || SnapshotSource(engine).allowsCommands, ordering: .relaxed)
    wantsAccesses.store(SnapshotSource(engine).countsAccesses, ordering: .relaxed)
    clockOffset.store(engine.leaderClockOffset, ordering: .relaxed)
    for chore in usage.chores { chore(engine) }
    return usage.isWanted
  }
}
