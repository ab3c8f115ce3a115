// Generated from the command table. To update it, run `swift run tern-generate`.

/// The types of the options that the command `XADD` takes.
public enum XADD {
  /// Arguments that `XADD` takes together: `pid iid`.
  public struct Ids: KeyspaceRequestPart, Hashable, Sendable {
    /// The option `pid` of `XADD`.
    public var pid: Bytes
    /// The option `iid` of `XADD`.
    public var iid: Bytes
    /// Creates the arguments `pid iid` of `XADD`.
    public init(pid: some KeyspaceBytes, iid: some KeyspaceBytes) {
      self.pid = Bytes(pid)
      self.iid = Bytes(iid)
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest { request.value(pid).value(iid) }
  }

  /// A choice between these options of `XADD`: `IDMPAUTO pid | IDMP pid iid`.
  public struct Idmp: KeyspaceRequestPart, Hashable, Sendable {
    private enum Choice: Hashable {
      case auto(Bytes)
      case ids(Ids)
    }
    private let choice: Choice
    /// Skips the entry if this producer has recently added the same content. This is `IDMPAUTO pid` in the syntax of
    /// `XADD`.
    public static func auto(_ value: Bytes) -> Self { Self(choice: .auto(value)) }
    /// Skips the entry if this producer has recently added one with the same idempotency id. This is `IDMP pid iid` in
    /// the syntax of `XADD`.
    public static func ids(_ value: Ids) -> Self { Self(choice: .ids(value)) }

    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      switch choice {
      case .auto(let value): request.value(value, after: "IDMPAUTO")
      case .ids(let value): request.part(value, after: "IDMP")
      }
    }
  }

  /// A choice between these options of `XADD`: `MAXLEN | MINID`.
  public struct Strategy: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Trims the stream to a maximum number of entries. This is `MAXLEN` in the syntax of `XADD`.
    public static let maxlen = Self(word: "MAXLEN")
    /// Removes the entries whose ids are below the threshold. This is `MINID` in the syntax of `XADD`.
    public static let minid = Self(word: "MINID")
  }

  /// A choice between these options of `XADD`: `= | ~`.
  public struct Operator: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Trims exactly to the threshold. This is `=` in the syntax of `XADD`.
    public static let equal = Self(word: "=")
    /// Trims approximately, which is faster but may keep some more entries. This is `~` in the syntax of `XADD`.
    public static let approximately = Self(word: "~")
  }

  /// A choice between these options of `XADD`: `KEEPREF | DELREF | ACKED`.
  public struct Condition: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Removes entries, but leaves them in the pending lists of consumer groups. This is `KEEPREF` in the syntax of
    /// `XADD`.
    public static let keepref = Self(word: "KEEPREF")
    /// Removes entries, and also removes them from the pending lists of all consumer groups. This is `DELREF` in the
    /// syntax of `XADD`.
    public static let delref = Self(word: "DELREF")
    /// Removes only the entries that all consumer groups have read and acknowledged. This is `ACKED` in the syntax of
    /// `XADD`.
    public static let acked = Self(word: "ACKED")
  }

  /// Arguments that `XADD` takes together: `<MAXLEN | MINID> [= | ~] threshold [LIMIT count] [KEEPREF | DELREF |
  /// ACKED]`.
  public struct Trim: KeyspaceRequestPart, Hashable, Sendable {
    /// Whether the stream is trimmed by length or by id. This is `<MAXLEN | MINID>` in the syntax of `XADD`.
    public var strategy: Strategy
    /// Whether the stream is trimmed exactly or approximately, or nil for exactly. This is `[= | ~]` in the syntax of
    /// `XADD`.
    public var `operator`: Operator?
    /// The maximum number of entries, or the lowest id, to keep. This is `threshold` in the syntax of `XADD`.
    public var threshold: Bytes
    /// The maximum number of entries that approximate trimming removes. This is `[LIMIT count]` in the syntax of
    /// `XADD`.
    public var count: Int?
    /// How trimming treats entries that consumer groups still refer to. This is `[KEEPREF | DELREF | ACKED]` in the
    /// syntax of `XADD`.
    public var condition: Condition?
    /// Creates the arguments `<MAXLEN | MINID> [= | ~] threshold [LIMIT count] [KEEPREF | DELREF | ACKED]` of `XADD`.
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

  /// A choice between these options of `XADD`: `* | id`.
  public struct IdSelector: KeyspaceRequestPart, Hashable, Sendable {
    private enum Choice: Hashable {
      case autoId
      case id(Bytes)
    }
    private let choice: Choice
    /// Lets the server choose the new entry's id. This is `*` in the syntax of `XADD`.
    public static let autoId = Self(choice: .autoId)
    /// Gives the new entry this id. This is `id` in the syntax of `XADD`.
    public static func id(_ value: Bytes) -> Self { Self(choice: .id(value)) }

    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      switch choice {
      case .autoId: request.word("*")
      case .id(let value): request.value(value)
      }
    }
  }

  /// Arguments that `XADD` takes together: `field value`.
  public struct Data: KeyspaceRequestPart, Hashable, Sendable {
    /// The name of the field. This is `field` in the syntax of `XADD`.
    public var field: Bytes
    /// The value to store. This is `value` in the syntax of `XADD`.
    public var value: Bytes
    /// Creates the arguments `field value` of `XADD`.
    public init(field: some KeyspaceBytes, value: some KeyspaceBytes) {
      self.field = Bytes(field)
      self.value = Bytes(value)
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest { request.value(field).value(value) }
  }
}

