// Generated from the command table. To update it, run `swift run tern-generate`.

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

/// The types of the options that the command `EXPIRE` takes.
public enum EXPIRE {
  /// A choice between these options of `EXPIRE`: `NX | XX | GT | LT`.
  public enum Condition: String, KeyspaceRequestWord, Hashable, Sendable {
    /// Sets the expiry only if there is none yet. This is `NX` in the syntax of `EXPIRE`.
    case nx = "NX"
    /// Sets the expiry only if there already is an expiry. This is `XX` in the syntax of `EXPIRE`.
    case xx = "XX"
    /// Sets the expiry only if it is later than the current expiry. No expiry counts as the latest. This is `GT` in the
    /// syntax of `EXPIRE`.
    case gt = "GT"
    /// Sets the expiry only if it is earlier than the current expiry. No expiry counts as the latest. This is `LT` in
    /// the syntax of `EXPIRE`.
    case lt = "LT"
  }
}

/// The types of the options that the command `EXPIREAT` takes.
public enum EXPIREAT {
  /// A choice between these options of `EXPIREAT`: `NX | XX | GT | LT`.
  public enum Condition: String, KeyspaceRequestWord, Hashable, Sendable {
    /// Sets the expiry only if there is none yet. This is `NX` in the syntax of `EXPIREAT`.
    case nx = "NX"
    /// Sets the expiry only if there already is an expiry. This is `XX` in the syntax of `EXPIREAT`.
    case xx = "XX"
    /// Sets the expiry only if it is later than the current expiry. No expiry counts as the latest. This is `GT` in the
    /// syntax of `EXPIREAT`.
    case gt = "GT"
    /// Sets the expiry only if it is earlier than the current expiry. No expiry counts as the latest. This is `LT` in
    /// the syntax of `EXPIREAT`.
    case lt = "LT"
  }
}

/// The types of the options that the command `PEXPIRE` takes.
public enum PEXPIRE {
  /// A choice between these options of `PEXPIRE`: `NX | XX | GT | LT`.
  public enum Condition: String, KeyspaceRequestWord, Hashable, Sendable {
    /// Sets the expiry only if there is none yet. This is `NX` in the syntax of `PEXPIRE`.
    case nx = "NX"
    /// Sets the expiry only if there already is an expiry. This is `XX` in the syntax of `PEXPIRE`.
    case xx = "XX"
    /// Sets the expiry only if it is later than the current expiry. No expiry counts as the latest. This is `GT` in the
    /// syntax of `PEXPIRE`.
    case gt = "GT"
    /// Sets the expiry only if it is earlier than the current expiry. No expiry counts as the latest. This is `LT` in
    /// the syntax of `PEXPIRE`.
    case lt = "LT"
  }
}

/// The types of the options that the command `PEXPIREAT` takes.
public enum PEXPIREAT {
  /// A choice between these options of `PEXPIREAT`: `NX | XX | GT | LT`.
  public enum Condition: String, KeyspaceRequestWord, Hashable, Sendable {
    /// Sets the expiry only if there is none yet. This is `NX` in the syntax of `PEXPIREAT`.
    case nx = "NX"
    /// Sets the expiry only if there already is an expiry. This is `XX` in the syntax of `PEXPIREAT`.
    case xx = "XX"
    /// Sets the expiry only if it is later than the current expiry. No expiry counts as the latest. This is `GT` in the
    /// syntax of `PEXPIREAT`.
    case gt = "GT"
    /// Sets the expiry only if it is earlier than the current expiry. No expiry counts as the latest. This is `LT` in
    /// the syntax of `PEXPIREAT`.
    case lt = "LT"
  }
}

extension KeyspaceReading where Self: ~Copyable {
  /// Returns when a key expires, in seconds.
  ///
  /// This is the command `EXPIRETIME`, available since Redis 7.0.0. Complexity: O(1).
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func expiretime(_ key: some KeyspaceBytes) throws(TernError) -> Int { try run(.expiretime(key)) }

  /// Returns when a key expires, in milliseconds.
  ///
  /// This is the command `PEXPIRETIME`, available since Redis 7.0.0. Complexity: O(1).
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func pexpiretime(_ key: some KeyspaceBytes) throws(TernError) -> Int { try run(.pexpiretime(key)) }

