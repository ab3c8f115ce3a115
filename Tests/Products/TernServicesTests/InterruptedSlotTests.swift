import Foundation
import Tern
import TernServices
import Testing
import VirtualClock

/// One instance runs two recurring tasks, one with each guarantee. It is interrupted in their first slots, and another
/// instance continues.
@Suite struct InterruptedSlotTests {
  private final class Tasks: Sendable {
    private static let guarantees: [String: JobRetries] = [
      "least": JobRetries(attempts: 3, first: .milliseconds(1)), "most": .atMostOnce,
    ]
    private let starts: Shared<[String: [Date]]> = Shared([:])
    private let clock: VirtualClock
    private let firstRun: @Sendable () async throws -> Void

    init(_ clock: VirtualClock, firstRun: (@Sendable () async throws -> Void)? = nil) {
      self.clock = clock
      self.firstRun = firstRun ?? { try await clock.sleep(for: .seconds(60)) }
    }

    func run(on services: Services) -> Task<Void, Never> {
      Task {
        await withTaskGroup { group in
          for (name, retries) in Self.guarantees {
            let task: RecurringTask = services.recurring(
              name, .every(.milliseconds(200)), retries: retries, lease: .seconds(1)
            ) {
              slot, _ in
              if self.noteStart(name, slot) == 1 { try await self.firstRun() }
            }
            group.addTask { try? await task.run() }
          }
        }
      }
    }

    private func noteStart(_ name: String, _ slot: Date) -> Int {
      starts.change { starts in
        starts[name, default: []].append(slot)
        return starts[name, default: []].count
      }
    }

    func waitForSlots(_ count: Int) async throws {
      try await clock.wait(for: "slot \(count)") {
        Self.guarantees.keys.allSatisfy { Set(starts.value[$0] ?? []).count >= count }
      }
    }

    func expectGuarantees(continuingOn services: Services) async throws {
      let running: Task<Void, Never> = run(on: services)
      defer { running.cancel() }
      try await waitForSlots(2)
      #expect(starts.value.mapValues { slots in slots.count { $0 == slots.first } } == ["least": 2, "most": 1])
      #expect(try await services.run(CountJobs(queue: "schedule:least")).dead == 0)
      #expect(try await services.run(CountJobs(queue: "schedule:most")).dead == 1)
      running.cancel()
      await running.value
    }
  }

  /// The worker cannot report anything once its node has stopped, so to the others it has crashed.
  @Test(arguments: [false, true])
  func `the slot of a lost instance starts again, unless it may start at most once`(isLeader: Bool) async throws {
    let trio: VirtualTrio = try await VirtualTrio()
    let lost: Int = (try await trio.leader() + (isLeader ? 0 : 1)) % 3
    let everyone: [Services] = trio.all.map { Services($0.keyspace) }
    let tasks: Tasks = Tasks(trio.clock)
    let running: Task<Void, Never> = tasks.run(on: everyone[lost])
    try await tasks.waitForSlots(1)
    await trio.stop(lost)
    running.cancel()
    // The slots are suspects, and wait until the cluster can lose an instance again.
    try await trio.start(lost)
    _ = Services(try #require(trio[lost]).keyspace)
    try await tasks.expectGuarantees(continuingOn: everyone[(lost + 1) % 3])
    await running.value
    await trio.stopAll()
  }

  @Test func `a slot that a shutdown cancels starts again, unless it may start at most once`() async throws {
    let clock: VirtualClock = VirtualClock()
    let node: Node = try clock.startNode()
    defer { node.stop() }
    let tasks: Tasks = Tasks(clock)
    let running: Task<Void, Never> = tasks.run(on: Services(node.keyspace))
    try await tasks.waitForSlots(1)
    running.cancel()
    await running.value
    try await tasks.expectGuarantees(continuingOn: Services(node.keyspace))
  }

  @Test func `a slot that throws starts again, unless it may start at most once`() async throws {
    let clock: VirtualClock = VirtualClock()
    let node: Node = try clock.startNode()
    defer { node.stop() }
    try await Tasks(clock) { throw TernError(.other, "no paper") }.expectGuarantees(
      continuingOn: Services(node.keyspace))
  }

  @Test func `earlier releases and this one read each other's rules`() throws {
    let earlier: [UInt8] = Array(#"{"attempts":10,"first":1000,"longest":3600000}"#.utf8)
    #expect(try JSONValueCoder().encode(JobRetries()) == earlier)
    #expect(try JSONValueCoder().decode(JobRetries.self, from: earlier) == JobRetries())
  }
}
