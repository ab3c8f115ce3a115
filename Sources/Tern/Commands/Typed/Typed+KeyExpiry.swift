// Generated from the command table. To update it, run `swift run tern-generate`.

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

/// Options of `EXPIRE`.
public enum EXPIRE {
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

/// Options of `EXPIREAT`.
public enum EXPIREAT {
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

/// Options of `PEXPIRE`.
public enum PEXPIRE {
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

/// Options of `PEXPIREAT`.
public enum PEXPIREAT {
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
  /// Returns when a key expires, in seconds.
  ///
  /// `EXPIRETIME`, since Redis 7.0.0. Complexity: O(1).
  /// - Throws: ``TernError``; see <doc:TypedCommands#Errors>.
  public func expiretime(_ key: some KeyspaceBytes) throws(TernError) -> Int { try run(.expiretime(key)) }

  /// Returns when a key expires, in milliseconds.
  ///
  /// `PEXPIRETIME`, since Redis 7.0.0. Complexity: O(1).
  /// - Throws: ``TernError``; see <doc:TypedCommands#Errors>.
  public func pexpiretime(_ key: some KeyspaceBytes) throws(TernError) -> Int { try run(.pexpiretime(key)) }

  /// Returns the milliseconds until a key expires.
  ///
  /// `PTTL`, since Redis 2.6.0. Complexity: O(1).
  /// - Throws: ``TernError``; see <doc:TypedCommands#Errors>.
  public func pttl(_ key: some KeyspaceBytes) throws(TernError) -> Int { try run(.pttl(key)) }

  /// Returns the seconds until a key expires.
  ///
  /// `TTL`, since Redis 1.0.0. Complexity: O(1).
  /// - Throws: ``TernError``; see <doc:TypedCommands#Errors>.
  public func ttl(_ key: some KeyspaceBytes) throws(TernError) -> Int { try run(.ttl(key)) }
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Lets a key expire after some seconds.
  ///
  /// `EXPIRE`, since Redis 1.0.0. Complexity: O(1).
  /// - Throws: ``TernError``; see <doc:TypedCommands#Errors>.
  @discardableResult public func expire(_ key: some KeyspaceBytes, seconds: Int, condition: EXPIRE.Condition? = nil)
    throws(TernError)
    -> Int
  { try run(.expire(key, seconds: seconds, condition: condition)) }

  /// Lets a key expire at a time in seconds.
  ///
  /// `EXPIREAT`, since Redis 1.2.0. Complexity: O(1).
  /// - Throws: ``TernError``; see <doc:TypedCommands#Errors>.
  @discardableResult public func expireat(
    _ key: some KeyspaceBytes, unixTimeSeconds: Date, condition: EXPIREAT.Condition? = nil
  )
    throws(TernError) -> Int
  { try run(.expireat(key, unixTimeSeconds: unixTimeSeconds, condition: condition)) }

  /// Removes the expiry of a key.
  ///
  /// `PERSIST`, since Redis 2.2.0. Complexity: O(1).
  /// - Throws: ``TernError``; see <doc:TypedCommands#Errors>.
  @discardableResult public func persist(_ key: some KeyspaceBytes) throws(TernError) -> Int { try run(.persist(key)) }

  /// Lets a key expire after some milliseconds.
  ///
  /// `PEXPIRE`, since Redis 2.6.0. Complexity: O(1).
  /// - Throws: ``TernError``; see <doc:TypedCommands#Errors>.
  @discardableResult public func pexpire(
    _ key: some KeyspaceBytes, milliseconds: Int, condition: PEXPIRE.Condition? = nil
  )
    throws(TernError) -> Int
  { try run(.pexpire(key, milliseconds: milliseconds, condition: condition)) }

