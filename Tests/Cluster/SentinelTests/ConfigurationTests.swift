import TernWire
import Testing

@testable import TernSentinel

struct ConfigurationTests {
  private func parse(_ text: String...) throws -> SentinelConfiguration {
    let lines = text.enumerated().map {
      SentinelConfigurationLine(number: $0.offset + 2, arguments: QuotedArguments.split($0.element.utf8) ?? [])
    }
    return try SentinelConfiguration(lines: lines) { !$0.contains("nosuch") }
  }

  @Test func `directives may stand before the monitor line that they need`() throws {
    let configuration = try parse(
      "auth-pass mymaster \"pass word\"", "down-after-milliseconds mymaster 1500", "monitor mymaster redis-0 6379 2",
      "resolve-hostnames yes", "known-slave mymaster redis-1 6379",
      "known-sentinel mymaster 10.0.0.2 26379 \(String(repeating: "b", count: 40))",
      "config-epoch mymaster 7", "leader-epoch mymaster 8", "current-epoch 3", "rename-command mymaster CONFIG abc")
    let master = try #require(configuration.masters.first)
    #expect(master.settings.authPass == Array("pass word".utf8))
    #expect(master.settings.downAfter == 1500)
    #expect(master.settings.failoverTimeout == 180_000)
    #expect(master.knownReplicas == [.init(host: "redis-1", port: 6379)])
    #expect(master.knownSentinels.map(\.port) == [26379])
    #expect(master.leaderEpoch == 8)
    #expect(configuration.currentEpoch == 7)
    #expect(master.settings.renamedCommands == [RenamedCommand(name: "CONFIG", newName: "abc")])
  }

  @Test func `a primary with a name turns names on, unless the file or an earlier run has decided`() throws {
    #expect(try parse("monitor a redis-0 6379 2").resolveHostnames)
    #expect(try !parse("monitor a 10.0.0.1 6379 2").resolveHostnames)
    #expect(throws: SentinelConfigurationError.self) { try parse("monitor a redis-0 6379 2", "resolve-hostnames no") }
    #expect(try parse("monitor a redis-0 6379 2").announceHostnames)
    #expect(try !parse("monitor a redis-0 6379 2", "announce-hostnames no").announceHostnames)
    #expect(try !parse("monitor a 10.0.0.1 6379 2", "resolve-hostnames yes").announceHostnames)
    let id = String(repeating: "a", count: 40)
    #expect(try !parse("myid \(id)", "monitor a redis-0 6379 2").resolveHostnames)
  }

