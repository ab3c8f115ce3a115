import TernQuorum
import TernWire
import Testing

@testable import TernSentinel

/// Which member is promoted, given certain answers.
struct FenceRoundTests {
  private func candidate(
    _ n: UInt64, _ reply: FenceRound.Reply?, priority: Int = 100, isPrimary: Bool = false
  ) -> Election<InstanceID>.Candidate {
    .init(
      id: InstanceID(rawValue: n), name: "node-\(n):6379", priority: priority, runID: "\(n)", isPrimary: isPrimary,
      reply: reply)
  }

  private func answer(_ history: UInt64, _ offset: Int64, trusted: Bool = true, keys: Int64 = 0) -> FenceRound.Reply {
    var answer: FenceAnswer = FenceAnswer(
      position: .init(historyEpoch: history, offset: offset), isTrusted: trusted, boots: 1,
      membership: .init(names: ["a:1", "b:1", "c:1"], copies: 2), keys: keys)
    if history > 0 { answer.cluster = "own" }
    return .answered(answer)
  }

  private func winner(_ choice: Election<InstanceID>.Choice) -> UInt64? {
    if case .winner(let id, _, _, _) = choice { id.rawValue } else { nil }
  }

  private func grounds(_ choice: Election<InstanceID>.Choice) -> Election<InstanceID>.Grounds? {
    if case .winner(_, _, let grounds, _) = choice { grounds } else { nil }
  }

  private func lost(_ history: UInt64, _ offset: Int64, owes owed: (UInt64, Int64)) -> FenceRound.Reply {
    guard case .answered(var answer) = answer(history, offset, trusted: false) else { return .lost }
    answer.owed = QuorumPosition(historyEpoch: owed.0, offset: owed.1)
    return .answered(answer)
  }

  @Test func `members that have lost their files are waited for, unless the best answer has all that they had`() {
    func choose(_ second: FenceRound.Reply, isForced: Bool = false) -> Election<InstanceID>.Choice {
      let all: [Election<InstanceID>.Candidate] = [
        candidate(1, answer(4, 100)), candidate(2, second), candidate(3, lost(0, 0, owes: (5, 0))),
      ]
      return Election<InstanceID>.choose(all, members: 3, copies: 2, isForced: isForced)
    }
    for second in [lost(0, 0, owes: (5, 0)), lost(4, 20, owes: (4, 101))] {
      #expect("\(choose(second))".contains("waiting for the data of node-2:6379, node-3:6379"))
      #expect(grounds(choose(second, isForced: true)) == .forced)
    }
    #expect(winner(choose(lost(4, 20, owes: (4, 100)))) == 1)
  }

  @Test func `empty members with an old promise count only if they may be founders, or are too few for a commit`()
    throws
  {
    func elects(knowsCommit: Bool = true, trusted: Bool = true, boots: UInt64 = 1, members: UInt64 = 3) throws -> Bool {
      guard case .answered(var survivor) = answer(4, 100, trusted: trusted),
        case .answered(var empty) = lost(0, 0, owes: (3, 0))
      else { throw CancellationError() }
      survivor.knowsCommit = knowsCommit
      empty.boots = boots
      let all = (1...members).map { candidate($0, .answered($0 == 1 ? survivor : empty)) }
      return winner(Election<InstanceID>.choose(all, members: all.count, copies: 2)) == 1
    }
    #expect(try !elects())
    #expect(try !elects(trusted: false))
    #expect(try !elects(boots: 2))
    #expect(try elects(knowsCommit: false))
    #expect(try elects(trusted: false, boots: 2))
    #expect(try elects(members: 2))
  }

  @Test func `the latest leader has all writes of its epoch, but cannot rule out a later one`() throws {
    guard case .answered(var leader) = answer(4, 100) else { throw CancellationError() }
    leader.lastLed = 4
    func choose(owing epoch: UInt64, latestEpoch: UInt64 = 4) -> Election<InstanceID>.Choice {
      let all = [
        candidate(1, .answered(leader)), candidate(2, lost(0, 0, owes: (epoch, 900))),
        candidate(3, lost(0, 0, owes: (6, 0))),
      ]
      return Election<InstanceID>.choose(all, members: 3, copies: 2, latestEpoch: latestEpoch)
    }
    #expect(winner(choose(owing: 4)) == 1)
    #expect(winner(choose(owing: 4, latestEpoch: 5)) == nil)
    #expect("\(choose(owing: 6))".contains("waiting for the data of node-2:6379, node-3:6379"))
  }

