import Synchronization
import Tern
import Testing
import VirtualClock

private struct Tally: Sendable {
  var acknowledged = 0
  var unknown = 0
  var refused = 0
  var isOver = false
  var surprises: [String] = []
}

private final class SharedTally: Sendable {
  private let tally = Mutex(Tally())
  func withLock<R: Sendable>(_ body: @Sendable (inout Tally) -> R) -> R { tally.withLock { body(&$0) } }
}

@Suite struct RollingRestartTests {
  @Test func `clients keep counting on all members during a rolling restart, and no acknowledged write is lost`()
    async throws
  {
    let trio = try await VirtualTrio()
    _ = try await trio.leader()
    let tally = SharedTally()
    try await withThrowingTaskGroup(of: Void.self) { group in
      for task in 0..<3 {
        group.addTask {
          var i = task
          while !tally.withLock({ $0.isOver }) {
            i += 1
            try await trio.clock.sleep(for: .milliseconds(10))
            guard let node = trio[i % 3] else { continue }
            do {
              let (sum, token) = try await withToken { try await node.keyspace.incr("n") }
              tally.withLock { $0.acknowledged += 1 }
              // A client sees its own write on the next node, unless that node ends in the meantime.
              if i.isMultiple(of: 16), let other = trio[(i + 1) % 3] {
                let seen = try? await other.keyspace.with(consistency: .after(token)).read {
                  try $0.get("n", as: Int.self) ?? 0
                }
                if let seen, seen < sum { tally.withLock { $0.surprises.append("\(seen) behind \(sum)") } }
              }
            } catch let error as TernError where error.isOutcomeUnknown {
              tally.withLock { $0.unknown += 1 }
            } catch let error as TernError {
              tally.withLock { tally in
                tally.refused += 1
                if error.code != .notRunning, error.code != .unavailable {
                  tally.surprises.append("\(error.code.rawValue): \(error)")
                }
              }
            }
          }
        }
      }
      group.addTask {
        defer { tally.withLock { $0.isOver = true } }
        for n in 0..<3 {
          try await trio.clock.sleep(for: .milliseconds(500))
          let before = tally.withLock { $0.acknowledged }
          await trio.stop(n)
          try await trio.clock.wait(for: "writes without member \(n)", within: .seconds(30)) {
            tally.withLock { $0.acknowledged } > before + 20
          }
          try await trio.start(n)
          _ = try await trio.leader()
        }
      }
      try await group.waitForAll()
    }
    let result = tally.withLock { $0 }
    #expect(result.surprises.isEmpty && result.acknowledged > 60)
    for node in trio.all {
      let sum = try await node.keyspace.read { db in try db.get("n", as: Int.self) ?? 0 }
      #expect(sum >= result.acknowledged && sum <= result.acknowledged + result.unknown, "\(result)")
      let recent = try await node.keyspace.with(consistency: .atMost(behind: .zero)).read { db in
        try db.get("n", as: Int.self) ?? 0
      }
      #expect(recent == sum)
    }
    await trio.stopAll()
  }
}
