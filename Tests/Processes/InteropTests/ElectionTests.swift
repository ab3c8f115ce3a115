import Foundation
import SampleSupport
import Synchronization
import Tern
import TestSupport
import Testing

/// The Swift API during elections. A busy machine may have more elections than a test requests.
@Suite(.long, .serialized, .timeLimit(.minutes(15))) struct ElectionTests {
  /// The key of a list that only grows.
  private static let key = "values"

  /// The changes that a feed has delivered.
  private final class Seen: Sendable {
    struct State: Sendable {
      var values: [String] = []
      /// Results that no feed may deliver or throw.
      var strange: [String] = []
      /// Feeds that were opened.
      var opened = 0
      /// Consecutive refusals, by node: it adopted another history by a full sync, and its log does not contain the
      /// position.
      var refusals: [Int: Int] = [:]
    }
    let state = Mutex(State())
    var values: [String] { state.withLock { $0.values } }
    /// Neither node of this process has the position any more.
    var isLost: Bool { state.withLock { $0.refusals.values.count { $0 > 5 } == 2 } }
  }

  private static func value(of change: Change) -> String { change.arguments.last.map { "\($0)" } ?? "" }

  private func push(_ value: String, through node: Tern.Node, _ outcomes: WriteOutcomes) async -> Bool {
    await outcomes.note(value) {
      try await node.keyspace.with(timeLimit: .seconds(20)).rpush(Self.key, elements: [value])
    }
  }

  /// Pushes until something is acknowledged, which it returns.
  private func pushSurely(_ name: String, _ trio: NodeTrio, _ outcomes: WriteOutcomes) async throws -> String {
    let end = ContinuousClock.now + .seconds(60)
    var attempt = 0
    while ContinuousClock.now < end {
      attempt += 1
      let value = "\(name)-\(attempt)"
      if let node = trio.all.first, await push(value, through: node, outcomes) { return value }
      try await Task.sleep(for: .milliseconds(50))
    }
    throw TestFailure("nothing was acknowledged within a minute: \(outcomes.all)")
  }

  /// All of the list, as the leader has it.
  private func list(_ trio: NodeTrio) async throws -> [String] {
    let node = try #require(trio.all.first)
    return try await node.keyspace.with(timeLimit: .seconds(60)).lrange(Self.key, start: 0, stop: -1).map { "\($0)" }
  }

  /// Compares the outcomes that writers saw with the data.
  private func expectKept(_ told: WriteOutcomes.Told, _ list: [String]) {
    let held = Set(list)
    #expect(
      list.count == held.count,
      "there twice: \(Dictionary(grouping: list) { $0 }.filter { $1.count > 1 }.keys.sorted())")
    #expect(
      told.acknowledged.subtracting(held).isEmpty,
      "acknowledged, and lost: \(told.acknowledged.subtracting(held).sorted())")
    let applied = told.refused.union(told.cancelled).intersection(held)
    #expect(applied.isEmpty, "said not to be applied, and there: \(applied.sorted())")
    #expect(told.strange.isEmpty)
  }

  // MARK: a change feed

  /// A feed that resumes on changing nodes.
  private final class Following: Sendable {
    let seen = Seen()
    /// The value just before the first that it delivers.
    let start: String
    private let task: Task<Void, Never>

    init(_ trio: NodeTrio, from position: ChangePosition, behind value: String) {
      start = value
      task = Task { [seen] in await Self.follow(trio, from: position, seen) }
    }

    deinit { task.cancel() }

    func end() async {
      task.cancel()
      await task.value
    }

    private static func follow(_ trio: NodeTrio, from start: ChangePosition, _ seen: Seen) async {
      var position = start
      var n = 0
      while !Task.isCancelled {
        n = (n + 1) % 3
        guard let node = trio[n] else {
          try? await Task.sleep(for: .milliseconds(5))
          continue
        }
        do {
          let changes = try await node.keyspace.with(consistency: .local).changes(matching: key, from: position)
          var count = 0
          seen.state.withLock { $0.opened += 1 }
          for try await change in changes {
            position = change.position
            let value = value(of: change)
            seen.state.withLock { state in
              state.refusals = [:]
              state.values.append(value)
              if change.command != "RPUSH" { state.strange.append(change.command) }
            }
            count += 1
            if count == 10 { break }
          }
        } catch let error as TernError {
          seen.state.withLock { state in
            switch error.code {
            // The node is stopping or loading, or there was no leader for too long.
            case .notRunning, .loading, .stale: break
            case .tooOld: state.refusals[n, default: 0] += 1
            default: state.strange.append("\(error)")
            }
          }
          try? await Task.sleep(for: .milliseconds(20))
        } catch {
          if !(error is CancellationError) { seen.state.withLock { $0.strange.append("\(error)") } }
        }
      }
    }
  }

  private func begin(_ trio: NodeTrio, _ outcomes: WriteOutcomes) async throws -> Following {
    for round in 0..<20 {
      guard let node = trio.all.first else { continue }
      do {
        let changes = try await node.keyspace.with(consistency: .local).changes(matching: Self.key)
        let value = try await pushSurely("begin-\(round)-\(outcomes.all.acknowledged.count)", trio, outcomes)
        for try await change in changes where Self.value(of: change) == value {
          return Following(trio, from: change.position, behind: value)
        }
      } catch let error as TernError where error.code == .tooOld {
        // It became a follower, and had to start again.
      }
    }
    throw TestFailure("no feed tells of what was just written")
  }

  @Test
  func `a change feed delivers every change once, after kill -9 of the leader, after a handover, and on another node`()
    async throws
  {
    let trio = try await NodeTrio(isFirstKillable: true)
    _ = try await trio.leader()
    let outcomes = WriteOutcomes()
    var all = [try await begin(trio, outcomes)]
    var following: Following { all[all.count - 1] }
    let writers = (0..<2).map { writer in
      Task {
        var i = writer
        while !Task.isCancelled {
          i += 1
          if let node = trio[1 + i % 2] ?? trio.all.first {
            let value = "w\(writer)-\(i)"
            // In a separate task, which is not cancelled.
            await Task { _ = await push(value, through: node, outcomes) }.value
          }
          try? await Task.sleep(for: .milliseconds(3))
        }
      }
    }
    defer { for task in writers { task.cancel() } }

    var kills = 0
    var handovers = 0
    for _ in 0..<12 where kills == 0 || handovers == 0 {
      let leader = try await trio.leader()
      if leader == 0 { try await trio.killFirst() } else { try await trio.stop(leader) }
      let (written, told) = (outcomes.all.acknowledged.count, following.seen.values.count)
      _ = try await waitUntil("writes without member \(leader)", within: .seconds(60)) { () -> Attempt<Bool> in
        let count = outcomes.all.acknowledged.count - written
        return count > 20
          ? .done(true) : .missing("\(count) writes; the first member's log ends with \(trio.log.suffix(3000))")
      }
      // The one node that was left may have had to take over the leader's history by a full sync: then this one has the
      // place.
      try await trio.start(leader)
      let seen = following.seen
      let goesOn = try await waitUntil("changes behind the end of member \(leader)", within: .seconds(60)) {
        () -> Attempt<Bool> in
        if seen.isLost { return .done(false) }
        let count = seen.values.count - told
        return count > 20 ? .done(true) : .missing("\(count) changes; \(seen.state.withLock { $0.strange })")
      }
      if goesOn {
        if leader == 0 { kills += 1 } else { handovers += 1 }
      } else {
        // There were elections enough for both nodes of this process to be synced in full: `tooOld` is right. Once
        // more.
        await following.end()
        all.append(try await begin(trio, outcomes))
      }
    }
    #expect(kills > 0 && handovers > 0)

    for task in writers { task.cancel() }
    for task in writers { await task.value }
    let last = try await pushSurely("end", trio, outcomes)
    let seen = following.seen
    _ = try await waitUntil("the last change", within: .seconds(60)) { () -> Attempt<Bool> in
      let state = seen.state.withLock { $0 }
      return state.values.contains(last)
        ? .done(true)
        : .missing("\(state.values.count) changes, and not '\(last)'; refusals \(state.refusals); \(state.strange)")
    }
    await following.end()
    let list = try await list(trio)
    expectKept(outcomes.all, list)
    for following in all {
      let values = following.seen.values
      let wanted = list.drop { $0 != following.start }.dropFirst().prefix(values.count)
      let differences = zip(values, wanted).enumerated().filter { $1.0 != $1.1 }.prefix(3).map {
        "\($0): \($1.0) for \($1.1)"
      }
      #expect(
        values.count == wanted.count && differences.isEmpty,
        "\(values.count) changes of \(wanted.count): \(differences)")
      #expect(following.seen.state.withLock { $0.strange }.isEmpty)
    }
    // Everything before that value in the list must have been delivered, and that includes all acknowledged values.
    #expect(seen.values.contains(last))
    #expect(seen.state.withLock { $0.opened } > 3)
    try await trio.end()
  }

  // MARK: a cancelled task

  /// Holds a node's lock until it is released.
  private final class Hold: Sendable {
    private let gate = DispatchSemaphore(value: 0)

    init(_ node: Tern.Node) async throws {
      let gate = self.gate
      try await withCheckedThrowingContinuation { (continuation: CheckedContinuation<Void, any Error>) in
        Thread {
          var isHeld = false
          do {
            try node.peek { _ in
              isHeld = true
              continuation.resume()
              gate.wait()
            }
          } catch {
            if !isHeld { continuation.resume(throwing: error) }
          }
        }.start()
      }
    }

    deinit { gate.signal() }

    func release() { gate.signal() }
  }

  @Test func `a cancelled write reports its outcome, and is applied once or not at all`() async throws {
    let trio = try await NodeTrio(isFirstKillable: false)
    let outcomes = WriteOutcomes()
    _ = try await trio.leader()

    // Before anything was sent.
    for i in 0..<10 {
      let node = try #require(trio[i % 3])
      let task = Task {
        while !Task.isCancelled { await Task.yield() }
        return await push("early-\(i)", through: node, outcomes)
      }
      task.cancel()
      #expect(await !task.value)
    }
    #expect(outcomes.all.cancelled.count == 10)

    // At any moment.
    for i in 0..<300 {
      let node = try #require(trio[i % 3])
      let task = Task {
        if i.isMultiple(of: 2) { return await push("any-\(i)", through: node, outcomes) }
        return await outcomes.note("any-\(i)") {
          try await node.keyspace.with(durability: .quorum).transaction { db in
            _ = try db.rpush(Self.key, elements: ["any-\(i)"])
          }
        }
      }
      try await Task.sleep(for: .microseconds(Int.random(in: 0..<4000)))
      task.cancel()
      _ = await task.value
    }

    // The leader has the write but does not answer: the caller learns at once that the outcome is unknown. Whether the
    // write was sent before the cancellation depends on the machine.
    for i in 0..<50 where outcomes.all.unknown.allSatisfy({ !$0.hasPrefix("sent-") }) {
      let n = try await trio.leader()
      let leader = try #require(trio[n])
      let follower = try #require(trio[(n + 1) % 3])
      let hold = try await Hold(leader)
      let task = Task { await push("sent-\(i)", through: follower, outcomes) }
      try await Task.sleep(for: .milliseconds(50))
      task.cancel()
      let isAcknowledged = await task.value
      // `leader()` reads from every node, so it would wait for the one that is held.
      hold.release()
      // Then it was another that led.
      if isAcknowledged { #expect(try await trio.leader() != n) }
    }
    #expect(outcomes.all.unknown.contains { $0.hasPrefix("sent-") })

    // The write is applied on the leader, and no follower has it yet. The task gets the outcome if that
    // arrives at once, and otherwise learns that it is unknown.
    for i in 0..<10 {
      let n = try await trio.leader()
      let leader = try #require(trio[n])
      let holds = [try await Hold(try #require(trio[(n + 1) % 3])), try await Hold(try #require(trio[(n + 2) % 3]))]
      let (applied, signal) = AsyncStream<Void>.makeStream()
      let task = Task {
        defer { signal.finish() }
        return await outcomes.note("held-\(i)") {
          try await leader.keyspace.with(durability: .quorum).transaction { db in
            _ = try db.rpush(Self.key, elements: ["held-\(i)"])
            signal.finish()
          }
        }
      }
      for await _ in applied {}
      task.cancel()
      for hold in holds { hold.release() }
      _ = await task.value
    }
    #expect(outcomes.all.acknowledged.union(outcomes.all.unknown).contains { $0.hasPrefix("held-") })
    #expect(outcomes.all.cancelled.allSatisfy { !$0.hasPrefix("held-") })

    // After everything that is still on its way to the leader.
    for n in 0..<3 { _ = try await pushSurely("end-\(n)", trio, outcomes) }
    let told = outcomes.all
    #expect(told.acknowledged.contains { $0.hasPrefix("any-") })
    expectKept(told, try await list(trio))
    try await trio.end()
  }
}
