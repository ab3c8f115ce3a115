// Generated from the command table. To update it, run `swift run tern-generate`.

/// The types of the options that the command `SORT` takes.
public enum SORT {
  /// Arguments that `SORT` takes together: `offset count`.
  public struct Limit: KeyspaceRequestPart, Hashable, Sendable {
    /// The number of results to skip. This is `offset` in the syntax of `SORT`.
    public var offset: Int
    /// The maximum number of results to return. This is `count` in the syntax of `SORT`.
    public var count: Int
    /// Creates the arguments `offset count` of `SORT`.
    public init(offset: Int, count: Int) {
      self.offset = offset
      self.count = count
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest { request.value(offset).value(count) }
  }

  /// A choice between these options of `SORT`: `ASC | DESC`.
  public struct Order: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Sorts the results in ascending order. This is `ASC` in the syntax of `SORT`.
    public static let asc = Self(word: "ASC")
    /// Sorts the results in descending order. This is `DESC` in the syntax of `SORT`.
    public static let desc = Self(word: "DESC")
  }
}

/// The types of the options that the command `SORT_RO` takes.
public enum SORTRO {
  /// Arguments that `SORT_RO` takes together: `offset count`.
  public struct Limit: KeyspaceRequestPart, Hashable, Sendable {
    /// The number of results to skip. This is `offset` in the syntax of `SORT_RO`.
    public var offset: Int
    /// The maximum number of results to return. This is `count` in the syntax of `SORT_RO`.
    public var count: Int
    /// Creates the arguments `offset count` of `SORT_RO`.
    public init(offset: Int, count: Int) {
      self.offset = offset
      self.count = count
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest { request.value(offset).value(count) }
  }

  /// A choice between these options of `SORT_RO`: `ASC | DESC`.
  public struct Order: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Sorts the results in ascending order. This is `ASC` in the syntax of `SORT_RO`.
    public static let asc = Self(word: "ASC")
    /// Sorts the results in descending order. This is `DESC` in the syntax of `SORT_RO`.
    public static let desc = Self(word: "DESC")
  }
}

extension KeyspaceReading where Self: ~Copyable {
  /// Returns the value at a key in serialized form.
  ///
  /// This is the command `DUMP`, available since Redis 2.6.0. Complexity: O(N) in the size of the value.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func dump(_ key: some KeyspaceBytes) throws(TernError) -> Bytes? { try run(.dump(key)) }

  /// Counts how many of the given keys exist.
  ///
  /// This is the command `EXISTS`, available since Redis 1.0.0. Complexity: O(N) in the number of keys.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func exists(keys: [some KeyspaceBytes]) throws(TernError) -> Int { try run(.exists(keys: keys)) }

  /// Lists the keys that match a pattern.
  ///
  /// This is the command `KEYS`, available since Redis 1.0.0. Complexity: O(N) in the number of keys in the database.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func keys(pattern: some KeyspaceBytes) throws(TernError) -> [Bytes] { try run(.keys(pattern: pattern)) }

  /// Names the encoding of a value.
  ///
  /// This is the command `OBJECT ENCODING`, available since Redis 2.2.3. Complexity: O(1).
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func objectEncoding(_ key: some KeyspaceBytes) throws(TernError) -> Bytes? { try run(.objectEncoding(key)) }

  /// Returns how often a value is used.
  ///
  /// This is the command `OBJECT FREQ`, available since Redis 4.0.0. Complexity: O(1).
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func objectFreq(_ key: some KeyspaceBytes) throws(TernError) -> Int? { try run(.objectFreq(key)) }

  /// Returns the seconds since a value was last used.
  ///
  /// This is the command `OBJECT IDLETIME`, available since Redis 2.2.3. Complexity: O(1).
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func objectIdletime(_ key: some KeyspaceBytes) throws(TernError) -> Int? { try run(.objectIdletime(key)) }

  /// Returns the number of references to a value.
  ///
  /// This is the command `OBJECT REFCOUNT`, available since Redis 2.2.3. Complexity: O(1).
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func objectRefcount(_ key: some KeyspaceBytes) throws(TernError) -> Int? { try run(.objectRefcount(key)) }

