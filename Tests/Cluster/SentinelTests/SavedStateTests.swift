import TernQuorum
import TernWire
import Testing

@testable import TernSentinel

/// How a start merges the configuration with the state file of an earlier run.
struct SavedStateTests {
  /// The files of a sentinel between two runs: the configuration, and the saved state.
  private struct Machine {
    var configuration: [String]
    var saved: [UInt8]?
    var hasOldVersion = false

    init(_ configuration: String...) { self.configuration = configuration }

    func restored(isCurrent: Bool = true) throws -> SentinelConfiguration {
      var restored = try Self.parse(configuration)
      if let saved { restored.restore(try SentinelSavedState(text: saved), isCurrent: isCurrent) }
      return restored
    }

    /// One run with these commands. The state is saved to the separate file.
    mutating func run(_ commands: String...) throws {
      let configured = try Self.parse(configuration)
      var core = SentinelCore(configuration: try restored(), seed: 1)
      core.start(now: 0)
      for command in commands {
        core.command(QuotedArguments.split(command.utf8) ?? [], from: SentinelClientID(rawValue: 1), now: 0)
      }
      saved = SentinelSavedState.text(state: core.directives(), configured: hasOldVersion ? [] : configured.directives)
    }

    private static func parse(_ lines: [String]) throws -> SentinelConfiguration {
      try SentinelConfiguration(
        lines: lines.enumerated().map {
          SentinelConfigurationLine(number: $0.offset + 1, arguments: QuotedArguments.split($0.element.utf8) ?? [])
        })
    }
  }

  private static let other = String(repeating: "b", count: 40)

  @Test func `settings of clients survive a restart`() throws {
    var machine = Machine("monitor mymaster 10.0.1.0 6379 2", "auth-user mymaster joe", "deny-scripts-reconfig no")
    try machine.run(
      """
      SENTINEL SET mymaster quorum 3 down-after-milliseconds 1234 failover-timeout 5678 parallel-syncs 4 auth-pass \
      \"pass word\"
      """,
      """
      SENTINEL SET mymaster auth-user \"\" notification-script /bin/true client-reconfig-script /bin/true \
      rename-command CONFIG abc
      """,
      "SENTINEL SET mymaster master-reboot-down-after-period 9", "SENTINEL CONFIG SET announce-ip 1.1.1.1",
      "SENTINEL CONFIG SET announce-port 7", "SENTINEL CONFIG SET announce-hostnames yes",
      "SENTINEL CONFIG SET resolve-hostnames yes",
      "SENTINEL CONFIG SET sentinel-user u loglevel warning sentinel-pass p")
    for _ in 0..<2 {
      let restored = try machine.restored()
      let master = try #require(restored.masters.first)
      #expect(master.settings.quorum == 3)
      #expect(master.settings.downAfter == 1234)
      #expect(master.settings.failoverTimeout == 5678)
      #expect(master.settings.parallelSyncs == 4)
      #expect(master.settings.authPass == Array("pass word".utf8))
      #expect(master.settings.authUser == nil)
      #expect(master.settings.notificationScript == "/bin/true")
      #expect(master.settings.clientReconfigScript == "/bin/true")
      #expect(master.settings.renamedCommands == [RenamedCommand(name: "CONFIG", newName: "abc")])
      #expect(master.settings.rebootDownAfter == 9)
      #expect(restored.announceIP == "1.1.1.1")
      #expect(restored.announcePort == 7)
      #expect(restored.announceHostnames)
      #expect(restored.resolveHostnames)
      #expect(restored.logLevel == "warning")
      #expect(restored.sentinelUser == Array("u".utf8))
      #expect(restored.sentinelPass == Array("p".utf8))
      // The second time with the state that the run after the restart saved.
      try machine.run()
    }
  }

