import TernEngine
import TernQuorum
import Testing

@testable import TernReplication

/// Single rules of the machine, each with the planted bug that breaks it. Covers rules that random schedules are
/// unlikely to reach, and the handshake.
@Suite struct QuorumRuleTests {
  static let id = ReplicationID(Array(String(repeating: "a", count: 40).utf8)) ?? .none
  private static let planted: [Bool] = QuorumPlants.areCompiledIn ? [false, true] : [false]

  /// The stored promise of a member that knows these voters, and has promised epoch 1.
  static func promise(among names: [MemberName] = ["a", "b", "c"]) -> QuorumPromise {
    var promise = QuorumPromise()
    promise.epoch = 1
    promise.roster = QuorumMembership(names: names, copies: names.count / 2 + 1)
    return promise
  }

  /// Member `a` of three, idle, with `offset` bytes of epoch 1 and epoch 1 promised.
  private static func member(_ plants: QuorumPlants = [], offset: Int64 = 100, hasCrashed: Bool = false)
    -> QuorumMachine
  {
    var configuration = QuorumConfiguration(own: "a")
    configuration.leaseMilliseconds = 500
    var stored: QuorumPromise = promise()
    if !hasCrashed { stored.cleanEnd = .init(replid: id, offset: offset) }
    var machine = QuorumMachine(
      configuration: configuration, stored: stored, replid: id, position: .init(historyEpoch: 1, offset: offset))
    machine.plants = plants
    _ = machine.started()
    _ = machine.persisted(machine.promise, now: 0)
    return machine
  }

  private static func lead(_ machine: inout QuorumMachine, epoch: UInt64, markerEnd: Int64, now: Int64) {
    _ = machine.fence(epoch, now: 0, request: 1)
    _ = machine.persisted(machine.promise, now: now)
    let position = machine.position
    _ = machine.promote(epoch, answered: position, boots: machine.promise.boots, request: 2)
    _ = machine.markerAppended(end: markerEnd, now: now)
  }

  /// Figure 8 of the Raft paper: an entry of an earlier epoch that a majority holds can still be lost to a leader of an
  /// epoch between, unless an entry of the present epoch is with the majority as well.
  @Test(arguments: planted)
  func `bytes of earlier epochs are not committed before this epoch's marker is`(isPlanted: Bool) {
    var machine = Self.member(isPlanted ? [.commitsBeforeMarker] : [])
    Self.lead(&machine, epoch: 2, markerEnd: 150, now: 10)
    let early = machine.acknowledged("b", upTo: 100, now: 20)
    #expect((machine.committed == 100) == isPlanted && early.contains(.release(upTo: 100)) == isPlanted)
    #expect(machine.acknowledged("b", upTo: 150, now: 30) == [.release(upTo: 150)])
  }

  @Test(arguments: planted)
  func `a fence is answered only after the granted lease has expired`(isPlanted: Bool) {
    var machine = Self.member(isPlanted ? [.answersWithinLease] : [])
    #expect(machine.welcomed(epoch: 1, leaderEnd: 100, request: 1) == [.accept(1)])
    #expect(machine.acknowledgement(now: 1000) == 100)
    _ = machine.fence(2, now: 0, request: 7)
    let answers = machine.persisted(machine.promise, now: 1100)
    func answered(_ actions: [QuorumAction]) -> Bool {
      actions.contains { if case .answer(7, _) = $0 { true } else { false } }
    }
    #expect(answered(answers) == isPlanted)
    guard !isPlanted else { return }
    #expect(machine.nextDeadline == 1551)
    #expect(!answered(machine.tick(now: 1550)) && answered(machine.tick(now: 1551)))
  }

