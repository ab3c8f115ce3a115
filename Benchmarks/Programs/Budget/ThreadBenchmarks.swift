import Dispatch
import Foundation
import Synchronization
import Tern
import TernMicro

/// Gets and sets of 32 bytes from several threads. The numbers of threads take turns in short rounds, so that other
/// load affects all alike.
enum ThreadBenchmarks {
  private static let rounds: Int = 15
  private static let operations: Int = 1_200_000

  static func run() throws {
    let running = try RunningNode(NodeBenchmarks.keys, [], NodeBenchmarks.value)
    print(
      """
      | operations | one thread, ns | two threads / one | eight threads / one | p99.99 of two, µs | of eight |\n\
      |---|---|---|---|---|---|
      """
    )
    let mixes: [(name: String, period: Int)] = [
      ("only gets", .max), ("1 set in 1000", 1000), ("1 in 100", 100), ("1 in 30", 30), ("1 in 10", 10), ("1 in 2", 2),
      ("only sets", 1),
    ]
    for (name, period) in mixes {
      let times: [[Double]] = (0..<rounds).map { _ in [1, 2, 8].map { nanoseconds(running.data, threads: $0, period) } }
      let columns: [String] =
        [spread(times.map { $0[0] }, "%.0f")] + [1, 2].map { i in spread(times.map { $0[0] / $0[i] }, "%.2f") }
      let tails: [String] = [2, 8].map { threads in
        spread((0..<5).map { _ in tail(running.data, threads: threads, period) }, "%.0f")
      }
      print("| \(name) | \((columns + tails).joined(separator: " | ")) |")
    }
  }

  /// Compares a closure with its two operations alone.
  static func compareClosure() {
    let names: [String] = ["set of 32 bytes", "increment", "transaction of a set and an increment"]
    let runs: [MicroRun] = names.compactMap { name in NodeBenchmarks.all.first { $0.name == "node: " + name }?.prepare()
    }
    let ratios: [Double] = (0..<rounds).map { _ in
      var times: [Double] = [0, 0, 0]
      for turn in 0..<300 {
        let began: Int = threadNanoseconds()
        guard runs[turn % 3].run() != 0 else { fail("'\(names[turn % 3])' did nothing") }
        times[turn % 3] += Double(threadNanoseconds() - began)
      }
      return times[2] / (times[0] + times[1])
    }
    print(
      "\nA `write` closure with a set and an increment takes \(spread(ratios, "%.2f")) times as long as the two alone.")
  }

  /// Compares pages on two threads with those on one, while a task updates a record each millisecond.
  static func comparePages() {
    let leader = LoneLeader()
    let writer: Task<Void, any Error> = Task.detached { [tickets = leader.tickets] in
      while true {
        try await tickets.update(.random(in: LoneLeader.ids)) { $0.edits += 1 }
        try await Task.sleep(for: .milliseconds(1))
      }
    }
    defer { withExtendedLifetime(leader) { writer.cancel() } }
    let tickets: TernRecords<Ticket> = leader.tickets.with(consistency: .local)
    func time(threads: Int) -> Duration {
      ContinuousClock().measure {
        run(threads: threads) { _ = CallingThread.run { try await readPages(20_000 / threads, of: tickets) } }
      }
    }
    let ratios: [Double] = (0..<rounds).map { _ in time(threads: 1) / time(threads: 2) }
    print(
      """
      \nBeside a writer, two threads of a quorum's leader read \(spread(ratios, "%.2f")) times as many pages of \
      ten as one.
      """
    )
  }

  /// Returns `count`.
  private static func readPages(_ count: Int, of tickets: TernRecords<Ticket>) async throws -> Int {
    for _ in 0..<count {
      let newest: TernSelection<Ticket> = tickets.where(\.owner == "user-7").order(by: \.opened, .descending)
      if try await newest.page(10).count != 10 { fail("a page is incomplete") }
    }
    return count
  }

  /// The elapsed time for each operation of all threads together.
  ///
  /// - Parameter period: every so many operations, one is a set
  private static func nanoseconds(_ data: StandaloneKeyspace, threads: Int, _ period: Int) -> Double {
    let began: DispatchTime = .now()
    run(threads: threads) { work(data, count: operations / threads, period) {} }
    return Double(DispatchTime.now().uptimeNanoseconds - began.uptimeNanoseconds) / Double(operations)
  }

  /// The microseconds that one operation in 10 000 exceeds. It has runs of its own, since reading the clock takes as
  /// long as a get.
  private static func tail(_ data: StandaloneKeyspace, threads: Int, _ period: Int) -> Double {
    let slow: Mutex<[UInt64]> = Mutex([])
    run(threads: threads) {
      var own: [UInt64] = []
      var last: UInt64?
      work(data, count: operations / threads, period) {
        let now: UInt64 = DispatchTime.now().uptimeNanoseconds
        if let last, now - last > 1000 { own.append(now - last) }
        last = now
      }
      slow.withLock { $0 += own }
    }
    return Double(slow.withLock { $0.sorted(by: >).dropFirst(operations / 10_000).first } ?? 1000) / 1000
  }

  private static func run(threads: Int, _ body: @escaping @Sendable () -> Void) {
    let group: DispatchGroup = DispatchGroup()
    for _ in 0..<threads {
      group.enter()
      Thread.detachNewThread {
        body()
        group.leave()
      }
    }
    group.wait()
  }

  @inline(__always)
  private static func work(_ data: StandaloneKeyspace, count: Int, _ period: Int, afterEach: () -> Void) {
    // Its own copies, since threads that share an array also share its reference count.
    let keys: [[UInt8]] = NodeBenchmarks.keys.map { $0.map(\.self) }
    let value: [UInt8] = NodeBenchmarks.value.map(\.self)
    var untilSet: Int = period
    do throws(TernError) {
      for _ in 0..<count / keys.count {
        for key in keys {
          untilSet -= 1
          if untilSet == 0 {
            try data.set(key, value)
            untilSet = period
          } else if try data.withBytes(at: key, \.count) != value.count {
            fail("a get has not found its value")
          }
          afterEach()
        }
      }
    } catch {
      fail("\(error)")
    }
  }

  /// The median, the least and the greatest.
  private static func spread(_ values: [Double], _ format: String) -> String {
    let sorted: [Double] = values.sorted()
    return String(
      format: "\(format) (\(format)-\(format))", sorted[sorted.count / 2], sorted[0], sorted[sorted.count - 1])
  }
}
