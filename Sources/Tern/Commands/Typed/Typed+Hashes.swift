// Generated from the command table. To update it, run `swift run tern-generate`.

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

/// The types of the options that the command `HGETEX` takes.
public enum HGETEX {
  /// A choice between these options of `HGETEX`: `EX seconds | PX milliseconds | EXAT unix-time-seconds | PXAT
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
    /// Sets an expiry this many seconds from now. This is `EX seconds` in the syntax of `HGETEX`.
    public static func seconds(_ value: Int) -> Self { Self(choice: .seconds(value)) }
    /// Sets an expiry this many milliseconds from now. This is `PX milliseconds` in the syntax of `HGETEX`.
    public static func milliseconds(_ value: Int) -> Self { Self(choice: .milliseconds(value)) }
    /// Sets an expiry at this time, in whole seconds. This is `EXAT unix-time-seconds` in the syntax of `HGETEX`.
    public static func unixTimeSeconds(_ value: Date) -> Self { Self(choice: .unixTimeSeconds(value)) }
    /// Sets an expiry at this time, in whole milliseconds. This is `PXAT unix-time-milliseconds` in the syntax of
    /// `HGETEX`.
    public static func unixTimeMilliseconds(_ value: Date) -> Self { Self(choice: .unixTimeMilliseconds(value)) }
    /// Removes the existing expiry. This is `PERSIST` in the syntax of `HGETEX`.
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

/// The types of the options that the command `HMSET` takes.
public enum HMSET {
  /// Arguments that `HMSET` takes together: `field value`.
  public struct Data: KeyspaceRequestPart, Hashable, Sendable {
    /// The name of the field. This is `field` in the syntax of `HMSET`.
    public var field: Bytes
    /// The value to store. This is `value` in the syntax of `HMSET`.
    public var value: Bytes
    /// Creates the arguments `field value` of `HMSET`.
    public init(field: some KeyspaceBytes, value: some KeyspaceBytes) {
      self.field = Bytes(field)
      self.value = Bytes(value)
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest { request.value(field).value(value) }
  }
}

/// The types of the options that the command `HRANDFIELD` takes.
public enum HRANDFIELD {
  /// Arguments that `HRANDFIELD` takes together: `count [WITHVALUES]`.
  public struct Options: KeyspaceRequestPart, Hashable, Sendable {
    /// The number of random elements to return. A negative number allows repetitions. This is `count` in the syntax of
    /// `HRANDFIELD`.
    public var count: Int
    /// Whether the values of the fields are returned too. This is `[WITHVALUES]` in the syntax of `HRANDFIELD`.
    public var withvalues: Bool
    /// Creates the arguments `count [WITHVALUES]` of `HRANDFIELD`.
    public init(count: Int, withvalues: Bool = false) {
      self.count = count
      self.withvalues = withvalues
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(count).word("WITHVALUES", if: withvalues)
    }
  }
}

/// The types of the options that the command `HSET` takes.
public enum HSET {
  /// Arguments that `HSET` takes together: `field value`.
  public struct Data: KeyspaceRequestPart, Hashable, Sendable {
    /// The name of the field. This is `field` in the syntax of `HSET`.
    public var field: Bytes
    /// The value to store. This is `value` in the syntax of `HSET`.
    public var value: Bytes
    /// Creates the arguments `field value` of `HSET`.
    public init(field: some KeyspaceBytes, value: some KeyspaceBytes) {
      self.field = Bytes(field)
      self.value = Bytes(value)
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest { request.value(field).value(value) }
  }
}

/// The types of the options that the command `HSETEX` takes.
public enum HSETEX {
  /// A choice between these options of `HSETEX`: `NX | XX`.
  public struct KeyCondition: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Writes only if the key does not exist. This is `NX` in the syntax of `HSETEX`.
    public static let nx = Self(word: "NX")
    /// Writes only if the key exists. This is `XX` in the syntax of `HSETEX`.
    public static let xx = Self(word: "XX")
  }

