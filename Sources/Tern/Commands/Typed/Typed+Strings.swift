// Generated from the command table. To update it, run `swift run tern-generate`.

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

/// The types of the options that the command `DELEX` takes.
public enum DELEX {
  /// A choice between these options of `DELEX`: `IFEQ comparison-value | IFNE ifne-value | IFDEQ ifdeq-digest | IFDNE
  /// ifdne-digest`.
  public struct Condition: KeyspaceRequestPart, Hashable, Sendable {
    private enum Choice: Hashable {
      case comparisonValue(Bytes)
      case ifneValue(Bytes)
      case ifdeqDigest(Bytes)
      case ifdneDigest(Bytes)
    }
    private let choice: Choice
    /// Acts only if the key's current value equals this value. This is `IFEQ comparison-value` in the syntax of
    /// `DELEX`.
    public static func comparisonValue(_ value: Bytes) -> Self { Self(choice: .comparisonValue(value)) }
    /// Acts only if the key's current value differs from this value. This is `IFNE ifne-value` in the syntax of
    /// `DELEX`.
    public static func ifneValue(_ value: Bytes) -> Self { Self(choice: .ifneValue(value)) }
    /// Acts only if the `DIGEST` of the key's current value equals this digest. This is `IFDEQ ifdeq-digest` in the
    /// syntax of `DELEX`.
    public static func ifdeqDigest(_ value: Bytes) -> Self { Self(choice: .ifdeqDigest(value)) }
    /// Acts only if the `DIGEST` of the key's current value differs from this digest. This is `IFDNE ifdne-digest` in
    /// the syntax of `DELEX`.
    public static func ifdneDigest(_ value: Bytes) -> Self { Self(choice: .ifdneDigest(value)) }

    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      switch choice {
      case .comparisonValue(let value): request.value(value, after: "IFEQ")
      case .ifneValue(let value): request.value(value, after: "IFNE")
      case .ifdeqDigest(let value): request.value(value, after: "IFDEQ")
      case .ifdneDigest(let value): request.value(value, after: "IFDNE")
      }
    }
  }
}

/// The types of the options that the command `GETEX` takes.
public enum GETEX {
  /// A choice between these options of `GETEX`: `EX seconds | PX milliseconds | EXAT unix-time-seconds | PXAT
  /// unix-time-milliseconds | PERSIST`.
  public struct Expiration: KeyspaceRequestPart, Hashable, Sendable {
    private enum Choice: Hashable {
      case seconds(Int)
      case milliseconds(Int)
      case unixTimeSeconds(Date)
      case unixTimeMilliseconds(Date)
      case persist
    }
    private let choice: Choice
    /// Sets an expiry this many seconds from now. This is `EX seconds` in the syntax of `GETEX`.
    public static func seconds(_ value: Int) -> Self { Self(choice: .seconds(value)) }
    /// Sets an expiry this many milliseconds from now. This is `PX milliseconds` in the syntax of `GETEX`.
    public static func milliseconds(_ value: Int) -> Self { Self(choice: .milliseconds(value)) }
    /// Sets an expiry at this time, in whole seconds. This is `EXAT unix-time-seconds` in the syntax of `GETEX`.
    public static func unixTimeSeconds(_ value: Date) -> Self { Self(choice: .unixTimeSeconds(value)) }
    /// Sets an expiry at this time, in whole milliseconds. This is `PXAT unix-time-milliseconds` in the syntax of
    /// `GETEX`.
    public static func unixTimeMilliseconds(_ value: Date) -> Self { Self(choice: .unixTimeMilliseconds(value)) }
    /// Removes the existing expiry. This is `PERSIST` in the syntax of `GETEX`.
    public static let persist = Self(choice: .persist)

    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      switch choice {
      case .seconds(let value): request.value(value, after: "EX")
      case .milliseconds(let value): request.value(value, after: "PX")
      case .unixTimeSeconds(let value): request.time(value, after: "EXAT", inMilliseconds: false)
      case .unixTimeMilliseconds(let value): request.time(value, after: "PXAT", inMilliseconds: true)
      case .persist: request.word("PERSIST")
      }
    }
  }
}

