import TernEngine
import TernQuorum
import Testing

@testable import TernNode

/// A leader "a" with the followers "b", "c" and so on, whose answers a test makes up.
private struct Scene {
  private var leader = ComparisonLeader()
  var facts: ComparisonFacts
  private(set) var round: Int64 = 0
  private(set) var results: [ComparisonResult] = []

  init(members: String = "abc", voters: String = "abc") {
    let links = members.enumerated().map { ComparisonLink(id: $0 - 1, member: String($1), address: String($1)) }
    facts = ComparisonFacts(
      links: links, voters: voters.map(String.init), dataEnd: 100, committed: 100, keyCount: 1,
      checkInterval: 86_400_000, time: 0, now: 0)
    step()
  }

  @discardableResult
  mutating func step(after milliseconds: Int64 = 100) -> [ComparisonLeader.Delivery] {
    facts.now += milliseconds
    let deliveries = leader.step(facts)
    for delivery in deliveries where delivery.link == ComparisonLink.ownID {
      if case .begin(let number, _, _) = delivery.message { round = number }
      if case .result(let result, _) = delivery.message { results.append(result) }
    }
    return deliveries
  }

  mutating func send(_ message: ComparisonMessage, from index: Int) {
    leader.take(message, from: index - 1, now: facts.now)
  }

  mutating func begin() {
    send(.request(ticket: 1), from: 0)
    step()
  }

  /// Each member has one key with the given digest. A member with nil does not answer.
  mutating func answer(_ digests: [UInt64?]) {
    for case (let index, let digest?) in digests.enumerated() {
      send(.sums(round: round, [digest] + Array(repeating: 0, count: 63)), from: index)
    }
    step(after: digests.contains(nil) ? 11_000 : 100)
    for case (let index, let digest?) in digests.enumerated() {
      let key = KeyListing.Key(name: KeyName(bytes: Array("k".utf8), database: 0), digest: digest)
      send(.keys(round: round, KeyListing(keys: [0: key])), from: index)
    }
    step()
  }

  /// Begins a round in which the members named in `copies` have unconfirmed copies.
  mutating func begin(copies: String, disputedAt disputed: String) {
    func standing(_ name: String) -> DataStanding {
      DataStanding(isCopy: copies.contains(name), isDisputed: disputed.contains(name))
    }
    facts.standing = standing("a")
    begin()
    for link in facts.links.dropFirst() { send(.standing(round: round, standing(link.member)), from: link.id + 1) }
  }

  /// The seconds until the next round begins by itself; nil if none does within `limit` seconds.
  mutating func secondsUntilRound(limit: Int = 4000) -> Int? {
    let before = round
    for second in 1...limit {
      step(after: 1000)
      if round != before { return second }
    }
    return nil
  }
}

@Suite struct ComparisonLeaderTests {
  @Test(
    arguments: [
      ("abc", [1, 1, 1], "", false), ("abc", [1, 1, 2], "c", true),
      // Two followers can share a fault.
      ("abc", [1, 2, 2], "bc", false), ("abc", [1, 2, 3], "bc", false), ("abc", [1, 2, nil], "b", false),
      // A stand-by is replaced like a voter, but does not count for the majority.
      ("abc", [1, 1, 1, 2], "d", true), ("abc", [1, 2, nil, 1], "b", false),
      ("abcde", [1, 1, 1, 2, 2], "de", true), ("abcde", [1, 1, nil, nil, 2], "e", false),
    ] as [(String, [UInt64?], String, Bool)])
  func `data are replaced only if a majority agrees with the leader`(
    voters: String, digests: [UInt64?], differing: String, replacesData: Bool
  ) throws {
    var scene = Scene(members: String("abcde".prefix(digests.count)), voters: voters)
    scene.begin()
    scene.answer(digests)
    let result = try #require(scene.results.first)
    #expect(result.differences.map(\.member).joined() == differing)
    #expect(result.differences.allSatisfy { $0.keysText == "'k' (other value or expiry)" })
    #expect(result.replacesData == replacesData)
  }

  @Test(
    arguments: [
      // Data that were copied from the damaged member do not confirm it, whichever of the two leads.
      ("abc", [1, 1, 2], "b", "", "contradicted"), ("abc", [1, 1, 2], "a", "", "contradicted"),
      ("abc", [1, 2, 2], "", "", "contradicted"), ("abc", [1, 2, nil], "", "", "contradicted"),
      ("abc", [1, 1, 2], "c", "abc", "majority"), ("abc", [1, 1, 1, 2], "b", "a", "majority"),
      // Copies are confirmed if all voters agree, unless any member remembers a dispute.
      ("abc", [1, 1, 1], "abc", "", "majority"), ("abc", [1, 1, nil], "b", "", "open"),
      ("abc", [1, 1, 1], "bc", "a", "contradicted"), ("abc", [1, 1, 1], "bc", "c", "contradicted"),
      // A leader with one witness goes on serving.
      ("abcde", [1, 1, 2, 2, 2], "", "", "disputed"), ("abc", [1, 2, 2, 1], "", "", "disputed"),
      // The only voter is no majority against its only stand-by, but is not stopped by it either.
      ("a", [1, 2], "", "", "disputed"), ("a", [1, 2, 2], "", "", "contradicted"),
      ("a", [1, 1], "ab", "a", "majority"),
    ] as [(String, [UInt64?], String, String, String)])
  func `only independent data confirm a leader`(
    voters: String, digests: [UInt64?], copies: String, disputed: String, verdict: String
  ) throws {
    var scene = Scene(members: String("abcde".prefix(digests.count)), voters: voters)
    scene.begin(copies: copies, disputedAt: disputed)
    scene.answer(digests)
    let result = try #require(scene.results.first)
    #expect(result.hasMajority == (verdict == "majority"))
    #expect(result.isDisputed == ["disputed", "contradicted"].contains(verdict))
    #expect(result.contradictsLeader == (verdict == "contradicted"))
  }

