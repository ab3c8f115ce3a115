// Generated from the command table. To update it, run `swift run tern-generate`.

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

/// The types of the options that the command `MSET` takes.
public enum MSET {
  /// Arguments that `MSET` takes together: `key value`.
  public struct Data: KeyspaceRequestPart, Hashable, Sendable {
    /// The key to write. This is `key` in the syntax of `MSET`.
    public var key: Bytes
    /// The value to store. This is `value` in the syntax of `MSET`.
    public var value: Bytes
    /// Creates the arguments `key value` of `MSET`.
    public init(key: some KeyspaceBytes, value: some KeyspaceBytes) {
      self.key = Bytes(key)
      self.value = Bytes(value)
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest { request.value(key).value(value) }
  }
}

/// The types of the options that the command `MSETEX` takes.
public enum MSETEX {
  /// Arguments that `MSETEX` takes together: `key value`.
  public struct Data: KeyspaceRequestPart, Hashable, Sendable {
    /// The key to write. This is `key` in the syntax of `MSETEX`.
    public var key: Bytes
    /// The value to store. This is `value` in the syntax of `MSETEX`.
    public var value: Bytes
    /// Creates the arguments `key value` of `MSETEX`.
    public init(key: some KeyspaceBytes, value: some KeyspaceBytes) {
      self.key = Bytes(key)
      self.value = Bytes(value)
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest { request.value(key).value(value) }
  }

  /// A choice between these options of `MSETEX`: `NX | XX`.
  public struct Condition: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Writes only if none of the keys exists. This is `NX` in the syntax of `MSETEX`.
    public static let nx = Self(word: "NX")
    /// Writes only if all of the keys exist. This is `XX` in the syntax of `MSETEX`.
    public static let xx = Self(word: "XX")
  }

  /// A choice between these options of `MSETEX`: `EX seconds | PX milliseconds | EXAT unix-time-seconds | PXAT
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
    /// Sets an expiry this many seconds from now. This is `EX seconds` in the syntax of `MSETEX`.
    public static func seconds(_ value: Int) -> Self { Self(choice: .seconds(value)) }
    /// Sets an expiry this many milliseconds from now. This is `PX milliseconds` in the syntax of `MSETEX`.
    public static func milliseconds(_ value: Int) -> Self { Self(choice: .milliseconds(value)) }
    /// Sets an expiry at this time, in whole seconds. This is `EXAT unix-time-seconds` in the syntax of `MSETEX`.
    public static func unixTimeSeconds(_ value: Date) -> Self { Self(choice: .unixTimeSeconds(value)) }
    /// Sets an expiry at this time, in whole milliseconds. This is `PXAT unix-time-milliseconds` in the syntax of
    /// `MSETEX`.
    public static func unixTimeMilliseconds(_ value: Date) -> Self { Self(choice: .unixTimeMilliseconds(value)) }
    /// Keeps the existing expiry. This is `KEEPTTL` in the syntax of `MSETEX`.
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
}

/// The types of the options that the command `MSETNX` takes.
public enum MSETNX {
  /// Arguments that `MSETNX` takes together: `key value`.
  public struct Data: KeyspaceRequestPart, Hashable, Sendable {
    /// The key to write. This is `key` in the syntax of `MSETNX`.
    public var key: Bytes
    /// The value to store. This is `value` in the syntax of `MSETNX`.
    public var value: Bytes
    /// Creates the arguments `key value` of `MSETNX`.
    public init(key: some KeyspaceBytes, value: some KeyspaceBytes) {
      self.key = Bytes(key)
      self.value = Bytes(value)
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest { request.value(key).value(value) }
  }
}

/// The types of the options that the command `SET` takes.
public enum SET {
  /// A choice between these options of `SET`: `NX | XX | IFEQ comparison-value | IFNE ifne-value | IFDEQ ifdeq-digest |
  /// IFDNE ifdne-digest`.
  public struct Condition: KeyspaceRequestPart, Hashable, Sendable {
    private enum Choice: Hashable {
      case nx
      case xx
      case comparisonValue(Bytes)
      case ifneValue(Bytes)
      case ifdeqDigest(Bytes)
      case ifdneDigest(Bytes)
    }
    private let choice: Choice
    /// Writes only if the key does not exist. This is `NX` in the syntax of `SET`.
    public static let nx = Self(choice: .nx)
    /// Writes only if the key exists. This is `XX` in the syntax of `SET`.
    public static let xx = Self(choice: .xx)
    /// Acts only if the key's current value equals this value. This is `IFEQ comparison-value` in the syntax of `SET`.
    public static func comparisonValue(_ value: Bytes) -> Self { Self(choice: .comparisonValue(value)) }
    /// Acts only if the key's current value differs from this value. This is `IFNE ifne-value` in the syntax of `SET`.
    public static func ifneValue(_ value: Bytes) -> Self { Self(choice: .ifneValue(value)) }
    /// Acts only if the `DIGEST` of the key's current value equals this digest. This is `IFDEQ ifdeq-digest` in the
    /// syntax of `SET`.
    public static func ifdeqDigest(_ value: Bytes) -> Self { Self(choice: .ifdeqDigest(value)) }
    /// Acts only if the `DIGEST` of the key's current value differs from this digest. This is `IFDNE ifdne-digest` in
    /// the syntax of `SET`.
    public static func ifdneDigest(_ value: Bytes) -> Self { Self(choice: .ifdneDigest(value)) }

    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      switch choice {
      case .nx: request.word("NX")
      case .xx: request.word("XX")
      case .comparisonValue(let value): request.value(value, after: "IFEQ")
      case .ifneValue(let value): request.value(value, after: "IFNE")
      case .ifdeqDigest(let value): request.value(value, after: "IFDEQ")
      case .ifdneDigest(let value): request.value(value, after: "IFDNE")
      }
    }
  }

