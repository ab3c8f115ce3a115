extension RecordSchema {
  /// Why this type's declarations would fail on a Redis Cluster; nil if they would not.
  var clusterObstacle: String? { references.isEmpty ? nil : "a Redis Cluster cannot check its references" }
}