  /// A deposed leader could form a quorum with it.
  @Test(arguments: planted) func `a member follows no leader of an epoch below its promise`(isPlanted: Bool) {
    var machine = Self.member(isPlanted ? [.followsLower] : [])
    _ = machine.fence(3, now: 0, request: 1)
    _ = machine.persisted(machine.promise, now: 1000)
    var isViolated = false
    let actions = Invariants.observe(
      { _ in isViolated = true },
      during: {
        machine.follow(2, host: "b", port: 1, request: 2) + machine.welcomed(epoch: 2, leaderEnd: 100, request: 3)
      })
    #expect(actions.contains(.accept(2)) == isPlanted && actions.contains(.accept(3)) == isPlanted)
    #expect(isViolated == isPlanted)
  }

  /// After a crash, data of a later epoch than the stored promise would make it a member without a past.
  @Test func `a member takes no data of an epoch before its promise is on disk`() {
    var machine = Self.member()
    _ = machine.fence(2, now: 0, request: 1)
    #expect(machine.welcomed(epoch: 2, leaderEnd: 100, request: 2).isEmpty)
    #expect(machine.persisted(machine.promise, now: 1000).contains(.accept(2)))
  }

  @Test(arguments: planted) func `a leader stands down when a member has promised a later epoch`(isPlanted: Bool) {
    var machine = Self.member(isPlanted ? [.followsLower] : [])
    Self.lead(&machine, epoch: 2, markerEnd: 150, now: 10)
    #expect(machine.isLeading)
    _ = machine.memberArrived("b", promise: 3)
    #expect(machine.isLeading == isPlanted)
  }

  /// Otherwise it could win an election without the writes that were committed before the marker.
  @Test(arguments: planted) func `a follower counts for an epoch only when it has the epoch's marker`(isPlanted: Bool) {
    var machine = Self.member(isPlanted ? [.raisesHistoryEarly] : [])
    _ = machine.welcomed(epoch: 2, leaderEnd: 150, request: 1)
    #expect(machine.persisted(machine.promise, now: 10).contains(.accept(1)))
    #expect(machine.position.historyEpoch == (isPlanted ? 2 : 1))
    machine.markerApplied(2)
    #expect(machine.position.historyEpoch == 2)
  }

  @Test(arguments: planted) func `a member that has crashed is not trusted until it has caught up`(isPlanted: Bool) {
    var machine = Self.member(isPlanted ? [.trustsAmnesiac] : [], hasCrashed: true)
    _ = machine.welcomed(epoch: 1, leaderEnd: 150, request: 1)
    _ = machine.logAdvanced(to: 149, now: 10)
    #expect(machine.isTrusted == isPlanted)
    _ = machine.logAdvanced(to: 150, now: 20)
    #expect(machine.isTrusted)
  }

  @Test(arguments: [(UInt64(1), true), (2, false), (3, false)])
  func `a lease that its leader has released need not expire`(released: UInt64, isOurs: Bool) {
    var machine = Self.member()
    _ = machine.welcomed(epoch: 1, leaderEnd: 100, request: 1)
    _ = machine.acknowledgement(now: 1000)
    _ = machine.fence(4, released: released, now: 0, request: 7)
    let answers = machine.persisted(machine.promise, now: 1001)
    #expect(answers.contains { if case .answer(7, _) = $0 { true } else { false } } == isOurs)
    #expect(machine.nextDeadline == (isOurs ? nil : 1551))
  }

  @Test func `a lease that a restart has forgotten is not known to be the released one`() {
    var machine = QuorumMachine(
      configuration: Self.member().configuration, stored: Self.promise(), replid: Self.id,
      position: .init(historyEpoch: 1, offset: 100))
    _ = machine.started(now: 1000)
    _ = machine.persisted(machine.promise, now: 1000)
    _ = machine.fence(2, released: 1, now: 0, request: 7)
    _ = machine.persisted(machine.promise, now: 1001)
    #expect(machine.nextDeadline == 1551)
  }