  /// A choice between these options of `HSETEX`: `FNX | FXX`.
  public struct FieldsCondition: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Writes only if none of the fields exists. This is `FNX` in the syntax of `HSETEX`.
    public static let fnx = Self(word: "FNX")
    /// Writes only if all of the fields exist. This is `FXX` in the syntax of `HSETEX`.
    public static let fxx = Self(word: "FXX")
  }

  /// A choice between these options of `HSETEX`: `EX seconds | PX milliseconds | EXAT unix-time-seconds | PXAT
  /// unix-time-milliseconds | KEEPTTL`.
  public struct Expiration: KeyspaceRequestPart, Hashable, Sendable {
    private enum Choice: Hashable {
      case seconds(Int)
      case milliseconds(Int)
      case unixTimeSeconds(Date)
      case unixTimeMilliseconds(Date)
      case keepttl
    }
    private let choice: Choice
    /// Sets an expiry this many seconds from now. This is `EX seconds` in the syntax of `HSETEX`.
    public static func seconds(_ value: Int) -> Self { Self(choice: .seconds(value)) }
    /// Sets an expiry this many milliseconds from now. This is `PX milliseconds` in the syntax of `HSETEX`.
    public static func milliseconds(_ value: Int) -> Self { Self(choice: .milliseconds(value)) }
    /// Sets an expiry at this time, in whole seconds. This is `EXAT unix-time-seconds` in the syntax of `HSETEX`.
    public static func unixTimeSeconds(_ value: Date) -> Self { Self(choice: .unixTimeSeconds(value)) }
    /// Sets an expiry at this time, in whole milliseconds. This is `PXAT unix-time-milliseconds` in the syntax of
    /// `HSETEX`.
    public static func unixTimeMilliseconds(_ value: Date) -> Self { Self(choice: .unixTimeMilliseconds(value)) }
    /// Keeps the existing expiry. This is `KEEPTTL` in the syntax of `HSETEX`.
    public static let keepttl = Self(choice: .keepttl)

    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      switch choice {
      case .seconds(let value): request.value(value, after: "EX")
      case .milliseconds(let value): request.value(value, after: "PX")
      case .unixTimeSeconds(let value): request.time(value, after: "EXAT", inMilliseconds: false)
      case .unixTimeMilliseconds(let value): request.time(value, after: "PXAT", inMilliseconds: true)
      case .keepttl: request.word("KEEPTTL")
      }
    }
  }

  /// Arguments that `HSETEX` takes together: `field value`.
  public struct FieldsData: KeyspaceRequestPart, Hashable, Sendable {
    /// The name of the field. This is `field` in the syntax of `HSETEX`.
    public var field: Bytes
    /// The value to store. This is `value` in the syntax of `HSETEX`.
    public var value: Bytes
    /// Creates the arguments `field value` of `HSETEX`.
    public init(field: some KeyspaceBytes, value: some KeyspaceBytes) {
      self.field = Bytes(field)
      self.value = Bytes(value)
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest { request.value(field).value(value) }
  }
}

extension KeyspaceReading where Self: ~Copyable {
  /// Tells whether a hash has a field.
  ///
  /// This is the command `HEXISTS`, available since Redis 2.0.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func hexists(_ key: some KeyspaceBytes, field: some KeyspaceBytes) throws(TernError) -> Int {
    try run(.hexists(key, field: field))
  }