  @Test func `a setting that the user changes afterwards is the user's, and the others stay`() throws {
    var machine = Machine("monitor mymaster 10.0.1.0 6379 2", "announce-port 1")
    try machine.run("SENTINEL SET mymaster quorum 3 parallel-syncs 4", "SENTINEL CONFIG SET announce-port 2")
    machine.configuration = ["monitor mymaster 10.0.1.0 6379 5", "announce-port 1"]
    for _ in 0..<2 {
      let restored = try machine.restored()
      #expect(restored.masters.map(\.settings.quorum) == [5])
      #expect(restored.masters.map(\.settings.parallelSyncs) == [4])
      #expect(restored.announcePort == 2)
      try machine.run()
    }
  }

  @Test func `a removed master stays away until the user changes its lines`() throws {
    var machine = Machine("monitor a 10.0.1.0 6379 2", "monitor b 10.0.2.0 6379 2")
    try machine.run("SENTINEL REMOVE a")
    #expect(try machine.restored().masters.map(\.name) == ["b"])
    try machine.run()
    #expect(try machine.restored().masters.map(\.name) == ["b"])
    machine.configuration[0] = "monitor a 10.0.1.0 6379 1"
    #expect(try machine.restored().masters.map(\.name) == ["a", "b"])
  }

  @Test func `a master that a client added stays, and one that the user removes is gone`() throws {
    var machine = Machine("monitor a 10.0.1.0 6379 2")
    try machine.run("SENTINEL MONITOR b 10.0.2.0 6379 1", "SENTINEL SET b parallel-syncs 4")
    try machine.run()
    #expect(try machine.restored().masters.map(\.name) == ["a", "b"])
    #expect(try machine.restored().masters.map(\.settings.parallelSyncs) == [1, 4])
    machine.configuration = []
    #expect(try machine.restored().masters.map(\.name) == ["b"])
  }

  @Test(arguments: [true, false]) func `no vote is given twice, whichever file is older`(isStateLater: Bool) throws {
    let (earlier, later) = (
      ["config-epoch m 3", "leader-epoch m 4", "current-epoch 5"], ["leader-epoch m 6", "current-epoch 7"]
    )
    var machine = Machine("monitor m 10.0.1.0 6379 1")
    machine.configuration += isStateLater ? later : earlier
    try machine.run()
    machine.configuration = ["monitor m 10.0.1.0 6379 1"] + (isStateLater ? earlier : later)
    let restored = try machine.restored(isCurrent: false)
    #expect(restored.masters.map(\.configEpoch) == [3])
    #expect(restored.masters.map(\.leaderEpoch) == [6])
    #expect(restored.currentEpoch == 7)
  }

  @Test func `the later version of the members holds`() throws {
    func members(configured: String, saved: String) throws -> [String]? {
      var machine = Machine("monitor m 10.0.1.0 6379 1", "tern-members m \(saved)")
      try machine.run()
      machine.configuration[1] = "tern-members m \(configured)"
      return try machine.restored().masters.first?.membership?.names
    }
    let (three, five) = (["a:1", "b:1", "c:1"], ["a:1", "b:1", "c:1", "d:1", "e:1"])
    #expect(try members(configured: "2.1 1 2 a:1,b:1,c:1", saved: "2.2 1 3 a:1,b:1,c:1,d:1,e:1") == five)
    #expect(try members(configured: "2.2 1 3 a:1,b:1,c:1,d:1,e:1", saved: "2.1 9 2 a:1,b:1,c:1") == five)
    #expect(try members(configured: "2.1 8 3 a:1,b:1,c:1,d:1,e:1", saved: "2.1 9 2 a:1,b:1,c:1") == three)
  }

  @Test func `the higher config-epoch decides which primary holds`() throws {
    var machine = Machine("monitor m 10.0.1.1 6379 1", "config-epoch m 3", "known-replica m 10.0.1.0 6379")
    try machine.run()
    machine.configuration = ["monitor m 10.0.1.0 6379 1"]
    #expect(try machine.restored().masters.map(\.host) == ["10.0.1.1"])
    #expect(try machine.restored().masters.map(\.knownReplicas) == [[.init(host: "10.0.1.0", port: 6379)]])
    machine.configuration = ["monitor m 10.0.1.2 6379 1", "config-epoch m 4"]
    #expect(try machine.restored().masters.map(\.host) == ["10.0.1.2"])
    #expect(try machine.restored().masters.map(\.configEpoch) == [4])
  }

