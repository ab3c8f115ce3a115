internal import TernWire

/// The periods and timeouts that SENTINEL DEBUG shows and changes, all in milliseconds, with redis-sentinel's defaults.
package struct SentinelTiming: Hashable, Sendable {
  package var infoPeriod: Int64 = 10_000
  package var pingPeriod: Int64 = 1000
  package var askPeriod: Int64 = 1000
  package var publishPeriod: Int64 = 2000
  package var defaultDownAfter: Int64 = 30_000
  package var defaultFailoverTimeout: Int64 = 180_000
  package var tiltTrigger: Int64 = 2000
  package var tiltPeriod: Int64 = 30_000
  package var replicaReconfigurationTimeout: Int64 = 10_000
  package var minLinkReconnectPeriod: Int64 = 15_000
  package var electionTimeout: Int64 = 10_000
  package var scriptMaxRuntime: Int64 = 60_000
  package var scriptRetryDelay: Int64 = 30_000

  /// How often the replicas of a failing primary are asked for INFO.
  package static let urgentInfoPeriod: Int64 = 1000
  /// A random time up to this is added before a failover attempt. Otherwise sentinels that have lost an election
  /// together would try again together.
  package static let desynchronizationMax: Int64 = 1000
  /// All sentinels see a refused connection at the same time. If all became candidates at once, each would vote for
  /// itself, and none would win. So they begin one after the other, in the order of their ids, at intervals of at least
  /// this time. A sentinel that has been asked for a vote does not become a candidate.
  package static let electionStep: Int64 = 50
  /// How long an elected sentinel waits for recent INFO from the replicas before it selects one.
  package static let freshInfoWaitMax: Int64 = 1000
  /// How long the remaining members may still answer a fence after enough others have.
  package static let fenceGrace: Int64 = 50
  /// The minimum duration of a round of fencing.
  package static let fenceTimeoutMin: Int64 = 2000
  /// The interval between two orders to follow the leader. Each order interrupts the link that the previous one has
  /// begun.
  package static let followPeriod: Int64 = 3000
  /// In a planned failover: how long pending writes can still be acknowledged before their leader is fenced.
  package static let plannedFenceDelay: Int64 = 10
  /// How long a healthy leader may take to answer before the other members are asked.
  static let leaderFirstWait: Int64 = 300
  /// The maximum time for which writes are held back before the leader is fenced. Without a fence, they continue.
  package static let plannedFencePause: Int64 = 80
  /// How long the members have to write down the epoch of a planned failover before any of them is fenced. This is half
  /// of the time that a leader waits for a fence when it shuts down.
  package static let preparationMax: Int64 = 500
  /// How long the port of a quorum's leader must have refused connections until the leader counts as down. After a
  /// planned failover, the other sentinels learn the new address within this time, before the old leader's process ends
  /// for them.
  package static let refusalTimeout: Int64 = 100
  /// How long after the loss of a connection to try again at shorter intervals, and these intervals.
  static let lossPeriod: Int64 = 200
  static let lossRetryPeriod: Int64 = 20
  /// The minimum time between a failed round of fencing and the next one. A random time is added.
  package static let fenceRetryPeriod: Int64 = 500
  /// In a fenced group: how long a sentinel that has voted for another one does not become a candidate.
  package static let fenceTimeout: Int64 = 5000
  /// How long the other sentinels and the nodes have to send or to store a record of elections.
  static let recordTimeout: Int64 = 2000
  /// How long a sentinel leaves a primary's request for an epoch to the one that it has voted for, and how long it
  /// waits after its own attempt. Writes are waiting, so this is short.
  static let renewalRetryPeriod: Int64 = 400
  /// How long a requested handover waits for a replica to become a member.
  static let postponementMax: Int64 = 10_000
  /// How long a primary may hold back writes while its replica catches up, in one attempt of a planned failover.
  /// Clients also wait for the new address, and the total should stay below a tenth of a second.
  package static let handoverPause: Int64 = 80
  /// The same for the last attempt before a primary shuts down without a successor, which would delay its clients much
  /// longer.
  package static let lastHandoverPause: Int64 = 500
  /// The same for a redis-server, which learns a replica's position only once a second.
  package static let redisHandoverPause: Int64 = 2500
  /// The number of attempts of a handover, and the time between them in which clients can write.
  package static let handoverAttempts = 5
  package static let handoverRetryDelay: Int64 = 150
  /// The interval at which both sides of a handover are asked for INFO.
  package static let handoverPeriod: Int64 = 10
  /// How long a replica may take to report that it has become the primary, if the primary went down during the
  /// handover.
  static let successorWait: Int64 = 1000
  /// A primary that has asked for a successor, but is still up after this time, is no longer shutting down.
  package static let resignationValidity: Int64 = 3000
  /// How long a primary's report about its successor is trusted before the sentinels have agreed.
  static let successorValidity: Int64 = 3000
  /// The interval between attempts to save the configuration.
  package static let persistRetryPeriod: Int64 = 1000
  /// When an address is needed, names older than this are looked up again.
  package static let nameValidity: Int64 = 30_000
  /// The interval between attempts to look up a name without an address.
  package static let nameRetryPeriod: Int64 = 1000
  /// Longer times (35 years) are invalid, so that sums of times cannot overflow.
  package static let longest: Int64 = 1 << 40

  package init() {}

  /// In the order of SENTINEL DEBUG.
  static let names: [(name: String, path: any WritableKeyPath<SentinelTiming, Int64> & Sendable)] = [
    ("INFO-PERIOD", \.infoPeriod), ("PING-PERIOD", \.pingPeriod), ("ASK-PERIOD", \.askPeriod),
    ("PUBLISH-PERIOD", \.publishPeriod),
    ("DEFAULT-DOWN-AFTER", \.defaultDownAfter), ("DEFAULT-FAILOVER-TIMEOUT", \.defaultFailoverTimeout),
    ("TILT-TRIGGER", \.tiltTrigger),
    ("TILT-PERIOD", \.tiltPeriod), ("SLAVE-RECONF-TIMEOUT", \.replicaReconfigurationTimeout),
    ("MIN-LINK-RECONNECT-PERIOD", \.minLinkReconnectPeriod), ("ELECTION-TIMEOUT", \.electionTimeout),
    ("SCRIPT-MAX-RUNTIME", \.scriptMaxRuntime), ("SCRIPT-RETRY-DELAY", \.scriptRetryDelay),
  ]
}

extension SplitMix64 {
  /// 40 characters, the form of run ids and sentinel ids.
  mutating func hexID() -> String {
    var text = ""
    while text.utf8.count < 40 {
      let part = String(next(), radix: 16)
      text += String(repeating: "0", count: 16 - part.utf8.count) + part
    }
    return String(text.prefix(40))
  }

  /// Approximately uniform in `0..<bound`; 0 for bounds below 1.
  mutating func below(_ bound: Int64) -> Int64 { bound > 0 ? Int64(next() % UInt64(bound)) : 0 }
}
