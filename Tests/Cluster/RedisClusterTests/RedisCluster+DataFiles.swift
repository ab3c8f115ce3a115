import TernEngine
import TestSupport
import Testing

extension RedisCluster {
  /// A cluster with the keys of a snapshot in Tests/Compatibility/DataFiles, without their lifetimes.
  static func restoring(dataFiles name: String) throws -> RedisCluster {
    let cluster = try RedisCluster(hasReplicas: false)
    let saved = try RedisServer(in: TemporaryDirectory(dataFiles: name))
    for key in try #require(try saved.call("KEYS", "*").elements).compactMap(\.bytes) {
      let value = try #require(try saved.call(bytes: [Array("DUMP".utf8), key]).bytes)
      let shard = try #require(try cluster.server(ofSlot: HashSlot.of(key)))
      try #require(try shard.call(bytes: [Array("RESTORE".utf8), key, Array("0".utf8), value]).text == "OK")
    }
    return cluster
  }
}
