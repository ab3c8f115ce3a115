import TernBackup
import TernEngine
import TernNode
import TernQuorum
import TestSupport
import Testing

@testable import TernSimulation

/// Mistakes on a follower that would only hurt after a failover. The leader's doctor must name them before.
@Suite(.long) struct DoctorTests {
  private let world: World = .discovering(3)
  private let leader: SimulatedNode
  private let follower: SimulatedNode

  init() throws {
    let settled = try world.settle()
    leader = settled.leader
    follower = settled.others[0]
  }

  private var diagnosis: String { leader.core?.status.diagnosis.joined(separator: "\n") ?? "" }

  private func expect(_ verdict: String, _ finding: String = "", at place: SourceLocation = #_sourceLocation) {
    var isSaid: Bool { diagnosis.hasPrefix(verdict) && (finding.isEmpty || diagnosis.contains(finding)) }
    for _ in 0..<60 where !isSaid { world.run(for: 250) }
    #expect(isSaid, "\(diagnosis)", sourceLocation: place)
  }

  @Test func `no doctor says DOWN once a new leader commits`() {
    world.crash(leader.host)
    #expect(world.run(for: 5000) { $0.workingLeader != nil })
    for _ in 0..<50 {
      world.run(for: 5)
      #expect(!world.nodes.contains { $0.core?.status.diagnosis.first?.hasPrefix("DOWN") == true })
    }
  }

  @Test func `without a leader, the doctor tells the running voter from the missing ones`() throws {
    let other = try world.settle().others[1]
    for node in [leader, other] { world.crash(node.host) }
    world.run(for: 8000)
    let voters = try #require(follower.core).status.diagnosis.filter { $0.hasPrefix("voter ") }
    let name = try #require(follower.memberName)
    #expect(voters.filter { $0.contains(name) }.map { $0.hasSuffix(", running") } == [true], "\(voters)")
    #expect(voters.count { $0.hasSuffix(", not working") } == 2, "\(voters)")
  }

  @Test func `a cluster is down if its last follower answers but stores nothing`() throws {
    let other = try world.settle().others[1]
    world.crash(other.host)
    expect("AT RISK", "does not follow. Start it or a new instance.")
    world.fillDisk(of: follower, true)
    Terminal(world, to: leader).send(["SET k " + String(repeating: "x", count: 100_000)])
    expect("DOWN", "waits for a majority to store its writes")
    world.fillDisk(of: follower, false)
    expect("AT RISK")
  }

  @Test(arguments: [
    ("CONFIG SET masterauth typo", "without any password", "CONFIG SET masteruser default"),
    ("CONFIG SET min-replicas-to-write 2", "has min-replicas-to-write 2", "CONFIG SET min-replicas-to-write 1"),
    ("CONFIG SET maxmemory-policy allkeys-lru maxmemory 1", "would evict keys", "CONFIG SET maxmemory 0"),
  ])
  func `a mistake is a risk until it is repaired`(mistake: String, finding: String, repair: String) {
    let terminal = Terminal(world, to: follower)
    #expect(terminal.pipeline("AUTH default any", mistake) == ["OK", "OK"])
    expect("AT RISK", finding)
    #expect(terminal(repair) == "OK")
    expect("SAFE")
  }

  @Test(arguments: ["maxmemory-policy allkeys-lru maxmemory 1", "maxmemory 1", "min-replicas-to-write 2"])
  func `a handover passes over a voter with a finding`(mistake: String) throws {
    #expect(Terminal(world, to: follower)("CONFIG SET replica-priority 1 " + mistake) == "OK")
    expect("AT RISK")
    #expect(Terminal(world, to: leader)("TERN HANDOVER") == "OK")
    #expect(try world.settle().leader !== follower)
  }

  /// No command can make these mistakes.
  @Test(arguments: [
    ("default on >other ~* &* +@all", "NOAUTH"), ("default on nopass ~* &* +@all -psync", "may not run 'psync'"),
  ])
  func `a configured user that locks out the other members is a risk`(line: String, finding: String) {
    #expect(follower.core?.engine.access.adopt(lines: [line.split(separator: " ").map { Array($0.utf8) }]) == nil)
    expect("AT RISK", finding)
  }

