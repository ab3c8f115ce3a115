package import TernEngine
package import TernQuorum

/// Requests of the embedding program that outlive its transactions.
package struct EmbeddingProgram {
  package let feeds: ChangeFeeds
  package let positions: PositionWaits
  package let subscriptions: ProgramSubscriptions
  package let snapshots: SnapshotPublisher
  var libraries = HostLibraries()
  /// Called before the log up to an offset is freed.
  package var willTrimLog: ((Int64) -> Void)?
  /// The versions of its collections, except for those with version 1.
  package var versions: [String: Int] = [:]
  /// Set by a program with collections.
  package var describeCollections: ((Engine) -> [CollectionStatus])?
  package var auditor: (any RecordAuditor)?
  /// nil in a server of its own.
  package var catalog: (any CatalogKeeping)?
  /// The last change of the catalog that this follower has sent at a tick, and the link on which it did.
  var offeredLines: (link: Int, change: CatalogChange)?
  /// The `CatalogRule.qualifiedName` of each rule that its types declare.
  package var rules: Set<String> = []
  /// The `TypeRegistry` of the module Tern; nil in a server and in a simulation.
  package var types: AnyObject?
  /// Its `ReadContext`, or the driver of its reads in a simulation.
  package var reads: AnyObject?
  /// nil in a server of its own.
  package var obstacles: (any ObstacleSource)?
  /// Called after a mirror has sent the clients to its target.
  package var onSwitch: (@Sendable (Engine) -> Void)?
  /// Called under the node's lock when the running node has joined a quorum.
  package var joinedQuorum: (@Sendable (NodeCore) -> Void)?
  /// What would fail on a mirror's target, a sentence for each. A switch that is not forced is refused while there is
  /// any. Called under the node's lock, for each request of the mirror's status and twice in a switch.
  package var mirrorObstacles: (Engine) -> [String] = {
    ($0.delegate as? NodeCore).map { MirrorObstacles($0).lines } ?? []
  }
  /// Whether the mirror's target is a single server; nil until this node's own mirror has asked it.
  package var isTargetUnsharded: Bool?

  /// The program may return to a position in the log, so the log must be written even if nothing else needs it.
  var needsLog: Bool { feeds.isUsed || positions.isUsed }

  init(_ engine: Engine, _ effects: EffectList) {
    (feeds, positions) = (ChangeFeeds(engine, effects), PositionWaits(engine, effects))
    subscriptions = ProgramSubscriptions(engine, effects)
    snapshots = SnapshotPublisher(engine, effects)
  }

  /// The log no longer continues the one that feeds and subscriptions have followed.
  ///
  /// - Parameter offset: it is the same up to here
  func logWasReplaced(after offset: Int64 = -1) {
    snapshots.withdraw()
    snapshots.changes.logWasReplaced()
    feeds.breakAll(after: offset)
    subscriptions.interrupt()
  }
}
