import Foundation
import TernNode
import Testing

@testable import Tern

/// A queue whose tasks get a thread only when the test says so. All calls update one key.
private final class Bench {
  var queue = CommitQueue(name: "test")

  func begin() -> CommitCall { queue.begin(CommitOptions(database: 0, limit: .seconds(5), durability: nil)) }

  func join() -> CommitCall {
    let call = begin()
    queue.submit(.joinKeyQueue("k"), of: call)
    return call
  }

  func start(_ call: CommitCall) -> Bool { queue.start(call) }

  /// Returns whether the call has got the line, and has appended a byte to the value.
  @discardableResult func run(_ call: CommitCall) -> Bool {
    guard start(call) else { return false }
    build(call)
    return true
  }

  func build(_ call: CommitCall) {
    let old: Bytes = (call.pendingValue ?? nil) ?? ""
    queue.submit(
      .send(KeyChange(key: "k", action: .set(Bytes(old.array + [1])), condition: .equal(old)).entry), of: call)
  }

  /// Sends an entry as a rehearsal does. Returns whether the call was allowed to run.
  @discardableResult func rehearse(_ call: CommitCall) -> Bool {
    guard start(call) else { return false }
    let value = Bytes((call.pendingWrites?.values["k"]?.bytes?.array ?? []) + [1])
    let entry = CommitEntry(.effects(value.array))
    entry.writes = PendingWrites()
    entry.writes?.replace("k", with: value)
    call.reads = ClosureReads(KeyTracker(), footprint: Footprint())
    call.chains = true
    queue.submit(.send(entry), of: call)
    return true
  }

  /// Closures after their first conflict.
  func closures(_ count: Int) -> [CommitCall] {
    let calls = (0..<count).map { _ in begin() }
    for call in calls { rehearse(call) }
    answer(.conflict("k", time: nil))
    return calls
  }

  /// The position in its chain of each closure that may leave.
  var readyClosures: [Int] { queue.ready.compactMap { $0.entry?.commands.count } }

  /// Returns the number of turns that are given back.
  @discardableResult func pass(_ milliseconds: Int) -> Int {
    (0..<milliseconds).reduce(0) { count, _ in
      // As on a busy node, which runs the queue before its timer.
      let due = queue.nextTime.map { min($0, queue.reservations.reviewTime) } ?? .max
      queue.now += 1
      guard due <= queue.now else { return count }
      queue.endPauses(logEnd: 0)
      return count + (queue.reviewReservations()?.batch.entries.count ?? 0)
    }
  }

  /// Returns the lengths of the values that were sent.
  @discardableResult func answer(_ verdict: Verdict, after event: () -> Void = {}) -> [Int] {
    let departures = queue.takeDepartures()
    event()
    for sent in departures { queue.receive(.verdicts(sent.batch.entries.map { _ in verdict }, nil), for: sent.flight) }
    queue.release(queue.takeCaughtUp { _ in true })
    return departures.flatMap(\.batch.entries).compactMap { $0.newValue??.count }
  }
}

@Suite struct LateTaskTests {
  private let bench = Bench()
  private let conflict = Verdict.conflict("k", time: nil)

  @Test func `prompt tasks are woken one at a time, and share a batch`() {
    let calls = (0..<5).map { _ in bench.join() }
    for call in calls {
      #expect(calls.filter(\.isWoken).count == 1 && bench.run(call))
      bench.pass(1)
    }
    #expect(bench.answer(.applied([])) == [1, 2, 3, 4, 5] && bench.queue.keyQueues.isEmpty)
  }

  @Test func `a task that does not run holds up neither earlier nor later updates`() {
    let (first, stuck, last) = (bench.join(), bench.join(), bench.join())
    bench.run(first)
    bench.pass(2)
    #expect(bench.answer(.applied([])) == [1])
    #expect(bench.run(last) && bench.answer(.applied([])) == [1])
    bench.pass(1000)
    #expect(bench.run(stuck) && bench.answer(.applied([])) == [1] && bench.queue.keyQueues.isEmpty)
  }

  @Test func `a chain of closures leaves without a task that does not run`() {
    let calls = bench.closures(4)
    #expect(bench.rehearse(calls[0]) && bench.rehearse(calls[1]))
    bench.pass(2)
    #expect(bench.readyClosures == [1, 2])
    bench.answer(.applied([]))
    #expect(bench.rehearse(calls[3]) && bench.readyClosures == [1])
  }

  @Test func `a chain of slow closures ends before its turn does`() {
    for call in bench.closures(10) where bench.start(call) {
      bench.pass(20)
      bench.rehearse(call)
    }
    #expect(bench.readyClosures == [1, 2, 3])
  }