  /// Returns some key.
  ///
  /// This is the command `RANDOMKEY`, available since Redis 1.0.0. Complexity: O(1).
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func randomkey() throws(TernError) -> Bytes? { try run(.randomkey()) }

  /// Walks over the keys in steps.
  ///
  /// This is the command `SCAN`, available since Redis 2.8.0. Complexity: O(1) a call, O(N) for all keys.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func scan(cursor: Int, pattern: Bytes? = nil, count: Int? = nil, type: Bytes? = nil) throws(TernError)
    -> ScanPage<[Bytes]>
  { try run(.scan(cursor: cursor, pattern: pattern, count: count, type: type)) }

  /// Sorts the elements of a list, set or sorted set.
  ///
  /// This is the command `SORT_RO`, available since Redis 7.0.0. Complexity: O(N + M log M): N elements, M of them
  /// returned; O(N) unsorted.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func sortRo(
    _ key: some KeyspaceBytes, byPattern: Bytes? = nil, limit: SORTRO.Limit? = nil, getPatterns: [Bytes] = [],
    order: SORTRO.Order? = nil, sorting: Bool = false
  ) throws(TernError) -> [Bytes?] {
    try run(.sortRo(key, byPattern: byPattern, limit: limit, getPatterns: getPatterns, order: order, sorting: sorting))
  }

  /// Counts how many of the given keys exist, and marks them as used.
  ///
  /// This is the command `TOUCH`, available since Redis 3.2.1. Complexity: O(N) in the number of keys.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func touch(keys: [some KeyspaceBytes]) throws(TernError) -> Int { try run(.touch(keys: keys)) }

  /// Names the type of the value at a key.
  ///
  /// This is the command `TYPE`, available since Redis 1.0.0. Complexity: O(1).
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func type(_ key: some KeyspaceBytes) throws(TernError) -> Bytes { try run(.type(key)) }
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Copies the value at a key to another key.
  ///
  /// This is the command `COPY`, available since Redis 6.2.0. Complexity: O(N) in the size of the value.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  @discardableResult public func copy(
    source: some KeyspaceBytes, destination: some KeyspaceBytes, destinationDb: Int? = nil, replace: Bool = false
  ) throws(TernError) -> Int {
    try run(.copy(source: source, destination: destination, destinationDb: destinationDb, replace: replace))
  }

  /// Removes keys.
  ///
  /// This is the command `DEL`, available since Redis 1.0.0. Complexity: O(N) in the number of keys.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  @discardableResult public func del(keys: [some KeyspaceBytes]) throws(TernError) -> Int { try run(.del(keys: keys)) }

  /// Moves a key to another database.
  ///
  /// This is the command `MOVE`, available since Redis 1.0.0. Complexity: O(1).
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  @discardableResult public func move(_ key: some KeyspaceBytes, db: Int) throws(TernError) -> Int {
    try run(.move(key, db: db))
  }

  /// Gives a key another name, over whatever has it.
  ///
  /// This is the command `RENAME`, available since Redis 1.0.0. Complexity: O(1).
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func rename(_ key: some KeyspaceBytes, newkey: some KeyspaceBytes) throws(TernError) {
    try run(.rename(key, newkey: newkey))
  }

  /// Gives a key another name, if that is free.
  ///
  /// This is the command `RENAMENX`, available since Redis 1.0.0. Complexity: O(1).
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  @discardableResult public func renamenx(_ key: some KeyspaceBytes, newkey: some KeyspaceBytes) throws(TernError)
    -> Int
  { try run(.renamenx(key, newkey: newkey)) }

  /// Makes a key from a serialized value.
  ///
  /// This is the command `RESTORE`, available since Redis 2.6.0. Complexity: O(N) in the size of the value; O(N log N)
  /// for a sorted set.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func restore(
    _ key: some KeyspaceBytes, ttl: Int, serializedValue: some KeyspaceBytes, replace: Bool = false,
    absttl: Bool = false, seconds: Int? = nil, frequency: Int? = nil
  ) throws(TernError) {
    try run(
      .restore(
        key, ttl: ttl, serializedValue: serializedValue, replace: replace, absttl: absttl, seconds: seconds,
        frequency: frequency))
  }

  /// Sorts the elements of a list, set or sorted set, and may keep the result.
  ///
  /// This is the command `SORT`, available since Redis 1.0.0. Complexity: O(N + M log M): N elements, M of them
  /// returned; O(N) unsorted.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func sort(
    _ key: some KeyspaceBytes, byPattern: Bytes? = nil, limit: SORT.Limit? = nil, getPatterns: [Bytes] = [],
    order: SORT.Order? = nil, sorting: Bool = false, destination: Bytes? = nil
  ) throws(TernError) -> FoundOrStored<Bytes?> {
    try run(
      .sort(
        key, byPattern: byPattern, limit: limit, getPatterns: getPatterns, order: order, sorting: sorting,
        destination: destination))
  }

  /// Removes keys, and frees large values later.
  ///
  /// This is the command `UNLINK`, available since Redis 4.0.0. Complexity: O(N) in the number of keys.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  @discardableResult public func unlink(keys: [some KeyspaceBytes]) throws(TernError) -> Int {
    try run(.unlink(keys: keys))
  }
}