  @Test func `removing a master and monitoring it again changes its address for good`() throws {
    var machine = Machine("monitor m 10.0.1.1 6379 1", "config-epoch m 3", "parallel-syncs m 4")
    try machine.run("SENTINEL REMOVE m", "SENTINEL MONITOR m 10.0.1.5 6379 2")
    let master = try #require(try machine.restored().masters.first)
    #expect(master.host == "10.0.1.5")
    #expect(master.settings.quorum == 2)
    #expect(master.settings.parallelSyncs == 1)
    #expect(master.configEpoch == 3)
  }

  @Test func `sentinels that were forgotten on purpose stay forgotten`() throws {
    var machine = Machine("monitor m 10.0.1.0 6379 1", "known-sentinel m 10.0.0.2 26379 \(Self.other)")
    try machine.run("SENTINEL RESET m")
    #expect(try machine.restored().masters.map(\.knownSentinels.count) == [0])
  }

  @Test func `a leftover of an earlier version changes no setting and removes no instance`() throws {
    let third = String(repeating: "c", count: 40)
    var machine = Machine("monitor m 10.0.1.0 6379 1", "leader-epoch m 4", "known-sentinel m 10.0.0.3 26379 \(third)")
    machine.hasOldVersion = true
    try machine.run("SENTINEL SET m parallel-syncs 4")
    machine.configuration = ["monitor m 10.0.1.9 6379 2", "known-sentinel m 10.0.0.2 26379 \(Self.other)"]
    let master = try #require(try machine.restored(isCurrent: false).masters.first)
    #expect(master.host == "10.0.1.9")
    #expect(master.settings.quorum == 2)
    #expect(master.settings.parallelSyncs == 1)
    #expect(master.leaderEpoch == 4)
    #expect(master.knownSentinels.map(\.runID) == [Self.other, third])
  }

  @Test func `the id stays the same, and the configuration takes precedence`() throws {
    var machine = Machine("monitor m 10.0.1.0 6379 1")
    try machine.run()
    let id = try #require(try machine.restored().myID)
    try machine.run()
    #expect(try machine.restored().myID == id)
    machine.configuration.append("myid \(Self.other)")
    #expect(try machine.restored().myID == Self.other)
  }

  @Test func `a sentinel that died between the promotion and the end of a failover returns to the promoted replica`()
    throws
  {
    // Seen in practice: the primary is listed among its own replicas.
    var world = SentinelWorld(
      sentinels: 1, quorum: 1, extra: ["known-replica mymaster 10.0.1.0 6379", "known-replica mymaster 10.0.1.1 6379"])
    #expect(world.run(limit: 30_000) { $0.isSettled })
    world.ask(0, "SENTINEL", "SIMULATE-FAILURE", "crash-after-promotion")
    world.ask(0, "SENTINEL", "FAILOVER", "mymaster")
    #expect(world.run { $0.hasLogged(0, "Sentinel CRASH") })
    let lines = world.disks[0].map(\.line)
    #expect(Set(lines).count == lines.count)
    let restored = SentinelWorld.configuration(
      lines.filter { $0.hasPrefix("sentinel ") }.map { String($0.dropFirst("sentinel ".count)) })
    let master = try #require(restored.masters.first)
    #expect(world.nodes[master.host]?.primary == nil && master.host != "10.0.1.0")
    #expect(
      Set(master.knownReplicas.map(\.host)) == Set(["10.0.1.0", "10.0.1.1", "10.0.1.2"]).subtracting([master.host]))
  }

  @Test func `saved names are accepted after resolve-hostnames was switched off`() throws {
    var machine = Machine("resolve-hostnames yes", "announce-hostnames yes", "monitor m redis-0 6379 1")
    try machine.run("SENTINEL CONFIG SET resolve-hostnames no")
    let restored = try machine.restored()
    #expect(!restored.resolveHostnames)
    #expect(restored.masters.map(\.host) == ["redis-0"])
  }
}