  @Test func `an epoch that was written down beforehand changes nothing, and its fence is answered at once`() throws {
    var machine = Self.member()
    _ = machine.welcomed(epoch: 1, leaderEnd: 100, request: 1)
    func stored(_ actions: [QuorumAction]) -> QuorumPromise? {
      actions.lazy.compactMap { if case .persist(let promise) = $0 { promise } else { nil } }.first
    }
    let first = try #require(stored(machine.prepare(5, request: 2)))
    #expect(first.epoch == 5)
    #expect(machine.persisted(first, now: 10) == [.accept(2)])
    #expect(
      machine.promise.epoch == 1 && machine.role == .following(epoch: 1) && machine.acknowledgement(now: 20) == 100)
    // Later writes of the state must not revert it.
    #expect(machine.prepare(4, request: 3) == [.accept(3)])
    #expect(stored(machine.prepare(6, request: 4))?.epoch == 6)
    let answers = machine.fence(5, released: 1, now: 30, request: 7)
    #expect(answers.contains { if case .answer(7, let answer) = $0 { answer.position.offset == 100 } else { false } })
    #expect(stored(answers) == nil)
    #expect(machine.prepare(5, request: 8) == [.refuse(8, "STALEEPOCH prepare 5: promise is 5")])
    // After a restart the node cannot know whether it had made a promise.
    let restarted = QuorumMachine(
      configuration: machine.configuration, stored: first, replid: Self.id,
      position: .init(historyEpoch: 1, offset: 100))
    #expect(restarted.promise.epoch == 5)
  }

  @Test func `a fence into a stored epoch also waits for a lease`() {
    var machine = Self.member()
    _ = machine.welcomed(epoch: 1, leaderEnd: 100, request: 1)
    _ = machine.prepare(5, request: 2)
    var stored = machine.promise
    stored.epoch = 5
    _ = machine.persisted(stored, now: 10)
    _ = machine.acknowledgement(now: 1000)
    #expect(!machine.fence(5, now: 1001, request: 7).contains { if case .answer = $0 { true } else { false } })
    #expect(machine.nextDeadline == 1551)
  }

  @Test func `a fenced leader reports its epoch, and the others report none`() {
    func led(_ machine: inout QuorumMachine, _ epoch: UInt64) -> UInt64? {
      _ = machine.fence(epoch, now: 0, request: 9)
      for case .answer(9, let answer) in machine.persisted(machine.promise, now: 50) { return answer.lastLed }
      return nil
    }
    var machine = Self.member()
    #expect(led(&machine, 2) == nil)
    Self.lead(&machine, epoch: 3, markerEnd: 150, now: 10)
    #expect(led(&machine, 4) == 3)
  }

  @Test func `a longer lease of the leader binds too`() {
    var machine = Self.member()
    _ = machine.welcomed(epoch: 1, leaderEnd: 100, leaseMilliseconds: 2000, request: 1)
    _ = machine.acknowledgement(now: 1000)
    _ = machine.fence(2, now: 0, request: 7)
    _ = machine.persisted(machine.promise, now: 1100)
    #expect(machine.nextDeadline == 3201)
  }

  /// Without this, a member that restarts at once could elect another leader while the old one still reads on its word.
  @Test func `a member that restarts takes the lease that it may have granted for granted`() {
    var stored: QuorumPromise = Self.promise()
    stored.acknowledgesDisk = true
    var configuration = QuorumConfiguration(own: "a")
    configuration.acknowledgesDisk = true
    var machine = QuorumMachine(
      configuration: configuration, stored: stored, replid: Self.id, position: .init(historyEpoch: 1, offset: 9))
    _ = machine.started(now: 5000)
    _ = machine.persisted(machine.promise, now: 5001)
    _ = machine.fence(2, now: 0, request: 7)
    #expect(machine.persisted(machine.promise, now: 5002) == [] && machine.nextDeadline == 5551)
  }

  @Test func `a lease runs from when a quorum was asked, and ends without answers`() {
    var machine = Self.member()
    Self.lead(&machine, epoch: 2, markerEnd: 150, now: 1000)
    #expect(!machine.holdsLease(now: 1000))
    _ = machine.acknowledged("b", upTo: 150, now: 1300)
    #expect(machine.holdsLease(now: 1448) && !machine.holdsLease(now: 1449))
  }

  @Test func `a promotion may be asked for again, and only for the epoch that is led`() {
    var machine = Self.member()
    Self.lead(&machine, epoch: 2, markerEnd: 150, now: 10)
    #expect(
      machine.promote(2, answered: .init(historyEpoch: 1, offset: 100), boots: machine.promise.boots, request: 9)
        == [.accept(9)])
    #expect(
      machine.promote(3, answered: machine.position, boots: 0, request: 9)
        == [.refuse(9, "STALEEPOCH promote 3: promise is 2")])
  }

  @Test func `a member that left the history of epochs vouches for nothing`() {
    var machine = Self.member()
    #expect(machine.isTrusted)
    #expect(machine.leaveHistory("a test") == [])
    #expect(
      !machine.isTrusted && machine.position == .init(historyEpoch: 0, offset: 100)
        && machine.endingCleanly(ReplicationHistory(replid: Self.id)) == nil)
  }

  // MARK: the handshake of the replica's side

  private static func introduced() -> UpstreamMachine {
    var configuration = UpstreamConfiguration()
    configuration.isMember = true
    configuration.acknowledgesAtOnce = true
    var machine = UpstreamMachine(configuration: configuration, random: SplitMix64(seed: 3 &* 0x2545_f491_4f6c_dd1d))
    _ = machine.replicate("leader", 1, resume: .init(replid: id, offset: 41), requestedBy: nil, now: 0)
    _ = machine.connected(link: 1, now: 0)
    _ = machine.feed("+PONG\r\n")
    #expect(machine.feed("+OK\r\n+OK\r\n+OK\r\n") == [.introduceMember(link: 1)])
    return machine
  }

  @Test func `PSYNC follows when the host has agreed with the leader's epoch`() {
    var machine = Self.introduced()
    #expect(
      machine.feed("+TERN 4 77 500 release=0.8.0\r\n") == [
        .welcomed(link: 1, epoch: 4, leaderEnd: 77, leaseMilliseconds: 500, isLearner: false)
      ])
    let sent = machine.admitted(link: 1, now: 1).withoutLog
    guard case .send(1, let bytes)? = sent.first else {
      Issue.record("\(sent)")
      return
    }
    #expect(String(decoding: bytes, as: UTF8.self).contains("$5\r\nPSYNC\r\n"))
    #expect(machine.admitted(link: 1, now: 1).isEmpty)
    _ = machine.feed("+CONTINUE\r\n")
    #expect(machine.applied(to: 41, link: 1, now: 2) == [])
    _ = machine.feed("*1\r\n$4\r\nPING\r\n")
    #expect(machine.applied(to: 55, link: 1, now: 3) == [.acknowledge(link: 1, offset: 55)])
  }

  /// A member whose leader has not stated its release, and has been sent the probe.
  private static func probing() -> UpstreamMachine {
    var machine = introduced()
    let probe = RESPCommand.encode("REPLCONF", "TERN-COMPARE", "?") + RESPCommand.encode("REPLCONF", "capa", "psync2")
    #expect(machine.feed("+TERN 4 77 500\r\n") == [.send(link: 1, probe)])
    return machine
  }

  @Test(arguments: ["+OK", "+OK users"]) func `a leader of 0.7.0 is followed`(reply: String) {
    var machine = Self.probing()
    #expect(machine.admitted(link: 1, now: 1).isEmpty)
    #expect(
      machine.feed(reply + "\r\n") == [
        .welcomed(link: 1, epoch: 4, leaderEnd: 77, leaseMilliseconds: 500, isLearner: false)
      ])
    #expect(machine.admitted(link: 1, now: 1).withoutLog.count == 1)
  }

  @Test func `a leader before 0.7.0 is reported instead of its welcome`() {
    var machine = Self.probing()
    let replies = "-ERR Unrecognized REPLCONF option: TERN-COMPARE\r\n+OK users\r\n"
    #expect(machine.feed(replies) == [.metOutdatedLeader(link: 1)])
    #expect(machine.turnedAway(link: 1, reason: "no", now: 1).withoutLog == [.close(link: 1)])
    #expect(machine.resume?.offset == 41)
  }

  @Test func `a leader that is deposed during the probe is not taken for an outdated one`() {
    var machine = Self.probing()
    #expect(machine.feed("-NOPERM x\r\n+OK\r\n") == [.close(link: 1)])
  }

  @Test(arguments: ["-STALEEPOCH x", "-NOLEADER x", "-NOMEMBER x", "+TERN", "+TERN a b c", "+TERN 1 -1 1", "+OK"])
  func `every other answer ends the attempt, and the data stay`(line: String) {
    var machine = Self.introduced()
    #expect(machine.feed(line + "\r\n").contains(.close(link: 1)))
    #expect(machine.resume?.offset == 41)
  }

  @Test func `an error of a server that knows no such option is for the host to judge`() {
    var machine = Self.introduced()
    let text = "-ERR Unrecognized REPLCONF option: tern-member"
    #expect(machine.feed(text + "\r\n") == [.metStranger(link: 1, reply: text)])
    #expect(machine.turnedAway(link: 1, reason: "no", now: 1).withoutLog == [.close(link: 1)])
  }
}

