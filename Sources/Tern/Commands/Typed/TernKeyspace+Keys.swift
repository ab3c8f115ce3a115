// Generated from the command table. To update it, run `swift run tern-generate`.

extension TernKeyspace {
  /// Copies the value at a key to another key. This is the command `COPY`.
  @discardableResult public func copy(
    source: some KeyspaceBytes, destination: some KeyspaceBytes, destinationDb: Int? = nil, replace: Bool = false,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int {
    try await run(
      .copy(source: source, destination: destination, destinationDb: destinationDb, replace: replace), fileID: fileID,
      line: line)
  }

  /// Removes keys. This is the command `DEL`.
  @discardableResult public func del(keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line)
    async throws -> Int
  { try await run(.del(keys: keys), fileID: fileID, line: line) }

  /// Returns the value at a key in serialized form. This is the command `DUMP`.
  public func dump(_ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line) async throws -> Bytes?
  { try await run(.dump(key), fileID: fileID, line: line) }

  /// Counts how many of the given keys exist. This is the command `EXISTS`.
  public func exists(keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line) async throws -> Int
  { try await run(.exists(keys: keys), fileID: fileID, line: line) }

  /// Lists the keys that match a pattern. This is the command `KEYS`.
  public func keys(pattern: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line) async throws
    -> [Bytes]
  { try await run(.keys(pattern: pattern), fileID: fileID, line: line) }

  /// Moves a key to another database. This is the command `MOVE`.
  @discardableResult public func move(
    _ key: some KeyspaceBytes, db: Int, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.move(key, db: db), fileID: fileID, line: line) }

  /// Names the encoding of a value. This is the command `OBJECT ENCODING`.
  public func objectEncoding(_ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line) async throws
    -> Bytes?
  { try await run(.objectEncoding(key), fileID: fileID, line: line) }

  /// Returns how often a value is used. This is the command `OBJECT FREQ`.
  public func objectFreq(_ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line) async throws
    -> Int?
  { try await run(.objectFreq(key), fileID: fileID, line: line) }

  /// Returns the seconds since a value was last used. This is the command `OBJECT IDLETIME`.
  public func objectIdletime(_ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line) async throws
    -> Int?
  { try await run(.objectIdletime(key), fileID: fileID, line: line) }

  /// Returns the number of references to a value. This is the command `OBJECT REFCOUNT`.
  public func objectRefcount(_ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line) async throws
    -> Int?
  { try await run(.objectRefcount(key), fileID: fileID, line: line) }

  /// Returns some key. This is the command `RANDOMKEY`.
  public func randomkey(fileID: StaticString = #fileID, line: UInt = #line) async throws -> Bytes? {
    try await run(.randomkey(), fileID: fileID, line: line)
  }

  /// Gives a key another name, over whatever has it. This is the command `RENAME`.
  public func rename(
    _ key: some KeyspaceBytes, newkey: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws { try await run(.rename(key, newkey: newkey), fileID: fileID, line: line) }

  /// Gives a key another name, if that is free. This is the command `RENAMENX`.
  @discardableResult public func renamenx(
    _ key: some KeyspaceBytes, newkey: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.renamenx(key, newkey: newkey), fileID: fileID, line: line) }

  /// Makes a key from a serialized value. This is the command `RESTORE`.
  public func restore(
    _ key: some KeyspaceBytes, ttl: Int, serializedValue: some KeyspaceBytes, replace: Bool = false,
    absttl: Bool = false, seconds: Int? = nil, frequency: Int? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws {
    try await run(
      .restore(
        key, ttl: ttl, serializedValue: serializedValue, replace: replace, absttl: absttl, seconds: seconds,
        frequency: frequency), fileID: fileID, line: line)
  }

  /// Walks over the keys in steps. This is the command `SCAN`.
  public func scan(
    cursor: Int, pattern: Bytes? = nil, count: Int? = nil, type: Bytes? = nil, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> ScanPage<[Bytes]> {
    try await run(.scan(cursor: cursor, pattern: pattern, count: count, type: type), fileID: fileID, line: line)
  }

  /// Sorts the elements of a list, set or sorted set, and may keep the result. This is the command `SORT`.
  @discardableResult public func sort(
    _ key: some KeyspaceBytes, byPattern: Bytes? = nil, limit: SORT.Limit? = nil, getPatterns: [Bytes] = [],
    order: SORT.Order? = nil, sorting: Bool = false, destination: Bytes? = nil, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> FoundOrStored<Bytes?> {
    try await run(
      .sort(
        key, byPattern: byPattern, limit: limit, getPatterns: getPatterns, order: order, sorting: sorting,
        destination: destination), fileID: fileID, line: line)
  }

  /// Sorts the elements of a list, set or sorted set. This is the command `SORT_RO`.
  public func sortRo(
    _ key: some KeyspaceBytes, byPattern: Bytes? = nil, limit: SORTRO.Limit? = nil, getPatterns: [Bytes] = [],
    order: SORTRO.Order? = nil, sorting: Bool = false, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Bytes?] {
    try await run(
      .sortRo(key, byPattern: byPattern, limit: limit, getPatterns: getPatterns, order: order, sorting: sorting),
      fileID: fileID, line: line)
  }

  /// Counts how many of the given keys exist, and marks them as used. This is the command `TOUCH`.
  public func touch(keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line) async throws -> Int
  { try await run(.touch(keys: keys), fileID: fileID, line: line) }

  /// Names the type of the value at a key. This is the command `TYPE`.
  public func type(_ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line) async throws -> Bytes
  { try await run(.type(key), fileID: fileID, line: line) }

  /// Removes keys, and frees large values later. This is the command `UNLINK`.
  @discardableResult public func unlink(keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line)
    async throws -> Int
  { try await run(.unlink(keys: keys), fileID: fileID, line: line) }
}
