import Tern

/// The orders of Benchmarks/Scripts/backfill.py.
///
///     < calls TASKS PAUSE_MS SECONDS    gets and updates as in mix A; with 0 seconds, until the backfill has ended
///     < backfill TASKS PAUSE_MS         the same, while this instance changes an indexed field of every record
///     < export                          reads all records, and checks that the backfill has changed each one once
struct Backfill<Item: IndexedTicket>: Sendable {
  let tickets: TernRecords<Item>
  let store: CheckedStore<EmbeddedStore<Item>>

  /// nil for other orders.
  func answer(_ order: [Substring]) async throws -> Answer? {
    let numbers: [Int] = order.dropFirst().compactMap { UInt32($0).map(Int.init) }
    switch (order.first, numbers.count) {
    case ("calls", 3):
      return try await call(
        tasks: numbers[0], pause: .milliseconds(numbers[1]), until: numbers[2] > 0 ? .now + .seconds(numbers[2]) : nil)
    case ("backfill", 2):
      async let others: Answer = call(tasks: numbers[0], pause: .milliseconds(numbers[1]), until: nil)
      let batches: Int = try await backfill()
      var answer: Answer = try await others
      answer.batches = batches
      return answer
    case ("export", 0): return try await export()
    default: return nil
    }
  }

  /// Returns the number of batches.
  private func backfill() async throws -> Int {
    defer { store.tally.add(1, to: .backfills) }
    var batches: Int = 0
    try await tickets.updateInBatches(migration: "backfill", progress: { _ in batches += 1 }, { $0.opened += 1 })
    return batches
  }

  private func export() async throws -> Answer {
    var count: Int = 0
    for try await ticket in tickets.stream() {
      let changes: Int = ticket.opened - Item(id: ticket.id, owner: "").opened
      guard changes == 1 else { throw Failure(reason: "the backfill has changed ticket \(ticket.id) \(changes) times") }
      count += 1
    }
    guard count == Mix.recordCount else {
      throw Failure(reason: "the export has \(count) of \(Mix.recordCount) tickets")
    }
    return Answer(operations: count)
  }

  private func call(tasks: Int, pause: Duration, until end: ContinuousClock.Instant?) async throws -> Answer {
    try await withThrowingTaskGroup(of: Answer.self) { group in
      for _ in 0..<tasks { group.addTask { try await call(pause: pause, until: end) } }
      return try await group.reduce(into: Answer()) { sum, part in
        sum.gets.merge(part.gets, uniquingKeysWith: +)
        sum.updates.merge(part.updates, uniquingKeysWith: +)
      }
    }
  }

  /// Keeps only histograms, since a list of times would count towards the member's memory.
  private func call(pause: Duration, until end: ContinuousClock.Instant?) async throws -> Answer {
    var random = Mix.Generator()
    var answer = Answer()
    while end.map({ .now < $0 }) ?? (store.tally[.backfills] == 0) {
      let id: Int = Mix.id(using: &random)
      let sent: ContinuousClock.Instant = .now
      if Bool.random(using: &random) {
        try await store.get(id)
        answer.gets[Answer.bucket(of: .now - sent), default: 0] += 1
      } else {
        try await store.edit(id)
        answer.updates[Answer.bucket(of: .now - sent), default: 0] += 1
      }
      if pause > .zero { try await Task.sleep(for: pause) }
    }
    return answer
  }
}
