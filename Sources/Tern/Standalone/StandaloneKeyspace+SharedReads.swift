internal import TernDrivers
internal import TernEngine

/// The single reads that several threads can make at the same time.
extension StandaloneKeyspace {
  /// - Parameter take: returns whether it could convert the value.
  @usableFromInline
  func readString(_ key: UnsafeRawBufferPointer, _ take: (StoredValue) -> Bool) throws(TernError) -> Search {
    try read(
      "get", key, .string, shared: { Search($0?.string, take) },
      locked: { (database) throws(TernError) in try database.get(key, take) })
  }

  @usableFromInline
  func readField(_ key: UnsafeRawBufferPointer, _ field: UnsafeRawBufferPointer, _ take: (StoredValue) -> Bool)
    throws(TernError) -> Search
  {
    try read(
      "hget", key, .hash, shared: { Search($0?.value(ofField: field), take) },
      locked: { (database) throws(TernError) in try database.hget(key, field, take) })
  }

  @usableFromInline
  func readScore(_ key: UnsafeRawBufferPointer, _ member: UnsafeRawBufferPointer) throws(TernError) -> Double? {
    try read(
      "zscore", key, .sortedSet, shared: { $0?.score(of: member) },
      locked: { (database) throws(TernError) in try database.zscore(key, member) })
  }

  @usableFromInline
  func readMembership(_ key: UnsafeRawBufferPointer, _ member: UnsafeRawBufferPointer) throws(TernError) -> Bool {
    try read(
      "contains", key, .set, shared: { $0?.contains(member) ?? false },
      locked: { (database) throws(TernError) in try database.contains(key, member) })
  }

  @usableFromInline
  func readExistence(_ key: UnsafeRawBufferPointer) throws(TernError) -> Bool {
    try read("exists", key, nil, shared: { $0 != nil }, locked: { $0.exists(key) })
  }

  /// Runs one of two forms of a read.
  ///
  /// - Parameters:
  ///   - method: the public one
  ///   - shared: gets the key's entry, which has the type; nil if there is none
  ///   - locked: runs under the lock, and also handles expired keys and errors
  @inline(__always)
  private func read<Value>(
    _ method: StaticString, _ key: UnsafeRawBufferPointer, _ type: ValueType?, shared: (Entry?) -> Value,
    locked: (DirectAccess) throws(TernError) -> Value
  ) throws(TernError) -> Value {
    try checkAlone()
    if obstacles.isOn { obstacles.noteOwnData(method: method) }
    let database: DirectAccess
    switch host.beginRead(key, type) {
    case .shared(let read)?:
      defer { read.end() }
      return shared(read.entry)
    case .locked(let begun)?: database = DirectAccess(begun)
    case nil: database = try beginOnce(writes: false, isTimed: false)
    }
    defer { endRead() }
    return try locked(database)
  }
}
