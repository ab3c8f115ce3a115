// Generated from the command table. To update it, run `swift run tern-generate`.

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

/// The types of the options that the command `EXPIRE` takes.
public enum EXPIRE {
  /// A choice between these options of `EXPIRE`: `NX | XX | GT | LT`.
  public struct Condition: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Sets the expiry only if there is none yet. This is `NX` in the syntax of `EXPIRE`.
    public static let nx = Self(word: "NX")
    /// Sets the expiry only if there already is an expiry. This is `XX` in the syntax of `EXPIRE`.
    public static let xx = Self(word: "XX")
    /// Sets the expiry only if it is later than the current expiry. No expiry counts as the latest. This is `GT` in the
    /// syntax of `EXPIRE`.
    public static let gt = Self(word: "GT")
    /// Sets the expiry only if it is earlier than the current expiry. No expiry counts as the latest. This is `LT` in
    /// the syntax of `EXPIRE`.
    public static let lt = Self(word: "LT")
  }
}

/// The types of the options that the command `EXPIREAT` takes.
public enum EXPIREAT {
  /// A choice between these options of `EXPIREAT`: `NX | XX | GT | LT`.
  public struct Condition: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Sets the expiry only if there is none yet. This is `NX` in the syntax of `EXPIREAT`.
    public static let nx = Self(word: "NX")
    /// Sets the expiry only if there already is an expiry. This is `XX` in the syntax of `EXPIREAT`.
    public static let xx = Self(word: "XX")
    /// Sets the expiry only if it is later than the current expiry. No expiry counts as the latest. This is `GT` in the
    /// syntax of `EXPIREAT`.
    public static let gt = Self(word: "GT")
    /// Sets the expiry only if it is earlier than the current expiry. No expiry counts as the latest. This is `LT` in
    /// the syntax of `EXPIREAT`.
    public static let lt = Self(word: "LT")
  }
}

/// The types of the options that the command `PEXPIRE` takes.
public enum PEXPIRE {
  /// A choice between these options of `PEXPIRE`: `NX | XX | GT | LT`.
  public struct Condition: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Sets the expiry only if there is none yet. This is `NX` in the syntax of `PEXPIRE`.
    public static let nx = Self(word: "NX")
    /// Sets the expiry only if there already is an expiry. This is `XX` in the syntax of `PEXPIRE`.
    public static let xx = Self(word: "XX")
    /// Sets the expiry only if it is later than the current expiry. No expiry counts as the latest. This is `GT` in the
    /// syntax of `PEXPIRE`.
    public static let gt = Self(word: "GT")
    /// Sets the expiry only if it is earlier than the current expiry. No expiry counts as the latest. This is `LT` in
    /// the syntax of `PEXPIRE`.
    public static let lt = Self(word: "LT")
  }
}

/// The types of the options that the command `PEXPIREAT` takes.
public enum PEXPIREAT {
  /// A choice between these options of `PEXPIREAT`: `NX | XX | GT | LT`.
  public struct Condition: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Sets the expiry only if there is none yet. This is `NX` in the syntax of `PEXPIREAT`.
    public static let nx = Self(word: "NX")
    /// Sets the expiry only if there already is an expiry. This is `XX` in the syntax of `PEXPIREAT`.
    public static let xx = Self(word: "XX")
    /// Sets the expiry only if it is later than the current expiry. No expiry counts as the latest. This is `GT` in the
    /// syntax of `PEXPIREAT`.
    public static let gt = Self(word: "GT")
    /// Sets the expiry only if it is earlier than the current expiry. No expiry counts as the latest. This is `LT` in
    /// the syntax of `PEXPIREAT`.
    public static let lt = Self(word: "LT")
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

extension KeyspaceCommand {
  /// Lets a key expire after some seconds. This is the command `EXPIRE`.
  public static func expire(_ key: some KeyspaceBytes, seconds: Int, condition: EXPIRE.Condition? = nil) -> Self
  where Value == Int { Self(.init("EXPIRE").value(key).value(seconds).part(condition)) { try $0.asInteger() } }
  /// Lets a key expire at a time in seconds. This is the command `EXPIREAT`.
  public static func expireat(_ key: some KeyspaceBytes, unixTimeSeconds: Date, condition: EXPIREAT.Condition? = nil)
    -> Self where Value == Int
  {
    Self(.init("EXPIREAT").value(key).time(unixTimeSeconds, inMilliseconds: false).part(condition)) {
      try $0.asInteger()
    }
  }
  /// Returns when a key expires, in seconds. This is the command `EXPIRETIME`.
  public static func expiretime(_ key: some KeyspaceBytes) -> Self where Value == Int {
    Self(.init("EXPIRETIME").value(key)) { try $0.asInteger() }
  }
  /// Removes the expiry of a key. This is the command `PERSIST`.
  public static func persist(_ key: some KeyspaceBytes) -> Self where Value == Int {
    Self(.init("PERSIST").value(key)) { try $0.asInteger() }
  }
  /// Lets a key expire after some milliseconds. This is the command `PEXPIRE`.
  public static func pexpire(_ key: some KeyspaceBytes, milliseconds: Int, condition: PEXPIRE.Condition? = nil) -> Self
  where Value == Int { Self(.init("PEXPIRE").value(key).value(milliseconds).part(condition)) { try $0.asInteger() } }
  /// Lets a key expire at a time in milliseconds. This is the command `PEXPIREAT`.
  public static func pexpireat(
    _ key: some KeyspaceBytes, unixTimeMilliseconds: Date, condition: PEXPIREAT.Condition? = nil
  ) -> Self where Value == Int {
    Self(.init("PEXPIREAT").value(key).time(unixTimeMilliseconds, inMilliseconds: true).part(condition)) {
      try $0.asInteger()
    }
  }
  /// Returns when a key expires, in milliseconds. This is the command `PEXPIRETIME`.
  public static func pexpiretime(_ key: some KeyspaceBytes) -> Self where Value == Int {
    Self(.init("PEXPIRETIME").value(key)) { try $0.asInteger() }
  }
  /// Returns the milliseconds until a key expires. This is the command `PTTL`.
  public static func pttl(_ key: some KeyspaceBytes) -> Self where Value == Int {
    Self(.init("PTTL").value(key)) { try $0.asInteger() }
  }
  /// Returns the seconds until a key expires. This is the command `TTL`.
  public static func ttl(_ key: some KeyspaceBytes) -> Self where Value == Int {
    Self(.init("TTL").value(key)) { try $0.asInteger() }
  }
}