  /// A choice between these options of `SET`: `EX seconds | PX milliseconds | EXAT unix-time-seconds | PXAT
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
    /// Sets an expiry this many seconds from now. This is `EX seconds` in the syntax of `SET`.
    public static func seconds(_ value: Int) -> Self { Self(choice: .seconds(value)) }
    /// Sets an expiry this many milliseconds from now. This is `PX milliseconds` in the syntax of `SET`.
    public static func milliseconds(_ value: Int) -> Self { Self(choice: .milliseconds(value)) }
    /// Sets an expiry at this time, in whole seconds. This is `EXAT unix-time-seconds` in the syntax of `SET`.
    public static func unixTimeSeconds(_ value: Date) -> Self { Self(choice: .unixTimeSeconds(value)) }
    /// Sets an expiry at this time, in whole milliseconds. This is `PXAT unix-time-milliseconds` in the syntax of
    /// `SET`.
    public static func unixTimeMilliseconds(_ value: Date) -> Self { Self(choice: .unixTimeMilliseconds(value)) }
    /// Keeps the existing expiry. This is `KEEPTTL` in the syntax of `SET`.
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
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Sets a key and returns what it held.
  ///
  /// This is the command `GETSET`, available since Redis 1.0.0. Complexity: O(1).
  /// Deprecated since 6.2.0, and replaced by `SET` with `GET`.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func getset(_ key: some KeyspaceBytes, value: some KeyspaceBytes) throws(TernError)
    -> Bytes?
  { try run(.getset(key, value: value)) }

  /// Sets several keys at once.
  ///
  /// This is the command `MSET`, available since Redis 1.0.1. Complexity: O(N) in the number of keys.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func mset(data: [MSET.Data]) throws(TernError) { try run(.mset(data: data)) }

  /// Sets several keys at once, with an expiry for all of them, and if all or none of them exist.
  ///
  /// This is the command `MSETEX`, available since Redis 8.4.0. Complexity: O(N) in the number of keys.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  @discardableResult public func msetex(
    data: [MSETEX.Data], condition: MSETEX.Condition? = nil, expiration: MSETEX.Expiration? = nil
  ) throws(TernError) -> Int { try run(.msetex(data: data, condition: condition, expiration: expiration)) }

  /// Sets several keys at once, if none of them exists.
  ///
  /// This is the command `MSETNX`, available since Redis 1.0.1. Complexity: O(N) in the number of keys.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  @discardableResult public func msetnx(data: [MSETNX.Data]) throws(TernError) -> Int { try run(.msetnx(data: data)) }

  /// Sets a key to a string that expires after some milliseconds.
  ///
  /// This is the command `PSETEX`, available since Redis 2.6.0. Complexity: O(1).
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func psetex(_ key: some KeyspaceBytes, milliseconds: Int, value: some KeyspaceBytes) throws(TernError) {
    try run(.psetex(key, milliseconds: milliseconds, value: value))
  }