extension UpstreamMachine {
  fileprivate mutating func feed(_ text: String) -> [UpstreamAction] {
    var actions: [UpstreamAction] = []
    Array(text.utf8).withUnsafeBytes { received($0, link: link, now: 1, into: &actions) }
    return actions.withoutLog
  }
}

/// Changes of the members: entries of the log, by one member at a time.
@Suite struct QuorumMembershipTests {
  private static let id = QuorumRuleTests.id

  /// Member `a` leads epoch 2 from offset 100, its marker ends at 150, and `b` and `c` have acknowledged that at
  /// time 10.
  private static func leader(_ names: [MemberName] = ["a", "b", "c"]) -> QuorumMachine {
    var configuration = QuorumConfiguration(own: "a")
    configuration.leaseMilliseconds = 500
    configuration.keepsData = true
    var stored: QuorumPromise = QuorumRuleTests.promise(among: names)
    stored.cleanEnd = .init(replid: id, offset: 100)
    var machine = QuorumMachine(
      configuration: configuration, stored: stored, replid: id, position: .init(historyEpoch: 1, offset: 100))
    _ = machine.started()
    _ = machine.persisted(machine.promise, now: 0)
    _ = machine.fence(2, now: 0, request: 1)
    _ = machine.persisted(machine.promise, now: 0)
    _ = machine.promote(2, answered: machine.position, boots: machine.promise.boots, request: 2)
    _ = machine.markerAppended(end: 150, now: 5)
    for name in names.dropFirst() {
      _ = machine.memberArrived(name, promise: 2)
      _ = machine.acknowledged(name, upTo: 150, now: 10)
    }
    return machine
  }

