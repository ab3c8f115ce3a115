// Generated from the command table. To update it, run `swift run tern-generate`.

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

/// Options of `HGETEX`.
public enum HGETEX {
  /// One of `EX seconds | PX milliseconds | EXAT unix-time-seconds | PXAT unix-time-milliseconds | PERSIST`.
  public enum Expiration: KeyspaceRequestPart, Hashable, Sendable {
    /// `EX seconds`
    case seconds(Int)
    /// `PX milliseconds`
    case milliseconds(Int)
    /// `EXAT unix-time-seconds`
    case unixTimeSeconds(Date)
    /// `PXAT unix-time-milliseconds`
    case unixTimeMilliseconds(Date)
    /// `PERSIST`
    case persist

    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      switch self {
      case .seconds(let value): request.value(value, after: "EX")
      case .milliseconds(let value): request.value(value, after: "PX")
      case .unixTimeSeconds(let value): request.time(value, after: "EXAT", inMilliseconds: false)
      case .unixTimeMilliseconds(let value): request.time(value, after: "PXAT", inMilliseconds: true)
      case .persist: request.word("PERSIST")
      }
    }
  }
}

/// Options of `HMSET`.
public enum HMSET {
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

/// Options of `HRANDFIELD`.
public enum HRANDFIELD {
  /// `count [WITHVALUES]`
  public struct Options: KeyspaceRequestPart, Hashable, Sendable {
    /// `count`
    public var count: Int
    /// `[WITHVALUES]`
    public var withvalues: Bool
    /// `count [WITHVALUES]`
    public init(count: Int, withvalues: Bool = false) {
      self.count = count
      self.withvalues = withvalues
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(count).word("WITHVALUES", if: withvalues)
    }
  }
}

/// Options of `HSET`.
public enum HSET {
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

/// Options of `HSETEX`.
public enum HSETEX {
  /// One of `FNX | FXX`.
  public enum FieldsCondition: String, KeyspaceRequestWord, Hashable, Sendable {
    /// `FNX`
    case fnx = "FNX"
    /// `FXX`
    case fxx = "FXX"
  }

  /// One of `EX seconds | PX milliseconds | EXAT unix-time-seconds | PXAT unix-time-milliseconds | KEEPTTL`.
  public enum Expiration: KeyspaceRequestPart, Hashable, Sendable {
    /// `EX seconds`
    case seconds(Int)
    /// `PX milliseconds`
    case milliseconds(Int)
    /// `EXAT unix-time-seconds`
    case unixTimeSeconds(Date)
    /// `PXAT unix-time-milliseconds`
    case unixTimeMilliseconds(Date)
    /// `KEEPTTL`
    case keepttl

    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      switch self {
      case .seconds(let value): request.value(value, after: "EX")
      case .milliseconds(let value): request.value(value, after: "PX")
      case .unixTimeSeconds(let value): request.time(value, after: "EXAT", inMilliseconds: false)
      case .unixTimeMilliseconds(let value): request.time(value, after: "PXAT", inMilliseconds: true)
      case .keepttl: request.word("KEEPTTL")
      }
    }
  }

  /// `field value`
  public struct FieldsData: KeyspaceRequestPart, Hashable, Sendable {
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

extension KeyspaceReading where Self: ~Copyable {
  /// Tells whether a hash has a field.
  ///
  /// `HEXISTS`, since Redis 2.0.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func hexists(_ key: some KeyspaceBytes, field: some KeyspaceBytes) throws(TernError) -> Int {
    try run(.hexists(key, field: field))
  }

  /// Returns the value of a field.
  ///
  /// `HGET`, since Redis 2.0.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func hget(_ key: some KeyspaceBytes, field: some KeyspaceBytes) throws(TernError) -> Bytes? {
    try run(.hget(key, field: field))
  }

  /// Returns all fields of a hash with their values.
  ///
  /// `HGETALL`, since Redis 2.0.0. Complexity: O(N) in the fields of the hash.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func hgetall(_ key: some KeyspaceBytes) throws(TernError) -> [Bytes: Bytes] { try run(.hgetall(key)) }

