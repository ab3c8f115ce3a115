/// The faults of a simulated world and their frequency. All times are in virtual milliseconds.
///
/// Every sequence of these faults is survivable: once everything is healed and running again, the cluster must
/// converge. A peer that sends false data is not included, since no cluster survives that.
package struct FaultModel: Sendable {
  /// One way of a message over the network, uniform.
  package var latency: ClosedRange<Int64> = 0...3
  /// The share of messages that arrive in two pieces.
  package var fragmentShare: Double = 0
  /// The share of messages within which their connection is reset, at any byte.
  package var cutShare: Double = 0
  /// How many pieces of the log may be on their way to a replica. With a limit, a slow replica lags at its primary.
  package var sendWindow: Int = .max
  /// Mean time between crashes of any process; 0: none. A crashed node loses its memory and keeps its files.
  package var crashPeriod: Int64 = 0
  package var restartDelay: ClosedRange<Int64> = 500...8_000
  /// Mean time between partitions of the network; 0 for none.
  package var partitionPeriod: Int64 = 0
  package var healDelay: ClosedRange<Int64> = 500...10_000
  /// The share of partitions that cut only one direction.
  package var oneWayShare = 0.3
  /// The share of connections affected by a partition that are reset when it heals.
  package var resetShare = 0.3
  /// How long a connection attempt into a partition takes to fail.
  package var connectTimeout: Int64 = 2_000

  /// Mean time between suspensions of a process (SIGSTOP); 0: none. Messages to it wait.
  package var sleepPeriod: Int64 = 0
  package var sleepLength: ClosedRange<Int64> = 200...6_000
  /// How much faster or slower a host's clock may run than true time, both ways: 0.04 is 4 %.
  package var clockDriftMax = 0.0
  /// Mean time between jumps of a host's wall clock (its monotonic clock never jumps); 0 for none.
  package var clockJumpPeriod: Int64 = 0
  package var clockJump: ClosedRange<Int64> = -30_000...30_000

  /// How long a file takes to be written and synced.
  package var diskLatency: ClosedRange<Int64> = 1...30
  /// Mean time between spells in which one node's disk is slow; 0 for none.
  package var slowDiskPeriod: Int64 = 0
  package var slowDiskLatency: ClosedRange<Int64> = 200...1_500
  package var slowDiskLength: ClosedRange<Int64> = 500...4_000
  /// The share of writes to small files (promises, a sentinel's state) that fail because the disk is full.
  package var diskFailureShare = 0.0
  /// The share of crashes in which the whole machine loses power, and with it some or all of the unsynced data.
  package var powerLossShare = 0.5
  /// The share of power failures of nodes after which the remains of unsynced data may contain blocks of zeros or
  /// garbage.
  package var garbageShare = 0.0
  /// The share of crashes of nodes after which a synced file is damaged, shortened or missing, or the log is another
  /// member's. Both cases count as a lost disk (`sparesQuorum`). A member repairs itself; another node that refuses to
  /// start gets an empty disk.
  package var rotShare = 0.0
  /// Mean time between periods in which a node's disk fails: it is full, returns errors, or loses data during a sync;
  /// 0: none.
  package var failingDiskPeriod: Int64 = 0
  package var failingDiskLength: ClosedRange<Int64> = 50...2_000
  /// The share of writes, truncations and syncs that fail during such a time.
  package var failingDiskShare = 0.5
  /// The share of crashes after which the machine returns with an empty disk.
  package var wipeShare = 0.0
  /// The share of crashes after which a sentinel has lost its state.
  package var sentinelWipeShare: Double = 0
  /// An operator gives a replica priority 0 for a while, so that it leaves its quorum and joins it again.
  package var seatPeriod: Int64 = 0
  /// Mean time between spells in which most members run on empty directories, until their volumes return; 0 for
  /// none. Only for members with `appendfsync always`.
  package var lostMajorityPeriod: Int64 = 0
  /// Mean time between comparisons of the members' data (TERN CHECK); 0 for none.
  package var checkPeriod: Int64 = 0
  /// Mean time between power failures of all nodes at once; 0 for none. Without `appendfsync always` nothing can
  /// survive it for certain.
  package var blackoutPeriod: Int64 = 0
  /// Mean time between orderly shutdowns of a node (SIGTERM), which is started again; 0 for none.
  package var shutdownPeriod: Int64 = 0
  /// Mean time between resets of a connection; 0 for none.
  package var resetPeriod: Int64 = 0
  /// Mean time between connections that break at one end first. Data in transit still arrives at the other end,
  /// possibly after it was sent again on a new connection. An order of a sentinel certainly is; 0: none.
  package var halfResetPeriod: Int64 = 0
  /// The delay of data on such a connection.
  package var halfResetDelay: ClosedRange<Int64> = 20...800
  /// Mean time between spells in which a firewall makes a live node look dead to its peers; 0: none. They last
  /// `healDelay`.
  package var firewallPeriod: Int64 = 0
  /// The share of ended processes whose peers get no reset.
  package var silentEndShare: Double = 0
  /// The share of connections to a process that is down which a proxy accepts.
  package var proxyShare: Double = 0
  /// How long it takes in these three cases until the other end finds that the connection is gone.
  package var halfOpenLength: ClosedRange<Int64> = 1...3_000
  /// The share of workload operations that the client repeats after their connection broke before the reply. The
  /// history records the repetition as another, equal operation.
  package var resendShare = 0.0
  /// Mean time between spells in which one direction between two hosts is slow; 0 for none.
  package var slowLinkPeriod: Int64 = 0
  package var slowLinkLatency: ClosedRange<Int64> = 50...600
  package var slowLinkLength: ClosedRange<Int64> = 500...5_000
  /// Mean time between failovers that an operator requests; 0: none.
  package var failoverPeriod: Int64 = 0
  /// Mean time between late or outdated orders to members: to follow a node that still believes that it leads, or to
  /// lead by an old election; 0: none.
  package var strayOrderPeriod: Int64 = 0
  /// Mean time between changes of the members that an operator orders, one at a time; 0 for none.
  package var memberOrderPeriod: Int64 = 0
  /// The share of role changes after which the member or the leader is soon hit by a fault. Most rules concern nodes in
  /// the middle of a change, which chance alone seldom hits.
  package var ambushShare = 0.0
  /// Never lets more members forget acknowledged data than the protocol survives: one of three. Faults beyond that are
  /// not injected. (A crash makes a member forget unless its log, and the note that it is complete, are on disk; a lost
  /// or damaged disk always does.)
  package var sparesQuorum = true

  package init() {}

  package static let calm = FaultModel()

  /// Everything at once, each every few seconds.
  package static var mixed: FaultModel {
    var faults = FaultModel()
    faults.crashPeriod = 7_000
    faults.partitionPeriod = 7_000
    faults.sleepPeriod = 9_000
    faults.clockDriftMax = 0.04
    faults.clockJumpPeriod = 20_000
    return faults
  }
}

/// The kinds of injected faults, for statistics.
package enum Fault: String, CaseIterable, Sendable {
  case crash, powerLoss = "power loss", wipe = "wiped disk", blackout, shutdown, partition, oneWay =
    "one-way partition", sleep
  case clockJump = "clock jump", slowDisk = "slow disk", slowLink = "slow link", reset = "connection reset"
  case failover = "failover on demand", diskFailure = "failed write", strayOrder = "stray order", memberOrder =
    "member order"
  case garbage = "garbage for unsynced bytes", rot = "damaged file", refusedStart = "refused start", failingDisk =
    "failing disk"
  case halfReset = "half reset", duplicate = "request sent twice", ambush
  case firewall = "rejecting firewall", halfOpen = "half-open connection", proxy = "proxy for a dead server"
  case unmounted = "unmounted volume", swappedLog = "log of another member"
  case wipedSentinel = "sentinel without its state", seatChange = "changed priority"
  case lateDelivery = "late delivery", droppedConnection = "dropped connection", silencedStep = "silenced step"
}
