import Foundation
import TernEngine
import TestSupport

/// What a single node answers to a script, step by step.
///
/// It tells in advance which replies must arrive and which clients must wait, so `Playback` never has to guess from
/// silence.
struct Transcript {
  struct Entry {
    let step: Step
    /// For an EXEC, its queue.
    let transaction: [Step]?
    /// By client.
    let replies: [Int: [[UInt8]]]
    /// The clients that wait afterwards, and the names of their commands.
    let waiting: [Int: String]
    let closesConnection: Bool

    var isHandover: Bool { step.name == "echo" && step.word(1) == "handover" }
  }

  /// The client that listens to keyspace events.
  static let listener = 9
  /// The name of a step whose argument is sent as it is.
  static let rawBytes = "(bytes)"
  /// A step after which a cluster gets a new leader.
  static let handover = "ECHO handover"

  private(set) var entries: [Entry] = []
  /// DEBUG DIGEST at the end.
  private(set) var digest: [UInt8] = []
  private let node: NodeUnderTest
  private var queues: [Int: [Step]] = [:]
  private var waiting: [Int: String] = [:]
  private var closed: Set<Int> = []
  /// The commands that a waiting client has sent meanwhile. Only one client has any: those of two would race when both
  /// are served.
  private var backlog: (client: Int, count: Int)?

  static func of(_ script: Script) throws -> Transcript {
    var steps = script.steps
    while true {
      var transcript = Transcript(node: try NodeUnderTest(seed: 1))
      guard let unsuitable = transcript.run(steps) else { return transcript }
      steps.remove(at: unsuitable)
    }
  }

  private init(node: NodeUnderTest) { self.node = node }

  /// Returns the index of a step that `record` refuses.
  ///
  /// A step of a client that waits, or has been disconnected, goes to a new connection, unless it can join the backlog.
  private mutating func run(_ steps: [Step]) -> Int? {
    for (index, var step) in steps.enumerated() {
      while closed.contains(step.client) || waiting[step.client] != nil && !joinsBacklog(step) { step.client += 10 }
      guard record(step) else { return index }
    }
    // A last event, and a last reply for each client, show any that are missing or extra.
    _ = record(Step(0, "SET", "end", "1"))
    for client in Set(entries.map(\.step.client)).subtracting(waiting.keys).subtracting(closed).sorted() {
      _ = record(Step(client, "PING", "end"))
    }
    digest = node.ask("DEBUG", "DIGEST", client: -1)
    return nil
  }

  private mutating func joinsBacklog(_ step: Step) -> Bool {
    let mayWait = step.name.contains(/^(b.*(pop|move)|xread)/)
    guard ReplyRule.of(step) == .exact, !mayWait, step.name != "multi" else { return false }
    // The step after SPOP removes what chance has left, before another client reads it.
    guard entries.last?.step.name != "spop" else { return false }
    let (client, count) = backlog ?? (step.client, 0)
    guard client == step.client, count < 3 else { return false }
    backlog = (client, count + 1)
    return true
  }

  /// Returns false if the step has a timeout that might end in the middle of the script.
  private mutating func record(_ step: Step) -> Bool {
    var replies = node.send(
      step.client, bytes: step.name == Self.rawBytes ? step.words[1] : RESPCommand.encode(step.words))
    let session = node.session(step.client)
    if case .keys(let wait)? = session?.blocked, let deadline = wait.deadline,
      deadline < NodeUnderTest.clock() + 3_600_000
    {
      guard deadline < NodeUnderTest.clock() + 50 else { return false }
      while node.isBlocked(step.client) {
        usleep(1000)
        replies.merge(node.tick(), uniquingKeysWith: +)
      }
    }
    waiting = waiting.filter { node.isBlocked($0.key) }
    if node.isBlocked(step.client), waiting[step.client] == nil { waiting[step.client] = step.name }
    if let client = backlog?.client, waiting[client] == nil { backlog = nil }
    let isClosed = session?.gates.contains(.closing) == true
    if isClosed { closed.insert(step.client) }
    let transaction = step.name == "exec" ? queues[step.client] : nil
    if replies[step.client] == [Array("+QUEUED\r\n".utf8)] { queues[step.client, default: []].append(step) }
    if !node.isInTransaction(step.client) { queues[step.client] = nil }
    entries.append(
      Entry(step: step, transaction: transaction, replies: replies, waiting: waiting, closesConnection: isClosed))
    return true
  }
}
