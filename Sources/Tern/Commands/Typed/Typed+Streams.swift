// Generated from the command table. To update it, run `swift run tern-generate`.

/// Options of `XADD`.
public enum XADD {
  /// One of `MAXLEN | MINID`.
  public enum Strategy: String, KeyspaceRequestWord, Hashable, Sendable {
    /// `MAXLEN`
    case maxlen = "MAXLEN"
    /// `MINID`
    case minid = "MINID"
  }

  /// One of `= | ~`.
  public enum Operator: String, KeyspaceRequestWord, Hashable, Sendable {
    /// `=`
    case equal = "="
    /// `~`
    case approximately = "~"
  }

  /// One of `KEEPREF | DELREF | ACKED`.
  public enum Condition: String, KeyspaceRequestWord, Hashable, Sendable {
    /// `KEEPREF`
    case keepref = "KEEPREF"
    /// `DELREF`
    case delref = "DELREF"
    /// `ACKED`
    case acked = "ACKED"
  }

  /// `<MAXLEN | MINID> [= | ~] threshold [LIMIT count] [KEEPREF | DELREF | ACKED]`
  public struct Trim: KeyspaceRequestPart, Hashable, Sendable {
    /// `<MAXLEN | MINID>`
    public var strategy: Strategy
    /// `[= | ~]`
    public var `operator`: Operator?
    /// `threshold`
    public var threshold: Bytes
    /// `[LIMIT count]`
    public var count: Int?
    /// `[KEEPREF | DELREF | ACKED]`
    public var condition: Condition?
    /// `<MAXLEN | MINID> [= | ~] threshold [LIMIT count] [KEEPREF | DELREF | ACKED]`
    public init(
      strategy: Strategy, `operator`: Operator? = nil, threshold: some KeyspaceBytes, count: Int? = nil,
      condition: Condition? = nil
    ) {
      self.strategy = strategy
      self.`operator` = `operator`
      self.threshold = Bytes(threshold)
      self.count = count
      self.condition = condition
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.part(strategy).part(`operator`).value(threshold).part(count, after: "LIMIT").part(condition)
    }
  }

  /// One of `* | id`.
  public enum IdSelector: KeyspaceRequestPart, Hashable, Sendable {
    /// `*`
    case autoId
    /// `id`
    case id(Bytes)

    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      switch self {
      case .autoId: request.word("*")
      case .id(let value): request.value(value)
      }
    }
  }

  /// `field value`
  public struct Data: KeyspaceRequestPart, Hashable, Sendable {
    /// `field`
    public var field: Bytes
    /// `value`
    public var value: Bytes
    /// `field value`
    public init(field: some KeyspaceBytes, value: some KeyspaceBytes) {
      self.field = Bytes(field)
      self.value = Bytes(value)
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest { request.value(field).value(value) }
  }
}

/// Options of `XDELEX`.
public enum XDELEX {
  /// One of `KEEPREF | DELREF | ACKED`.
  public enum Condition: String, KeyspaceRequestWord, Hashable, Sendable {
    /// `KEEPREF`
    case keepref = "KEEPREF"
    /// `DELREF`
    case delref = "DELREF"
    /// `ACKED`
    case acked = "ACKED"
  }
}

/// Options of `XINFO STREAM`.
public enum XINFOSTREAM {
  /// `FULL [COUNT count]`
  public struct FullBlock: KeyspaceRequestPart, Hashable, Sendable {
    /// `[COUNT count]`
    public var count: Int?
    /// `FULL [COUNT count]`
    public init(count: Int? = nil) {
      self.count = count
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.word("FULL").part(count, after: "COUNT")
    }
  }
}