  /// Returns the value of a field.
  ///
  /// This is the command `HGET`, available since Redis 2.0.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func hget(_ key: some KeyspaceBytes, field: some KeyspaceBytes) throws(TernError) -> Bytes? {
    try run(.hget(key, field: field))
  }

  /// Returns all fields of a hash with their values.
  ///
  /// This is the command `HGETALL`, available since Redis 2.0.0. Complexity: O(N) in the fields of the hash.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func hgetall(_ key: some KeyspaceBytes) throws(TernError) -> [Bytes: Bytes] { try run(.hgetall(key)) }

  /// Returns the names of all fields of a hash.
  ///
  /// This is the command `HKEYS`, available since Redis 2.0.0. Complexity: O(N) in the fields of the hash.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func hkeys(_ key: some KeyspaceBytes) throws(TernError) -> [Bytes] { try run(.hkeys(key)) }

  /// Counts the fields of a hash.
  ///
  /// This is the command `HLEN`, available since Redis 2.0.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func hlen(_ key: some KeyspaceBytes) throws(TernError) -> Int { try run(.hlen(key)) }

  /// Returns the values of several fields.
  ///
  /// This is the command `HMGET`, available since Redis 2.0.0. Complexity: O(N) in the fields given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func hmget(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) throws(TernError) -> [Bytes?] {
    try run(.hmget(key, fields: fields))
  }

  /// Returns fields of a hash by chance.
  ///
  /// This is the command `HRANDFIELD`, available since Redis 6.2.0. Complexity: O(N) in the fields returned.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func hrandfield(_ key: some KeyspaceBytes, options: HRANDFIELD.Options? = nil) throws(TernError) -> HashFields
  { try run(.hrandfield(key, options: options)) }

  /// Walks over the fields of a hash in steps.
  ///
  /// This is the command `HSCAN`, available since Redis 2.8.0. Complexity: O(1) a call, O(N) for all fields.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func hscan(
    _ key: some KeyspaceBytes, cursor: Int, pattern: Bytes? = nil, count: Int? = nil, novalues: Bool = false
  ) throws(TernError) -> ScanPage<HashFields> {
    try run(.hscan(key, cursor: cursor, pattern: pattern, count: count, novalues: novalues))
  }

  /// Returns how many bytes the value of a field has.
  ///
  /// This is the command `HSTRLEN`, available since Redis 3.2.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func hstrlen(_ key: some KeyspaceBytes, field: some KeyspaceBytes) throws(TernError) -> Int {
    try run(.hstrlen(key, field: field))
  }

  /// Returns the values of all fields of a hash.
  ///
  /// This is the command `HVALS`, available since Redis 2.0.0. Complexity: O(N) in the fields of the hash.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func hvals(_ key: some KeyspaceBytes) throws(TernError) -> [Bytes] { try run(.hvals(key)) }
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Removes fields of a hash.
  ///
  /// This is the command `HDEL`, available since Redis 2.0.0. Complexity: O(N) in the fields given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func hdel(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) throws(TernError) -> Int
  { try run(.hdel(key, fields: fields)) }

  /// Returns the values of fields and removes them.
  ///
  /// This is the command `HGETDEL`, available since Redis 8.0.0. Complexity: O(N) in the fields given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func hgetdel(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) throws(TernError)
    -> [Bytes?]
  { try run(.hgetdel(key, fields: fields)) }

  /// Returns the values of fields, and lets them expire or not.
  ///
  /// This is the command `HGETEX`, available since Redis 8.0.0. Complexity: O(N) in the fields given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func hgetex(
    _ key: some KeyspaceBytes, expiration: HGETEX.Expiration? = nil, fields: [some KeyspaceBytes]
  ) throws(TernError) -> [Bytes?] { try run(.hgetex(key, expiration: expiration, fields: fields)) }

  /// Adds to the integer in a field.
  ///
  /// This is the command `HINCRBY`, available since Redis 2.0.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func hincrby(_ key: some KeyspaceBytes, field: some KeyspaceBytes, increment: Int)
    throws(TernError) -> Int
  { try run(.hincrby(key, field: field, increment: increment)) }

  /// Adds to the floating-point number in a field.
  ///
  /// This is the command `HINCRBYFLOAT`, available since Redis 2.6.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func hincrbyfloat(_ key: some KeyspaceBytes, field: some KeyspaceBytes, increment: Double)
    throws(TernError) -> Bytes
  { try run(.hincrbyfloat(key, field: field, increment: increment)) }

  /// Sets several fields of a hash.
  ///
  /// This is the command `HMSET`, available since Redis 2.0.0. Complexity: O(N) in the fields given.
  /// Deprecated since 4.0.0, and replaced by `HSET` with several fields.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func hmset(_ key: some KeyspaceBytes, data: [HMSET.Data]) throws(TernError) {
    try run(.hmset(key, data: data))
  }

  /// Sets fields of a hash.
  ///
  /// This is the command `HSET`, available since Redis 2.0.0. Complexity: O(N) in the fields given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func hset(_ key: some KeyspaceBytes, data: [HSET.Data]) throws(TernError) -> Int {
    try run(.hset(key, data: data))
  }

  /// Sets fields of a hash, and when they expire.
  ///
  /// This is the command `HSETEX`, available since Redis 8.0.0. Complexity: O(N) in the fields given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func hsetex(
    _ key: some KeyspaceBytes, keyCondition: HSETEX.KeyCondition? = nil, fieldsCondition: HSETEX.FieldsCondition? = nil,
    expiration: HSETEX.Expiration? = nil, fieldsData: [HSETEX.FieldsData]
  ) throws(TernError) -> Int {
    try run(
      .hsetex(
        key, keyCondition: keyCondition, fieldsCondition: fieldsCondition, expiration: expiration,
        fieldsData: fieldsData))
  }

  /// Sets a field of a hash, if it does not exist.
  ///
  /// This is the command `HSETNX`, available since Redis 2.0.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func hsetnx(_ key: some KeyspaceBytes, field: some KeyspaceBytes, value: some KeyspaceBytes)
    throws(TernError) -> Int
  { try run(.hsetnx(key, field: field, value: value)) }
}

