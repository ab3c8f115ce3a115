import Foundation
import TernEngine
import TestSupport

/// Where the clients of a script are connected.
enum Place: CaseIterable {
  case leader
  case follower
  /// As a load balancer does it.
  case spread

  /// Member 0 leads.
  func member(of client: Int, seed: UInt64) -> Int {
    switch self {
    case .leader: 0
    case .follower: 1
    case .spread: (client + Int(seed % 3)) % 3
    }
  }
}

/// Sends the steps of a transcript to a cluster, in pipelines of random depths that are cut at random bytes, and
/// compares the replies.
///
/// Only one client sends at a time, and its pipeline ends with a step that makes another client receive something. So
/// each reply is determined.
final class Playback {
  struct Difference: Error {
    let step: Int
    let what: String
  }

  private let entries: [Transcript.Entry]
  private let digest: [UInt8]
  private let members: Members
  private let differences: MemberDifferences
  private var memberOfClient: (Int) -> Int
  private var random: SplitMix64
  private var clients: [Int: TestClient] = [:]
  /// The replies that are due, by client.
  private var due: [Int: [(step: Int, reply: [UInt8])]] = [:]
  /// The number of steps that were sent, at least in part.
  private(set) var sent = 0
  private let cutsRequests = ProcessInfo.processInfo.environment["TERN_WHOLE_REQUESTS"] == nil

  init(
    _ transcript: Transcript, on members: Members, at place: Place, seed: UInt64, except differences: MemberDifferences
  ) {
    (entries, digest) = (transcript.entries, transcript.digest)
    (self.members, self.differences) = (members, differences)
    memberOfClient = { place.member(of: $0, seed: seed) }
    random = SplitMix64(seed: seed)
  }

  /// Throws a `Difference`, or another error if a member does not answer.
  func run() throws {
    try members.reset()
    defer { clients = [:] }
    var waiting: [Int: String] = [:]
    while sent < entries.count {
      let pipeline = nextPipeline()
      let last = entries[pipeline.upperBound - 1]
      sent = pipeline.upperBound
      if differences.configuresOneMember(last.step) { try members.configure(last.step) }
      try send(pipeline)
      // Events are read last, so that a missing one shows as a wrong one, and needs no timeout.
      for client in due.keys.sorted() where client != Transcript.listener || client == last.step.client {
        try receive(client)
      }
      if last.closesConnection, let extra = try connection(last.step.client).receiveOrEnd() {
        throw Difference(step: sent - 1, what: "the connection stays open, and gets \(extra)")
      }
      if entries[pipeline].contains(where: { $0.waiting != waiting }) { try awaitWaiting(last.waiting) }
      waiting = last.waiting
      if last.isHandover { try handOver(waiting) }
    }
    try members.catchUp()
    for (member, control) in members.controls.enumerated() where try control.ask("DEBUG", "DIGEST") != digest {
      throw Difference(step: sent - 1, what: "member \(member) has other data in the end")
    }
  }

  /// The members take turns, so each client's member leads after one of three handovers.
  private func handOver(_ waiting: [Int: String]) throws {
    let successor = 2 - entries[..<sent].count(where: \.isHandover) % 2
    try members.handOver(to: successor)
    memberOfClient = { [before = memberOfClient] in
      before($0) == 0 ? successor : before($0) == successor ? 0 : before($0)
    }
    try awaitWaiting(waiting)
  }

  private func connection(_ client: Int) throws -> TestClient {
    let connection = try clients[client] ?? members.connect(to: memberOfClient(client))
    clients[client] = connection
    return connection
  }

  private func chance(_ count: Int) -> Int { Int.random(in: 0..<count, using: &random) }

  private func nextPipeline() -> Range<Int> {
    let (client, depth) = (entries[sent].step.client, [1, 2, 5, 20, 1000][chance(5)])
    var end = sent + 1
    while end < min(entries.count, sent + depth), entries[end].step.client == client, !entries[end - 1].isHandover,
      entries[end - 1].replies.keys.allSatisfy({ $0 == client || $0 == Transcript.listener }),
      !entries[end - 1...end].contains(where: { differences.configuresOneMember($0.step) })
    { end += 1 }
    return sent..<end
  }

  private func encode(_ step: Step) -> [UInt8] {
    if step.name == Transcript.rawBytes { return step.words[1] }
    let isInline = chance(10) == 0 && step.words.joined().count < 2000
    return isInline
      ? Array((step.words.map { QuotedArguments.quote($0) }.joined(separator: " ") + "\r\n").utf8)
      : RESPCommand.encode(step.words)
  }

  /// After a cut, the rest is held back until the complete commands are answered, or until the member has answered
  /// somebody else.
  private func send(_ pipeline: Range<Int>) throws {
    let client = entries[pipeline.lowerBound].step.client
    let connection = try connection(client)
    try receive(client)
    var unsent: [UInt8] = []
    for index in pipeline {
      var request = encode(entries[index].step)[...]
      while chance(4) == 0, request.count > 1, cutsRequests {
        let piece = request.prefix(1 + chance(request.count - 1))
        connection.write(unsent + piece)
        (unsent, request) = ([], request.dropFirst(piece.count))
        if chance(2) == 0 { try receive(client) } else { try members.controls[memberOfClient(client)].command("PING") }
      }
      unsent += request
      for (receiver, replies) in entries[index].replies { due[receiver, default: []] += replies.map { (index, $0) } }
    }
    connection.write(unsent)
  }

  private func receive(_ client: Int) throws {
    for (index, expected) in due.removeValue(forKey: client) ?? [] {
      let entry = entries[index]
      let reply = try connection(client).reply(
        to: "\(entry.step.line.prefix(200)): client \(client) waits for \(printable(expected.prefix(200)))")
      guard client == entry.step.client ? !agrees(reply, with: expected, entry) : reply != expected else { continue }
      let what = """
        client \(client) on member \(memberOfClient(client)) after \(entry.step.line.prefix(500))
        one node:    \(printable(expected.prefix(1000)))
        the cluster: \(printable(reply.prefix(1000)))
        """
      throw Difference(step: index, what: what)
    }
  }

  private func agrees(_ reply: [UInt8], with expected: [UInt8], _ entry: Transcript.Entry) -> Bool {
    func agree(_ step: Step, _ expected: [UInt8], _ reply: [UInt8]) -> Bool {
      let rule = ReplyRule.of(step)
      // Where only the order may differ, the elements still count.
      if differences.contains(step), rule != .unordered, rule != .unorderedPairs {
        return ReplyComparison.isError(expected) == ReplyComparison.isError(reply)
      }
      // Chance chooses the members, so only their number counts.
      return ReplyComparison.agree(step.name == "spop" ? .chosen(all: []) : rule, step, expected, reply)
    }
    guard let steps = entry.transaction, let ours = Frame.elements(reply), let theirs = Frame.elements(expected),
      ours.count == theirs.count
    else { return agree(entry.step, expected, reply) }
    return zip(steps, zip(theirs, ours)).allSatisfy { agree($0, $1.0, $1.1) }
  }

  /// A command without a reply must have begun to wait before the next client sends. A follower passes on all but XREAD
  /// to the leader.
  private func awaitWaiting(_ waiting: [Int: String]) throws {
    let expected = (0..<3).map { member in
      waiting.count { memberOfClient($0.key) == member || member == 0 && $0.value != "xread" }
    }
    try blockUntil("\(expected) waiting clients on the members") { try members.blockedClients() == expected }
    try members.catchUp()
  }
}