  private static func refusal(_ machine: QuorumMachine, _ change: QuorumMembership.Change, now: Int64 = 20) -> String {
    if case .failure(let refusal) = machine.membership(after: change, now: now) { refusal.text } else { "accepted" }
  }

  private static func make(
    _ machine: inout QuorumMachine, _ change: QuorumMembership.Change, end: Int64, now: Int64 = 20
  ) throws {
    let new = try machine.membership(after: change, now: now).get()
    _ = machine.membershipAppended(new, end: end, now: now)
  }

  @Test func `a node that follows closely is added, and counts from when the entry is in the log`() throws {
    var machine = Self.leader()
    #expect(Self.refusal(machine, .add("d")).contains("d does not follow this leader closely"))
    guard case (.welcome, let actions) = machine.memberArrived("d", promise: 0) else { return #expect(Bool(false)) }
    #expect(actions == [] && machine.learners == ["d"])
    #expect(machine.acknowledged("d", upTo: 150, now: 15) == [], "a learner counts for nothing")
    try Self.make(&machine, .add("d"), end: 200)
    #expect(
      machine.membership.names == ["a", "b", "c", "d"] && machine.membership.copies == 3 && machine.learners == [])
    #expect(machine.membership.version == .init(epoch: 2, number: 1))
    // Three of four, by the new count.
    #expect(machine.acknowledged("b", upTo: 200, now: 30) == [] && machine.committed == 150)
    #expect(machine.acknowledged("d", upTo: 200, now: 31) == [.release(upTo: 200)])
  }