  /// Sets a key to a string, whatever it held.
  ///
  /// This is the command `SET`, available since Redis 1.0.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` with `get`, if the key holds another kind of value; see
  ///   <doc:TypedCommands#Errors>.
  @discardableResult public func set(
    _ key: some KeyspaceBytes, value: some KeyspaceBytes, condition: SET.Condition? = nil, get: Bool = false,
    expiration: SET.Expiration? = nil
  ) throws(TernError) -> Bytes? {
    try run(.set(key, value: value, condition: condition, get: get, expiration: expiration))
  }

  /// Sets a key to a string that expires after some seconds.
  ///
  /// This is the command `SETEX`, available since Redis 2.0.0. Complexity: O(1).
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func setex(_ key: some KeyspaceBytes, seconds: Int, value: some KeyspaceBytes) throws(TernError) {
    try run(.setex(key, seconds: seconds, value: value))
  }

  /// Sets a key to a string, if it does not exist.
  ///
  /// This is the command `SETNX`, available since Redis 1.0.0. Complexity: O(1).
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  @discardableResult public func setnx(_ key: some KeyspaceBytes, value: some KeyspaceBytes) throws(TernError) -> Int {
    try run(.setnx(key, value: value))
  }

  /// Overwrites a part of the string at a key, padding it with zero bytes.
  ///
  /// This is the command `SETRANGE`, available since Redis 2.2.0. Complexity: O(M) in the bytes of the value,
  /// amortized.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func setrange(_ key: some KeyspaceBytes, offset: Int, value: some KeyspaceBytes)
    throws(TernError) -> Int
  { try run(.setrange(key, offset: offset, value: value)) }
}

extension KeyspaceCommand {
  /// Sets a key and returns what it held. This is the command `GETSET`.
  public static func getset(_ key: some KeyspaceBytes, value: some KeyspaceBytes) -> Self where Value == Bytes? {
    Self(.init("GETSET").value(key).value(value)) { try $0.asOptionalBytes() }
  }
  /// Sets several keys at once. This is the command `MSET`.
  public static func mset(data: [MSET.Data]) -> Self where Value == Void { Self(.init("MSET").parts(data)) { _ in } }
  /// Sets several keys at once, with an expiry for all of them, and if all or none of them exist. This is the command
  /// `MSETEX`.
  public static func msetex(
    data: [MSETEX.Data], condition: MSETEX.Condition? = nil, expiration: MSETEX.Expiration? = nil
  ) -> Self where Value == Int {
    Self(.init("MSETEX").value(data.count).parts(data).part(condition).part(expiration)) { try $0.asInteger() }
  }
  /// Sets several keys at once, if none of them exists. This is the command `MSETNX`.
  public static func msetnx(data: [MSETNX.Data]) -> Self where Value == Int {
    Self(.init("MSETNX").parts(data)) { try $0.asInteger() }
  }
  /// Sets a key to a string that expires after some milliseconds. This is the command `PSETEX`.
  public static func psetex(_ key: some KeyspaceBytes, milliseconds: Int, value: some KeyspaceBytes) -> Self
  where Value == Void { Self(.init("PSETEX").value(key).value(milliseconds).value(value)) { _ in } }
  /// Sets a key to a string, whatever it held. This is the command `SET`.
  public static func set(
    _ key: some KeyspaceBytes, value: some KeyspaceBytes, condition: SET.Condition? = nil, get: Bool = false,
    expiration: SET.Expiration? = nil
  ) -> Self where Value == Bytes? {
    Self(.init("SET").value(key).value(value).part(condition).word("GET", if: get).part(expiration)) {
      try $0.asOptionalBytes()
    }
  }
  /// Sets a key to a string that expires after some seconds. This is the command `SETEX`.
  public static func setex(_ key: some KeyspaceBytes, seconds: Int, value: some KeyspaceBytes) -> Self
  where Value == Void { Self(.init("SETEX").value(key).value(seconds).value(value)) { _ in } }
  /// Sets a key to a string, if it does not exist. This is the command `SETNX`.
  public static func setnx(_ key: some KeyspaceBytes, value: some KeyspaceBytes) -> Self where Value == Int {
    Self(.init("SETNX").value(key).value(value)) { try $0.asInteger() }
  }
  /// Overwrites a part of the string at a key, padding it with zero bytes. This is the command `SETRANGE`.
  public static func setrange(_ key: some KeyspaceBytes, offset: Int, value: some KeyspaceBytes) -> Self
  where Value == Int { Self(.init("SETRANGE").value(key).value(offset).value(value)) { try $0.asInteger() } }
}