/// The types of the options that the command `XDELEX` takes.
public enum XDELEX {
  /// A choice between these options of `XDELEX`: `KEEPREF | DELREF | ACKED`.
  public struct Condition: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Removes entries, but leaves them in the pending lists of consumer groups. This is `KEEPREF` in the syntax of
    /// `XDELEX`.
    public static let keepref = Self(word: "KEEPREF")
    /// Removes entries, and also removes them from the pending lists of all consumer groups. This is `DELREF` in the
    /// syntax of `XDELEX`.
    public static let delref = Self(word: "DELREF")
    /// Removes only the entries that all consumer groups have read and acknowledged. This is `ACKED` in the syntax of
    /// `XDELEX`.
    public static let acked = Self(word: "ACKED")
  }
}

/// The types of the options that the command `XINFO STREAM` takes.
public enum XINFOSTREAM {
  /// Arguments that `XINFO STREAM` takes together: `FULL [COUNT count]`.
  public struct FullBlock: KeyspaceRequestPart, Hashable, Sendable {
    /// The maximum number of entries in each list of the result. This is `[COUNT count]` in the syntax of `XINFO
    /// STREAM`.
    public var count: Int?
    /// Creates the arguments `FULL [COUNT count]` of `XINFO STREAM`.
    public init(count: Int? = nil) {
      self.count = count
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.word("FULL").part(count, after: "COUNT")
    }
  }
}

/// The types of the options that the command `XREAD` takes.
public enum XREAD {
  /// Arguments that `XREAD` takes together: `key … id …`.
  public struct Streams: KeyspaceRequestPart, Hashable, Sendable {
    /// The keys of the streams to read. This is `key …` in the syntax of `XREAD`.
    public var keys: [Bytes]
    /// For each stream, the id after which to read. This is `id …` in the syntax of `XREAD`.
    public var ids: [Bytes]
    /// Creates the arguments `key … id …` of `XREAD`.
    public init(keys: [some KeyspaceBytes], ids: [some KeyspaceBytes]) {
      self.keys = keys.map { Bytes($0) }
      self.ids = ids.map { Bytes($0) }
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest { request.values(keys).values(ids) }
  }
}

/// The types of the options that the command `XTRIM` takes.
public enum XTRIM {
  /// A choice between these options of `XTRIM`: `MAXLEN | MINID`.
  public struct Strategy: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Trims the stream to a maximum number of entries. This is `MAXLEN` in the syntax of `XTRIM`.
    public static let maxlen = Self(word: "MAXLEN")
    /// Removes the entries whose ids are below the threshold. This is `MINID` in the syntax of `XTRIM`.
    public static let minid = Self(word: "MINID")
  }