  /// Members that come from a fixed list take their voters from `tern-join`, which may differ between them.
  @Test func `a member with another list is refused until the members have been changed, and is not a learner`() throws
  {
    var machine = Self.leader()
    let larger = QuorumMembership(names: ["a", "b", "c", "d", "e"], copies: 3)
    guard case (.refused(let text), []) = machine.memberArrived("b", promise: 2, list: larger) else {
      return #expect(Bool(false))
    }
    #expect(text.hasPrefix("NOMEMBER b counts by other members (a b c d e, 3 copies) than this leader (a b c, 2)"))
    // In any order; a member that sends no list is accepted as before.
    for list in [nil, QuorumMembership(names: ["c", "b", "a"], copies: 2)] {
      guard case (.welcome(_, _, _, isLearner: false), []) = machine.memberArrived("b", promise: 2, list: list) else {
        return #expect(Bool(false))
      }
    }
    // After a change of the members, the log counts, and a configuration file may be older.
    _ = machine.memberArrived("d", promise: 0, list: larger)
    _ = machine.acknowledged("d", upTo: 150, now: 15)
    try Self.make(&machine, .add("d"), end: 200)
    guard case (.welcome(_, _, _, isLearner: false), _) = machine.memberArrived("b", promise: 2, list: larger) else {
      return #expect(Bool(false))
    }
  }

  /// Three nodes were started with a list of five, two of them as learners of a leader with the old list of three. They
  /// would elect a second leader, while the first continues with its own quorum.
  @Test func `a learner vouches for nothing, over a restart as well, until it is counted`() {
    var configuration = QuorumConfiguration(own: "d")
    configuration.keepsData = true
    configuration.acknowledgesDisk = true
    func start(_ stored: QuorumPromise?) -> QuorumMachine {
      var machine = QuorumMachine(
        configuration: configuration, stored: stored, replid: Self.id, position: .init(historyEpoch: 1, offset: 0))
      _ = machine.started()
      _ = machine.persisted(machine.promise, now: 0)
      return machine
    }
    var machine = start(QuorumRuleTests.promise(among: ["a", "b", "c", "d", "e"]))
    #expect(machine.welcomed(epoch: 1, leaderEnd: 100, isLearner: true, request: 1) == [.persist(machine.promise)])
    #expect(machine.promise.isLearner, "it is on disk before PSYNC is sent")
    #expect(machine.persisted(machine.promise, now: 1) == [.accept(1)])
    _ = machine.logAdvanced(to: 100, now: 2)
    _ = machine.logSynced(to: 100)
    #expect(!machine.isTrusted)
    machine = start(machine.promise)
    #expect(!machine.isTrusted, "a restart does not make it a member")
    // The leader, restarted with the list of five, counts it.
    _ = machine.welcomed(epoch: 2, leaderEnd: 0, isLearner: false, request: 2)
    _ = machine.persisted(machine.promise, now: 3)
    #expect(machine.isTrusted && !machine.promise.isLearner)
    // So does a change of the members that names it, and only that.
    _ = machine.welcomed(epoch: 2, leaderEnd: 0, isLearner: true, request: 3)
    _ = machine.persisted(machine.promise, now: 4)
    _ = machine.membershipApplied(.init(version: .init(epoch: 2, number: 1), names: ["a", "b", "c"], copies: 2))
    #expect(!machine.isTrusted)
    _ = machine.membershipApplied(.init(version: .init(epoch: 2, number: 2), names: ["a", "b", "c", "d"], copies: 3))
    #expect(machine.isTrusted && !machine.promise.isLearner)
  }

