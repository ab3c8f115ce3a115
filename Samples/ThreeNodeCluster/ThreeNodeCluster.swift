import ArgumentParser
import Foundation
import SampleSupport
import UnixSignals

/// Three data servers, three sentinels and a counter on this machine.
@main
struct ThreeNodeCluster: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "ThreeNodeCluster",
    abstract: "Runs three data servers and three sentinels on loopback, counts at the master, and shows what happens.",
    discussion: """
      Configuration, data and logs are in --directory and stay for the next run. Ctrl-C ends all processes.

      Kill, freeze or SHUTDOWN any of the six processes: it comes back four seconds after --down-after has elapsed.

      With --kill-master or --cut-off-master, the master fails while the counter counts, once for each of --rounds. \
      The program ends after the last round.

      Exit status 0: no acknowledged increment was lost, and after each round there was one master, there were two \
      connected replicas, and DEBUG DIGEST was the same on all three. 1: that was not so, or the cluster could not be \
      started.
      """)

  @Option(help: "The folder for configuration, data and logs.")
  var directory = "cluster"
  @Option(help: "redis-0 listens on this port, redis-1 and redis-2 on the next two.")
  var basePort = 6379
  @Option(
    help:
      """
      sentinel-0 listens on this port, sentinel-1 and sentinel-2 on the next two. (default: 5000, or 26379 if that \
      is taken)
      """
  )
  var sentinelBasePort: Int?
  @Option(
    help: """
      The web consoles of Tern's sentinels, and of servers that run tern-server, listen on this port and the next \
      five; 0: there are none. A port that is taken is left out.
      """)
  var consoleBasePort = 8080
  @Option(
    help: ArgumentHelp(
      """
      The data servers' program: SampleNode, tern-server or redis-server, by its name or path. Once for all three, or \
      three times, one for each. (default: SampleNode, a Swift program that embeds a node)
      """,
      valueName: "program"))
  var server: [String] = []
  @Option(
    help: ArgumentHelp(
      "The sentinels' program, once or three times. (default: as --server, or SampleSentinel if that is SampleNode)",
      valueName: "program"))
  var sentinelServer: [String] = []
  @Flag(help: "Remove the folder's old files first.")
  var fresh = false
  @Option(
    help: ArgumentHelp(
      "Milliseconds of silence after which a sentinel considers a server down. (default: 1000)",
      valueName: "milliseconds"))
  var downAfter: Int?
  @Option(help: ArgumentHelp("The sentinels' failover-timeout. (default: 60000)", valueName: "milliseconds"))
  var failoverTimeout: Int?
  @Option(help: "Increments per second.")
  var rate = 100
  @Flag(help: "Kill the master while the counter counts, and watch the failover.")
  var killMaster = false
  @Flag(help: "Cut the master off from all but the counter, and watch the failover. Redis loses most writes this way.")
  var cutOffMaster: Bool = false
  @Option(help: "How often the master fails; implies --kill-master, unless it is cut off. (default: 1)")
  var rounds: Int?
  @Flag(help: "Continue after the last round, until Ctrl-C.")
  var stay = false
  @Option(help: "Stop after this many seconds. Only without a round.")
  var duration: Double?
  @Flag(help: "Plain lines even on a terminal.")
  var plain = false

  func validate() throws {
    let sentinelBasePort: Int = sentinelBasePort ?? 5000
    guard (1...65533).contains(basePort), (1...65533).contains(sentinelBasePort) else {
      throw ValidationError("--base-port and --sentinel-base-port are from 1 to 65533")
    }
    guard abs(basePort - sentinelBasePort) >= ClusterLayout.count else {
      throw ValidationError("--base-port and --sentinel-base-port must be at least 3 apart")
    }
    guard (0...65530).contains(consoleBasePort) else { throw ValidationError("--console-base-port is from 0 to 65530") }
    for (name, list) in [("--server", server), ("--sentinel-server", sentinelServer)]
    where ![0, 1, 3].contains(list.count) {
      throw ValidationError("\(name) is given once for all three, or three times")
    }
    guard (1...100_000).contains(rate) else { throw ValidationError("--rate is from 1 to 100000 increments a second") }
    if killMaster, cutOffMaster { throw ValidationError("choose one of --kill-master and --cut-off-master") }
    if let rounds, rounds < 1 { throw ValidationError("--rounds is at least 1") }
    if let downAfter, downAfter < 1 { throw ValidationError("--down-after is at least 1 millisecond") }
    if let failoverTimeout, failoverTimeout < 1 {
      throw ValidationError("--failover-timeout is at least 1 millisecond")
    }
    if let duration, !(duration > 0 && duration < 1e9) {
      throw ValidationError("--duration is a number of seconds above 0")
    }
  }

  /// 0: no faults.
  var roundCount: Int { rounds ?? (killMaster || cutOffMaster ? 1 : 0) }

  func run() async throws {
    do {
      let sentinelPort: Int =
        if let sentinelBasePort { sentinelBasePort } else {
          await LoopbackPorts.forSentinels(in: directory, isFresh: fresh)
        }
      let layout = ClusterLayout(directory: directory, basePort: basePort, sentinelBasePort: sentinelPort)
      let programs = try ClusterPrograms.paths(for: layout, servers: server, sentinels: sentinelServer)
      // Held until the process ends, so that two runs never write the same files.
      let lock = try DirectoryLock(layout.directory)
      defer { lock.release() }
      try await LoopbackPorts.requireFree(layout.members)
      let files = ConfigurationFiles(
        layout: layout, downAfterMilliseconds: downAfter, failoverTimeoutMilliseconds: failoverTimeout)
      let preparation = try files.prepare(fresh: fresh)
      let console = Console(isLive: StandardOutput.isTerminal && !plain)
      console.event(
        """
        files in \(layout.directory): \(preparation.written.count) written, \(preparation.kept.count) kept from an \
        earlier run
        """
      )
      let consoles =
        consoleBasePort == 0 ? ClusterConsoles() : ClusterConsoles(programs, layout, basePort: consoleBasePort)
      let session = ClusterSession(
        layout: layout, programs: programs, consoles: consoles, console: console, rate: rate, roundCount: roundCount,
        stay: stay || roundCount == 0,
        duration: roundCount == 0 ? duration : nil, fault: cutOffMaster ? .cutOff : .kill,
        // A split vote is tried again after twice the failover timeout (as Redis does); two of those are allowed for.
        electionLimit: preparation.downAfter + preparation.failoverTimeout * 4 + .seconds(30),
        // Long enough for an election, so that a killed master returns as a replica.
        downTime: preparation.downAfter + .seconds(4))
      try await session.run()
    } catch let exit as ExitCode {
      throw exit
    } catch {
      StandardOutput.writeError("ThreeNodeCluster: \(error)\n")
      throw ExitCode(1)
    }
  }
}