  @Test func `a chain does not wait for the ids of one closure`() {
    let calls = bench.closures(3)
    #expect(bench.rehearse(calls[0]) && bench.start(calls[1]))
    bench.queue.submit(.send(CommitEntry(.ids([IDRequest(counter: "n", count: 1)]))), of: calls[1])
    #expect(bench.rehearse(calls[2]) && bench.readyClosures == [0, 1, 2])
  }

  @Test func `updates wait only once for a busy pool`() {
    let calls = (0..<600).map { _ in bench.join() }
    bench.pass(200)
    #expect(calls.allSatisfy { $0.isWoken } && calls.allSatisfy { bench.run($0) })
    let groups = (0..<11).map { _ in bench.answer(.applied([])) }
    #expect(Array(groups.joined()) == Array(1...600) && groups.allSatisfy { $0.count <= ContendedKeyQueue.groupMax })
  }

  @Test func `entries that build on a conflict are not sent`() {
    let calls = (0..<3).map { _ in bench.join() }
    bench.pass(10)
    #expect(bench.run(calls[0]) && bench.run(calls[1]) && bench.start(calls[2]))
    #expect(bench.answer(conflict) == [1])
    bench.build(calls[2])
    #expect(calls.allSatisfy { bench.run($0) } && bench.answer(.applied([])) == [1, 2, 3])
  }

  @Test func `a holder that has waited for the node loses the line if its task is late`() {
    let (holder, other) = (bench.join(), bench.join())
    #expect(bench.start(holder))
    bench.queue.submit(.lock, of: holder)
    bench.pass(3)
    #expect(bench.run(other))
  }

  @Test func `a task that arrives after its deadline sends nothing`() {
    let call = bench.join()
    bench.queue.now = 6000
    #expect(bench.start(call) && bench.queue.keyQueues.isEmpty)
    #expect(#expect(throws: TernError.self) { try call.check() }?.code == .unavailable)
  }

  @Test func `late tasks do not keep the node's lock from later ones`() {
    let calls = (0..<2000).map { _ in bench.begin() }
    for call in calls { bench.queue.submit(.lock, of: call) }
    bench.pass(150)
    #expect(calls.allSatisfy { $0.isWoken })
  }

  @Test func `a late task loses its turn, and moves to other threads for the next`() {
    let call = bench.join()
    call.task.canMove = true
    bench.run(call)
    bench.answer(conflict)
    var moves: Bool { call.task.shouldMove(wokenAt: call.times.resumed, now: bench.queue.now) }
    #expect(bench.pass(40) == 0 && !moves)
    #expect(bench.pass(160) == 1 && moves)
    #expect(bench.run(call))
    bench.answer(conflict)
    #expect(bench.start(call) && bench.pass(500) == 0, "a slow closure keeps its turn")
    bench.build(call)
    bench.answer(.applied([]))
    #expect(bench.pass(100) == 0 && bench.queue.nextTime == nil)
  }

  @Test func `a task that was overtaken once goes first next time`() {
    let (slow, quick, third) = (bench.join(), bench.join(), bench.join())
    bench.pass(5)
    #expect(bench.start(quick) && !bench.start(slow))
    bench.build(quick)
    bench.pass(5)
    #expect(!bench.start(third) && bench.run(slow))
  }

  @Test @MainActor func `a call that has moved to other threads stays on its actor`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    let (isLocked, mayUnlock) = (DispatchSemaphore(value: 0), DispatchSemaphore(value: 0))
    func block(until signal: DispatchSemaphore) { signal.wait() }
    Thread.detachNewThread {
      try? node.standalone().write { _ in
        isLocked.signal()
        mayUnlock.wait()
      }
    }
    block(until: isLocked)
    // Occupies the actor from the moment when the call waits for the lock, until it is late.
    Task {
      while !node.commands.commits.withQueue({ $0.hasLockWaiters }) { await Task.yield() }
      mayUnlock.signal()
      while !node.commands.commits.withQueue({ $0.hasRunningCalls }) { usleep(1000) }
      usleep(80_000)
    }
    let hasMoved = try await node.keyspace.with(timeLimit: .seconds(60)).transaction { _ in
      MainActor.preconditionIsolated()
      return withUnsafeCurrentTask { $0?.unownedTaskExecutor != nil }
    }
    MainActor.preconditionIsolated()
    #expect(hasMoved)
  }

  @Test(arguments: [false, true]) func `a call that ends before its verdict gives its turn back`(isCancelled: Bool) {
    let call = bench.join()
    bench.run(call)
    bench.answer(conflict) {
      if isCancelled { bench.queue.cancel(call) }
      bench.queue.now += isCancelled ? 10 : 5000
      _ = bench.queue.expire()
      bench.queue.end(call)
    }
    #expect(bench.pass(2) == 1 && bench.queue.isIdle)
  }
}