  @Test(arguments: [
    (["monitor a 1.2.3.4 1 0"], "Quorum must be 1 or greater.", 2),
    (["monitor a 1.2.3.4 1"], "Unrecognized sentinel configuration statement.", 2),
    (["foo"], "Unrecognized sentinel configuration statement.", 2),
    (["resolve-hostnames no", "monitor a host 1 1"], "Can't resolve instance hostname.", 3),
    (["down-after-milliseconds a 1"], "No such master with specified name.", 2),
    (["monitor a 1.2.3.4 1 1", "down-after-milliseconds a 0"], "negative or zero time parameter.", 3),
    (["monitor a 1.2.3.4 1 1", "monitor a 1.2.3.4 1 1"], "Duplicate master name.", 3),
    (["monitor a 1.2.3.4 70000 1"], "Invalid port number.", 2),
    (["myid abc"], "Malformed Sentinel id in myid option.", 2),
    (["deny-scripts-reconfig x"], "Please specify yes or no for the deny-scripts-reconfig options.", 2),
    (["resolve-hostnames x"], "Please specify yes or no for the resolve-hostnames option.", 2),
    (["announce-hostnames x"], "Please specify yes or no for the announce-hostnames option.", 2),
    (
      ["monitor a 1.2.3.4 1 1", "notification-script a /nosuch"],
      "Notification script seems non existing or non executable.", 3
    ),
    (
      ["monitor a 1.2.3.4 1 1", "client-reconfig-script a /nosuch"],
      "Client reconfiguration script seems non existing or non executable.",
      3
    ),
    (
      ["monitor a 1.2.3.4 1 1", "rename-command a x y", "rename-command a X z"],
      "Same command renamed multiple times with rename-command.",
      4
    ),
    (
      ["monitor a 1.2.3.4 1 1", "known-replica a 1.2.3.4 2", "known-slave a 1.2.3.4 2"],
      "Duplicate hostname and port for replica.", 4
    ),
    (
      ["monitor a 1.2.3.4 1 1", "known-sentinel a 1.2.3.4 2 abc", "known-sentinel a 1.2.3.4 2 abc"],
      "Duplicate runid for sentinel.", 4
    ),
    (["monitor a 1.2.3.4 1 1", "master-reboot-down-after-period a -1"], "negative time parameter.", 3),
    (["monitor a 1.2.3.4 1 1", "parallel-syncs a"], "Unrecognized sentinel configuration statement.", 3),
    (["monitor a 1.2.3.4 1 1", "parallel-syncs b 1"], "No such master with specified name.", 3),
  ])
  func `a bad line is refused in redis-sentinel's words`(_ lines: [String], _ reason: String, _ number: Int) {
    #expect(throws: SentinelConfigurationError(lineNumber: number, reason: reason)) {
      let lines = lines.enumerated().map {
        SentinelConfigurationLine(number: $0.offset + 2, arguments: QuotedArguments.split($0.element.utf8) ?? [])
      }
      _ = try SentinelConfiguration(lines: lines) { !$0.contains("nosuch") }
    }
  }

  @Test func `the state is read back as it was written`() throws {
    let configuration = try parse(
      "monitor mymaster 10.0.1.0 6379 2", "auth-pass mymaster \"pass \\\"word\"", "auth-user mymaster joe",
      "parallel-syncs mymaster 3",
      "failover-timeout mymaster 9", "down-after-milliseconds mymaster 8", "notification-script mymaster /bin/true",
      "client-reconfig-script mymaster /bin/true", "master-reboot-down-after-period mymaster 5",
      "config-epoch mymaster 4",
      "leader-epoch mymaster 6", "current-epoch 9", "myid \(String(repeating: "a", count: 40))",
      "known-replica mymaster 10.0.1.1 6379",
      "known-sentinel mymaster 10.0.0.2 26379 \(String(repeating: "b", count: 40))",
      "rename-command mymaster CONFIG abc",
      "announce-ip 1.1.1.1", "announce-port 7", "sentinel-user u", "sentinel-pass p", "deny-scripts-reconfig no")
    var core = SentinelCore(configuration: configuration, seed: 1)
    core.start(now: 0)
    let lines = core.directives().enumerated().map {
      SentinelConfigurationLine(
        number: $0.offset, arguments: Array((QuotedArguments.split($0.element.line.utf8) ?? []).dropFirst()))
    }
    #expect(try SentinelConfiguration(lines: lines) == configuration)
  }

  @Test func `a file that a sentinel has written is accepted even if an included file repeats its lines`() throws {
    let id = "myid \(String(repeating: "a", count: 40))"
    let included = [
      "monitor a 10.0.1.0 6379 2", "known-replica a 10.0.1.1 6379", "rename-command a CONFIG x", "parallel-syncs a 2",
    ]
    let written = [
      "monitor a 10.0.1.1 6379 2", "known-replica a 10.0.1.0 6379", "known-replica a 10.0.1.0 6379",
      "rename-command a CONFIG x",
    ]
    let configuration = SentinelWorld.configuration(included + [id] + written)
    let master = try #require(configuration.masters.first)
    #expect(configuration.masters.count == 1)
    #expect(master.host == "10.0.1.1")
    #expect(master.settings.parallelSyncs == 2)
    #expect(master.settings.renamedCommands == [RenamedCommand(name: "CONFIG", newName: "x")])
    #expect(master.knownReplicas.filter { $0.host == "10.0.1.0" }.count == 1)
  }

  @Test func `a log level that a client set replaces the one in the file`() {
    let file = Array("loglevel debug\nport 26379\nloglevel debug\n".utf8)
    let changed = SentinelConfiguration.rewritten(file: file, state: [SentinelDirectiveLine(logLevel: "warning")])
    #expect(String(decoding: changed, as: UTF8.self) == "loglevel warning\nport 26379\n")
    #expect(
      String(decoding: SentinelConfiguration.rewritten(file: changed, state: []), as: UTF8.self)
        == "loglevel notice\nport 26379\n")
  }

  @Test func `a file is rewritten in place, as redis-sentinel does`() {
    let file = """
      # my sentinel
      port 26379
      sentinel monitor mymaster 10.0.1.0 6379 2
      sentinel known-slave mymaster 10.0.1.9 6379
      sentinel known-replica mymaster 10.0.1.8 6379
      dir /tmp

      """
    let state = [
      SentinelDirectiveLine("myid", ["a"]), SentinelDirectiveLine("monitor", ["mymaster", "10.0.1.1", "6379", "2"]),
      SentinelDirectiveLine("known-replica", ["mymaster", "10.0.1.0", "6379"]),
      SentinelDirectiveLine("current-epoch", ["1"]),
    ]
    let once = SentinelConfiguration.rewritten(file: Array(file.utf8), state: state)
    let expected = """
      # my sentinel
      port 26379
      sentinel monitor mymaster 10.0.1.1 6379 2
      sentinel known-replica mymaster 10.0.1.0 6379
      dir /tmp

      # Generated by CONFIG REWRITE
      sentinel myid a
      sentinel current-epoch 1

      """
    #expect(String(decoding: once, as: UTF8.self) == expected)
    #expect(SentinelConfiguration.rewritten(file: once, state: state) == once)
  }
}
