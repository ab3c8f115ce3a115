import Foundation

// An instance answers each order of Benchmarks/Scripts/service.py with a line of JSON, an `Answer`.
//
//   < PATH                              the first line, without an answer: the file of the `Tally`
//   < workload                          does nothing; builds that would ignore the `Workload` answer with an error
//   < load                              stores the records
//   < MIX TASKS SECONDS LINEARIZABLE    runs a `Mix`; the last is 1 or 0, and a `Pace` may follow
//   < MIX/DECIDER TASKS …               the same, with the writes of this `Decider`
//   < audit                             checks that each write was applied once

struct Answer: Encodable {
  /// Includes the warm-up.
  var operations: Int = 0
  /// How many operations took so many microseconds, rounded up by less than 2 %.
  var all: [Int: Int] = [:], reads: [Int: Int] = [:], writes: [Int: Int] = [:], hottest: [Int: Int] = [:]
  /// The same by kind, and the number of batches, for a backfill.
  var gets: [Int: Int] = [:], updates: [Int: Int] = [:], batches: Int = 0
  var error: String?

  mutating func add(_ timings: TimedRun.Timings) {
    operations += timings.operationCount
    for time in timings.reads { reads[Self.bucket(of: time), default: 0] += 1 }
    for time in timings.writes { writes[Self.bucket(of: time), default: 0] += 1 }
    all = reads.merging(writes, uniquingKeysWith: +)
    for time in timings.hottestUpdates { hottest[Self.bucket(of: time), default: 0] += 1 }
  }

  static func bucket(of time: Duration) -> Int {
    let microseconds: Int = Int(time / .microseconds(1))
    return (microseconds | (1 << max(0, 57 - microseconds.leadingZeroBitCount) - 1)) + 1
  }
}

/// The ids from 1 to `count`, which is a multiple of the batch size.
func batches(upTo count: Int) -> [Range<Int>] {
  stride(from: 1, through: count, by: Workload.batchSize).map { $0..<$0 + Workload.batchSize }
}

func load<Store: TicketStore>(_ store: Store) async throws {
  try await store.beginLoading()
  for ids in batches(upTo: Mix.recordCount) {
    try await store.load(ids.map { Store.Item(id: $0, owner: Mix.owner(of: $0)) })
  }
  for ids in batches(upTo: Wallet.count) { try await store.load(ids.map { Wallet(id: $0) }) }
  try await store.finishLoading()
}

/// Returns the store for one task. The tasks of each order are numbered from 0.
typealias StoreProvider<Store> = @Sendable (_ task: UInt, CallStyle) -> Store

func answer<Store: TicketStore>(_ order: [Substring], tally: Tally, store: StoreProvider<Store>) async throws -> Answer
{
  func checked(task: UInt, style: CallStyle) -> CheckedStore<Store> {
    CheckedStore(store: store(task, style), tally: tally, isLinearizable: style.isLinearizable)
  }
  switch order {
  case ["workload"]: break
  case ["load"]: try await load(store(0, CallStyle()))
  case ["audit"]: try await checked(task: 0, style: CallStyle()).audit()
  default:
    guard let run = TimedRun(order, tally: tally), let mix = Mix(rawValue: run.name) else {
      throw Failure(reason: "the order is not valid")
    }
    return try await run.measure { task in
      let own: CheckedStore<Store> = checked(task: task, style: run.style)
      return { try await mix.call(on: own, using: &$0) }
    }
  }
  return Answer()
}

/// Answers the orders on standard input. Send an order only after the previous answer.
///
/// It is synchronous, so that an idle instance blocks no thread of the pool. Besides, valgrind crashes in an
/// asynchronous main.
///
/// - Parameter ownOrders: answers the orders that only this store knows, and returns nil for the others
func serve<Store: TicketStore>(
  store: @escaping StoreProvider<Store>,
  ownOrders: @escaping @Sendable ([Substring], Tally) async throws -> Answer? = { _, _ in nil }
) throws {
  guard let path: String = readLine() else { return }
  let tally: Tally = try Tally(path: path)
  while let order: [Substring] = readLine()?.split(separator: " ") {
    Task {
      let reply: Answer
      do {
        reply =
          if let own: Answer = try await ownOrders(order, tally) { own } else {
            try await answer(order, tally: tally, store: store)
          }
      } catch {
        reply = Answer(error: (error as? Failure)?.reason ?? "\(error)")
      }
      FileHandle.standardOutput.write(try JSONEncoder().encode(reply) + Data("\n".utf8))
    }
  }
}