extension KeyspaceCommand {
  /// Copies the value at a key to another key. This is the command `COPY`.
  public static func copy(
    source: some KeyspaceBytes, destination: some KeyspaceBytes, destinationDb: Int? = nil, replace: Bool = false
  ) -> Self where Value == Int {
    Self(.init("COPY").value(source).value(destination).part(destinationDb, after: "DB").word("REPLACE", if: replace)) {
      try $0.asInteger()
    }
  }
  /// Removes keys. This is the command `DEL`.
  public static func del(keys: [some KeyspaceBytes]) -> Self where Value == Int {
    Self(.init("DEL").values(keys)) { try $0.asInteger() }
  }
  /// Returns the value at a key in serialized form. This is the command `DUMP`.
  public static func dump(_ key: some KeyspaceBytes) -> Self where Value == Bytes? {
    Self(.init("DUMP").value(key)) { try $0.asOptionalBytes() }
  }
  /// Counts how many of the given keys exist. This is the command `EXISTS`.
  public static func exists(keys: [some KeyspaceBytes]) -> Self where Value == Int {
    Self(.init("EXISTS").values(keys)) { try $0.asInteger() }
  }
  /// Lists the keys that match a pattern. This is the command `KEYS`.
  public static func keys(pattern: some KeyspaceBytes) -> Self where Value == [Bytes] {
    Self(.init("KEYS").value(pattern)) { try $0.asBytesArray() }
  }
  /// Moves a key to another database. This is the command `MOVE`.
  public static func move(_ key: some KeyspaceBytes, db: Int) -> Self where Value == Int {
    Self(.init("MOVE").value(key).value(db)) { try $0.asInteger() }
  }
  /// Names the encoding of a value. This is the command `OBJECT ENCODING`.
  public static func objectEncoding(_ key: some KeyspaceBytes) -> Self where Value == Bytes? {
    Self(.init("OBJECT").word("ENCODING").value(key)) { try $0.asOptionalBytes() }
  }
  /// Returns how often a value is used. This is the command `OBJECT FREQ`.
  public static func objectFreq(_ key: some KeyspaceBytes) -> Self where Value == Int? {
    Self(.init("OBJECT").word("FREQ").value(key)) { try $0.asOptionalInteger() }
  }
  /// Returns the seconds since a value was last used. This is the command `OBJECT IDLETIME`.
  public static func objectIdletime(_ key: some KeyspaceBytes) -> Self where Value == Int? {
    Self(.init("OBJECT").word("IDLETIME").value(key)) { try $0.asOptionalInteger() }
  }
  /// Returns the number of references to a value. This is the command `OBJECT REFCOUNT`.
  public static func objectRefcount(_ key: some KeyspaceBytes) -> Self where Value == Int? {
    Self(.init("OBJECT").word("REFCOUNT").value(key)) { try $0.asOptionalInteger() }
  }
  /// Returns some key. This is the command `RANDOMKEY`.
  public static func randomkey() -> Self where Value == Bytes? { Self(.init("RANDOMKEY")) { try $0.asOptionalBytes() } }
  /// Gives a key another name, over whatever has it. This is the command `RENAME`.
  public static func rename(_ key: some KeyspaceBytes, newkey: some KeyspaceBytes) -> Self where Value == Void {
    Self(.init("RENAME").value(key).value(newkey)) { _ in }
  }
  /// Gives a key another name, if that is free. This is the command `RENAMENX`.
  public static func renamenx(_ key: some KeyspaceBytes, newkey: some KeyspaceBytes) -> Self where Value == Int {
    Self(.init("RENAMENX").value(key).value(newkey)) { try $0.asInteger() }
  }
  /// Makes a key from a serialized value. This is the command `RESTORE`.
  public static func restore(
    _ key: some KeyspaceBytes, ttl: Int, serializedValue: some KeyspaceBytes, replace: Bool = false,
    absttl: Bool = false, seconds: Int? = nil, frequency: Int? = nil
  ) -> Self where Value == Void {
    Self(
      .init("RESTORE").value(key).value(ttl).value(serializedValue).word("REPLACE", if: replace).word(
        "ABSTTL", if: absttl
      ).part(seconds, after: "IDLETIME").part(frequency, after: "FREQ")
    ) { _ in }
  }
  /// Walks over the keys in steps. This is the command `SCAN`.
  public static func scan(cursor: Int, pattern: Bytes? = nil, count: Int? = nil, type: Bytes? = nil) -> Self
  where Value == ScanPage<[Bytes]> {
    Self(
      .init("SCAN").cursor(cursor).part(pattern, after: "MATCH").part(count, after: "COUNT").part(type, after: "TYPE")
    ) { try $0.asScanPage() }
  }
  /// Sorts the elements of a list, set or sorted set, and may keep the result. This is the command `SORT`.
  public static func sort(
    _ key: some KeyspaceBytes, byPattern: Bytes? = nil, limit: SORT.Limit? = nil, getPatterns: [Bytes] = [],
    order: SORT.Order? = nil, sorting: Bool = false, destination: Bytes? = nil
  ) -> Self where Value == FoundOrStored<Bytes?> {
    Self(
      .init("SORT").value(key).part(byPattern, after: "BY").part(limit, after: "LIMIT").parts(
        getPatterns, eachAfter: "GET"
      ).part(order).word("ALPHA", if: sorting).part(destination, after: "STORE")
    ) { try $0.asSorted() }
  }
  /// Sorts the elements of a list, set or sorted set. This is the command `SORT_RO`.
  public static func sortRo(
    _ key: some KeyspaceBytes, byPattern: Bytes? = nil, limit: SORTRO.Limit? = nil, getPatterns: [Bytes] = [],
    order: SORTRO.Order? = nil, sorting: Bool = false
  ) -> Self where Value == [Bytes?] {
    Self(
      .init("SORT_RO").value(key).part(byPattern, after: "BY").part(limit, after: "LIMIT").parts(
        getPatterns, eachAfter: "GET"
      ).part(order).word("ALPHA", if: sorting)
    ) { try $0.asOptionalBytesArray() }
  }
  /// Counts how many of the given keys exist, and marks them as used. This is the command `TOUCH`.
  public static func touch(keys: [some KeyspaceBytes]) -> Self where Value == Int {
    Self(.init("TOUCH").values(keys)) { try $0.asInteger() }
  }
  /// Names the type of the value at a key. This is the command `TYPE`.
  public static func type(_ key: some KeyspaceBytes) -> Self where Value == Bytes {
    Self(.init("TYPE").value(key)) { try $0.asBytes() }
  }
  /// Removes keys, and frees large values later. This is the command `UNLINK`.
  public static func unlink(keys: [some KeyspaceBytes]) -> Self where Value == Int {
    Self(.init("UNLINK").values(keys)) { try $0.asInteger() }
  }
}
