// Generated from the command table. To update it, run `swift run tern-generate`.

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

/// Options of `HEXPIRE`.
public enum HEXPIRE {
  /// One of `NX | XX | GT | LT`.
  public enum Condition: String, KeyspaceRequestWord, Hashable, Sendable {
    /// `NX`
    case nx = "NX"
    /// `XX`
    case xx = "XX"
    /// `GT`
    case gt = "GT"
    /// `LT`
    case lt = "LT"
  }
}

/// Options of `HEXPIREAT`.
public enum HEXPIREAT {
  /// One of `NX | XX | GT | LT`.
  public enum Condition: String, KeyspaceRequestWord, Hashable, Sendable {
    /// `NX`
    case nx = "NX"
    /// `XX`
    case xx = "XX"
    /// `GT`
    case gt = "GT"
    /// `LT`
    case lt = "LT"
  }
}

/// Options of `HPEXPIRE`.
public enum HPEXPIRE {
  /// One of `NX | XX | GT | LT`.
  public enum Condition: String, KeyspaceRequestWord, Hashable, Sendable {
    /// `NX`
    case nx = "NX"
    /// `XX`
    case xx = "XX"
    /// `GT`
    case gt = "GT"
    /// `LT`
    case lt = "LT"
  }
}

/// Options of `HPEXPIREAT`.
public enum HPEXPIREAT {
  /// One of `NX | XX | GT | LT`.
  public enum Condition: String, KeyspaceRequestWord, Hashable, Sendable {
    /// `NX`
    case nx = "NX"
    /// `XX`
    case xx = "XX"
    /// `GT`
    case gt = "GT"
    /// `LT`
    case lt = "LT"
  }
}

extension KeyspaceReading where Self: ~Copyable {
  /// Returns when fields of a hash expire, in seconds.
  ///
  /// `HEXPIRETIME`, since Redis 7.4.0. Complexity: O(N) in the fields given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func hexpiretime(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) throws(TernError) -> [Int] {
    try run(.hexpiretime(key, fields: fields))
  }

  /// Returns when fields of a hash expire, in milliseconds.
  ///
  /// `HPEXPIRETIME`, since Redis 7.4.0. Complexity: O(N) in the fields given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func hpexpiretime(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) throws(TernError) -> [Int] {
    try run(.hpexpiretime(key, fields: fields))
  }

  /// Returns the milliseconds until fields of a hash expire.
  ///
  /// `HPTTL`, since Redis 7.4.0. Complexity: O(N) in the fields given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func hpttl(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) throws(TernError) -> [Int] {
    try run(.hpttl(key, fields: fields))
  }

  /// Returns the seconds until fields of a hash expire.
  ///
  /// `HTTL`, since Redis 7.4.0. Complexity: O(N) in the fields given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func httl(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) throws(TernError) -> [Int] {
    try run(.httl(key, fields: fields))
  }
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Lets fields of a hash expire after some seconds.
  ///
  /// `HEXPIRE`, since Redis 7.4.0. Complexity: O(N) in the fields given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func hexpire(
    _ key: some KeyspaceBytes, seconds: Int, condition: HEXPIRE.Condition? = nil, fields: [some KeyspaceBytes]
  ) throws(TernError) -> [Int] { try run(.hexpire(key, seconds: seconds, condition: condition, fields: fields)) }

  /// Lets fields of a hash expire at a time in seconds.
  ///
  /// `HEXPIREAT`, since Redis 7.4.0. Complexity: O(N) in the fields given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func hexpireat(
    _ key: some KeyspaceBytes, unixTimeSeconds: Date, condition: HEXPIREAT.Condition? = nil,
    fields: [some KeyspaceBytes]
  ) throws(TernError) -> [Int] {
    try run(.hexpireat(key, unixTimeSeconds: unixTimeSeconds, condition: condition, fields: fields))
  }

  /// Removes the expiry of fields of a hash.
  ///
  /// `HPERSIST`, since Redis 7.4.0. Complexity: O(N) in the fields given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func hpersist(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) throws(TernError)
    -> [Int]
  {
    try run(.hpersist(key, fields: fields))
  }

  /// Lets fields of a hash expire after some milliseconds.
  ///
  /// `HPEXPIRE`, since Redis 7.4.0. Complexity: O(N) in the fields given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func hpexpire(
    _ key: some KeyspaceBytes, milliseconds: Int, condition: HPEXPIRE.Condition? = nil, fields: [some KeyspaceBytes]
  ) throws(TernError) -> [Int] {
    try run(.hpexpire(key, milliseconds: milliseconds, condition: condition, fields: fields))
  }

  /// Lets fields of a hash expire at a time in milliseconds.
  ///
  /// `HPEXPIREAT`, since Redis 7.4.0. Complexity: O(N) in the fields given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func hpexpireat(
    _ key: some KeyspaceBytes, unixTimeMilliseconds: Date, condition: HPEXPIREAT.Condition? = nil,
    fields: [some KeyspaceBytes]
  ) throws(TernError) -> [Int] {
    try run(.hpexpireat(key, unixTimeMilliseconds: unixTimeMilliseconds, condition: condition, fields: fields))
  }
}