  /// Returns the milliseconds until a key expires.
  ///
  /// This is the command `PTTL`, available since Redis 2.6.0. Complexity: O(1).
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func pttl(_ key: some KeyspaceBytes) throws(TernError) -> Int { try run(.pttl(key)) }

  /// Returns the seconds until a key expires.
  ///
  /// This is the command `TTL`, available since Redis 1.0.0. Complexity: O(1).
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func ttl(_ key: some KeyspaceBytes) throws(TernError) -> Int { try run(.ttl(key)) }
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Lets a key expire after some seconds.
  ///
  /// This is the command `EXPIRE`, available since Redis 1.0.0. Complexity: O(1).
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  @discardableResult public func expire(_ key: some KeyspaceBytes, seconds: Int, condition: EXPIRE.Condition? = nil)
    throws(TernError) -> Int
  { try run(.expire(key, seconds: seconds, condition: condition)) }

  /// Lets a key expire at a time in seconds.
  ///
  /// This is the command `EXPIREAT`, available since Redis 1.2.0. Complexity: O(1).
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  @discardableResult public func expireat(
    _ key: some KeyspaceBytes, unixTimeSeconds: Date, condition: EXPIREAT.Condition? = nil
  ) throws(TernError) -> Int { try run(.expireat(key, unixTimeSeconds: unixTimeSeconds, condition: condition)) }

  /// Removes the expiry of a key.
  ///
  /// This is the command `PERSIST`, available since Redis 2.2.0. Complexity: O(1).
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  @discardableResult public func persist(_ key: some KeyspaceBytes) throws(TernError) -> Int { try run(.persist(key)) }

  /// Lets a key expire after some milliseconds.
  ///
  /// This is the command `PEXPIRE`, available since Redis 2.6.0. Complexity: O(1).
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  @discardableResult public func pexpire(
    _ key: some KeyspaceBytes, milliseconds: Int, condition: PEXPIRE.Condition? = nil
  ) throws(TernError) -> Int { try run(.pexpire(key, milliseconds: milliseconds, condition: condition)) }

  /// Lets a key expire at a time in milliseconds.
  ///
  /// This is the command `PEXPIREAT`, available since Redis 2.6.0. Complexity: O(1).
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  @discardableResult public func pexpireat(
    _ key: some KeyspaceBytes, unixTimeMilliseconds: Date, condition: PEXPIREAT.Condition? = nil
  ) throws(TernError) -> Int {
    try run(.pexpireat(key, unixTimeMilliseconds: unixTimeMilliseconds, condition: condition))
  }
}

extension Leader {
  /// Lets a key expire after some seconds. This is the command `EXPIRE`.
  @discardableResult public func expire(_ key: some KeyspaceBytes, seconds: Int, condition: EXPIRE.Condition? = nil)
    async throws -> Int
  { try await run(.expire(key, seconds: seconds, condition: condition)) }
  /// Lets a key expire at a time in seconds. This is the command `EXPIREAT`.
  @discardableResult public func expireat(
    _ key: some KeyspaceBytes, unixTimeSeconds: Date, condition: EXPIREAT.Condition? = nil
  ) async throws -> Int { try await run(.expireat(key, unixTimeSeconds: unixTimeSeconds, condition: condition)) }
  /// Returns when a key expires, in seconds. This is the command `EXPIRETIME`.
  public func expiretime(_ key: some KeyspaceBytes) async throws -> Int { try await run(.expiretime(key)) }
  /// Removes the expiry of a key. This is the command `PERSIST`.
  @discardableResult public func persist(_ key: some KeyspaceBytes) async throws -> Int { try await run(.persist(key)) }
  /// Lets a key expire after some milliseconds. This is the command `PEXPIRE`.
  @discardableResult public func pexpire(
    _ key: some KeyspaceBytes, milliseconds: Int, condition: PEXPIRE.Condition? = nil
  ) async throws -> Int { try await run(.pexpire(key, milliseconds: milliseconds, condition: condition)) }
  /// Lets a key expire at a time in milliseconds. This is the command `PEXPIREAT`.
  @discardableResult public func pexpireat(
    _ key: some KeyspaceBytes, unixTimeMilliseconds: Date, condition: PEXPIREAT.Condition? = nil
  ) async throws -> Int {
    try await run(.pexpireat(key, unixTimeMilliseconds: unixTimeMilliseconds, condition: condition))
  }
  /// Returns when a key expires, in milliseconds. This is the command `PEXPIRETIME`.
  public func pexpiretime(_ key: some KeyspaceBytes) async throws -> Int { try await run(.pexpiretime(key)) }
  /// Returns the milliseconds until a key expires. This is the command `PTTL`.
  public func pttl(_ key: some KeyspaceBytes) async throws -> Int { try await run(.pttl(key)) }
  /// Returns the seconds until a key expires. This is the command `TTL`.
  public func ttl(_ key: some KeyspaceBytes) async throws -> Int { try await run(.ttl(key)) }
}