/// Options of `XREAD`.
public enum XREAD {
  /// `key … id …`
  public struct Streams: KeyspaceRequestPart, Hashable, Sendable {
    /// `key …`
    public var keys: [Bytes]
    /// `id …`
    public var ids: [Bytes]
    /// `key … id …`
    public init(keys: [some KeyspaceBytes], ids: [some KeyspaceBytes]) {
      self.keys = keys.map { Bytes($0) }
      self.ids = ids.map { Bytes($0) }
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest { request.values(keys).values(ids) }
  }
}

/// Options of `XTRIM`.
public enum XTRIM {
  /// One of `MAXLEN | MINID`.
  public enum Strategy: String, KeyspaceRequestWord, Hashable, Sendable {
    /// `MAXLEN`
    case maxlen = "MAXLEN"
    /// `MINID`
    case minid = "MINID"
  }

  /// One of `= | ~`.
  public enum Operator: String, KeyspaceRequestWord, Hashable, Sendable {
    /// `=`
    case equal = "="
    /// `~`
    case approximately = "~"
  }

  /// One of `KEEPREF | DELREF | ACKED`.
  public enum Condition: String, KeyspaceRequestWord, Hashable, Sendable {
    /// `KEEPREF`
    case keepref = "KEEPREF"
    /// `DELREF`
    case delref = "DELREF"
    /// `ACKED`
    case acked = "ACKED"
  }

  /// `<MAXLEN | MINID> [= | ~] threshold [LIMIT count] [KEEPREF | DELREF | ACKED]`
  public struct Trim: KeyspaceRequestPart, Hashable, Sendable {
    /// `<MAXLEN | MINID>`
    public var strategy: Strategy
    /// `[= | ~]`
    public var `operator`: Operator?
    /// `threshold`
    public var threshold: Bytes
    /// `[LIMIT count]`
    public var count: Int?
    /// `[KEEPREF | DELREF | ACKED]`
    public var condition: Condition?
    /// `<MAXLEN | MINID> [= | ~] threshold [LIMIT count] [KEEPREF | DELREF | ACKED]`
    public init(
      strategy: Strategy, `operator`: Operator? = nil, threshold: some KeyspaceBytes, count: Int? = nil,
      condition: Condition? = nil
    ) {
      self.strategy = strategy
      self.`operator` = `operator`
      self.threshold = Bytes(threshold)
      self.count = count
      self.condition = condition
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.part(strategy).part(`operator`).value(threshold).part(count, after: "LIMIT").part(condition)
    }
  }
}

extension KeyspaceReading where Self: ~Copyable {
  /// Describes a stream.
  ///
  /// `XINFO STREAM`, since Redis 5.0.0. Complexity: O(1); with `FULL` O(N) in the entries and groups returned.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func xinfoStream(_ key: some KeyspaceBytes, fullBlock: XINFOSTREAM.FullBlock? = nil) throws(TernError)
    -> StreamInfo
  {
    try run(.xinfoStream(key, fullBlock: fullBlock))
  }

  /// Counts the entries of a stream.
  ///
  /// `XLEN`, since Redis 5.0.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func xlen(_ key: some KeyspaceBytes) throws(TernError) -> Int { try run(.xlen(key)) }

  /// Returns the entries with ids in a range.
  ///
  /// `XRANGE`, since Redis 5.0.0. Complexity: O(N) in the entries returned.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func xrange(_ key: some KeyspaceBytes, start: some KeyspaceBytes, end: some KeyspaceBytes, count: Int? = nil)
    throws(TernError)
    -> [KeyspaceContent.Entry]
  { try run(.xrange(key, start: start, end: end, count: count)) }

  /// Returns stream entries after the given ids, optionally waiting for them.
  ///
  /// `XREAD`, since Redis 5.0.0. Complexity: O(N) in the entries returned.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @_disfavoredOverload public func xread(count: Int? = nil, streams: XREAD.Streams) throws(TernError) -> [StreamEntries]
  {
    try run(.xread(count: count, streams: streams))
  }