extension Leader {
  /// Lets fields of a hash expire after some seconds. `HEXPIRE`.
  @discardableResult public func hexpire(
    _ key: some KeyspaceBytes, seconds: Int, condition: HEXPIRE.Condition? = nil, fields: [some KeyspaceBytes]
  ) async throws -> [Int] { try await run(.hexpire(key, seconds: seconds, condition: condition, fields: fields)) }
  /// Lets fields of a hash expire at a time in seconds. `HEXPIREAT`.
  @discardableResult public func hexpireat(
    _ key: some KeyspaceBytes, unixTimeSeconds: Date, condition: HEXPIREAT.Condition? = nil,
    fields: [some KeyspaceBytes]
  ) async throws -> [Int] {
    try await run(.hexpireat(key, unixTimeSeconds: unixTimeSeconds, condition: condition, fields: fields))
  }
  /// Returns when fields of a hash expire, in seconds. `HEXPIRETIME`.
  public func hexpiretime(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) async throws -> [Int] {
    try await run(.hexpiretime(key, fields: fields))
  }
  /// Removes the expiry of fields of a hash. `HPERSIST`.
  @discardableResult public func hpersist(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) async throws -> [Int]
  {
    try await run(.hpersist(key, fields: fields))
  }
  /// Lets fields of a hash expire after some milliseconds. `HPEXPIRE`.
  @discardableResult public func hpexpire(
    _ key: some KeyspaceBytes, milliseconds: Int, condition: HPEXPIRE.Condition? = nil, fields: [some KeyspaceBytes]
  ) async throws -> [Int] {
    try await run(.hpexpire(key, milliseconds: milliseconds, condition: condition, fields: fields))
  }
  /// Lets fields of a hash expire at a time in milliseconds. `HPEXPIREAT`.
  @discardableResult public func hpexpireat(
    _ key: some KeyspaceBytes, unixTimeMilliseconds: Date, condition: HPEXPIREAT.Condition? = nil,
    fields: [some KeyspaceBytes]
  ) async throws -> [Int] {
    try await run(.hpexpireat(key, unixTimeMilliseconds: unixTimeMilliseconds, condition: condition, fields: fields))
  }
  /// Returns when fields of a hash expire, in milliseconds. `HPEXPIRETIME`.
  public func hpexpiretime(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) async throws -> [Int] {
    try await run(.hpexpiretime(key, fields: fields))
  }
  /// Returns the milliseconds until fields of a hash expire. `HPTTL`.
  public func hpttl(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) async throws -> [Int] {
    try await run(.hpttl(key, fields: fields))
  }
  /// Returns the seconds until fields of a hash expire. `HTTL`.
  public func httl(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) async throws -> [Int] {
    try await run(.httl(key, fields: fields))
  }
}