  /// Returns the names of all fields of a hash.
  ///
  /// `HKEYS`, since Redis 2.0.0. Complexity: O(N) in the fields of the hash.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func hkeys(_ key: some KeyspaceBytes) throws(TernError) -> [Bytes] { try run(.hkeys(key)) }

  /// Counts the fields of a hash.
  ///
  /// `HLEN`, since Redis 2.0.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func hlen(_ key: some KeyspaceBytes) throws(TernError) -> Int { try run(.hlen(key)) }

  /// Returns the values of several fields.
  ///
  /// `HMGET`, since Redis 2.0.0. Complexity: O(N) in the fields given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func hmget(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) throws(TernError) -> [Bytes?] {
    try run(.hmget(key, fields: fields))
  }

  /// Returns fields of a hash by chance.
  ///
  /// `HRANDFIELD`, since Redis 6.2.0. Complexity: O(N) in the fields returned.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func hrandfield(_ key: some KeyspaceBytes, options: HRANDFIELD.Options? = nil) throws(TernError) -> HashFields
  {
    try run(.hrandfield(key, options: options))
  }

  /// Walks over the fields of a hash in steps.
  ///
  /// `HSCAN`, since Redis 2.8.0. Complexity: O(1) a call, O(N) for all fields.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func hscan(
    _ key: some KeyspaceBytes, cursor: Int, pattern: Bytes? = nil, count: Int? = nil, novalues: Bool = false
  )
    throws(TernError) -> ScanPage<HashFields>
  { try run(.hscan(key, cursor: cursor, pattern: pattern, count: count, novalues: novalues)) }

  /// Returns how many bytes the value of a field has.
  ///
  /// `HSTRLEN`, since Redis 3.2.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func hstrlen(_ key: some KeyspaceBytes, field: some KeyspaceBytes) throws(TernError) -> Int {
    try run(.hstrlen(key, field: field))
  }

  /// Returns the values of all fields of a hash.
  ///
  /// `HVALS`, since Redis 2.0.0. Complexity: O(N) in the fields of the hash.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func hvals(_ key: some KeyspaceBytes) throws(TernError) -> [Bytes] { try run(.hvals(key)) }
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Removes fields of a hash.
  ///
  /// `HDEL`, since Redis 2.0.0. Complexity: O(N) in the fields given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func hdel(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) throws(TernError) -> Int
  {
    try run(.hdel(key, fields: fields))
  }

  /// Returns the values of fields and removes them.
  ///
  /// `HGETDEL`, since Redis 8.0.0. Complexity: O(N) in the fields given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func hgetdel(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) throws(TernError)
    -> [Bytes?]
  {
    try run(.hgetdel(key, fields: fields))
  }

  /// Returns the values of fields, and lets them expire or not.
  ///
  /// `HGETEX`, since Redis 8.0.0. Complexity: O(N) in the fields given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func hgetex(
    _ key: some KeyspaceBytes, expiration: HGETEX.Expiration? = nil, fields: [some KeyspaceBytes]
  )
    throws(TernError) -> [Bytes?]
  { try run(.hgetex(key, expiration: expiration, fields: fields)) }

  /// Adds to the integer in a field.
  ///
  /// `HINCRBY`, since Redis 2.0.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func hincrby(_ key: some KeyspaceBytes, field: some KeyspaceBytes, increment: Int)
    throws(TernError) -> Int
  {
    try run(.hincrby(key, field: field, increment: increment))
  }

  /// Adds to the floating-point number in a field.
  ///
  /// `HINCRBYFLOAT`, since Redis 2.6.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func hincrbyfloat(_ key: some KeyspaceBytes, field: some KeyspaceBytes, increment: Double)
    throws(TernError)
    -> Bytes
  { try run(.hincrbyfloat(key, field: field, increment: increment)) }

  /// Sets several fields of a hash.
  ///
  /// `HMSET`, since Redis 2.0.0. Complexity: O(N) in the fields given.
  /// Deprecated since 4.0.0: `HSET` with several fields.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func hmset(_ key: some KeyspaceBytes, data: [HMSET.Data]) throws(TernError) {
    try run(.hmset(key, data: data))
  }

  /// Sets fields of a hash.
  ///
  /// `HSET`, since Redis 2.0.0. Complexity: O(N) in the fields given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func hset(_ key: some KeyspaceBytes, data: [HSET.Data]) throws(TernError) -> Int {
    try run(.hset(key, data: data))
  }

  /// Sets fields of a hash, and when they expire.
  ///
  /// `HSETEX`, since Redis 8.0.0. Complexity: O(N) in the fields given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func hsetex(
    _ key: some KeyspaceBytes, fieldsCondition: HSETEX.FieldsCondition? = nil, expiration: HSETEX.Expiration? = nil,
    fieldsData: [HSETEX.FieldsData]
  ) throws(TernError) -> Int {
    try run(.hsetex(key, fieldsCondition: fieldsCondition, expiration: expiration, fieldsData: fieldsData))
  }

  /// Sets a field of a hash, if it does not exist.
  ///
  /// `HSETNX`, since Redis 2.0.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func hsetnx(_ key: some KeyspaceBytes, field: some KeyspaceBytes, value: some KeyspaceBytes)
    throws(TernError)
    -> Int
  { try run(.hsetnx(key, field: field, value: value)) }
}