  @Test func `the files of another cluster win no election`() {
    let members: [(UInt64, UInt64, String)] = [(1, 9, "other"), (2, 4, "own"), (3, 3, "own")]
    let all: [Election<InstanceID>.Candidate] = members.map { number, epoch, cluster in
      guard case .answered(var answer) = answer(epoch, 100) else { return candidate(number, nil) }
      answer.cluster = cluster
      return candidate(number, .answered(answer))
    }
    #expect(winner(Election<InstanceID>.choose(all, members: 3, copies: 2)) == 2)
  }

  @Test func `a longer log of an older epoch loses against a shorter one of a newer epoch`() {
    let choice = Election<InstanceID>.choose(
      [candidate(1, answer(3, 900)), candidate(2, answer(4, 100)), candidate(3, nil)], members: 3, copies: 2)
    #expect(winner(choice) == 2)
    #expect(grounds(choice) == .quorum)
  }

  @Test func `among equal histories the greatest offset wins, whatever its priority`() {
    let choice = Election<InstanceID>.choose(
      [candidate(1, answer(4, 100), priority: 1), candidate(2, answer(4, 101), priority: 0), candidate(3, nil)],
      members: 3, copies: 2)
    #expect(winner(choice) == 2)
  }

  @Test(arguments: [(100, 10, UInt64(2)), (10, 100, 1), (0, 100, 2), (100, 0, 1), (50, 50, 1), (0, 0, 1)])
  func `among equal data priority decides, then the run id, and priority 0 comes last`(
    first: Int, second: Int, expected: UInt64
  ) {
    let candidates = [
      candidate(1, answer(4, 100), priority: first), candidate(2, answer(4, 100), priority: second), candidate(3, nil),
    ]
    #expect(winner(Election<InstanceID>.choose(candidates, members: 3, copies: 2)) == expected)
    #expect(winner(Election<InstanceID>.choose(candidates.reversed(), members: 3, copies: 2)) == expected)
  }

  @Test(arguments: [(4, 100), (4, 101), (5, 90)])
  func `an election that includes a new member keeps the primary, unless another has more data`(
    history: UInt64, offset: Int64
  ) {
    let candidates = [
      candidate(1, answer(history, offset)), candidate(2, answer(4, 100), isPrimary: true),
      candidate(3, answer(0, 0, trusted: false)),
    ]
    let choice = Election<InstanceID>.choose(candidates, members: 3, copies: 2, keepsPrimary: true)
    #expect(winner(choice) == ((history, offset) == (4, 100) ? 2 : 1))
  }

  /// Answers need a member in common with every majority of the members before and after a change.
  @Test(arguments: [(3, 2, 2), (4, 3, 3), (5, 3, 3), (5, 4, 3), (3, 3, 2), (2, 2, 2), (1, 1, 1)])
  func `trusted answers of a majority are needed`(members: Int, copies: Int, needed: Int) {
    for trusted in 0...members {
      let candidates = (0..<UInt64(members)).map {
        candidate($0, $0 < trusted ? answer(4, 100) : .refused("STALEEPOCH"))
      }
      let choice = Election<InstanceID>.choose(candidates, members: members, copies: copies)
      #expect((winner(choice) != nil) == (trusted >= needed), "\(trusted) of \(members)")
    }
  }

  @Test func `an untrusted answer never wins against enough trusted ones, and does not count`() {
    let enough = [
      candidate(1, answer(4, 100)), candidate(2, answer(4, 100)), candidate(3, answer(4, 999, trusted: false)),
    ]
    #expect([1, 2].contains(winner(Election<InstanceID>.choose(enough, members: 3, copies: 2))))
    let tooFew = [
      candidate(1, answer(4, 100)), candidate(2, answer(4, 999, trusted: false)), candidate(3, .refused("LOADING")),
    ]
    let choice = Election<InstanceID>.choose(tooFew, members: 3, copies: 2)
    let reason =
      "1 of 3 members answered and are trusted, 2 needed: node-2:6379 is untrusted; node-3:6379 refused: LOADING"
    #expect(choice == .insufficient(reason))
  }

