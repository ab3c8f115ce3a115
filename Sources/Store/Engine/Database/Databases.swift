/// The numbered databases of an engine, for those of its parts that need only the data. A handle without ownership.
struct Databases {
  let tables: UnsafeMutableBufferPointer<KeyTable>
  let hot: UnsafeMutablePointer<Engine.Hot>

  var indices: Range<Int> { tables.indices }
  var count: Int { tables.count }
  /// Milliseconds since 1970. A follower in a quorum corrects its clock by its leader's, so that keys expire on both at
  /// the same moment.
  var now: Int64 { hot.pointee.now &+ hot.pointee.leaderClockOffset }

  subscript(index: Int) -> Database { Database(index: index, table: tables[index], hot: hot) }

  /// Finds a key without any side effect, even if it has expired.
  func entry(_ name: [UInt8], in index: Int) -> Entry? {
    name.withUnsafeBytes { bytes in
      let key: KeyView = self[index].key(bytes)
      return tables[index].locate(key.hash, key.bytes, key.count)?.entry
    }
  }
}