/// The types of the options that the command `INCREX` takes.
public enum INCREX {
  /// A choice between these options of `INCREX`: `NX | XX`.
  public struct Condition: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Writes only if the key does not exist. This is `NX` in the syntax of `INCREX`.
    public static let nx = Self(word: "NX")
    /// Writes only if the key exists. This is `XX` in the syntax of `INCREX`.
    public static let xx = Self(word: "XX")
  }

  /// A choice between these options of `INCREX`: `BYFLOAT float | BYINT integer`.
  public struct Increment: KeyspaceRequestPart, Hashable, Sendable {
    private enum Choice: Hashable {
      case float(Double)
      case integer(Int)
    }
    private let choice: Choice
    /// Adds this floating-point number. This is `BYFLOAT float` in the syntax of `INCREX`.
    public static func float(_ value: Double) -> Self { Self(choice: .float(value)) }
    /// Adds this integer. This is `BYINT integer` in the syntax of `INCREX`.
    public static func integer(_ value: Int) -> Self { Self(choice: .integer(value)) }

    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      switch choice {
      case .float(let value): request.value(value, after: "BYFLOAT")
      case .integer(let value): request.value(value, after: "BYINT")
      }
    }
  }

  /// A choice between these options of `INCREX`: `EX seconds | PX milliseconds | EXAT unix-time-seconds | PXAT
  /// unix-time-milliseconds | PERSIST`.
  public struct Expiration: KeyspaceRequestPart, Hashable, Sendable {
    private enum Choice: Hashable {
      case seconds(Int)
      case milliseconds(Int)
      case unixTimeSeconds(Date)
      case unixTimeMilliseconds(Date)
      case persist
    }
    private let choice: Choice
    /// Sets an expiry this many seconds from now. This is `EX seconds` in the syntax of `INCREX`.
    public static func seconds(_ value: Int) -> Self { Self(choice: .seconds(value)) }
    /// Sets an expiry this many milliseconds from now. This is `PX milliseconds` in the syntax of `INCREX`.
    public static func milliseconds(_ value: Int) -> Self { Self(choice: .milliseconds(value)) }
    /// Sets an expiry at this time, in whole seconds. This is `EXAT unix-time-seconds` in the syntax of `INCREX`.
    public static func unixTimeSeconds(_ value: Date) -> Self { Self(choice: .unixTimeSeconds(value)) }
    /// Sets an expiry at this time, in whole milliseconds. This is `PXAT unix-time-milliseconds` in the syntax of
    /// `INCREX`.
    public static func unixTimeMilliseconds(_ value: Date) -> Self { Self(choice: .unixTimeMilliseconds(value)) }
    /// Removes the existing expiry. This is `PERSIST` in the syntax of `INCREX`.
    public static let persist = Self(choice: .persist)

    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      switch choice {
      case .seconds(let value): request.value(value, after: "EX")
      case .milliseconds(let value): request.value(value, after: "PX")
      case .unixTimeSeconds(let value): request.time(value, after: "EXAT", inMilliseconds: false)
      case .unixTimeMilliseconds(let value): request.time(value, after: "PXAT", inMilliseconds: true)
      case .persist: request.word("PERSIST")
      }
    }
  }
}

extension KeyspaceReading where Self: ~Copyable {
  /// Returns a hash of the string at a key, for `IFDEQ` and `IFDNE`.
  ///
  /// This is the command `DIGEST`, available since Redis 8.4.0. Complexity: O(N) in the string's bytes.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func digest(_ key: some KeyspaceBytes) throws(TernError) -> Bytes? { try run(.digest(key)) }

  /// Returns the string at a key.
  ///
  /// This is the command `GET`, available since Redis 1.0.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @_disfavoredOverload public func get(_ key: some KeyspaceBytes) throws(TernError) -> Bytes? { try run(.get(key)) }

