internal import TernEngine
internal import TernIndex
internal import TernSharding

/// Records whose ids have hash tags. They stay in the slots of these, beside the program's other keys, and no query can
/// find them. So queries throw for as long as there is one.
///
/// A key of the collection names the last that was written, after a random word. If that record is gone, a query
/// searches for others.
struct UnindexedRecords {
  let cluster: RedisClusterKeyspace
  let placement: RecordPlacement

  private var marker: Bytes { Bytes(placement.unindexedKey) }

  /// Comes before the write of such a record, and again after it, since a query may have found none in between.
  func note(_ key: [UInt8]) async throws {
    let value: Bytes = Bytes("\(cluster.random()) ".utf8 + key)
    _ = try await cluster.reply(
      to: KeyspaceRequest("SET").value(marker).value(value), isRepeatable: true, until: cluster.deadline())
  }

  func error(_ key: [UInt8]) -> TernError {
    TernError(
      line:
        """
        NOINDEX the id in '\(printable(key))' has a hash tag, so a Redis Cluster cannot index it: delete it, or \
        use a partition key
        """
    )
  }

  func checkNone() async throws {
    guard placement.isSpread, !placement.isPartitioned, placement.layout.ids == .text else { return }
    while let value: Bytes = try await cluster.keyspace.get(marker, as: Bytes.self) {
      let last: [UInt8] = Array(value.drop { $0 != UInt8(ascii: " ") }.dropFirst())
      if !last.isEmpty, try await cluster.keyspace.exists(Bytes(last)) { throw error(last) }
      try await cluster.forEachPage(of: placement) { keys in
        guard let other: [UInt8] = keys.first(where: { !placement.isIndexed($0) }) else { return }
        try await note(other)
        throw error(other)
      }
      var call: ServerScript.Call = RecordPlacement.replace(claim: marker.array, ClaimToken(value.array), by: nil)
      call.keys = [marker.array]
      _ = try await cluster.runInBucket(call, until: cluster.deadline())
    }
  }
}