  @Test func `a change waits for the one before, and for the marker`() throws {
    var machine = Self.leader(["a", "b", "c", "d", "e"])
    try Self.make(&machine, .remove("e"), end: 200)
    #expect(machine.membership.names == ["a", "b", "c", "d"] && machine.membership.copies == 3)
    #expect(Self.refusal(machine, .remove("d")).contains("the previous change (2.1) is not acknowledged"))
    for name in ["b", "c"] { _ = machine.acknowledged(name, upTo: 200, now: 30) }
    #expect(machine.committed == 200)
    _ = machine.acknowledged("d", upTo: 200, now: 30)
    try Self.make(&machine, .remove("d"), end: 250, now: 40)
    #expect(machine.membership.version == .init(epoch: 2, number: 2) && machine.membership.copies == 2)
    _ = machine.fence(3, now: 0, request: 5)
    #expect(Self.refusal(machine, .remove("c")).hasPrefix("NOLEADER"))
  }

  @Test func `nothing is changed that would stop acknowledgements`() {
    let machine = Self.leader()
    #expect(Self.refusal(machine, .remove("a")).contains("the leader cannot be removed"))
    #expect(Self.refusal(machine, .remove("x")).contains("x is not a member"))
    #expect(Self.refusal(machine, .add("b")).contains("b is a member already"))
    // Long after the last message from both.
    #expect(
      Self.refusal(machine, .remove("c"), now: 5000).contains(
        "only 1 of the 2 members would acknowledge (a), 2 are needed"))
    #expect(Self.refusal(machine, .remove("c")) == "accepted")
    // A former fixed list may have an even number of members.
    #expect(Self.refusal(Self.leader(["a", "b", "c", "d"]), .remove("d")) == "accepted")
    #expect(Self.refusal(Self.leader(["a"]), .add("d")).contains("does not follow"))
  }

  @Test func `a removed node keeps following, deposes no leader, and is not promoted`() {
    var machine = Self.leader()
    #expect(
      machine.membershipApplied(.init(version: .init(epoch: 1, number: 1), names: ["b", "c"], copies: 2)).count == 1)
    #expect(!machine.isMember)
    let (hello, actions) = machine.memberArrived("z", promise: 9)
    #expect(actions == [] && hello == .refused("STALEEPOCH epoch is 2, your promise 9"), "no member, no say")
    _ = machine.fence(3, now: 0, request: 4)
    _ = machine.persisted(machine.promise, now: 1000)
    let answer = machine.promote(3, answered: machine.position, boots: machine.promise.boots, request: 5)
    #expect(answer == [.refuse(5, "ERR promote 3: this node is not a member (b c)")])
  }

  @Test func `a full sync brings the leader's members, an older entry changes nothing`() {
    var machine = Self.leader()
    let newer = QuorumMembership(version: .init(epoch: 4, number: 2), names: ["a", "b"], copies: 2)
    machine.dataReplaced(.init(historyEpoch: 4, offset: 500), membership: newer)
    #expect(machine.membership == newer)
    #expect(machine.membershipApplied(.init(version: .init(epoch: 3, number: 9), names: ["a", "c"], copies: 2)) == [])
    #expect(machine.membership == newer)
    machine.dataReplaced(.init(historyEpoch: 4, offset: 500))
    #expect(machine.membership.names == ["a", "b", "c"] && machine.membership.version == .configured)
  }

  @Test(arguments: [
    "", "1.1", "1.1 2", "1.1 2 ", "1.1 1 a,b", "1.1 3 a,b", "0.0 1 a", "1 1 a", "1.1 1 a,a", "1.1 x a", "1.-1 1 a",
    "1.1 1 a b",
  ])
  func `invalid memberships are refused`(text: String) { #expect(QuorumMembership(text: text) == nil) }

  @Test func `the entry reads as it is written`() {
    let membership = QuorumMembership(
      version: .init(epoch: 7, number: 3), names: ["a:1", "[::1]:2", "c.example:3"], copies: 2)
    #expect(membership.text == "7.3 2 a:1,[::1]:2,c.example:3")
    #expect(QuorumMembership(text: membership.text) == membership)
  }
}