  /// A choice between these options of `XTRIM`: `= | ~`.
  public struct Operator: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Trims exactly to the threshold. This is `=` in the syntax of `XTRIM`.
    public static let equal = Self(word: "=")
    /// Trims approximately, which is faster but may keep some more entries. This is `~` in the syntax of `XTRIM`.
    public static let approximately = Self(word: "~")
  }

  /// A choice between these options of `XTRIM`: `KEEPREF | DELREF | ACKED`.
  public struct Condition: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Removes entries, but leaves them in the pending lists of consumer groups. This is `KEEPREF` in the syntax of
    /// `XTRIM`.
    public static let keepref = Self(word: "KEEPREF")
    /// Removes entries, and also removes them from the pending lists of all consumer groups. This is `DELREF` in the
    /// syntax of `XTRIM`.
    public static let delref = Self(word: "DELREF")
    /// Removes only the entries that all consumer groups have read and acknowledged. This is `ACKED` in the syntax of
    /// `XTRIM`.
    public static let acked = Self(word: "ACKED")
  }

  /// Arguments that `XTRIM` takes together: `<MAXLEN | MINID> [= | ~] threshold [LIMIT count] [KEEPREF | DELREF |
  /// ACKED]`.
  public struct Trim: KeyspaceRequestPart, Hashable, Sendable {
    /// Whether the stream is trimmed by length or by id. This is `<MAXLEN | MINID>` in the syntax of `XTRIM`.
    public var strategy: Strategy
    /// Whether the stream is trimmed exactly or approximately, or nil for exactly. This is `[= | ~]` in the syntax of
    /// `XTRIM`.
    public var `operator`: Operator?
    /// The maximum number of entries, or the lowest id, to keep. This is `threshold` in the syntax of `XTRIM`.
    public var threshold: Bytes
    /// The maximum number of entries that approximate trimming removes. This is `[LIMIT count]` in the syntax of
    /// `XTRIM`.
    public var count: Int?
    /// How trimming treats entries that consumer groups still refer to. This is `[KEEPREF | DELREF | ACKED]` in the
    /// syntax of `XTRIM`.
    public var condition: Condition?
    /// Creates the arguments `<MAXLEN | MINID> [= | ~] threshold [LIMIT count] [KEEPREF | DELREF | ACKED]` of `XTRIM`.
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
  /// This is the command `XINFO STREAM`, available since Redis 5.0.0. Complexity: O(1); with `FULL` O(N) in the entries
  /// and groups returned.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func xinfoStream(_ key: some KeyspaceBytes, fullBlock: XINFOSTREAM.FullBlock? = nil) throws(TernError)
    -> StreamInfo
  { try run(.xinfoStream(key, fullBlock: fullBlock)) }

  /// Counts the entries of a stream.
  ///
  /// This is the command `XLEN`, available since Redis 5.0.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func xlen(_ key: some KeyspaceBytes) throws(TernError) -> Int { try run(.xlen(key)) }

  /// Returns the entries with ids in a range.
  ///
  /// This is the command `XRANGE`, available since Redis 5.0.0. Complexity: O(N) in the entries returned.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func xrange(_ key: some KeyspaceBytes, start: some KeyspaceBytes, end: some KeyspaceBytes, count: Int? = nil)
    throws(TernError) -> [KeyspaceContent.Entry]
  { try run(.xrange(key, start: start, end: end, count: count)) }

  /// Returns stream entries after the given ids, optionally waiting for them.
  ///
  /// This is the command `XREAD`, available since Redis 5.0.0. Complexity: O(N) in the entries returned.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func xread(count: Int? = nil, streams: XREAD.Streams) throws(TernError) -> [StreamEntries] {
    try run(.xread(count: count, streams: streams))
  }

  /// Returns the entries with ids in a range, backwards.
  ///
  /// This is the command `XREVRANGE`, available since Redis 5.0.0. Complexity: O(N) in the entries returned.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func xrevrange(
    _ key: some KeyspaceBytes, end: some KeyspaceBytes, start: some KeyspaceBytes, count: Int? = nil
  ) throws(TernError) -> [KeyspaceContent.Entry] { try run(.xrevrange(key, end: end, start: start, count: count)) }
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Appends an entry to a stream.
  ///
  /// This is the command `XADD`, available since Redis 5.0.0. Complexity: O(1); O(N) in the entries trimmed.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func xadd(
    _ key: some KeyspaceBytes, nomkstream: Bool = false, idmp: XADD.Idmp? = nil, trim: XADD.Trim? = nil,
    idSelector: XADD.IdSelector, data: [XADD.Data]
  ) throws(TernError) -> Bytes? {
    try run(.xadd(key, nomkstream: nomkstream, idmp: idmp, trim: trim, idSelector: idSelector, data: data))
  }

  /// Sets how long a stream remembers the messages of a producer, and how many.
  ///
  /// This is the command `XCFGSET`, available since Redis 8.6.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func xcfgset(_ key: some KeyspaceBytes, idmpDuration: Int? = nil, idmpMaxsize: Int? = nil) throws(TernError) {
    try run(.xcfgset(key, idmpDuration: idmpDuration, idmpMaxsize: idmpMaxsize))
  }

  /// Removes entries of a stream.
  ///
  /// This is the command `XDEL`, available since Redis 5.0.0. Complexity: O(1) an id.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func xdel(_ key: some KeyspaceBytes, ids: [some KeyspaceBytes]) throws(TernError) -> Int {
    try run(.xdel(key, ids: ids))
  }

  /// Removes entries of a stream, with or without what consumer groups remember of them.
  ///
  /// This is the command `XDELEX`, available since Redis 8.2.0. Complexity: O(log N) an id and group, N pending in the
  /// group.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func xdelex(
    _ key: some KeyspaceBytes, condition: XDELEX.Condition? = nil, ids: [some KeyspaceBytes]
  ) throws(TernError) -> [Int] { try run(.xdelex(key, condition: condition, ids: ids)) }

  /// Sets the last id of a stream, for replication.
  ///
  /// This is the command `XSETID`, available since Redis 5.0.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func xsetid(
    _ key: some KeyspaceBytes, lastId: some KeyspaceBytes, entriesAdded: Int? = nil, maxDeletedId: Bytes? = nil
  ) throws(TernError) { try run(.xsetid(key, lastId: lastId, entriesAdded: entriesAdded, maxDeletedId: maxDeletedId)) }

  /// Removes old entries of a stream.
  ///
  /// This is the command `XTRIM`, available since Redis 5.0.0. Complexity: O(N) in the entries removed.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func xtrim(_ key: some KeyspaceBytes, trim: XTRIM.Trim) throws(TernError) -> Int {
    try run(.xtrim(key, trim: trim))
  }
}

