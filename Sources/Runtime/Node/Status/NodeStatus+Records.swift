internal import TernEngine
package import TernQuorum
internal import TernReplication

/// Whether this node and the others can read the program's records.
extension NodeStatus {
  /// The collections that the program has declared on this node.
  package var collections: [CollectionStatus] { node.program.describeCollections?(node.engine) ?? [] }

  /// Without a coordinator, it only covers this node.
  var recordReport: RecordReport {
    node.coordination?.coordinator.recordReport(own: collections) ?? RecordReport(collections, of: "this node")
  }

  var isAlone: Bool {
    !node.isReplica && node.downstream.replicas.isEmpty && node.quorum?.machine?.membership.names.count ?? 1 == 1
  }

  /// Why a version of a collection must not become final; nil if it may.
  package func obstacle(toVersion version: Int, of collection: String) -> String? {
    guard node.coordination != nil || isAlone else {
      return
        """
        only the members of a cluster without sentinels report their versions. Check all instances yourself, and \
        pass force: true
        """
    }
    return recordReport.obstacle(toVersion: version, of: collection)
  }

  /// Why the node should get no clients although it has its data.
  ///
  /// A final version alone is not a reason: another instance must store it. Otherwise one bad write could make all
  /// members unready.
  package var recordUnreadiness: String? {
    guard isServing, !node.engine.derived.needsBuilding else { return nil }
    if let reason: String = node.program.catalog?.conflict ?? node.engine.derived.unreadiness() { return reason }
    return collections.first { $0.finalVersion > $0.version && recordReport.hasNewerWriter(than: $0) }
      .map { "this instance cannot read version \($0.finalVersion) of '\($0.name)', which is final" }
  }
}