  /// Returns a part of the string at a key.
  ///
  /// This is the command `GETRANGE`, available since Redis 2.4.0. Complexity: O(N) in the bytes returned.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func getrange(_ key: some KeyspaceBytes, start: Int, end: Int) throws(TernError) -> Bytes {
    try run(.getrange(key, start: start, end: end))
  }

  /// Finds the longest subsequence that two strings share.
  ///
  /// This is the command `LCS`, available since Redis 7.0.0. Complexity: O(N*M) in the bytes of the two strings.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func lcs(
    key1: some KeyspaceBytes, key2: some KeyspaceBytes, len: Bool = false, idx: Bool = false, minMatchLen: Int? = nil,
    withmatchlen: Bool = false
  ) throws(TernError) -> LongestCommonSubsequence {
    try run(.lcs(key1: key1, key2: key2, len: len, idx: idx, minMatchLen: minMatchLen, withmatchlen: withmatchlen))
  }

  /// Returns the strings at several keys.
  ///
  /// This is the command `MGET`, available since Redis 1.0.0. Complexity: O(N) in the number of keys.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func mget(keys: [some KeyspaceBytes]) throws(TernError) -> [Bytes?] { try run(.mget(keys: keys)) }

  /// Returns how many bytes the string at a key has.
  ///
  /// This is the command `STRLEN`, available since Redis 2.2.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func strlen(_ key: some KeyspaceBytes) throws(TernError) -> Int { try run(.strlen(key)) }

  /// Returns a part of the string at a key.
  ///
  /// This is the command `SUBSTR`, available since Redis 1.0.0. Complexity: O(N) in the bytes returned.
  /// Deprecated since 2.0.0, and replaced by `GETRANGE`.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func substr(_ key: some KeyspaceBytes, start: Int, end: Int) throws(TernError) -> Bytes {
    try run(.substr(key, start: start, end: end))
  }
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Appends bytes to the string at a key.
  ///
  /// This is the command `APPEND`, available since Redis 2.0.0. Complexity: O(M) in the bytes appended, amortized.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func append(_ key: some KeyspaceBytes, value: some KeyspaceBytes) throws(TernError) -> Int {
    try run(.append(key, value: value))
  }

  /// Takes one from the integer at a key.
  ///
  /// This is the command `DECR`, available since Redis 1.0.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType``, ``TernError/Code/notAnInteger``; see <doc:TypedCommands#Errors>.
  @discardableResult public func decr(_ key: some KeyspaceBytes) throws(TernError) -> Int { try run(.decr(key)) }

  /// Takes from the integer at a key.
  ///
  /// This is the command `DECRBY`, available since Redis 1.0.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType``, ``TernError/Code/notAnInteger``; see <doc:TypedCommands#Errors>.
  @discardableResult public func decrby(_ key: some KeyspaceBytes, decrement: Int) throws(TernError) -> Int {
    try run(.decrby(key, decrement: decrement))
  }

  /// Removes a key, if its string or the digest of it is as required.
  ///
  /// This is the command `DELEX`, available since Redis 8.4.0. Complexity: O(1); O(N) in the string's bytes with
  /// `IFDEQ` and `IFDNE`.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func delex(_ key: some KeyspaceBytes, condition: DELEX.Condition? = nil) throws(TernError)
    -> Int
  { try run(.delex(key, condition: condition)) }

  /// Removes a key if it holds the string that is given.
  ///
  /// This is the command `DELIFEQ`, available since Valkey 9.0.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func delifeq(_ key: some KeyspaceBytes, value: some KeyspaceBytes) throws(TernError) -> Int
  { try run(.delifeq(key, value: value)) }

  /// Returns the string at a key and removes the key.
  ///
  /// This is the command `GETDEL`, available since Redis 6.2.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func getdel(_ key: some KeyspaceBytes) throws(TernError) -> Bytes? { try run(.getdel(key)) }

  /// Returns the string at a key, and changes or removes its expiry.
  ///
  /// This is the command `GETEX`, available since Redis 6.2.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func getex(_ key: some KeyspaceBytes, expiration: GETEX.Expiration? = nil) throws(TernError)
    -> Bytes?
  { try run(.getex(key, expiration: expiration)) }

  /// Adds one to the integer at a key.
  ///
  /// This is the command `INCR`, available since Redis 1.0.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType``, ``TernError/Code/notAnInteger``; see <doc:TypedCommands#Errors>.
  @discardableResult public func incr(_ key: some KeyspaceBytes) throws(TernError) -> Int { try run(.incr(key)) }

  /// Adds to the integer at a key.
  ///
  /// This is the command `INCRBY`, available since Redis 1.0.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType``, ``TernError/Code/notAnInteger``; see <doc:TypedCommands#Errors>.
  @discardableResult public func incrby(_ key: some KeyspaceBytes, increment: Int) throws(TernError) -> Int {
    try run(.incrby(key, increment: increment))
  }

  /// Adds to the floating-point number at a key.
  ///
  /// This is the command `INCRBYFLOAT`, available since Redis 2.6.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func incrbyfloat(_ key: some KeyspaceBytes, increment: Double) throws(TernError) -> Bytes {
    try run(.incrbyfloat(key, increment: increment))
  }

  /// Adds to the number at a key, within bounds, and changes or removes the key's expiry.
  ///
  /// This is the command `INCREX`, available since Redis 8.8.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func increx(
    _ key: some KeyspaceBytes, condition: INCREX.Condition? = nil, increment: INCREX.Increment? = nil,
    lowerbound: Bytes? = nil, upperbound: Bytes? = nil, saturate: Bool = false, expiration: INCREX.Expiration? = nil,
    enx: Bool = false
  ) throws(TernError) -> BoundedIncrement {
    try run(
      .increx(
        key, condition: condition, increment: increment, lowerbound: lowerbound, upperbound: upperbound,
        saturate: saturate, expiration: expiration, enx: enx))
  }
}