extension KeyspaceCommand {
  /// Appends an entry to a stream. This is the command `XADD`.
  public static func xadd(
    _ key: some KeyspaceBytes, nomkstream: Bool = false, idmp: XADD.Idmp? = nil, trim: XADD.Trim? = nil,
    idSelector: XADD.IdSelector, data: [XADD.Data]
  ) -> Self where Value == Bytes? {
    Self(.init("XADD").value(key).word("NOMKSTREAM", if: nomkstream).part(idmp).part(trim).part(idSelector).parts(data))
    { try $0.asOptionalBytes() }
  }
  /// Sets how long a stream remembers the messages of a producer, and how many. This is the command `XCFGSET`.
  public static func xcfgset(_ key: some KeyspaceBytes, idmpDuration: Int? = nil, idmpMaxsize: Int? = nil) -> Self
  where Value == Void {
    Self(
      .init("XCFGSET").value(key).part(idmpDuration, after: "IDMP-DURATION").part(idmpMaxsize, after: "IDMP-MAXSIZE")
    ) { _ in }
  }
  /// Removes entries of a stream. This is the command `XDEL`.
  public static func xdel(_ key: some KeyspaceBytes, ids: [some KeyspaceBytes]) -> Self where Value == Int {
    Self(.init("XDEL").value(key).values(ids)) { try $0.asInteger() }
  }
  /// Removes entries of a stream, with or without what consumer groups remember of them. This is the command `XDELEX`.
  public static func xdelex(_ key: some KeyspaceBytes, condition: XDELEX.Condition? = nil, ids: [some KeyspaceBytes])
    -> Self where Value == [Int]
  {
    Self(.init("XDELEX").value(key).part(condition).value(ids.count, after: "IDS").values(ids)) {
      try $0.asIntegerArray()
    }
  }
  /// Describes a stream. This is the command `XINFO STREAM`.
  public static func xinfoStream(_ key: some KeyspaceBytes, fullBlock: XINFOSTREAM.FullBlock? = nil) -> Self
  where Value == StreamInfo {
    Self(.init("XINFO").word("STREAM").value(key).part(fullBlock)) { try $0.asStreamInfo(isFull: fullBlock != nil) }
  }
  /// Counts the entries of a stream. This is the command `XLEN`.
  public static func xlen(_ key: some KeyspaceBytes) -> Self where Value == Int {
    Self(.init("XLEN").value(key)) { try $0.asInteger() }
  }
  /// Returns the entries with ids in a range. This is the command `XRANGE`.
  public static func xrange(
    _ key: some KeyspaceBytes, start: some KeyspaceBytes, end: some KeyspaceBytes, count: Int? = nil
  ) -> Self where Value == [KeyspaceContent.Entry] {
    Self(.init("XRANGE").value(key).value(start).value(end).part(count, after: "COUNT")) { try $0.asStreamEntryArray() }
  }
  /// Returns stream entries after the given ids, optionally waiting for them. This is the command `XREAD`.
  public static func xread(count: Int? = nil, streams: XREAD.Streams) -> Self where Value == [StreamEntries] {
    Self(.init("XREAD").part(count, after: "COUNT").part(streams, after: "STREAMS")) { try $0.asStreams() }
  }
  /// Returns the entries with ids in a range, backwards. This is the command `XREVRANGE`.
  public static func xrevrange(
    _ key: some KeyspaceBytes, end: some KeyspaceBytes, start: some KeyspaceBytes, count: Int? = nil
  ) -> Self where Value == [KeyspaceContent.Entry] {
    Self(.init("XREVRANGE").value(key).value(end).value(start).part(count, after: "COUNT")) {
      try $0.asStreamEntryArray()
    }
  }
  /// Sets the last id of a stream, for replication. This is the command `XSETID`.
  public static func xsetid(
    _ key: some KeyspaceBytes, lastId: some KeyspaceBytes, entriesAdded: Int? = nil, maxDeletedId: Bytes? = nil
  ) -> Self where Value == Void {
    Self(
      .init("XSETID").value(key).value(lastId).part(entriesAdded, after: "ENTRIESADDED").part(
        maxDeletedId, after: "MAXDELETEDID")
    ) { _ in }
  }
  /// Removes old entries of a stream. This is the command `XTRIM`.
  public static func xtrim(_ key: some KeyspaceBytes, trim: XTRIM.Trim) -> Self where Value == Int {
    Self(.init("XTRIM").value(key).part(trim)) { try $0.asInteger() }
  }
}