extension Leader {
  /// Removes fields of a hash. `HDEL`.
  @discardableResult public func hdel(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) async throws -> Int {
    try await run(.hdel(key, fields: fields))
  }
  /// Tells whether a hash has a field. `HEXISTS`.
  public func hexists(_ key: some KeyspaceBytes, field: some KeyspaceBytes) async throws -> Int {
    try await run(.hexists(key, field: field))
  }
  /// Returns the value of a field. `HGET`.
  public func hget(_ key: some KeyspaceBytes, field: some KeyspaceBytes) async throws -> Bytes? {
    try await run(.hget(key, field: field))
  }
  /// Returns all fields of a hash with their values. `HGETALL`.
  public func hgetall(_ key: some KeyspaceBytes) async throws -> [Bytes: Bytes] { try await run(.hgetall(key)) }
  /// Returns the values of fields and removes them. `HGETDEL`.
  @discardableResult public func hgetdel(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) async throws
    -> [Bytes?]
  {
    try await run(.hgetdel(key, fields: fields))
  }
  /// Returns the values of fields, and lets them expire or not. `HGETEX`.
  @discardableResult public func hgetex(
    _ key: some KeyspaceBytes, expiration: HGETEX.Expiration? = nil, fields: [some KeyspaceBytes]
  )
    async throws -> [Bytes?]
  { try await run(.hgetex(key, expiration: expiration, fields: fields)) }
  /// Adds to the integer in a field. `HINCRBY`.
  @discardableResult public func hincrby(_ key: some KeyspaceBytes, field: some KeyspaceBytes, increment: Int)
    async throws -> Int
  {
    try await run(.hincrby(key, field: field, increment: increment))
  }
  /// Adds to the floating-point number in a field. `HINCRBYFLOAT`.
  @discardableResult public func hincrbyfloat(_ key: some KeyspaceBytes, field: some KeyspaceBytes, increment: Double)
    async throws -> Bytes
  { try await run(.hincrbyfloat(key, field: field, increment: increment)) }
  /// Returns the names of all fields of a hash. `HKEYS`.
  public func hkeys(_ key: some KeyspaceBytes) async throws -> [Bytes] { try await run(.hkeys(key)) }
  /// Counts the fields of a hash. `HLEN`.
  public func hlen(_ key: some KeyspaceBytes) async throws -> Int { try await run(.hlen(key)) }
  /// Returns the values of several fields. `HMGET`.
  public func hmget(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) async throws -> [Bytes?] {
    try await run(.hmget(key, fields: fields))
  }
  /// Sets several fields of a hash. `HMSET`.
  public func hmset(_ key: some KeyspaceBytes, data: [HMSET.Data]) async throws {
    try await run(.hmset(key, data: data))
  }
  /// Returns fields of a hash by chance. `HRANDFIELD`.
  public func hrandfield(_ key: some KeyspaceBytes, options: HRANDFIELD.Options? = nil) async throws -> HashFields {
    try await run(.hrandfield(key, options: options))
  }
  /// Walks over the fields of a hash in steps. `HSCAN`.
  public func hscan(
    _ key: some KeyspaceBytes, cursor: Int, pattern: Bytes? = nil, count: Int? = nil, novalues: Bool = false
  ) async throws
    -> ScanPage<HashFields>
  { try await run(.hscan(key, cursor: cursor, pattern: pattern, count: count, novalues: novalues)) }
  /// Sets fields of a hash. `HSET`.
  @discardableResult public func hset(_ key: some KeyspaceBytes, data: [HSET.Data]) async throws -> Int {
    try await run(.hset(key, data: data))
  }
  /// Sets fields of a hash, and when they expire. `HSETEX`.
  @discardableResult public func hsetex(
    _ key: some KeyspaceBytes, fieldsCondition: HSETEX.FieldsCondition? = nil, expiration: HSETEX.Expiration? = nil,
    fieldsData: [HSETEX.FieldsData]
  ) async throws -> Int {
    try await run(.hsetex(key, fieldsCondition: fieldsCondition, expiration: expiration, fieldsData: fieldsData))
  }
  /// Sets a field of a hash, if it does not exist. `HSETNX`.
  @discardableResult public func hsetnx(_ key: some KeyspaceBytes, field: some KeyspaceBytes, value: some KeyspaceBytes)
    async throws -> Int
  { try await run(.hsetnx(key, field: field, value: value)) }
  /// Returns how many bytes the value of a field has. `HSTRLEN`.
  public func hstrlen(_ key: some KeyspaceBytes, field: some KeyspaceBytes) async throws -> Int {
    try await run(.hstrlen(key, field: field))
  }
  /// Returns the values of all fields of a hash. `HVALS`.
  public func hvals(_ key: some KeyspaceBytes) async throws -> [Bytes] { try await run(.hvals(key)) }
}

