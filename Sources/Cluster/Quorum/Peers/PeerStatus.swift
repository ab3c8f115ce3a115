import TernWire

/// The settings of an instance that the others need.
package struct Instance: Hashable, Sendable {
  /// `tern-cluster`
  package var group: String = ""
  /// nil: the address that its connections come from.
  package var host: String?
  package var port: Int
  /// 0 without a sentinel.
  package var sentinelPort: Int = 0
  package var zone: String = ""
  /// `tern-size`. It is 0 in the status of an instance that does not vote, or that has the fixed list of release 0.7.
  package var size: Int = 0
  /// `tern-votes`
  package var votes: Bool = true
  /// `tern-keep-seat`
  package var keepsSeat: Bool = false
  /// `replica-priority`
  package var priority: Int = 100
  /// Without persistence, the cluster does not wait for instances that are gone.
  package var keepsData: Bool = true
  /// The instances that must be up for a write while this one leads: `min-replicas-to-write` and itself.
  package var copiesMin: Int = 1

  package init(port: Int) { self.port = port }
}

/// A node's part in the quorum.
package struct MemberState: Hashable, Sendable {
  package enum Role: String, Sendable { case idle, follower, leader }

  package var name: MemberName
  package var role: Role = .idle
  /// The epoch that it leads or follows.
  package var epoch: UInt64 = 0
  package var promise: UInt64 = 0
  /// The highest epoch on its disk.
  package var stored: UInt64 = 0
  /// Its present answer to a fence.
  package var report: FenceAnswer
  package var isLearner: Bool = false
  /// A leader that its quorum answers, or a follower with a working link.
  package var isWorking: Bool = false
  /// Leader: for how many milliseconds it has not heard from a quorum, without the time in which it or a voter was
  /// busy.
  package var silence: Int64 = 0
  /// Its disk fails.
  package var isImpaired: Bool = false
  /// Why it could not vote or take writes, as a predicate such as "is out of memory".
  package var defect: String?
  /// Because of that it refuses writes now.
  package var refusesWrites: Bool = false
  /// It was asked to stop, and waits to be relieved.
  package var isLeaving: Bool = false
  /// It no longer votes.
  package var isStopping: Bool = false

  package init(name: MemberName, report: FenceAnswer) {
    self.name = name
    self.report = report
  }

  var voters: [MemberName] { report.membership.names }
  /// It has never had the data of a leader.
  var isBlank: Bool { report.position.historyEpoch == 0 }
}

/// How an instance would do as the leader.
package struct Outlook: Hashable, Sendable {
  /// The settings that matter after a failover, as `name=value` with spaces between them. A value that begins with `#`
  /// is a digest.
  package var settings: String = ""
  /// It has more data than its `maxmemory` allows.
  package var exceedsLimit: Bool = false
  /// The bytes of data that its memory can hold; nil if it has no limit, or does not say.
  package var dataBytesMax: Int?
  /// It has no memory for more writes until its save has ended.
  package var hasSavePressure: Bool = false
  /// It leads, and cannot write its backup.
  package var hasBackupFailure: Bool = false
  /// A finding that is not a defect yet, as a predicate.
  package var caution: String?
  /// As `CollectionStatus.text` returns them; nil if it does not say.
  package var collections: String?
  /// As `ProgramGap.text(ofCommands:)` returns them; nil if it does not say.
  package var commands: String?
  /// It has a mirror, so all instances note their obstacles.
  package var hasMirror: Bool = false
  /// Its mirror has found a single server, where slots do not matter.
  package var isTargetUnsharded: Bool = false
  /// As `Obstacle.text(of:)` returns them, and empty without a mirror; nil if it does not say.
  package var obstacles: String?
  /// It is a server of its own, and so has no obstacles. Only set while a mirror runs.
  package var lacksProgram: Bool = false
  /// A digest of the keys with which it has started, if these belonged to no cluster.
  package var outsideDigest: UInt64?

  package init() {}

  var values: [String: String] {
    let pairs: [[Substring]] = settings.split(separator: " ").prefix(64).map { $0.split(separator: "=", maxSplits: 1) }
    return Dictionary(pairs.filter { $0.count == 2 }.map { (printable($0[0].utf8), printable($0[1].utf8)) }) {
      first, _ in first
    }
  }
}

/// The voters that answer an instance on its open connections, but do not accept a new one.
struct Lockout: Hashable, Sendable {
  var runs: [String]
  /// For the first of them.
  var reason: String
}

/// A candidate's call for votes.
struct Campaign: Hashable, Sendable {
  var epoch: UInt64
  /// The candidate still leads. Voters only store the epoch.
  var isPreparing: Bool = false
  /// The members of a new cluster; empty in other elections.
  var founders: [MemberName] = []
  /// The run that has won.
  var winner: String?
}

/// A member's answer to the fence of an epoch. It counts for one candidate only.
struct Vote: Hashable, Sendable {
  var epoch: UInt64
  /// The candidate's run.
  var candidate: String
  /// nil until the promise is on disk, and the granted lease is over.
  var answer: FenceAnswer?
}

/// An instance that answers the sender of a `PeerStatus`.
struct ReachablePeer: Hashable, Sendable {
  var name: MemberName
  var run: String
  var address: ServerAddress
}

/// The only message between coordinators: `REPLCONF TERN-PEER key=value …`, answered with an array of the same form.
/// Unknown keys are skipped.
struct PeerStatus: Hashable, Sendable {
  var run: String
  /// Orders the statuses of one run.
  var sequence: UInt64 = 0
  var uptime: Int64 = 0
  var instance: Instance
  var state: MemberState
  /// It has no working leader, and would welcome an election.
  var isOrphaned: Bool = false
  /// It leads an even number of voters, and its marker or its latest change of them is not committed yet.
  var isChangingVoters: Bool = false
  /// It has started empty, and no majority has answered its leader since it got data.
  var isNewcomer: Bool = false
  /// A digest of the instances with which it would found a cluster, or continue one without persistence; 0 if it would
  /// not.
  var view: UInt64 = 0
  var campaign: Campaign?
  var vote: Vote?
  /// Runs that an operator has removed. They do not become voters again by themselves.
  var barred: [String] = []
  var reachablePeers: [ReachablePeer] = []
  /// While it has data but no leader, or is the only voter: the first addresses that its discovery names.
  var sought: [ServerAddress] = []
  /// It has found that its directory is another cluster's, and takes no part.
  var isMisplaced: Bool = false
  var outlook: Outlook = Outlook()
  var lockout: Lockout?

  /// Without the parts that change all the time, or can wait. Other changes are sent at once.
  var news: PeerStatus {
    var news: PeerStatus = self
    news.sequence = 0
    news.uptime = 0
    news.sought = []
    news.outlook.dataBytesMax = nil
    news.isNewcomer = false
    news.state.report.keys = 0
    news.state.report.knowsCommit = false
    news.state.silence = 0
    if !isOrphaned { news.state.report.position.offset = 0 }
    return news
  }
}
