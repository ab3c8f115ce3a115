import Foundation
import TernDrivers
import TernIndex
import TernTesting
import TestSupport
import Testing
import VirtualClock

@testable import Tern

@Suite(.timeLimit(.minutes(3))) struct LiveResultTests {
  private struct Undo: Error {}

  /// Whether `change` makes an observer run its closure again.
  private func wakes(
    _ node: Node, _ read: @escaping @Sendable (borrowing Reader) throws -> Void, _ change: () throws -> Void
  ) async throws
    -> Bool
  {
    let observer = Observer()
    _ = try await observer.next(on: NodeRecordHost(node: node)) { db, _ in try read(db) }
    try change()
    return node.host.withCore { _ in observer.listener.takeChanges()?.count != 0 }
  }

  @Test func `only a change of what it has read wakes it`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    _ = node.keyspace.records(Ticket.self)
    try node.fill(tickets: 40)
    _ = try node.standalone().command("XGROUP", "CREATE", "events", "group", 0, "MKSTREAM")
    _ = try node.standalone().command("XADD", "events", "*", "a", 1)
    let page: @Sendable (borrowing Reader) throws -> Void = { db in
      _ = try db.page(Ticket.where(\.id > 0).order(by: \.id, .descending), size: 2)
      _ = try db.count(of: Ticket.where(\.owner == "bob"))
      _ = (db.exists("flag"), try db.command("XPENDING", "events", "group"))
    }
    func update(_ id: Int, owner: String = "eve") throws {
      try node.standalone().write { try $0.update(Ticket.self, id: id) { $0.owner = owner } }
    }
    func undo() {
      try? node.standalone().write { db in
        try db.set("flag", 1)
        throw Undo()
      }
    }
    let others: [() throws -> Void] = [{ try update(1) }, { try node.standalone().set("other", 1) }, undo]
    for (number, change) in others.enumerated() {
      #expect(try await !wakes(node, page, change), "\(number)")
    }
    #expect(try await wakes(node, { _ = $0.count }, { try node.standalone().set("another", 1) }))
    let changes: [() throws -> Void] = [
      { try update(39) }, { try update(10) }, { try update(2, owner: "bob") }, { try node.standalone().set("flag", 1) },
      { _ = try node.standalone().command("XREADGROUP", "GROUP", "group", "ada", "STREAMS", "events", ">") },
      { _ = try node.standalone().command("FLUSHALL") },
    ]
    for (number, change) in changes.enumerated() { #expect(try await wakes(node, page, change), "\(number)") }
  }

  @Test func `a slow consumer skips, nil is a result, and the footprint follows the data`() async throws {
    let node = try runningNode()
    var values = node.keyspace.observe { db in try db.get(try db.get("pointer") ?? "a", as: Int.self) }
      .makeAsyncIterator()
    #expect(try await values.next() == .some(nil))
    for number in 1...3 { try node.standalone().set("a", number) }
    #expect(try await values.next() == 3)
    try node.standalone().set("pointer", "b")
    #expect(try await values.next() == .some(nil))
    try node.standalone().set("b", "text")
    #expect(await failure { _ = try await values.next() }.hasPrefix("notConvertible"))
    node.stop()
    #expect(try await values.next() == nil)
  }

  @Test func `its closure leaves the threads of the pool to other tasks`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    // Each closure blocks its thread until a task has run.
    let results = node.keyspace.observe { _ in
      let ran = DispatchSemaphore(value: 0)
      Task.detached { ran.signal() }
      return ran.wait(timeout: .now() + 30) == .success
    }
    let tasks = (0..<8 * ProcessInfo.processInfo.activeProcessorCount).map { _ in
      Task { try await results.first { _ in true } }
    }
    for task in tasks { #expect(try await task.value == true) }
  }

  @Test func `a follower delivers a commit without waiting for the next beat`() async throws {
    let trio = try await VirtualTrio()
    let number = try await trio.leader()
    let (leader, follower) = (try #require(trio[number]), try #require(trio[(number + 1) % 3]))
    try await follower.keyspace.read { _ in }
    var values = follower.keyspace.with(consistency: .local).observe { try $0.get("n") ?? 0 }.makeAsyncIterator()
    var waits = 0
    for value in 1...10 {
      try await leader.keyspace.set("n", value)
      let began = trio.clock.now
      while try await values.next() ?? value < value {}
      if trio.clock.now - began > .milliseconds(10) { waits += 1 }
    }
    #expect(waits < 5)
    await trio.stopAll()
  }

  @Test func `an uncommitted write of other data does not delay it`() async throws {
    let cluster = SimulatedCluster(seed: 1, instances: 3)
    let leader = try #require(cluster.instances.first { $0.isLeader })
    try await leader.keyspace.read { _ in }
    cluster.advance(by: .seconds(1))
    for name in cluster.nodeNames where name != leader.name { try cluster.setLag(.milliseconds(30), of: name) }
    try leader.writeUncommitted { try $0.set("other", 1) }
    let began = cluster.elapsed
    #expect(
      try await leader.keyspace.with(consistency: .local).observe { $0.exists("own") }.first { _ in true } == false)
    #expect(cluster.elapsed == began)
  }

  @Test func `equal results can be left out`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    let tens = node.keyspace.observe { db in
      let number = try db.get("n") ?? 0
      Task { try node.standalone().set("n", number + 1) }
      return number / 10
    }
    #expect(try await tens.removingDuplicates().prefix(3).reduce([]) { $0 + [$1] } == [0, 1, 2])
  }

  @Test func `it waits for an index even if its closure ignores the error`() async throws {
    let cluster = SimulatedCluster(seed: 1, instances: 3)
    try await cluster.keyspace.transaction { db in for id in 1...3000 { try db.insert(Ticket(id: id)) } }
    _ = cluster.keyspace.records(Ticket.self)
    let counts = cluster.keyspace.with(consistency: .local).observe { (try? $0.count(of: Ticket.where(.all))) ?? -1 }
    #expect(try await counts.first { _ in true } == 3000)
  }
}