extension KeyspaceCommand {
  /// Appends bytes to the string at a key. This is the command `APPEND`.
  public static func append(_ key: some KeyspaceBytes, value: some KeyspaceBytes) -> Self where Value == Int {
    Self(.init("APPEND").value(key).value(value)) { try $0.asInteger() }
  }
  /// Takes one from the integer at a key. This is the command `DECR`.
  public static func decr(_ key: some KeyspaceBytes) -> Self where Value == Int {
    Self(.init("DECR").value(key)) { try $0.asInteger() }
  }
  /// Takes from the integer at a key. This is the command `DECRBY`.
  public static func decrby(_ key: some KeyspaceBytes, decrement: Int) -> Self where Value == Int {
    Self(.init("DECRBY").value(key).value(decrement)) { try $0.asInteger() }
  }
  /// Removes a key, if its string or the digest of it is as required. This is the command `DELEX`.
  public static func delex(_ key: some KeyspaceBytes, condition: DELEX.Condition? = nil) -> Self where Value == Int {
    Self(.init("DELEX").value(key).part(condition)) { try $0.asInteger() }
  }
  /// Removes a key if it holds the string that is given. This is the command `DELIFEQ`.
  public static func delifeq(_ key: some KeyspaceBytes, value: some KeyspaceBytes) -> Self where Value == Int {
    Self(.init("DELIFEQ").value(key).value(value)) { try $0.asInteger() }
  }
  /// Returns a hash of the string at a key, for `IFDEQ` and `IFDNE`. This is the command `DIGEST`.
  public static func digest(_ key: some KeyspaceBytes) -> Self where Value == Bytes? {
    Self(.init("DIGEST").value(key)) { try $0.asOptionalBytes() }
  }
  /// Returns the string at a key. This is the command `GET`.
  @_disfavoredOverload public static func get(_ key: some KeyspaceBytes) -> Self where Value == Bytes? {
    Self(.init("GET").value(key)) { try $0.asOptionalBytes() }
  }
  /// Returns the string at a key and removes the key. This is the command `GETDEL`.
  public static func getdel(_ key: some KeyspaceBytes) -> Self where Value == Bytes? {
    Self(.init("GETDEL").value(key)) { try $0.asOptionalBytes() }
  }
  /// Returns the string at a key, and changes or removes its expiry. This is the command `GETEX`.
  public static func getex(_ key: some KeyspaceBytes, expiration: GETEX.Expiration? = nil) -> Self
  where Value == Bytes? { Self(.init("GETEX").value(key).part(expiration)) { try $0.asOptionalBytes() } }
  /// Returns a part of the string at a key. This is the command `GETRANGE`.
  public static func getrange(_ key: some KeyspaceBytes, start: Int, end: Int) -> Self where Value == Bytes {
    Self(.init("GETRANGE").value(key).value(start).value(end)) { try $0.asBytes() }
  }
  /// Adds one to the integer at a key. This is the command `INCR`.
  public static func incr(_ key: some KeyspaceBytes) -> Self where Value == Int {
    Self(.init("INCR").value(key)) { try $0.asInteger() }
  }
  /// Adds to the integer at a key. This is the command `INCRBY`.
  public static func incrby(_ key: some KeyspaceBytes, increment: Int) -> Self where Value == Int {
    Self(.init("INCRBY").value(key).value(increment)) { try $0.asInteger() }
  }
  /// Adds to the floating-point number at a key. This is the command `INCRBYFLOAT`.
  public static func incrbyfloat(_ key: some KeyspaceBytes, increment: Double) -> Self where Value == Bytes {
    Self(.init("INCRBYFLOAT").value(key).value(increment)) { try $0.asBytes() }
  }
  /// Adds to the number at a key, within bounds, and changes or removes the key's expiry. This is the command `INCREX`.
  public static func increx(
    _ key: some KeyspaceBytes, condition: INCREX.Condition? = nil, increment: INCREX.Increment? = nil,
    lowerbound: Bytes? = nil, upperbound: Bytes? = nil, saturate: Bool = false, expiration: INCREX.Expiration? = nil,
    enx: Bool = false
  ) -> Self where Value == BoundedIncrement {
    Self(
      .init("INCREX").value(key).part(condition).part(increment).part(lowerbound, after: "LBOUND").part(
        upperbound, after: "UBOUND"
      ).word("SATURATE", if: saturate).part(expiration).word("ENX", if: enx)
    ) { try $0.asBoundedIncrement() }
  }
  /// Finds the longest subsequence that two strings share. This is the command `LCS`.
  public static func lcs(
    key1: some KeyspaceBytes, key2: some KeyspaceBytes, len: Bool = false, idx: Bool = false, minMatchLen: Int? = nil,
    withmatchlen: Bool = false
  ) -> Self where Value == LongestCommonSubsequence {
    Self(
      .init("LCS").value(key1).value(key2).word("LEN", if: len).word("IDX", if: idx).part(
        minMatchLen, after: "MINMATCHLEN"
      ).word("WITHMATCHLEN", if: withmatchlen)
    ) { try $0.asLongestCommonSubsequence() }
  }
  /// Returns the strings at several keys. This is the command `MGET`.
  public static func mget(keys: [some KeyspaceBytes]) -> Self where Value == [Bytes?] {
    Self(.init("MGET").values(keys)) { try $0.asOptionalBytesArray() }
  }
  /// Returns how many bytes the string at a key has. This is the command `STRLEN`.
  public static func strlen(_ key: some KeyspaceBytes) -> Self where Value == Int {
    Self(.init("STRLEN").value(key)) { try $0.asInteger() }
  }
  /// Returns a part of the string at a key. This is the command `SUBSTR`.
  public static func substr(_ key: some KeyspaceBytes, start: Int, end: Int) -> Self where Value == Bytes {
    Self(.init("SUBSTR").value(key).value(start).value(end)) { try $0.asBytes() }
  }
}