  /// Returns the entries with ids in a range, backwards.
  ///
  /// `XREVRANGE`, since Redis 5.0.0. Complexity: O(N) in the entries returned.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func xrevrange(
    _ key: some KeyspaceBytes, end: some KeyspaceBytes, start: some KeyspaceBytes, count: Int? = nil
  ) throws(TernError)
    -> [KeyspaceContent.Entry]
  { try run(.xrevrange(key, end: end, start: start, count: count)) }
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Appends an entry to a stream.
  ///
  /// `XADD`, since Redis 5.0.0. Complexity: O(1); O(N) in the entries trimmed.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func xadd(
    _ key: some KeyspaceBytes, nomkstream: Bool = false, trim: XADD.Trim? = nil, idSelector: XADD.IdSelector,
    data: [XADD.Data]
  ) throws(TernError) -> Bytes? {
    try run(.xadd(key, nomkstream: nomkstream, trim: trim, idSelector: idSelector, data: data))
  }

  /// Sets how long a stream remembers the messages of a producer, and how many.
  ///
  /// `XCFGSET`, since Redis 8.6.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func xcfgset(_ key: some KeyspaceBytes, idmpDuration: Int? = nil, idmpMaxsize: Int? = nil) throws(TernError) {
    try run(.xcfgset(key, idmpDuration: idmpDuration, idmpMaxsize: idmpMaxsize))
  }

  /// Removes entries of a stream.
  ///
  /// `XDEL`, since Redis 5.0.0. Complexity: O(1) an id.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func xdel(_ key: some KeyspaceBytes, ids: [some KeyspaceBytes]) throws(TernError) -> Int {
    try run(.xdel(key, ids: ids))
  }

  /// Removes entries of a stream, with or without what consumer groups remember of them.
  ///
  /// `XDELEX`, since Redis 8.2.0. Complexity: O(log N) an id and group, N pending in the group.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func xdelex(
    _ key: some KeyspaceBytes, condition: XDELEX.Condition? = nil, ids: [some KeyspaceBytes]
  )
    throws(TernError) -> [Int]
  { try run(.xdelex(key, condition: condition, ids: ids)) }

  /// Sets the last id of a stream, for replication.
  ///
  /// `XSETID`, since Redis 5.0.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func xsetid(
    _ key: some KeyspaceBytes, lastId: some KeyspaceBytes, entriesAdded: Int? = nil, maxDeletedId: Bytes? = nil
  )
    throws(TernError)
  { try run(.xsetid(key, lastId: lastId, entriesAdded: entriesAdded, maxDeletedId: maxDeletedId)) }

  /// Removes old entries of a stream.
  ///
  /// `XTRIM`, since Redis 5.0.0. Complexity: O(N) in the entries removed.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func xtrim(_ key: some KeyspaceBytes, trim: XTRIM.Trim) throws(TernError) -> Int {
    try run(.xtrim(key, trim: trim))
  }
}

extension Node {
  /// Returns stream entries after the given ids, optionally waiting for them.
  ///
  /// `XREAD`, since Redis 5.0.0. Complexity: O(N) in the entries returned.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; `CancellationError`; see
  ///   <doc:TypedCommands#Errors>.
  @_disfavoredOverload public func xread(count: Int? = nil, milliseconds: Int, streams: XREAD.Streams) async throws
    -> [StreamEntries]
  {
    try await executeWaiting(
      .init("XREAD").part(count, after: "COUNT").value(milliseconds, after: "BLOCK").part(streams, after: "STREAMS")
    )
    .asStreams()
  }
}

