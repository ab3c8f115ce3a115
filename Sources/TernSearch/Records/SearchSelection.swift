public import Tern
internal import TernEngine
internal import TernQueryLanguage

extension RecordCollection where Value: SearchableRecord {
  /// The records with the words of a text, by their BM25 scores. Nothing in the text is syntax. See
  /// ``SearchableRecord/search(_:in:matching:completesLastWord:typos:)``.
  public func search(
    _ text: String, in fields: [PartialKeyPath<Value>] = [], matching: WordMatching = .allWords, completesLastWord: Bool = false,
    typos: Int = 0
  ) -> SearchSelection<Value> {
    SearchSelection(
      collection: self, query: Value.search(text, in: fields, matching: matching, completesLastWord: completesLastWord, typos: typos))
  }

  /// The records that have a vector in this field, nearest first. See ``SearchableRecord/nearest(_:to:efRuntime:)``.
  public func nearest(_ field: KeyPath<Value, some SearchableVector>, to vector: [Float], efRuntime: Int? = nil) -> SearchSelection<Value> {
    SearchSelection(collection: self, query: Value.nearest(field, to: vector, efRuntime: efRuntime))
  }
}

/// A search of a collection. Nothing is read until `best` asks for the result.
///
/// After a millisecond, a search starts again on a snapshot, so that it delays nobody else. There it ends with `CancellationError` if its task
/// is cancelled. Like a `RecordSelection`, it never gets a partial answer.
public struct SearchSelection<Value: SearchableRecord>: Sendable {
  private static var lockedNanosecondsMax: Int64 { 1_000_000 }

  private enum Attempt: Sendable {
    case done(RankedSearch<Value>.Found)
    case building
    case long(Tern.Snapshot)
  }

  fileprivate let collection: RecordCollection<Value>
  /// The same for a closure or a snapshot.
  public let query: SearchQuery<Value>

  /// See ``SearchQuery/where(_:)``.
  public func `where`(_ condition: RecordCondition<Value>) -> SearchSelection {
    SearchSelection(collection: collection, query: query.where(condition))
  }

  /// See ``SearchQuery/skippingUnreadable()``.
  public func skippingUnreadable() -> SearchSelection { SearchSelection(collection: collection, query: query.skippingUnreadable()) }

  /// See ``SearchQuery/nearest(_:to:efRuntime:)``.
  public func nearest(_ field: KeyPath<Value, some SearchableVector>, to vector: [Float], efRuntime: Int? = nil) -> SearchSelection {
    SearchSelection(collection: collection, query: query.nearest(field, to: vector, efRuntime: efRuntime))
  }

  /// Up to `count` records of this instance's data, the best first. Equally good ones have the same order on every instance.
  ///
  /// - Parameter offset: the number of better ones to leave out.
  /// - Throws: as `RecordSelection.page`.
  public func best(_ count: Int, skipping offset: Int = 0) throws -> SearchHits<Value> {
    let (search, host): (RankedSearch<Value>, any RecordHost) = (try RankedSearch(query, count: count, offset: offset), try collection.host)
    return try collection.helpingToBuild { try Self.finish(search, try host.read { try Self.attempt(search, in: $0, host) }) }
  }

  /// Up to `count` records, as fresh as asked for.
  ///
  /// - Throws: as ``best(_:skipping:)``; `stale`.
  public func best(_ count: Int, skipping offset: Int = 0, _ consistency: ReadConsistency) async throws -> SearchHits<Value> {
    let (search, host): (RankedSearch<Value>, any RecordHost) = (try RankedSearch(query, count: count, offset: offset), try collection.host)
    while true {
      let attempt: Attempt = try await host.read(consistency) { try Self.attempt(search, in: $0, host) }
      if let hits: SearchHits<Value> = try Self.finish(search, attempt) { return hits }
      // Without asking the leader for each step.
      while try await host.readWhenUnlocked({ try !Self.build(search, in: $0) }) { _ = try await host.wait(for: nil, round: 0) }
    }
  }

  /// Returns whether the indexes are complete, after a step of their build if they are not.
  private static func build(_ search: RankedSearch<Value>, in db: borrowing Reader) throws -> Bool {
    if try search.indexes(in: db) != nil { return true }
    db.database.engine.derived.build(steps: 1)
    return false
  }

  private static func attempt(_ search: RankedSearch<Value>, in db: borrowing Reader, _ host: any RecordHost) throws -> Attempt {
    guard try build(search, in: db) else { return .building }
    let engine: Engine = db.database.engine
    let end: Int64 = host.takesSnapshots ? engine.monotonicNanoseconds() + lockedNanosecondsMax : .max
    let limit: WorkLimit = WorkLimit { engine.monotonicNanoseconds() &+ Int64($0) > end }
    do { return .done(try search.find(in: db, limit)) } catch {
      guard limit.isExceeded, let snapshot: Tern.Snapshot = host.snapshot(of: engine) else { throw error }
      return .long(snapshot)
    }
  }

  /// nil if another attempt is needed.
  private static func finish(_ search: RankedSearch<Value>, _ attempt: Attempt) throws -> SearchHits<Value>? {
    switch attempt {
    case .done(let found): return try search.hits(found)
    case .building: return nil
    case .long(let snapshot):
      let limit: WorkLimit = WorkLimit { _ in Task.isCancelled }
      do { return try search.hits(try snapshot.read { try search.find(in: $0, limit) }) } catch {
        throw limit.isExceeded ? CancellationError() : error
      }
    }
  }
}