extension KeyspaceCommand {
  /// Removes fields of a hash. `HDEL`.
  @_disfavoredOverload public static func hdel(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) -> Self
  where Value == Int {
    Self(.init("HDEL").value(key).values(fields)) { try $0.asInteger() }
  }
  /// Tells whether a hash has a field. `HEXISTS`.
  @_disfavoredOverload public static func hexists(_ key: some KeyspaceBytes, field: some KeyspaceBytes) -> Self
  where Value == Int {
    Self(.init("HEXISTS").value(key).value(field)) { try $0.asInteger() }
  }
  /// Returns the value of a field. `HGET`.
  @_disfavoredOverload public static func hget(_ key: some KeyspaceBytes, field: some KeyspaceBytes) -> Self
  where Value == Bytes? {
    Self(.init("HGET").value(key).value(field)) { try $0.asOptionalBytes() }
  }
  /// Returns all fields of a hash with their values. `HGETALL`.
  @_disfavoredOverload public static func hgetall(_ key: some KeyspaceBytes) -> Self where Value == [Bytes: Bytes] {
    Self(.init("HGETALL").value(key)) { try $0.asDictionary() }
  }
  /// Returns the values of fields and removes them. `HGETDEL`.
  @_disfavoredOverload public static func hgetdel(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) -> Self
  where Value == [Bytes?] {
    Self(.init("HGETDEL").value(key).value(fields.count, after: "FIELDS").values(fields)) {
      try $0.asOptionalBytesArray()
    }
  }
  /// Returns the values of fields, and lets them expire or not. `HGETEX`.
  @_disfavoredOverload public static func hgetex(
    _ key: some KeyspaceBytes, expiration: HGETEX.Expiration? = nil, fields: [some KeyspaceBytes]
  ) -> Self where Value == [Bytes?] {
    Self(.init("HGETEX").value(key).part(expiration).value(fields.count, after: "FIELDS").values(fields)) {
      try $0.asOptionalBytesArray()
    }
  }
  /// Adds to the integer in a field. `HINCRBY`.
  @_disfavoredOverload public static func hincrby(_ key: some KeyspaceBytes, field: some KeyspaceBytes, increment: Int)
    -> Self
  where Value == Int { Self(.init("HINCRBY").value(key).value(field).value(increment)) { try $0.asInteger() } }
  /// Adds to the floating-point number in a field. `HINCRBYFLOAT`.
  @_disfavoredOverload public static func hincrbyfloat(
    _ key: some KeyspaceBytes, field: some KeyspaceBytes, increment: Double
  ) -> Self
  where Value == Bytes { Self(.init("HINCRBYFLOAT").value(key).value(field).value(increment)) { try $0.asBytes() } }
  /// Returns the names of all fields of a hash. `HKEYS`.
  @_disfavoredOverload public static func hkeys(_ key: some KeyspaceBytes) -> Self where Value == [Bytes] {
    Self(.init("HKEYS").value(key)) { try $0.asBytesArray() }
  }
  /// Counts the fields of a hash. `HLEN`.
  @_disfavoredOverload public static func hlen(_ key: some KeyspaceBytes) -> Self where Value == Int {
    Self(.init("HLEN").value(key)) { try $0.asInteger() }
  }
  /// Returns the values of several fields. `HMGET`.
  @_disfavoredOverload public static func hmget(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) -> Self
  where Value == [Bytes?] {
    Self(.init("HMGET").value(key).values(fields)) { try $0.asOptionalBytesArray() }
  }
  /// Sets several fields of a hash. `HMSET`.
  @_disfavoredOverload public static func hmset(_ key: some KeyspaceBytes, data: [HMSET.Data]) -> Self
  where Value == Void {
    Self(.init("HMSET").value(key).parts(data)) { _ in }
  }
  /// Returns fields of a hash by chance. `HRANDFIELD`.
  @_disfavoredOverload public static func hrandfield(_ key: some KeyspaceBytes, options: HRANDFIELD.Options? = nil)
    -> Self
  where Value == HashFields {
    Self(.init("HRANDFIELD").value(key).part(options)) { try $0.asHashFields(hasValues: options?.withvalues == true) }
  }
  /// Walks over the fields of a hash in steps. `HSCAN`.
  @_disfavoredOverload public static func hscan(
    _ key: some KeyspaceBytes, cursor: Int, pattern: Bytes? = nil, count: Int? = nil, novalues: Bool = false
  ) -> Self where Value == ScanPage<HashFields> {
    Self(
      .init("HSCAN").value(key).cursor(cursor).part(pattern, after: "MATCH").part(count, after: "COUNT").word(
        "NOVALUES", if: novalues)
    ) { try $0.asHashScanPage(hasValues: !novalues) }
  }
  /// Sets fields of a hash. `HSET`.
  @_disfavoredOverload public static func hset(_ key: some KeyspaceBytes, data: [HSET.Data]) -> Self
  where Value == Int {
    Self(.init("HSET").value(key).parts(data)) { try $0.asInteger() }
  }
  /// Sets fields of a hash, and when they expire. `HSETEX`.
  @_disfavoredOverload public static func hsetex(
    _ key: some KeyspaceBytes, fieldsCondition: HSETEX.FieldsCondition? = nil, expiration: HSETEX.Expiration? = nil,
    fieldsData: [HSETEX.FieldsData]
  ) -> Self where Value == Int {
    Self(
      .init("HSETEX").value(key).part(fieldsCondition).part(expiration).value(fieldsData.count, after: "FIELDS").parts(
        fieldsData)
    ) {
      try $0.asInteger()
    }
  }
  /// Sets a field of a hash, if it does not exist. `HSETNX`.
  @_disfavoredOverload public static func hsetnx(
    _ key: some KeyspaceBytes, field: some KeyspaceBytes, value: some KeyspaceBytes
  ) -> Self
  where Value == Int { Self(.init("HSETNX").value(key).value(field).value(value)) { try $0.asInteger() } }
  /// Returns how many bytes the value of a field has. `HSTRLEN`.
  @_disfavoredOverload public static func hstrlen(_ key: some KeyspaceBytes, field: some KeyspaceBytes) -> Self
  where Value == Int {
    Self(.init("HSTRLEN").value(key).value(field)) { try $0.asInteger() }
  }
  /// Returns the values of all fields of a hash. `HVALS`.
  @_disfavoredOverload public static func hvals(_ key: some KeyspaceBytes) -> Self where Value == [Bytes] {
    Self(.init("HVALS").value(key)) { try $0.asBytesArray() }
  }
}
