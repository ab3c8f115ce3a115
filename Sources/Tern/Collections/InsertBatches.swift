internal import Synchronization
internal import TernEngine

/// Lets concurrent inserts into one collection share a request for their ids, and a transaction.
///
/// A batch only reports the records that it has written. Each of the others is then inserted alone, and so gets its own result or error.
final class InsertBatches: Sendable {
  /// Throws if the collection's unique indexes do not allow a record.
  typealias Check = @Sendable (PutRecord, _ id: [UInt8], borrowing Writer) throws -> Void

  struct Insert: Sendable {
    let put: PutRecord
    /// As in index entries.
    let id: [UInt8]
    let newID: NewID?
  }

  private enum Outcome: Sendable {
    case written(ConsistencyToken?)
    case skipped
  }

  /// Fewer concurrent inserts gain nothing.
  private static let concurrentMin: Int = 5
  /// With these, a batch holds the lock for less than a millisecond.
  private static let countMax: Int = 32
  private static let recordBytesMax: Int = 4096

  private let underWay: Atomic<Int> = Atomic(0)
  private let ids: Batcher<Void, Int> = Batcher(countMax: 256, lateCancellation: CancellationError())
  private let inserts: Batcher<Insert, Outcome> = Batcher(
    countMax: InsertBatches.countMax, lateCancellation: TernError(.outcomeUnknown, "the task was cancelled after its insert was sent"))

  /// `end` must follow.
  func begin() { underWay.wrappingAdd(1, ordering: .relaxed) }
  func end() { underWay.wrappingSubtract(1, ordering: .relaxed) }

  private var isBusy: Bool { underWay.load(ordering: .relaxed) >= Self.concurrentMin }

  /// As `NewID.take`.
  nonisolated(nonsending) func takeID(from counter: Bytes, step: Int, on leader: any KeyspaceLeading) async throws -> NewID {
    guard step == 1, isBusy else { return try await NewID.take(from: counter, step: step, on: leader) }
    let number: Int = try await ids.answer(to: ()) { requests in
      let last: Int = try await NewID.take(from: counter, step: requests.count, on: leader).number
      return requests.indices.reversed().map { last &- $0 }
    }
    return NewID(counter: counter, number: number)
  }

  /// Returns false if nothing was applied, and the caller must insert the record itself.
  nonisolated(nonsending) func commit(_ insert: Insert, on leader: any KeyspaceLeading, _ check: @escaping Check) async throws -> Bool {
    guard isBusy, insert.put.value.count <= Self.recordBytesMax, let host: any TransactionHost = leader as? any TransactionHost,
      case .written(let token) = try await inserts.answer(to: insert, { try await Self.commit($0, on: host, check) })
    else { return false }
    if let token { WriteTokens.current?.note(token) }
    return true
  }

  private static func commit(_ batch: [Insert], on host: any TransactionHost, _ check: Check) async throws -> [Outcome] {
    let lastID: NewID? = batch.compactMap(\.newID).max { $0.number < $1.number }
    do {
      let (areWritten, token): ([Bool], ConsistencyToken?) = try await ConsistencyToken.ofWrites {
        try await TransactionRun.perform(on: host, at: CallSite(#fileID, #line), using: lastID, checksSlots: false) { db in
          var areWritten: [Bool] = []
          for insert in batch { areWritten.append(try (try? check(insert.put, insert.id, db)) != nil && db.run(insert.put.plain)) }
          return areWritten
        }
      }
      return areWritten.map { $0 ? .written(token) : .skipped }
    } catch let error as TernError where !error.isOutcomeUnknown && error.code != .unavailable && error.code != .conflict {
      // The error may be due to one of them. The other codes say that the time is over.
      return batch.map { _ in .skipped }
    }
  }
}
