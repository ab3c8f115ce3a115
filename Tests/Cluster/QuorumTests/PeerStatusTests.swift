import TernWire
import Testing

@testable import TernQuorum

@Suite struct PeerStatusTests {
  private static var full: PeerStatus {
    var answer: FenceAnswer = FenceAnswer(
      position: .init(historyEpoch: 4, offset: 900), isTrusted: true, boots: 2,
      membership: .init(version: .init(epoch: 3, number: 1), names: ["0123456789ab", "b:1", "[::1]:2"], copies: 2),
      keys: 7, lastLed: 3)
    (answer.owed, answer.cluster) = (.init(historyEpoch: 5, offset: 0), "0123456789abcdef")
    answer.knowsCommit = true
    var status: PeerStatus = PeerStatus(
      run: "run", instance: Instance(port: 6379), state: MemberState(name: "b:1", report: answer))
    (status.instance.zone, status.instance.host, status.instance.size, status.instance.group) = (
      "zone a=1", "::1", 3, "group"
    )
    (status.state.role, status.state.promise, status.state.isLeaving, status.isOrphaned, status.view) = (
      .follower, 6, true, true, 99
    )
    status.campaign = Campaign(epoch: 7, isPreparing: true, founders: ["a", "b"], winner: "other")
    (status.vote, status.barred) = (Vote(epoch: 7, candidate: "run", answer: answer), ["x", "y"])
    (status.state.defect, status.state.refusesWrites) = ("is out of memory", true)
    status.instance.keepsData = false
    status.instance.copiesMin = 3
    status.instance.keepsSeat = true
    status.isChangingVoters = true
    status.isNewcomer = true
    status.outlook.commands = "SHOP.A SHOP.B"
    status.outlook.settings = "maxmemory=100 users=#ab"
    status.outlook.exceedsLimit = true
    status.outlook.dataBytesMax = 1 << 40
    status.outlook.outsideDigest = .max
    status.outlook.caution = "uses much memory"
    status.lockout = Lockout(runs: ["own", "other"], reason: "WRONGPASS invalid password")
    status.reachablePeers = [ReachablePeer(name: "a", run: "other", address: ServerAddress(host: "fe80::1", port: 7))]
    status.sought = [ServerAddress(host: "10.0.0.2", port: 7), ServerAddress(host: "fe80::2", port: 7)]
    return status
  }

  @Test func `a status survives its words, also with keys of a later release`() {
    #expect(PeerStatus(words: Self.full.words + ["later=1"]) == Self.full)
    var blank: PeerStatus = Self.full
    blank.instance.votes = false
    blank.state.report.membership = QuorumMembership(names: [], copies: 0)
    #expect(PeerStatus(words: blank.words) == blank)
  }

  @Test func `a coordinator takes damaged statuses without a trap`() {
    var random: SplitMix64 = SplitMix64(seed: 37)
    var settings: CoordinatorSettings = CoordinatorSettings(Instance(port: 1))
    (settings.instance.group, settings.instance.size) = ("group", 3)
    var local: LocalState = LocalState(Self.full.state)
    local.state.name = "0123456789ab"
    var coordinator: Coordinator = Coordinator(settings, run: "own", local)
    coordinator.discovered([ServerAddress(host: "10.0.0.1", port: 1)], problem: nil)
    let pieces: [String] = [
      "", "-1", "0", "4611686018427387903", "18446744073709551615", ",", " ", "é", "leader", "own",
    ]
    var (accepted, link): (Int, Int) = (0, 0)
    for round in 0..<2000 {
      var status: PeerStatus = Self.full
      status.sequence = UInt64(round)
      var words: [String] = status.words
      let at: Int = Int.random(in: words.indices, using: &random)
      var parts: [String] = words[at].split(whereSeparator: { $0 == " " || $0 == "=" }).map { String($0) }
      parts[Int.random(in: parts.indices, using: &random)] = pieces.randomElement(using: &random) ?? ""
      words[at] = parts[0] + "=" + parts.dropFirst().joined(separator: " ")
      if coordinator.received(words, from: "10.0.0.1", at: "10.0.0.2") == nil { accepted += 1 }
      for id in link...max(link, coordinator.table.lastID) {
        RESPCommand.encode(words: words).withUnsafeBytes { coordinator.linkReceived(id, $0) }
      }
      for case .open(let opened, _) in coordinator.step(local, at: Int64(round) * 200) {
        if coordinator.table.trial(on: opened) == nil { link = opened }
        coordinator.linkOpened(opened)
      }
      #expect(!coordinator.report.diagnosis.isEmpty)
    }
    #expect((200..<1800).contains(accepted))
  }
}
