internal import TernSimulation

extension SimulatedCluster {
  /// The faults to inject, and how often. Each period is the average time between two faults of its kind, and `nil`
  /// disables that kind. Each share is a fraction from 0 to 1. Durations are chosen uniformly from their ranges.
  public struct Faults: Sendable {
    /// The average time between crashes (`kill -9`) of a random process; `nil` for none. The process restarts after
    /// `restartDelay`.
    public var crashPeriod: Duration?
    /// How long a process stays down after a crash or a shutdown.
    public var restartDelay: ClosedRange<Duration> = .milliseconds(200)...(.milliseconds(3_000))
    /// The fraction of crashes in which the machine also loses power, so that some or all of its unsynced data are
    /// lost.
    public var powerLossShare = 0.5
    /// The fraction of node crashes after which the node's disk is empty.
    public var wipeShare = 0.0
    /// The fraction of a node's power losses after which unsynced bytes may have become zeros or garbage, in blocks of
    /// 512 bytes. A member of a quorum repairs itself. Any other node that refuses to start with the damaged files gets
    /// an empty disk after another `restartDelay`.
    public var garbageShare = 0.0
    /// The fraction of node crashes without a power loss after which one file is damaged, truncated or missing, or the
    /// log is replaced by another member's log. A member of a quorum repairs itself. Any other node that refuses to
    /// start gets an empty disk.
    public var rotShare = 0.0
    /// The average time between episodes in which each write and sync on one node's disk fails with a probability of
    /// 0.5; `nil` for none. An episode lasts from 50 ms to 2 s.
    public var failingDiskPeriod: Duration?
    /// The average time between power failures that hit all nodes at once; `nil` for none.
    public var blackoutPeriod: Duration?
    /// The average time between orderly shutdowns (SIGTERM) of a node; `nil` for none. The node restarts after
    /// `restartDelay`.
    public var shutdownPeriod: Duration?
    /// The average time between network partitions; `nil` for none. Each partition cuts off up to half of the hosts.
    public var partitionPeriod: Duration?
    /// How long a network partition lasts.
    public var healDelay: ClosedRange<Duration> = .milliseconds(500)...(.milliseconds(4_000))
    /// The fraction of network partitions that block traffic in only one direction.
    public var oneWayShare = 0.3
    /// The average time between connection resets; `nil` for none.
    public var resetPeriod: Duration?
    /// The average time between connection resets that one end notices first; `nil` for none. Data sent on such a
    /// connection arrive up to 800 ms later, by which time they may have been sent again on another connection. The
    /// sentinels' commands then always arrive twice.
    public var halfResetPeriod: Duration?
    /// The fraction of a workload's operations that the client sends again if the connection breaks before the reply.
    public var resendShare = 0.0
    /// The average time between suspensions of a process, as by SIGSTOP; `nil` for none.
    public var sleepPeriod: Duration?
    /// How long a suspended process stays suspended.
    public var sleepLength: ClosedRange<Duration> = .milliseconds(200)...(.milliseconds(3_000))
    /// The average time between episodes in which messages in one direction between two hosts take up to 600 ms; `nil`
    /// for none.
    public var slowLinkPeriod: Duration?
    /// The average time between episodes in which each write to one node's disk takes up to 1.5 s; `nil` for none.
    public var slowDiskPeriod: Duration?
    /// The fraction by which a host's clock may run fast or slow: 0.04 means 4 %. Leases tolerate a difference of 10 %
    /// between the rates of two clocks.
    public var clockDriftMax = 0.0
    /// The average time between jumps of a host's wall clock; `nil` for none. The clock jumps forward or back by up to
    /// ``clockJumpMax``.
    public var clockJumpPeriod: Duration?
    /// The largest jump of a wall clock; 30 seconds by default, and 30 days at most.
    public var clockJumpMax: Duration = .seconds(30)
    /// The average time between failovers that an operator requests; `nil` for none.
    public var failoverPeriod: Duration?
    /// How long a message takes to cross the network.
    public var latency: ClosedRange<Duration> = .zero...(.milliseconds(3))
    /// Whether to skip any crash after which more nodes would have lost acknowledged data at the same time than the
    /// protocol tolerates (one node of three).
    public var sparesQuorum = true

    /// Creates a configuration that injects no faults, apart from the network's latency.
    public init() {}

    /// A mix of the faults that a quorum survives, with each kind occurring every few seconds.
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

  /// The operations that simulated clients send. Every value is written only once, so the result of a read identifies
  /// the write that it saw.
  package struct Workload: Sendable {
    /// A kind of operation that the clients of a workload send.
    package enum Kind: Sendable, CaseIterable {
      /// Reads and writes of a string, with GET and SET.
      case register
      /// Writes whose reply contains the previous value, with SET … GET.
      case exchange
      /// Increments of a counter, with INCR.
      case counter
      /// Operations on a set, with SADD, SREM and SMEMBERS.
      case set
      /// Operations on a list, with RPUSH, LPOP and LRANGE.
      case list
      /// Transactions that increment two keys between MULTI and EXEC.
      case transaction
    }

    /// The kinds of operations that the clients send, each equally often; by default all kinds.
    package var kinds = Kind.allCases
    /// The number of keys in use at one time for each kind of operation. Fewer keys mean more contention.
    package var keysPerKind = 2
    /// The fraction of operations that only read, from 0 to 1.
    package var readShare = 0.4
    /// The average time between two operations of a client.
    package var pause: Duration = .milliseconds(20)
    /// The time after which a client stops waiting for a reply, and records the operation's outcome as unknown.
    package var timeout: Duration = .milliseconds(1_500)

    /// Creates a workload with all kinds of operations, and two keys for each kind.
    package init() {}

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