  @Test func `the messages of the previous release are understood`() throws {
    #expect(RESPCommand.encode("hello").withUnsafeBytes(ComparisonMessage.init) == .hello(isDisputed: false))
    let payload = RESPCommand.encode(words: ["result", "3", "9", "false", "1", "a", "1", "b", "b:1", "0", "0"])
    let difference = ComparisonResult.Difference(member: "b", address: "b:1", keys: [])
    let expected = ComparisonResult(offset: 9, equal: ["a"], differences: [difference], isDisputed: true)
    #expect(payload.withUnsafeBytes(ComparisonMessage.init) == .result(expected, ticket: 3))
  }

  @Test func `there is no verdict about a position that is not committed`() {
    var scene = Scene()
    scene.facts.committed = 99
    scene.begin()
    scene.answer([1, 1, 2])
    #expect(scene.results == [])
    scene.step(after: 11_000)
    #expect(scene.results.map(\.summary) == ["not compared: a cannot commit its writes"])
  }

  @Test func `a slow member is awaited while it sends signs of life`() {
    var scene = Scene()
    scene.begin()
    for _ in 0..<10 {
      for follower in 1...2 { scene.send(.working(round: scene.round), from: follower) }
      scene.step(after: 9000)
    }
    scene.answer([1, 1, 1])
    #expect(scene.results.map(\.summary) == ["ok"])
  }

  @Test func `members that cannot take part are named, and raise no alarm`() {
    var scene = Scene(members: "abcd", voters: "abcdef")
    scene.begin()
    scene.send(.declined(round: scene.round, reason: "is short of memory"), from: 2)
    scene.send(.sums(round: scene.round - 1, Array(repeating: 7, count: 64)), from: 3)
    scene.answer([1, 1, nil, nil])
    let reasons = "c is short of memory; d does not answer; e was not following; f was not following"
    #expect(scene.results.map(\.summary) == ["ok (not compared: \(reasons))"])
  }

  @Test func `a request during a round is answered by the next one`() {
    var scene = Scene(members: "ab")
    scene.begin()
    scene.send(.request(ticket: 5), from: 1)
    var tickets: [Int64] = []
    for _ in 0..<2 {
      for member in 0...1 { scene.send(.sums(round: scene.round, Array(repeating: 0, count: 64)), from: member) }
      for delivery in scene.step() + scene.step() where delivery.link == 0 {
        if case .result(_, let ticket) = delivery.message { tickets.append(ticket) }
      }
    }
    #expect(tickets == [0, 5])
  }

  @Test func `a round follows a newcomer, and then a minute of changes`() {
    var scene = Scene()
    #expect(scene.secondsUntilRound() == 5)
    scene.answer([1, 1, 1])
    scene.facts.dataEnd = 99
    #expect(scene.secondsUntilRound() == 60)
    scene.answer([1, 1, 1])
    #expect(scene.secondsUntilRound() == nil)
    scene.facts.checkInterval = 4_010_000
    #expect(scene.secondsUntilRound() == 10)
  }

  @Test(arguments: [false, true]) func `an interval of 0 leaves only the round that can end an alarm`(hasAlarm: Bool) {
    var scene = Scene()
    scene.facts.checkInterval = 0
    scene.facts.hasAlarm = hasAlarm
    #expect(scene.secondsUntilRound() == (hasAlarm ? 5 : nil))
  }

  @Test func `a member that differs again after each copy is copied less and less often`() {
    var scene = Scene()
    scene.facts.checkInterval = 1000
    var pauses: [Int?] = []
    for _ in 0..<5 {
      pauses.append(scene.secondsUntilRound())
      scene.answer([1, 1, 2])
    }
    #expect(pauses == [1, 5, 10, 20, 40])
  }

  @Test func `messages survive the wire, and a cut one is ignored`() throws {
    let name = KeyName(bytes: [0, 13, 10, 255], database: 2)
    let difference = ComparisonResult.Difference(member: "b", address: "b:1", keys: [.init(name: name, kind: .extra)])
    let absence = ComparisonResult.Absence(member: "c", reason: "does not answer")
    let result = ComparisonResult(
      offset: 9, equal: ["a"], differences: [difference], absences: [absence], hasMajority: true)
    let messages: [ComparisonMessage] = [
      .hello(isDisputed: true), .standing(round: 1, DataStanding(isCopy: true)),
      .result(ComparisonResult(isDisputed: true, contradictsLeader: true), ticket: 0),
      .begin(round: 1, time: 2, bucketCount: 64), .list(round: 1, buckets: [0, 63]), .result(result, ticket: 3),
      .request(ticket: 3), .working(round: 1), .sums(round: 1, [0, .max]), .declined(round: 1, reason: "is stopping"),
      .keys(round: 1, KeyListing(keys: [.max: .init(name: name, digest: 5)], isComplete: false)),
    ]
    for message in messages {
      #expect(message.command.starts(with: ComparisonMessage.prefix))
      var parser = RESPReplyParser()
      parser.append(message.command)
      let payload = try #require(try parser.next()?.elements?.last?.bytes)
      #expect(payload.withUnsafeBytes(ComparisonMessage.init) == message)
      #expect(payload.dropLast(3).withUnsafeBytes(ComparisonMessage.init) == nil)
    }
    let withoutBuckets = RESPCommand.encode("begin", "1", "2", "0")
    #expect(withoutBuckets.withUnsafeBytes(ComparisonMessage.init) == nil)
  }
}
