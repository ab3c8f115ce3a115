internal import TernSimulation

extension SimulatedCluster {
  /// The faults to inject, and how often. Periods are averages, and nil means never. Lengths are chosen uniformly from
  /// their ranges.
  public struct Faults: Sendable {
    /// The time between crashes of any process (`kill -9`). It is started again after `restartDelay`.
    public var crashPeriod: Duration?
    /// How long a process stays away after a crash or a shutdown.
    public var restartDelay: ClosedRange<Duration> = .milliseconds(200)...(.milliseconds(3_000))
    /// The share of crashes in which the machine loses power: data that were not synced are lost, or parts of them.
    public var powerLossShare = 0.5
    /// The share of nodes' crashes after which the disk is empty.
    public var wipeShare = 0.0
    /// The share of nodes' power losses after which unsynced bytes may have become zeros or garbage, in blocks of 512
    /// bytes. A member of a quorum repairs itself. Another node that refuses to start with them gets an empty disk
    /// after another `restartDelay`.
    public var garbageShare = 0.0
    /// The share of nodes' crashes without a power loss after which one file is damaged, cut or missing, or the log is
    /// another member's. The node reacts as with `garbageShare`.
    public var rotShare = 0.0
    /// The time between periods, of 50 ms to 2 s, in which every other write and sync of one node's disk fails.
    public var failingDiskPeriod: Duration?
    /// The time between power failures of all nodes at once. Only nodes with ``SimulatedCluster/Storage/always`` keep
    /// all their data then.
    public var blackoutPeriod: Duration?
    /// The time between orderly shutdowns of a node (SIGTERM). It is started again.
    public var shutdownPeriod: Duration?
    /// The time between partitions of the network, each with up to half of the hosts on one side.
    public var partitionPeriod: Duration?
    /// How long a partition lasts.
    public var healDelay: ClosedRange<Duration> = .milliseconds(500)...(.milliseconds(4_000))
    /// The share of partitions that cut one direction only.
    public var oneWayShare = 0.3
    /// The time between resets of a connection.
    public var resetPeriod: Duration?
    /// The time between connections that break at one end first. Data sent on them arrive up to 800 ms later, when they
    /// may have been sent again on another connection. Sentinels' orders then certainly arrive twice.
    public var halfResetPeriod: Duration?
    /// The share of a workload's operations that the client sends again after the connection broke before the reply.
    public var resendShare = 0.0
    /// The time between suspensions of a process, as by SIGSTOP.
    public var sleepPeriod: Duration?
    /// How long a suspension lasts.
    public var sleepLength: ClosedRange<Duration> = .milliseconds(200)...(.milliseconds(3_000))
    /// The time between periods in which one direction between two hosts is slow (up to 600 ms).
    public var slowLinkPeriod: Duration?
    /// The time between periods in which one node's disk is slow (up to 1.5 s for each write).
    public var slowDiskPeriod: Duration?
    /// How much faster or slower a host's clock may run: 0.04 is 4 %. Leases allow for a tenth between two clocks.
    public var clockDriftMax = 0.0
    /// The time between jumps of a host's wall clock, by up to ``clockJumpMax`` either way.
    public var clockJumpPeriod: Duration?
    /// The longest jump of a wall clock, 30 days at most.
    public var clockJumpMax: Duration = .seconds(30)
    /// The time between failovers that an operator requests.
    public var failoverPeriod: Duration?
    /// The time that a message takes.
    public var latency: ClosedRange<Duration> = .zero...(.milliseconds(3))
    /// With ``SimulatedCluster/Durability/quorum``: never lets more nodes lose acknowledged data at one time than the
    /// protocol survives (one of three). Further crashes are not injected.
    public var sparesQuorum = true

    /// Creates a set without faults, apart from the network's latency.
    public init() {}

