internal import Synchronization
package import TernEngine
internal import TernReplication

/// Where the program's threads find the snapshots of a `SnapshotPublisher`, without the node's lock. Times are
/// `NodeCore.steadyTime`.
package final class SnapshotBoard: Sendable {
  package enum Freshness: Equatable, Sendable {
    case local
    /// Everything that was acknowledged until this many milliseconds ago.
    case behind(Int64)
    case linearizable
  }

  package enum Lookup: Sendable {
    case found(ReadBasis)
    /// `Relay.askForSnapshot` provides one.
    case needsLeader
    case needsLock
  }

  /// How a member knows what is committed.
  enum Confirmation {
    case none
    /// It leads, and no other member can until this time.
    case lease(ReadBasis, until: Int64)
    /// It follows, and has everything that was acknowledged before this time.
    case leader(freshAt: Int64?)
    /// It follows, and has everything that is acknowledged until this time (rule 19).
    case readLease(ReadBasis, until: Int64)
  }

  /// A side effect of a read, which needs the node's lock.
  package typealias Chore = @Sendable (Engine) -> Void

  /// What readers have done since the publisher last looked.
  struct Usage {
    var isWanted: Bool = false
    var reads: Int64 = 0
    var chores: [Chore] = []
  }

  private struct State {
    var newest: PublishedSnapshot?
    var end: PublishedSnapshot.Place?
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

  /// - Parameter time: any moment since the read has begun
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

  /// The present data, if they are known to include a position.
  package func find(including position: HistoryPosition) -> Lookup {
    let history: ReplicationID? = ReplicationID(position.replid)
    return state.withLock { state in
      state.usage.isWanted = true
      guard let newest: PublishedSnapshot = state.newest, let end: PublishedSnapshot.Place = state.end,
        end.history == history,
        end.offset >= position.offset, state.usage.chores.count < Self.choresMax
      else { return .needsLock }
      state.usage.reads &+= 1
      return .found(ReadBasis(snapshot: newest))
    }
  }

  /// The present data, if they are published anyway.
  package var newest: PublishedSnapshot? { state.withLock { $0.newest } }

  /// `Engine.leaderClockOffset`
  package var leaderClockOffset: Int64 { clockOffset.load(ordering: .relaxed) }

  /// False if MONITOR must show each command, or if another node evicts keys and must see each access.
  package var servesCommands: Bool { allowsCommands.load(ordering: .relaxed) }

  /// `SnapshotSource.countsAccesses`
  package var countsAccesses: Bool { wantsAccesses.load(ordering: .relaxed) }

  /// For reads that got their snapshot from a question.
  package func count(reads: Int) { state.withLock { $0.usage.reads &+= Int64(reads) } }

  package func count(hits found: Int64 = 0, misses missed: Int64 = 0) {
    if found > 0 { hits.wrappingAdd(found, ordering: .relaxed) }
    if missed > 0 { misses.wrappingAdd(missed, ordering: .relaxed) }
  }

  /// Runs `chore` under the lock soon. While too many are waiting, lookups send their readers to the lock.
  package func add(_ chore: @escaping Chore) { state.withLock { $0.usage.chores.append(chore) } }

  // MARK: the publisher

  func post(
    newest: PublishedSnapshot?, upTo end: PublishedSnapshot.Place?, _ confirmation: Confirmation,
    clockOffset offset: Int64
  ) {
    clockOffset.store(offset, ordering: .relaxed)
    state.withLock { state in
      state.newest = newest
      state.end = end
      state.confirmation = confirmation
    }
  }

  /// Returns whether a linearizable read has begun since the last call.
  func takeFreshRead() -> Bool { state.withLock { exchange(&$0.hasFreshRead, with: false) } }

  func endFollowerLease() {
    state.withLock { if case .readLease = $0.confirmation { $0.confirmation = .leader(freshAt: nil) } }
  }

  /// Carries out the side effects of reads. Returns whether there has been a read since the last call.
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