  @Test func `members need no masterauth, and cannot lock each other out with a new password`() throws {
    for node in world.nodes.filter(\.isUp) {
      node.configuration.requirepass = Array("secret".utf8)
      world.crash(node.host)
      world.restart(node.host)
    }
    world.run(for: 5000)
    expect("SAFE")
    let replies = Terminal(world, to: follower).pipeline("AUTH secret", "CONFIG SET requirepass other")
    #expect(replies.last?.contains("Change masterauth first") == true)
  }

  @Test(arguments: ["appendfsync everysec", "appendonly no"])
  func `a voter that does not sync its writes is a risk`(line: String) throws {
    let stated = try Configuration.parse("appendonly yes\n\(line)".utf8, environment: .init())
    world.crash(follower.host)
    follower.configuration.appendonly = stated.appendonly
    follower.configuration.appendfsync = stated.appendfsync
    world.restart(follower.host)
    try world.settle()
    let name = try #require(follower.memberName)
    expect("AT RISK: the cluster takes writes, and it can lose 1", "\(name) acknowledges writes before")
  }

  @Test func `a firewall that drops new connections is a risk`() {
    follower.intercept = { if case .peer(.open) = $0 { true } else { false } }
    expect("AT RISK", "there is no answer")
  }

  @Test func `a deleted directory is a risk`() {
    world.deleteDirectory(of: follower)
    expect("AT RISK", "has lost tern-quorum.state")
  }

  @Test func `a directory that does not answer is a risk`() {
    follower.intercept = { if case .peer(.checkDirectory) = $0 { true } else { false } }
    expect("AT RISK", "has a disk that does not answer")
  }

  @Test func `scarce memory is noted, and then a risk`() throws {
    let core = try #require(follower.core)
    core.process.memory.systemBytes = 1000 << 20
    core.process.memory.residentBytes = 800 << 20
    expect("SAFE", "uses more than 75 %")
    core.process.memory.residentBytes = 0
    core.process.memory.systemBytes = (core.engine.usedMemory - core.engine.uncountedMemory) * 10 / 8
    expect("AT RISK", "has too little memory")
  }

  @Test func `the first line of every doctor mentions a failing backup, and still says SAFE`() throws {
    let core = try #require(leader.core)
    let safe: String = "SAFE: the cluster takes writes, and it can lose 1 of 3 voters now."
    func allSay(_ line: String) -> Bool {
      for _ in 0..<60 {
        if world.nodes.filter(\.isUp).allSatisfy({ $0.core?.status.diagnosis.first == line }) { return true }
        world.run(for: 250)
      }
      return false
    }
    core.backup.status.error = "the store fails"
    #expect(allSay(safe + " Its backup is failing."))
    core.backup.status.error = nil
    #expect(allSay(safe))
  }

  @Test func `settings and users that differ are named`() {
    Terminal(world, to: follower)("CONFIG SET maxmemory 1gb")
    expect("SAFE", "1073741824 on \(follower.memberName ?? "")")
    Terminal(world, to: follower)("ACL SETUSER default -flushall")
    expect("SAFE", "differ in users")
  }

  @Test func `a limit that all members share is not a finding`() {
    for node in world.nodes { node.take(["CONFIG", "SET", "maxmemory-policy", "allkeys-lru", "maxmemory", "1"]) }
    world.run(for: 2000)
    #expect(!diagnosis.contains("evict") && !diagnosis.contains("differ"))
  }

  @Test func `the trials of a sound cluster find nothing, log nothing and leave no connection`() {
    world.run(for: 1000)
    let (lines, sessions) = (world.transcript.count, leader.sessions.count)
    for _ in 0..<40 {
      world.run(for: 250)
      #expect(diagnosis.hasPrefix("SAFE") && diagnosis.split(separator: "\n").count == 5)
    }
    #expect(world.transcript.count == lines && leader.sessions.count <= sessions)
  }
}