extension KeyspaceCommand {
  /// Removes fields of a hash. This is the command `HDEL`.
  public static func hdel(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) -> Self where Value == Int {
    Self(.init("HDEL").value(key).values(fields)) { try $0.asInteger() }
  }
  /// Tells whether a hash has a field. This is the command `HEXISTS`.
  public static func hexists(_ key: some KeyspaceBytes, field: some KeyspaceBytes) -> Self where Value == Int {
    Self(.init("HEXISTS").value(key).value(field)) { try $0.asInteger() }
  }
  /// Returns the value of a field. This is the command `HGET`.
  public static func hget(_ key: some KeyspaceBytes, field: some KeyspaceBytes) -> Self where Value == Bytes? {
    Self(.init("HGET").value(key).value(field)) { try $0.asOptionalBytes() }
  }
  /// Returns all fields of a hash with their values. This is the command `HGETALL`.
  public static func hgetall(_ key: some KeyspaceBytes) -> Self where Value == [Bytes: Bytes] {
    Self(.init("HGETALL").value(key)) { try $0.asDictionary() }
  }
  /// Returns the values of fields and removes them. This is the command `HGETDEL`.
  public static func hgetdel(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) -> Self where Value == [Bytes?] {
    Self(.init("HGETDEL").value(key).value(fields.count, after: "FIELDS").values(fields)) {
      try $0.asOptionalBytesArray()
    }
  }
  /// Returns the values of fields, and lets them expire or not. This is the command `HGETEX`.
  public static func hgetex(
    _ key: some KeyspaceBytes, expiration: HGETEX.Expiration? = nil, fields: [some KeyspaceBytes]
  ) -> Self where Value == [Bytes?] {
    Self(.init("HGETEX").value(key).part(expiration).value(fields.count, after: "FIELDS").values(fields)) {
      try $0.asOptionalBytesArray()
    }
  }
  /// Adds to the integer in a field. This is the command `HINCRBY`.
  public static func hincrby(_ key: some KeyspaceBytes, field: some KeyspaceBytes, increment: Int) -> Self
  where Value == Int { Self(.init("HINCRBY").value(key).value(field).value(increment)) { try $0.asInteger() } }
  /// Adds to the floating-point number in a field. This is the command `HINCRBYFLOAT`.
  public static func hincrbyfloat(_ key: some KeyspaceBytes, field: some KeyspaceBytes, increment: Double) -> Self
  where Value == Bytes { Self(.init("HINCRBYFLOAT").value(key).value(field).value(increment)) { try $0.asBytes() } }
  /// Returns the names of all fields of a hash. This is the command `HKEYS`.
  public static func hkeys(_ key: some KeyspaceBytes) -> Self where Value == [Bytes] {
    Self(.init("HKEYS").value(key)) { try $0.asBytesArray() }
  }
  /// Counts the fields of a hash. This is the command `HLEN`.
  public static func hlen(_ key: some KeyspaceBytes) -> Self where Value == Int {
    Self(.init("HLEN").value(key)) { try $0.asInteger() }
  }
  /// Returns the values of several fields. This is the command `HMGET`.
  public static func hmget(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) -> Self where Value == [Bytes?] {
    Self(.init("HMGET").value(key).values(fields)) { try $0.asOptionalBytesArray() }
  }
  /// Sets several fields of a hash. This is the command `HMSET`.
  public static func hmset(_ key: some KeyspaceBytes, data: [HMSET.Data]) -> Self where Value == Void {
    Self(.init("HMSET").value(key).parts(data)) { _ in }
  }
  /// Returns fields of a hash by chance. This is the command `HRANDFIELD`.
  public static func hrandfield(_ key: some KeyspaceBytes, options: HRANDFIELD.Options? = nil) -> Self
  where Value == HashFields {
    Self(.init("HRANDFIELD").value(key).part(options)) { try $0.asHashFields(hasValues: options?.withvalues == true) }
  }
  /// Walks over the fields of a hash in steps. This is the command `HSCAN`.
  public static func hscan(
    _ key: some KeyspaceBytes, cursor: Int, pattern: Bytes? = nil, count: Int? = nil, novalues: Bool = false
  ) -> Self where Value == ScanPage<HashFields> {
    Self(
      .init("HSCAN").value(key).cursor(cursor).part(pattern, after: "MATCH").part(count, after: "COUNT").word(
        "NOVALUES", if: novalues)
    ) { try $0.asHashScanPage(hasValues: !novalues) }
  }
  /// Sets fields of a hash. This is the command `HSET`.
  public static func hset(_ key: some KeyspaceBytes, data: [HSET.Data]) -> Self where Value == Int {
    Self(.init("HSET").value(key).parts(data)) { try $0.asInteger() }
  }
  /// Sets fields of a hash, and when they expire. This is the command `HSETEX`.
  public static func hsetex(
    _ key: some KeyspaceBytes, keyCondition: HSETEX.KeyCondition? = nil, fieldsCondition: HSETEX.FieldsCondition? = nil,
    expiration: HSETEX.Expiration? = nil, fieldsData: [HSETEX.FieldsData]
  ) -> Self where Value == Int {
    Self(
      .init("HSETEX").value(key).part(keyCondition).part(fieldsCondition).part(expiration).value(
        fieldsData.count, after: "FIELDS"
      ).parts(fieldsData)
    ) { try $0.asInteger() }
  }
  /// Sets a field of a hash, if it does not exist. This is the command `HSETNX`.
  public static func hsetnx(_ key: some KeyspaceBytes, field: some KeyspaceBytes, value: some KeyspaceBytes) -> Self
  where Value == Int { Self(.init("HSETNX").value(key).value(field).value(value)) { try $0.asInteger() } }
  /// Returns how many bytes the value of a field has. This is the command `HSTRLEN`.
  public static func hstrlen(_ key: some KeyspaceBytes, field: some KeyspaceBytes) -> Self where Value == Int {
    Self(.init("HSTRLEN").value(key).value(field)) { try $0.asInteger() }
  }
  /// Returns the values of all fields of a hash. This is the command `HVALS`.
  public static func hvals(_ key: some KeyspaceBytes) -> Self where Value == [Bytes] {
    Self(.init("HVALS").value(key)) { try $0.asBytesArray() }
  }
}