extension KeyspaceCommand {
  /// Lets a key expire after some seconds. This is the command `EXPIRE`.
  @_disfavoredOverload public static func expire(
    _ key: some KeyspaceBytes, seconds: Int, condition: EXPIRE.Condition? = nil
  ) -> Self where Value == Int {
    Self(.init("EXPIRE").value(key).value(seconds).part(condition)) { try $0.asInteger() }
  }
  /// Lets a key expire at a time in seconds. This is the command `EXPIREAT`.
  @_disfavoredOverload public static func expireat(
    _ key: some KeyspaceBytes, unixTimeSeconds: Date, condition: EXPIREAT.Condition? = nil
  ) -> Self where Value == Int {
    Self(.init("EXPIREAT").value(key).time(unixTimeSeconds, inMilliseconds: false).part(condition)) {
      try $0.asInteger()
    }
  }
  /// Returns when a key expires, in seconds. This is the command `EXPIRETIME`.
  @_disfavoredOverload public static func expiretime(_ key: some KeyspaceBytes) -> Self where Value == Int {
    Self(.init("EXPIRETIME").value(key)) { try $0.asInteger() }
  }
  /// Removes the expiry of a key. This is the command `PERSIST`.
  @_disfavoredOverload public static func persist(_ key: some KeyspaceBytes) -> Self where Value == Int {
    Self(.init("PERSIST").value(key)) { try $0.asInteger() }
  }
  /// Lets a key expire after some milliseconds. This is the command `PEXPIRE`.
  @_disfavoredOverload public static func pexpire(
    _ key: some KeyspaceBytes, milliseconds: Int, condition: PEXPIRE.Condition? = nil
  ) -> Self where Value == Int {
    Self(.init("PEXPIRE").value(key).value(milliseconds).part(condition)) { try $0.asInteger() }
  }
  /// Lets a key expire at a time in milliseconds. This is the command `PEXPIREAT`.
  @_disfavoredOverload public static func pexpireat(
    _ key: some KeyspaceBytes, unixTimeMilliseconds: Date, condition: PEXPIREAT.Condition? = nil
  ) -> Self where Value == Int {
    Self(.init("PEXPIREAT").value(key).time(unixTimeMilliseconds, inMilliseconds: true).part(condition)) {
      try $0.asInteger()
    }
  }
  /// Returns when a key expires, in milliseconds. This is the command `PEXPIRETIME`.
  @_disfavoredOverload public static func pexpiretime(_ key: some KeyspaceBytes) -> Self where Value == Int {
    Self(.init("PEXPIRETIME").value(key)) { try $0.asInteger() }
  }
  /// Returns the milliseconds until a key expires. This is the command `PTTL`.
  @_disfavoredOverload public static func pttl(_ key: some KeyspaceBytes) -> Self where Value == Int {
    Self(.init("PTTL").value(key)) { try $0.asInteger() }
  }
  /// Returns the seconds until a key expires. This is the command `TTL`.
  @_disfavoredOverload public static func ttl(_ key: some KeyspaceBytes) -> Self where Value == Int {
    Self(.init("TTL").value(key)) { try $0.asInteger() }
  }
}