extension Leader {
  /// Appends an entry to a stream. `XADD`.
  @discardableResult public func xadd(
    _ key: some KeyspaceBytes, nomkstream: Bool = false, trim: XADD.Trim? = nil, idSelector: XADD.IdSelector,
    data: [XADD.Data]
  ) async throws -> Bytes? {
    try await run(.xadd(key, nomkstream: nomkstream, trim: trim, idSelector: idSelector, data: data))
  }
  /// Sets how long a stream remembers the messages of a producer, and how many. `XCFGSET`.
  public func xcfgset(_ key: some KeyspaceBytes, idmpDuration: Int? = nil, idmpMaxsize: Int? = nil) async throws {
    try await run(.xcfgset(key, idmpDuration: idmpDuration, idmpMaxsize: idmpMaxsize))
  }
  /// Removes entries of a stream. `XDEL`.
  @discardableResult public func xdel(_ key: some KeyspaceBytes, ids: [some KeyspaceBytes]) async throws -> Int {
    try await run(.xdel(key, ids: ids))
  }
  /// Removes entries of a stream, with or without what consumer groups remember of them. `XDELEX`.
  @discardableResult public func xdelex(
    _ key: some KeyspaceBytes, condition: XDELEX.Condition? = nil, ids: [some KeyspaceBytes]
  )
    async throws -> [Int]
  { try await run(.xdelex(key, condition: condition, ids: ids)) }
  /// Describes a stream. `XINFO STREAM`.
  public func xinfoStream(_ key: some KeyspaceBytes, fullBlock: XINFOSTREAM.FullBlock? = nil) async throws -> StreamInfo
  {
    try await run(.xinfoStream(key, fullBlock: fullBlock))
  }
  /// Counts the entries of a stream. `XLEN`.
  public func xlen(_ key: some KeyspaceBytes) async throws -> Int { try await run(.xlen(key)) }
  /// Returns the entries with ids in a range. `XRANGE`.
  public func xrange(_ key: some KeyspaceBytes, start: some KeyspaceBytes, end: some KeyspaceBytes, count: Int? = nil)
    async throws
    -> [KeyspaceContent.Entry]
  { try await run(.xrange(key, start: start, end: end, count: count)) }
  /// Returns stream entries after the given ids, optionally waiting for them. `XREAD`.
  @_disfavoredOverload public func xread(count: Int? = nil, streams: XREAD.Streams) async throws -> [StreamEntries] {
    try await run(.xread(count: count, streams: streams))
  }
  /// Returns the entries with ids in a range, backwards. `XREVRANGE`.
  public func xrevrange(
    _ key: some KeyspaceBytes, end: some KeyspaceBytes, start: some KeyspaceBytes, count: Int? = nil
  ) async throws
    -> [KeyspaceContent.Entry]
  { try await run(.xrevrange(key, end: end, start: start, count: count)) }
  /// Sets the last id of a stream, for replication. `XSETID`.
  public func xsetid(
    _ key: some KeyspaceBytes, lastId: some KeyspaceBytes, entriesAdded: Int? = nil, maxDeletedId: Bytes? = nil
  )
    async throws
  { try await run(.xsetid(key, lastId: lastId, entriesAdded: entriesAdded, maxDeletedId: maxDeletedId)) }
  /// Removes old entries of a stream. `XTRIM`.
  @discardableResult public func xtrim(_ key: some KeyspaceBytes, trim: XTRIM.Trim) async throws -> Int {
    try await run(.xtrim(key, trim: trim))
  }
}

extension KeyspaceLeading {
  /// Returns stream entries after the given ids, optionally waiting for them. `XREAD`; see
  /// <doc:Messages#Wait-for-elements>.
  @_disfavoredOverload public func xread(count: Int? = nil, milliseconds: Int, streams: XREAD.Streams) async throws
    -> [StreamEntries]
  {
    try await executeWaiting(
      .init("XREAD").part(count, after: "COUNT").value(milliseconds, after: "BLOCK").part(streams, after: "STREAMS")
    )
    .asStreams()
  }
}

