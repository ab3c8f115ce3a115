internal import TernEngine

/// Hands out the ids of records and jobs during one leadership, in ascending order and without waiting for a commit.
///
/// A counter's key holds the highest id that may have been handed out. While ids are in demand, the leader raises it by a whole range, and
/// counts in memory. If anyone else changes the key, the rest of the range is skipped.
///
/// A failover can undo a reservation, so granted ids are only valid in their term. The leader accepts any other id if it is above all
/// that it has handed out.
final class Sequences {
  private struct Demand {
    var since: Int64
    var count: Int = 0
  }

  /// The first range needs that many requests in this time, so at a low rate a failover leaves no gap. Each range that is used up within
  /// this time doubles the next.
  private static let demandMilliseconds: Int64 = 100
  private static let rangeSizes: ClosedRange<Int> = 16...1024

  let ranges: IDRanges
  private var demands: [Bytes: Demand] = [:]

  init(term: Int) { ranges = IDRanges(term: term) }

  var term: Int { ranges.term }

  /// Sets the last id that was handed out to the result of `next`, unless that is lower. Returns the result.
  ///
  /// - Parameter spare: the size of a new range. The transaction must not be undone if there is one
  @discardableResult
  func advance(_ counter: Bytes, spare: Int = 0, in db: borrowing Writer, to next: (_ last: Int) -> Int?) throws(TernError) -> Int {
    let stored: Int = try db.counter(counter)
    let hasRanges: Bool = db.database.index == 0
    guard let id: Int = hasRanges ? ranges.advance(counter, stored: stored, to: next) : next(stored) else { throw .noMoreIDs(counter) }
    guard id > stored else { return id }
    let end: Int = hasRanges ? id.adding(spare) ?? id : id
    try db.setCounter(counter, from: stored, to: end)
    if end > id { ranges.add(counter, after: id, upTo: end) }
    return id
  }

  private func stored(_ counter: Bytes, in db: borrowing Writer) -> Int? {
    if case .integer(let value)? = db.database.peek(counter)?.string { Int(value) } else { nil }
  }

  /// Returns the last of the ids.
  func grant(_ request: IDRequest, reserves: Bool, in db: borrowing Writer) throws(TernError) -> Int {
    if request.count == 1, db.database.index == 0, let id: IDUse = ranges.take(from: request.counter),
      ranges.isIntact(id, stored: stored(request.counter, in: db))
    {
      return id.last
    }
    let spare: Int = reserves ? rangeSize(for: request.counter, now: db.unixMilliseconds) : 0
    // The optimizer of Swift 6.3 crashes if the closure captures `request`.
    let count: Int = max(1, request.count)
    return try advance(request.counter, spare: spare, in: db) { $0.adding(count) }
  }

  private func rangeSize(for counter: Bytes, now: Int64) -> Int {
    var demand: Demand = demands[counter] ?? Demand(since: now)
    if abs(now - demand.since) > Self.demandMilliseconds { demand = Demand(since: now) }
    demand =
      demand.count < Self.rangeSizes.lowerBound
      ? Demand(since: demand.since, count: demand.count + 1) : Demand(since: now, count: min(2 * demand.count, Self.rangeSizes.upperBound))
    demands[counter] = demand
    return demand.count < Self.rangeSizes.lowerBound ? 0 : demand.count
  }

  /// An entry with these ids was applied. A counter that holds no number stays as it is.
  func keep(_ use: IDUse, in db: borrowing Writer) {
    // `accepts` has just confirmed such an id. Any other may be from before the counter was lowered, as by FLUSHALL.
    if use.breaks != nil, use.granted?.term == term { return }
    _ = try? advance(use.counter, in: db) { [last = use.last] _ in last }
  }

  /// Whether nobody else can have got these ids.
  func accepts(_ use: IDUse, in db: borrowing Writer) throws(TernError) -> Bool {
    if use.breaks != nil, use.granted?.term == term {
      return ranges.isIntact(use, stored: stored(use.counter, in: db)) || ShortcutPlants.has(.trustsReservedIDs)
    }
    let foreign: Int? = use.granted.flatMap { $0.term == term ? nil : $0.id }
    guard let first: Int = foreign ?? use.guessed, !TransactionPlants.has(.trustsIDs) else { return true }
    return try advance(use.counter, in: db) { $0 } < first
  }
}

extension Int {
  /// nil after an overflow.
  package func adding(_ other: Int) -> Int? {
    let (sum, overflows): (Int, Bool) = addingReportingOverflow(other)
    return overflows ? nil : sum
  }
}

extension TernError {
  static func noMoreIDs(_ counter: Bytes) -> TernError { TernError(.notAnInteger, "the counter '\(counter)' has no more ids") }
}
