internal import TernEngine
internal import TernIndex
internal import TernSharding

extension RecordSchema {
  /// Why this type's declarations fail on a Redis Cluster; nil if they do not.
  ///
  /// One script must check a reference and write the record, so both records need the same slot.
  var clusterObstacle: String? {
    let own = RecordPlacement(self, isRedisCluster: true)
    for reference in references {
      let target = RecordPlacement(reference.targetSchema(), isRedisCluster: true)
      if own.isPartitioned, target.isPartitioned { continue }
      if !own.isSpread, !target.isSpread, HashSlot.of(own.indexKey(0)) == HashSlot.of(target.indexKey(0)) { continue }
      return
        """
        a Redis Cluster cannot check the reference from '\(layout.name)' to '\(reference.target)': give both types \
        a partition key
        """
    }
    return nil
  }
}