  @Test func `when all have answered and too few are trusted, the greatest of all wins, and writes may be lost`() {
    let candidates = [
      candidate(1, answer(4, 100)), candidate(2, answer(4, 200, trusted: false)),
      candidate(3, answer(3, 900, trusted: false)),
    ]
    let choice = Election<InstanceID>.choose(candidates, members: 3, copies: 2)
    #expect(winner(choice) == 2)
    #expect(grounds(choice) == .disaster)
  }

  @Test func `a first start prefers the configured primary, unless it is empty and another is not`() {
    func first(_ keys: [Int64], offsets: [Int64] = [0, 0, 0]) -> Election<InstanceID>.Choice {
      Election<InstanceID>.choose(
        (0..<3).map {
          candidate(UInt64($0), answer(0, offsets[$0], trusted: false, keys: keys[$0]), isPrimary: $0 == 2)
        }, members: 3,
        copies: 2)
    }
    #expect(winner(first([0, 0, 0])) == 2)
    #expect(grounds(first([0, 0, 0])) == .firstStart)
    #expect(winner(first([0, 5, 0])) == 1)
    #expect(winner(first([0, 5, 7])) == 2)
    #expect(winner(first([0, 0, 0], offsets: [7, 0, 0])) == 0)
  }

  @Test func `blank members are not a first start while one is missing`() {
    let two = [
      candidate(1, answer(0, 0, trusted: false)), candidate(2, answer(0, 0, trusted: false)), candidate(3, nil),
    ]
    #expect(
      Election<InstanceID>.choose(two, members: 3, copies: 2)
        == .insufficient(
          "0 of 3 members answered and are trusted, 2 needed: node-1:6379 is untrusted; node-2:6379 is untrusted; "
            + "node-3:6379 is not reachable"))
  }

  @Test func `enough answers allow a choice at once, but it is incomplete while others are awaited`() {
    let candidates = [candidate(1, answer(4, 100)), candidate(2, answer(4, 90)), candidate(3, .awaited)]
    guard case .winner(_, _, _, let isComplete) = Election<InstanceID>.choose(candidates, members: 3, copies: 2) else {
      Issue.record("nobody was chosen")
      return
    }
    #expect(!isComplete)
    #expect(Election<InstanceID>.choose(Array(candidates.dropFirst()), members: 3, copies: 2) == .open)
  }

  @Test func `a requested failover skips the primary only if the others are enough`() {
    let all = [candidate(1, answer(4, 90)), candidate(2, answer(4, 80)), candidate(3, answer(4, 100), isPrimary: true)]
    #expect(winner(Election<InstanceID>.choose(all, members: 3, copies: 2, isRequested: true)) == 1)
    #expect(winner(Election<InstanceID>.choose(all, members: 3, copies: 2)) == 3)
    let awaited = [candidate(1, answer(4, 90)), candidate(2, .awaited), candidate(3, answer(4, 100), isPrimary: true)]
    #expect(Election<InstanceID>.choose(awaited, members: 3, copies: 2, isRequested: true) == .open)
    let two = [candidate(1, answer(4, 90)), candidate(2, nil), candidate(3, answer(4, 100), isPrimary: true)]
    #expect(winner(Election<InstanceID>.choose(two, members: 3, copies: 2, isRequested: true)) == 3)
  }

  @Test func `a forced failover accepts a single answer when no other can come`() {
    let one = [candidate(1, answer(4, 100, trusted: false)), candidate(2, .lost), candidate(3, nil)]
    #expect(grounds(Election<InstanceID>.choose(one, members: 3, copies: 2, isForced: true)) == .forced)
    let awaited = [candidate(1, answer(4, 100)), candidate(2, .awaited), candidate(3, nil)]
    #expect(Election<InstanceID>.choose(awaited, members: 3, copies: 2, isForced: true) == .open)
  }
}