  /// Lets a key expire at a time in milliseconds.
  ///
  /// `PEXPIREAT`, since Redis 2.6.0. Complexity: O(1).
  /// - Throws: ``TernError``; see <doc:TypedCommands#Errors>.
  @discardableResult public func pexpireat(
    _ key: some KeyspaceBytes, unixTimeMilliseconds: Date, condition: PEXPIREAT.Condition? = nil
  )
    throws(TernError) -> Int
  { try run(.pexpireat(key, unixTimeMilliseconds: unixTimeMilliseconds, condition: condition)) }
}

extension Leader {
  /// Lets a key expire after some seconds. `EXPIRE`.
  @discardableResult public func expire(_ key: some KeyspaceBytes, seconds: Int, condition: EXPIRE.Condition? = nil)
    async throws -> Int
  {
    try await run(.expire(key, seconds: seconds, condition: condition))
  }
  /// Lets a key expire at a time in seconds. `EXPIREAT`.
  @discardableResult public func expireat(
    _ key: some KeyspaceBytes, unixTimeSeconds: Date, condition: EXPIREAT.Condition? = nil
  )
    async throws -> Int
  { try await run(.expireat(key, unixTimeSeconds: unixTimeSeconds, condition: condition)) }
  /// Returns when a key expires, in seconds. `EXPIRETIME`.
  public func expiretime(_ key: some KeyspaceBytes) async throws -> Int { try await run(.expiretime(key)) }
  /// Removes the expiry of a key. `PERSIST`.
  @discardableResult public func persist(_ key: some KeyspaceBytes) async throws -> Int { try await run(.persist(key)) }
  /// Lets a key expire after some milliseconds. `PEXPIRE`.
  @discardableResult public func pexpire(
    _ key: some KeyspaceBytes, milliseconds: Int, condition: PEXPIRE.Condition? = nil
  ) async throws
    -> Int
  { try await run(.pexpire(key, milliseconds: milliseconds, condition: condition)) }
  /// Lets a key expire at a time in milliseconds. `PEXPIREAT`.
  @discardableResult public func pexpireat(
    _ key: some KeyspaceBytes, unixTimeMilliseconds: Date, condition: PEXPIREAT.Condition? = nil
  )
    async throws -> Int
  { try await run(.pexpireat(key, unixTimeMilliseconds: unixTimeMilliseconds, condition: condition)) }
  /// Returns when a key expires, in milliseconds. `PEXPIRETIME`.
  public func pexpiretime(_ key: some KeyspaceBytes) async throws -> Int { try await run(.pexpiretime(key)) }
  /// Returns the milliseconds until a key expires. `PTTL`.
  public func pttl(_ key: some KeyspaceBytes) async throws -> Int { try await run(.pttl(key)) }
  /// Returns the seconds until a key expires. `TTL`.
  public func ttl(_ key: some KeyspaceBytes) async throws -> Int { try await run(.ttl(key)) }
}

extension KeyspaceCommand {
  /// Lets a key expire after some seconds. `EXPIRE`.
  @_disfavoredOverload public static func expire(
    _ key: some KeyspaceBytes, seconds: Int, condition: EXPIRE.Condition? = nil
  ) -> Self
  where Value == Int { Self(.init("EXPIRE").value(key).value(seconds).part(condition)) { try $0.asInteger() } }
  /// Lets a key expire at a time in seconds. `EXPIREAT`.
  @_disfavoredOverload public static func expireat(
    _ key: some KeyspaceBytes, unixTimeSeconds: Date, condition: EXPIREAT.Condition? = nil
  )
    -> Self where Value == Int
  {
    Self(.init("EXPIREAT").value(key).time(unixTimeSeconds, inMilliseconds: false).part(condition)) {
      try $0.asInteger()
    }
  }
  /// Returns when a key expires, in seconds. `EXPIRETIME`.
  @_disfavoredOverload public static func expiretime(_ key: some KeyspaceBytes) -> Self where Value == Int {
    Self(.init("EXPIRETIME").value(key)) { try $0.asInteger() }
  }
  /// Removes the expiry of a key. `PERSIST`.
  @_disfavoredOverload public static func persist(_ key: some KeyspaceBytes) -> Self where Value == Int {
    Self(.init("PERSIST").value(key)) { try $0.asInteger() }
  }
  /// Lets a key expire after some milliseconds. `PEXPIRE`.
  @_disfavoredOverload public static func pexpire(
    _ key: some KeyspaceBytes, milliseconds: Int, condition: PEXPIRE.Condition? = nil
  ) -> Self
  where Value == Int { Self(.init("PEXPIRE").value(key).value(milliseconds).part(condition)) { try $0.asInteger() } }
  /// Lets a key expire at a time in milliseconds. `PEXPIREAT`.
  @_disfavoredOverload public static func pexpireat(
    _ key: some KeyspaceBytes, unixTimeMilliseconds: Date, condition: PEXPIREAT.Condition? = nil
  ) -> Self where Value == Int {
    Self(.init("PEXPIREAT").value(key).time(unixTimeMilliseconds, inMilliseconds: true).part(condition)) {
      try $0.asInteger()
    }
  }
  /// Returns when a key expires, in milliseconds. `PEXPIRETIME`.
  @_disfavoredOverload public static func pexpiretime(_ key: some KeyspaceBytes) -> Self where Value == Int {
    Self(.init("PEXPIRETIME").value(key)) { try $0.asInteger() }
  }
  /// Returns the milliseconds until a key expires. `PTTL`.
  @_disfavoredOverload public static func pttl(_ key: some KeyspaceBytes) -> Self where Value == Int {
    Self(.init("PTTL").value(key)) { try $0.asInteger() }
  }
  /// Returns the seconds until a key expires. `TTL`.
  @_disfavoredOverload public static func ttl(_ key: some KeyspaceBytes) -> Self where Value == Int {
    Self(.init("TTL").value(key)) { try $0.asInteger() }
  }
}