extension KeyspaceCommand {
  /// Appends an entry to a stream. `XADD`.
  @_disfavoredOverload public static func xadd(
    _ key: some KeyspaceBytes, nomkstream: Bool = false, trim: XADD.Trim? = nil, idSelector: XADD.IdSelector,
    data: [XADD.Data]
  ) -> Self where Value == Bytes? {
    Self(.init("XADD").value(key).word("NOMKSTREAM", if: nomkstream).part(trim).part(idSelector).parts(data)) {
      try $0.asOptionalBytes()
    }
  }
  /// Sets how long a stream remembers the messages of a producer, and how many. `XCFGSET`.
  @_disfavoredOverload public static func xcfgset(
    _ key: some KeyspaceBytes, idmpDuration: Int? = nil, idmpMaxsize: Int? = nil
  ) -> Self
  where Value == Void {
    Self(
      .init("XCFGSET").value(key).part(idmpDuration, after: "IDMP-DURATION").part(idmpMaxsize, after: "IDMP-MAXSIZE")
    ) { _ in }
  }
  /// Removes entries of a stream. `XDEL`.
  @_disfavoredOverload public static func xdel(_ key: some KeyspaceBytes, ids: [some KeyspaceBytes]) -> Self
  where Value == Int {
    Self(.init("XDEL").value(key).values(ids)) { try $0.asInteger() }
  }
  /// Removes entries of a stream, with or without what consumer groups remember of them. `XDELEX`.
  @_disfavoredOverload public static func xdelex(
    _ key: some KeyspaceBytes, condition: XDELEX.Condition? = nil, ids: [some KeyspaceBytes]
  )
    -> Self where Value == [Int]
  {
    Self(.init("XDELEX").value(key).part(condition).value(ids.count, after: "IDS").values(ids)) {
      try $0.asIntegerArray()
    }
  }
  /// Describes a stream. `XINFO STREAM`.
  @_disfavoredOverload public static func xinfoStream(
    _ key: some KeyspaceBytes, fullBlock: XINFOSTREAM.FullBlock? = nil
  ) -> Self
  where Value == StreamInfo {
    Self(.init("XINFO").word("STREAM").value(key).part(fullBlock)) { try $0.asStreamInfo(isFull: fullBlock != nil) }
  }
  /// Counts the entries of a stream. `XLEN`.
  @_disfavoredOverload public static func xlen(_ key: some KeyspaceBytes) -> Self where Value == Int {
    Self(.init("XLEN").value(key)) { try $0.asInteger() }
  }
  /// Returns the entries with ids in a range. `XRANGE`.
  @_disfavoredOverload public static func xrange(
    _ key: some KeyspaceBytes, start: some KeyspaceBytes, end: some KeyspaceBytes, count: Int? = nil
  ) -> Self where Value == [KeyspaceContent.Entry] {
    Self(.init("XRANGE").value(key).value(start).value(end).part(count, after: "COUNT")) { try $0.asStreamEntryArray() }
  }
  /// Returns stream entries after the given ids, optionally waiting for them. `XREAD`.
  @_disfavoredOverload public static func xread(count: Int? = nil, streams: XREAD.Streams) -> Self
  where Value == [StreamEntries] {
    Self(.init("XREAD").part(count, after: "COUNT").part(streams, after: "STREAMS")) { try $0.asStreams() }
  }
  /// Returns the entries with ids in a range, backwards. `XREVRANGE`.
  @_disfavoredOverload public static func xrevrange(
    _ key: some KeyspaceBytes, end: some KeyspaceBytes, start: some KeyspaceBytes, count: Int? = nil
  ) -> Self where Value == [KeyspaceContent.Entry] {
    Self(.init("XREVRANGE").value(key).value(end).value(start).part(count, after: "COUNT")) {
      try $0.asStreamEntryArray()
    }
  }
  /// Sets the last id of a stream, for replication. `XSETID`.
  @_disfavoredOverload public static func xsetid(
    _ key: some KeyspaceBytes, lastId: some KeyspaceBytes, entriesAdded: Int? = nil, maxDeletedId: Bytes? = nil
  ) -> Self where Value == Void {
    Self(
      .init("XSETID").value(key).value(lastId).part(entriesAdded, after: "ENTRIESADDED").part(
        maxDeletedId, after: "MAXDELETEDID")
    ) {
      _ in
    }
  }
  /// Removes old entries of a stream. `XTRIM`.
  @_disfavoredOverload public static func xtrim(_ key: some KeyspaceBytes, trim: XTRIM.Trim) -> Self
  where Value == Int {
    Self(.init("XTRIM").value(key).part(trim)) { try $0.asInteger() }
  }
}
