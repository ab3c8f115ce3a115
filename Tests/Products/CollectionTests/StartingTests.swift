import Tern
import TernServices
import TestSupport
import Testing
import VirtualClock

/// Awaited calls on a node that does not run yet.
@Suite(.timeLimit(.minutes(5))) struct StartingTests {
  private struct Note: Record { var id: Int }
  private struct Chore: Job { var text = "" }

  private let clock = VirtualClock()

  private static let calls: [String: @Sendable (Node) async throws -> Void] = [
    "write": { try await $0.keyspace.incr("n") },
    "read": { _ = try await $0.keyspace.run(.get("n")) },
    "transaction": { try await $0.keyspace.transaction { try $0.set("a", 1) } },
    "migrate": { try await $0.keyspace.migrate("first") { try $0.set("b", 1) } },
    "local read": { try await $0.keyspace.with(consistency: .local).read { _ in } },
    "fresh read": { try await $0.keyspace.read { _ in } },
    "insert": { try await $0.keyspace.records(Note.self).insert { Note(id: $0) } },
    "update": { _ = try await $0.keyspace.records(Note.self).update(7) { _ in } },
    "get": { _ = try await $0.keyspace.records(Note.self).with(consistency: .local).get(1) },
    "count": { _ = try await $0.keyspace.records(Note.self).count() },
    "pop": { _ = try await $0.keyspace.blpop(keys: ["none"], timeout: 0.01) },
    "subscribe": { _ = try await $0.keyspace.subscribe(to: MessageChannel<Int>("news")) },
    "lock": { try await Services($0.keyspace).withLock("door") { _ in } },
    "job": { try await Services($0.keyspace).jobs(Chore.self).enqueue(Chore()) },
  ]

  /// Begins all calls, and runs `event` a second later. Returns the names of those that do not end as expected.
  private func surprises(on node: Node, expecting expected: TernError.Code?, after event: () throws -> Void)
    async throws -> [String]
  {
    defer { node.stop() }
    let tasks = Self.calls.mapValues { call in Task { try await call(node) } }
    try await clock.sleep(for: .seconds(1))
    try event()
    var names: [String] = []
    for (name, task) in tasks {
      var code: TernError.Code?
      do { try await task.value } catch let error as TernError { code = error.code }
      if code != expected { names.append("\(name): \(code?.rawValue ?? "success")") }
    }
    return names
  }

  @Test func `they wait for the start`() async throws {
    let node = try Node(configuration: .init(), clock: clock.host)
    #expect(try await surprises(on: node, expecting: nil) { try node.start() } == [])
  }

  @Test func `at their deadline, they say that nobody has started the node`() async throws {
    var configuration = Node.Configuration()
    configuration.leaderTimeout = .seconds(2)
    #expect(
      try await surprises(on: Node(configuration: configuration, clock: clock.host), expecting: .notRunning) {} == [])
  }

  @Test(arguments: [false, true]) func `a failed start or a stop ends their wait`(isStopped: Bool) async throws {
    var configuration = Node.Configuration()
    configuration.unixSocket = "/dev/null/socket"
    configuration.leaderTimeout = .seconds(1_000_000)
    let node = try Node(configuration: configuration, clock: clock.host)
    #expect(
      try await surprises(on: node, expecting: .notRunning) { if isStopped { node.stop() } else { try? node.start() } }
        == [])
  }

  @Test func `cancellation ends their wait`() async throws {
    let node = try Node(configuration: .init(), clock: clock.host)
    defer { node.stop() }
    for (name, call) in Self.calls where name != "lock" {
      let task = Task { try await call(node) }
      try await clock.sleep(for: .milliseconds(20))
      task.cancel()
      await #expect(throws: CancellationError.self, "\(name)") { try await task.value }
    }
  }
}