    /// All faults that a quorum survives, each every few seconds.
    public static var mixed: Faults {
      var faults = Faults()
      faults.garbageShare = 0.2
      faults.failingDiskPeriod = .seconds(6)
      faults.halfResetPeriod = .seconds(3)
      faults.resendShare = 0.3
      faults.crashPeriod = .seconds(4)
      faults.shutdownPeriod = .seconds(8)
      faults.partitionPeriod = .seconds(4)
      faults.resetPeriod = .seconds(2)
      faults.sleepPeriod = .seconds(5)
      faults.slowLinkPeriod = .seconds(3)
      faults.slowDiskPeriod = .seconds(5)
      faults.clockDriftMax = 0.04
      faults.clockJumpPeriod = .seconds(10)
      faults.failoverPeriod = .seconds(8)
      return faults
    }

    var inWorld: FaultModel {
      func range(_ range: ClosedRange<Duration>) -> ClosedRange<Int64> {
        range.lowerBound.wholeMilliseconds...range.upperBound.wholeMilliseconds
      }
      var model = FaultModel()
      model.crashPeriod = crashPeriod?.wholeMilliseconds ?? 0
      model.restartDelay = range(restartDelay)
      model.powerLossShare = powerLossShare
      model.wipeShare = wipeShare
      model.garbageShare = garbageShare
      model.rotShare = rotShare
      model.failingDiskPeriod = failingDiskPeriod?.wholeMilliseconds ?? 0
      model.blackoutPeriod = blackoutPeriod?.wholeMilliseconds ?? 0
      model.shutdownPeriod = shutdownPeriod?.wholeMilliseconds ?? 0
      model.partitionPeriod = partitionPeriod?.wholeMilliseconds ?? 0
      model.healDelay = range(healDelay)
      model.oneWayShare = oneWayShare
      model.resetPeriod = resetPeriod?.wholeMilliseconds ?? 0
      model.halfResetPeriod = halfResetPeriod?.wholeMilliseconds ?? 0
      model.resendShare = resendShare
      model.sleepPeriod = sleepPeriod?.wholeMilliseconds ?? 0
      model.sleepLength = range(sleepLength)
      model.slowLinkPeriod = slowLinkPeriod?.wholeMilliseconds ?? 0
      model.slowDiskPeriod = slowDiskPeriod?.wholeMilliseconds ?? 0
      model.clockDriftMax = min(max(0, clockDriftMax), 0.5)
      model.clockJumpPeriod = clockJumpPeriod?.wholeMilliseconds ?? 0
      let jump: Int64 = min(max(.zero, clockJumpMax), .seconds(30 * 86_400)).wholeMilliseconds
      model.clockJump = -jump...jump
      model.failoverPeriod = failoverPeriod?.wholeMilliseconds ?? 0
      model.latency = range(latency)
      model.sparesQuorum = sparesQuorum
      return model
    }
  }

  /// The operations of clients. Every value is written only once, so that a read identifies the write.
  public struct Workload: Sendable {
    /// The kinds of operations.
    public enum Kind: Sendable, CaseIterable {
      /// GET and SET.
      case register
      /// SET … GET: a write whose reply contains the previous value.
      case exchange
      /// INCR.
      case counter
      /// SADD, SREM and SMEMBERS.
      case set
      /// RPUSH, LPOP and LRANGE.
      case list
      /// MULTI, an increment of each of two keys, EXEC.
      case transaction
    }

    /// The kinds to use, each equally often.
    public var kinds = Kind.allCases
    /// The number of keys of each kind at one time: fewer mean more contention.
    public var keysPerKind = 2
    /// The share of operations that only read.
    public var readShare = 0.4
    /// The average time between two operations of a client.
    public var pause: Duration = .milliseconds(20)
    /// The time after which a client gives up an operation, and calls its outcome unknown.
    public var timeout: Duration = .milliseconds(1_500)

    /// Creates a workload of all kinds, with two keys of each.
    public init() {}

    var inWorld: TernSimulation.Workload {
      var workload = TernSimulation.Workload()
      workload.kinds = kinds.map {
        switch $0 {
        case .register: .register
        case .exchange: .exchange
        case .counter: .counter
        case .set: .set
        case .list: .list
        case .transaction: .pair
        }
      }
      workload.keysPerKind = max(1, keysPerKind)
      workload.readShare = readShare
      workload.period = max(1, pause.wholeMilliseconds)
      workload.timeout = max(1, timeout.wholeMilliseconds)
      return workload
    }
  }
}