extension KeyspaceCommand {
  /// Lets fields of a hash expire after some seconds. `HEXPIRE`.
  @_disfavoredOverload public static func hexpire(
    _ key: some KeyspaceBytes, seconds: Int, condition: HEXPIRE.Condition? = nil, fields: [some KeyspaceBytes]
  ) -> Self where Value == [Int] {
    Self(.init("HEXPIRE").value(key).value(seconds).part(condition).value(fields.count, after: "FIELDS").values(fields))
    {
      try $0.asIntegerArray()
    }
  }
  /// Lets fields of a hash expire at a time in seconds. `HEXPIREAT`.
  @_disfavoredOverload public static func hexpireat(
    _ key: some KeyspaceBytes, unixTimeSeconds: Date, condition: HEXPIREAT.Condition? = nil,
    fields: [some KeyspaceBytes]
  ) -> Self where Value == [Int] {
    Self(
      .init("HEXPIREAT").value(key).time(unixTimeSeconds, inMilliseconds: false).part(condition).value(
        fields.count, after: "FIELDS"
      )
      .values(fields)
    ) { try $0.asIntegerArray() }
  }
  /// Returns when fields of a hash expire, in seconds. `HEXPIRETIME`.
  @_disfavoredOverload public static func hexpiretime(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) -> Self
  where Value == [Int] {
    Self(.init("HEXPIRETIME").value(key).value(fields.count, after: "FIELDS").values(fields)) {
      try $0.asIntegerArray()
    }
  }
  /// Removes the expiry of fields of a hash. `HPERSIST`.
  @_disfavoredOverload public static func hpersist(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) -> Self
  where Value == [Int] {
    Self(.init("HPERSIST").value(key).value(fields.count, after: "FIELDS").values(fields)) { try $0.asIntegerArray() }
  }
  /// Lets fields of a hash expire after some milliseconds. `HPEXPIRE`.
  @_disfavoredOverload public static func hpexpire(
    _ key: some KeyspaceBytes, milliseconds: Int, condition: HPEXPIRE.Condition? = nil, fields: [some KeyspaceBytes]
  ) -> Self where Value == [Int] {
    Self(
      .init("HPEXPIRE").value(key).value(milliseconds).part(condition).value(fields.count, after: "FIELDS").values(
        fields)
    ) {
      try $0.asIntegerArray()
    }
  }
  /// Lets fields of a hash expire at a time in milliseconds. `HPEXPIREAT`.
  @_disfavoredOverload public static func hpexpireat(
    _ key: some KeyspaceBytes, unixTimeMilliseconds: Date, condition: HPEXPIREAT.Condition? = nil,
    fields: [some KeyspaceBytes]
  ) -> Self where Value == [Int] {
    Self(
      .init("HPEXPIREAT").value(key).time(unixTimeMilliseconds, inMilliseconds: true).part(condition).value(
        fields.count, after: "FIELDS"
      )
      .values(fields)
    ) { try $0.asIntegerArray() }
  }
  /// Returns when fields of a hash expire, in milliseconds. `HPEXPIRETIME`.
  @_disfavoredOverload public static func hpexpiretime(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) -> Self
  where Value == [Int] {
    Self(.init("HPEXPIRETIME").value(key).value(fields.count, after: "FIELDS").values(fields)) {
      try $0.asIntegerArray()
    }
  }
  /// Returns the milliseconds until fields of a hash expire. `HPTTL`.
  @_disfavoredOverload public static func hpttl(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) -> Self
  where Value == [Int] {
    Self(.init("HPTTL").value(key).value(fields.count, after: "FIELDS").values(fields)) { try $0.asIntegerArray() }
  }
  /// Returns the seconds until fields of a hash expire. `HTTL`.
  @_disfavoredOverload public static func httl(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) -> Self
  where Value == [Int] {
    Self(.init("HTTL").value(key).value(fields.count, after: "FIELDS").values(fields)) { try $0.asIntegerArray() }
  }
}
