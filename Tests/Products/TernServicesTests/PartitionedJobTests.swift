import Synchronization
import Tern
import TernServices
import Testing
import VirtualClock

/// A queue with a part for each bucket, on a node.
@Suite struct PartitionedJobTests {
  private struct Delivery: PartitionedJob {
    static let queue = "deliveries"
    var item: String
    var partition: Partition { Partition(item) }
  }

  private struct FormerDelivery: Job {
    static let queue = "deliveries"
    var item: String
  }

  private struct Limited: PartitionedJob {
    static let limit = 1
    var partition: Partition { Partition(1) }
  }

  private let clock = VirtualClock()

  @Test func `a worker keeps to its concurrency, lets no partition starve, and leaves no key of its own`() async throws
  {
    let node = try clock.startNode()
    defer { node.stop() }
    let queue = Services(node.keyspace).jobs(Delivery.self)
    for _ in 0..<60 { try await queue.enqueue(Delivery(item: "busy")) }
    for number in 0..<9 { try await queue.enqueue(Delivery(item: "item \(number)")) }
    try await Services(node.keyspace).jobs(FormerDelivery.self).enqueue(FormerDelivery(item: "former"))
    let state = Mutex((running: 0, most: 0, done: [String]()))
    let worker = queue.worker(concurrency: 3) { [clock] delivery, _ in
      state.withLock {
        $0.running += 1
        $0.most = max($0.most, $0.running)
      }
      try await clock.sleep(for: .milliseconds(30))
      state.withLock {
        $0.running -= 1
        $0.done.append(delivery.item)
      }
    }
    let run = Task { try await worker.run() }
    try await clock.wait(for: "all are done") { state.withLock { $0.done.count == 70 } }
    #expect(state.withLock { $0.most == 3 && $0.done.suffix(30).allSatisfy { $0 == "busy" } })
    try await clock.wait(for: "it has left all parts") { try node.standalone().keys(pattern: "*:workers:*").isEmpty }
    run.cancel()
    try await run.value
  }

  @Test func `the job of a dead worker is found in a part that has no other`() async throws {
    let node = try clock.startNode()
    defer { node.stop() }
    let services = Services(node.keyspace)
    let queue = services.jobs(Delivery.self)
    let id = try await queue.enqueue(Delivery(item: "pen"))
    var request = SyncJobs(queue: "{~84}deliveries", worker: "dead", lease: 1000)
    (request.joins, request.wanted) = (true, 1)
    #expect(try await services.run(request).jobs.map(\.id) == [id])
    #expect(try await queue.state(of: id) == .running(progress: nil))
    let run = Task { try await queue.worker { _, job in throw PermanentFailure("attempt \(job.attempt)") }.run() }
    try await clock.wait(for: "it was run again") { try await queue.deadLetters().map(\.error) == ["attempt 2"] }
    run.cancel()
    try await run.value
    #expect(try await queue.revive(id))
    #expect(try await queue.counts() == JobCounts(waiting: 1))
    await #expect { try await services.jobs(Limited.self).enqueue(Limited()) } throws: {
      ($0 as? TernError)?.code == .configuration
    }
  }
}
