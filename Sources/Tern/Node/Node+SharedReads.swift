internal import TernDrivers
internal import TernEngine

/// The single reads that several threads can make at the same time. Each takes the lock instead if the keyspace is not open to readers.
extension Node {
  /// - Parameter take: returns whether it could convert the value.
  @usableFromInline
  func readString(_ key: UnsafeRawBufferPointer, _ take: (StoredValue) -> Bool) throws(TernError) -> Search {
    guard let read: SharedRead = host.beginSharedRead(key, .string) else {
      return try once(writes: false) { (database) throws(TernError) in try database.get(key, take) }
    }
    defer { read.end() }
    return Search(read.entry?.string, take)
  }

  @usableFromInline
  func readField(_ key: UnsafeRawBufferPointer, _ field: UnsafeRawBufferPointer, _ take: (StoredValue) -> Bool) throws(TernError) -> Search
  {
    guard let read: SharedRead = host.beginSharedRead(key, .hash) else {
      return try once(writes: false) { (database) throws(TernError) in try database.hget(key, field, take) }
    }
    defer { read.end() }
    return Search(read.entry?.value(ofField: field), take)
  }

  @usableFromInline
  func readScore(_ key: UnsafeRawBufferPointer, _ member: UnsafeRawBufferPointer) throws(TernError) -> Double? {
    guard let read: SharedRead = host.beginSharedRead(key, .sortedSet) else {
      return try once(writes: false) { (database) throws(TernError) in try database.zscore(key, member) }
    }
    defer { read.end() }
    return read.entry?.score(of: member)
  }

  @usableFromInline
  func readMembership(_ key: UnsafeRawBufferPointer, _ member: UnsafeRawBufferPointer) throws(TernError) -> Bool {
    guard let read: SharedRead = host.beginSharedRead(key, .set) else {
      return try once(writes: false) { (database) throws(TernError) in try database.contains(key, member) }
    }
    defer { read.end() }
    return read.entry?.contains(member) ?? false
  }

  @usableFromInline
  func readExistence(_ key: UnsafeRawBufferPointer) throws(TernError) -> Bool {
    guard let read: SharedRead = host.beginSharedRead(key, nil) else {
      return try once(writes: false) { (database) throws(TernError) in database.exists(key) }
    }
    read.end()
    return read.entry != nil
  }
}
