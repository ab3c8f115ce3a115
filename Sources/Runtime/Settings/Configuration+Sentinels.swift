package import TernQuorum
package import TernReplication

/// The settings of sentinels, and of the nodes that they watch.
extension Configuration {
  /// The defaults of `redis-sentinel`.
  package static var sentinelDefaults: Configuration {
    var defaults = Configuration()
    defaults.port = 26379
    defaults.protectedMode = false
    return defaults
  }

  /// Whether the node joins a quorum when sentinels watch it.
  package var joinsWatchedGroup: Bool { ternDurability == .auto && !backup.restoresReadOnly }

  /// Whether a replica may be promoted, and has exactly its primary's data.
  package var mayFollowAsMember: Bool { replicaPriority > 0 && replicaReadOnly && replicaIgnoreMaxmemory }

  /// Whether a replica may be promoted, although its data may differ from its primary's.
  package var isPromotableOnlyByRedisRules: Bool { replicaPriority > 0 && !mayFollowAsMember }
}

extension QuorumConfiguration {
  /// The program's writes go on for this long after the lease has ended. That covers the time in which the sentinels
  /// let a primary go on alone, so the writes wait instead of failing.
  private static let watchedGraceMilliseconds: Int64 = 800

  /// The settings of the member `own` of a watched group.
  package init(watched own: MemberName, _ configuration: Configuration) {
    self.init(own: own)
    adopt(configuration)
    graceMilliseconds = Self.watchedGraceMilliseconds
    isWatched = true
  }

  /// Takes the settings that do not depend on who the members are.
  mutating func adopt(_ configuration: Configuration) {
    timeoutMilliseconds = Int64(configuration.ternQuorumTimeout)
    leaseMilliseconds = Int64(configuration.ternLease)
    graceMilliseconds = Int64(configuration.leaseGrace)
    acknowledgesDisk = configuration.acknowledgesDisk
    keepsData = configuration.keepsData
  }
}
