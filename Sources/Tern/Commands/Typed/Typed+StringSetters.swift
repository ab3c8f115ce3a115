// Generated from the command table. To update it, run `swift run tern-generate`.

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

/// Options of `MSET`.
public enum MSET {
  /// `key value`
  public struct Data: KeyspaceRequestPart, Hashable, Sendable {
    /// `key`
    public var key: Bytes
    /// `value`
    public var value: Bytes
    /// `key value`
    public init(key: some KeyspaceBytes, value: some KeyspaceBytes) {
      self.key = Bytes(key)
      self.value = Bytes(value)
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest { request.value(key).value(value) }
  }
}

/// Options of `MSETEX`.
public enum MSETEX {
  /// `key value`
  public struct Data: KeyspaceRequestPart, Hashable, Sendable {
    /// `key`
    public var key: Bytes
    /// `value`
    public var value: Bytes
    /// `key value`
    public init(key: some KeyspaceBytes, value: some KeyspaceBytes) {
      self.key = Bytes(key)
      self.value = Bytes(value)
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest { request.value(key).value(value) }
  }

  /// One of `NX | XX`.
  public enum Condition: String, KeyspaceRequestWord, Hashable, Sendable {
    /// `NX`
    case nx = "NX"
    /// `XX`
    case xx = "XX"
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
}

/// Options of `MSETNX`.
public enum MSETNX {
  /// `key value`
  public struct Data: KeyspaceRequestPart, Hashable, Sendable {
    /// `key`
    public var key: Bytes
    /// `value`
    public var value: Bytes
    /// `key value`
    public init(key: some KeyspaceBytes, value: some KeyspaceBytes) {
      self.key = Bytes(key)
      self.value = Bytes(value)
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest { request.value(key).value(value) }
  }
}

/// Options of `SET`.
public enum SET {
  /// One of `NX | XX | IFEQ comparison-value | IFNE ifne-value | IFDEQ ifdeq-digest | IFDNE ifdne-digest`.
  public enum Condition: KeyspaceRequestPart, Hashable, Sendable {
    /// `NX`
    case nx
    /// `XX`
    case xx
    /// `IFEQ comparison-value`
    case comparisonValue(Bytes)
    /// `IFNE ifne-value`
    case ifneValue(Bytes)
    /// `IFDEQ ifdeq-digest`
    case ifdeqDigest(Bytes)
    /// `IFDNE ifdne-digest`
    case ifdneDigest(Bytes)

    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      switch self {
      case .nx: request.word("NX")
      case .xx: request.word("XX")
      case .comparisonValue(let value): request.value(value, after: "IFEQ")
      case .ifneValue(let value): request.value(value, after: "IFNE")
      case .ifdeqDigest(let value): request.value(value, after: "IFDEQ")
      case .ifdneDigest(let value): request.value(value, after: "IFDNE")
      }
    }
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
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Sets a key and returns what it held.
  ///
  /// `GETSET`, since Redis 1.0.0. Complexity: O(1).
  /// Deprecated since 6.2.0: `SET` with `GET`.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func getset(_ key: some KeyspaceBytes, value: some KeyspaceBytes) throws(TernError)
    -> Bytes?
  {
    try run(.getset(key, value: value))
  }

  /// Sets several keys at once.
  ///
  /// `MSET`, since Redis 1.0.1. Complexity: O(N) in the number of keys.
  /// - Throws: ``TernError``; see <doc:TypedCommands#Errors>.
  @_disfavoredOverload public func mset(data: [MSET.Data]) throws(TernError) { try run(.mset(data: data)) }

  /// Sets several keys at once, with an expiry for all of them, and if all or none of them exist.
  ///
  /// `MSETEX`, since Redis 8.4.0. Complexity: O(N) in the number of keys.
  /// - Throws: ``TernError``; see <doc:TypedCommands#Errors>.
  @_disfavoredOverload @discardableResult public func msetex(
    data: [MSETEX.Data], condition: MSETEX.Condition? = nil, expiration: MSETEX.Expiration? = nil
  ) throws(TernError) -> Int { try run(.msetex(data: data, condition: condition, expiration: expiration)) }

  /// Sets several keys at once, if none of them exists.
  ///
  /// `MSETNX`, since Redis 1.0.1. Complexity: O(N) in the number of keys.
  /// - Throws: ``TernError``; see <doc:TypedCommands#Errors>.
  @_disfavoredOverload @discardableResult public func msetnx(data: [MSETNX.Data]) throws(TernError) -> Int {
    try run(.msetnx(data: data))
  }

  /// Sets a key to a string that expires after some milliseconds.
  ///
  /// `PSETEX`, since Redis 2.6.0. Complexity: O(1).
  /// - Throws: ``TernError``; see <doc:TypedCommands#Errors>.
  public func psetex(_ key: some KeyspaceBytes, milliseconds: Int, value: some KeyspaceBytes) throws(TernError) {
    try run(.psetex(key, milliseconds: milliseconds, value: value))
  }

  /// Sets a key to a string, whatever it held.
  ///
  /// `SET`, since Redis 1.0.0. Complexity: O(1).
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
  /// `SETEX`, since Redis 2.0.0. Complexity: O(1).
  /// - Throws: ``TernError``; see <doc:TypedCommands#Errors>.
  public func setex(_ key: some KeyspaceBytes, seconds: Int, value: some KeyspaceBytes) throws(TernError) {
    try run(.setex(key, seconds: seconds, value: value))
  }

  /// Sets a key to a string, if it does not exist.
  ///
  /// `SETNX`, since Redis 1.0.0. Complexity: O(1).
  /// - Throws: ``TernError``; see <doc:TypedCommands#Errors>.
  @discardableResult public func setnx(_ key: some KeyspaceBytes, value: some KeyspaceBytes) throws(TernError) -> Int {
    try run(.setnx(key, value: value))
  }

  /// Overwrites a part of the string at a key, padding it with zero bytes.
  ///
  /// `SETRANGE`, since Redis 2.2.0. Complexity: O(M) in the bytes of the value, amortized.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func setrange(_ key: some KeyspaceBytes, offset: Int, value: some KeyspaceBytes)
    throws(TernError) -> Int
  {
    try run(.setrange(key, offset: offset, value: value))
  }
}

extension Leader {
  /// Sets a key and returns what it held. `GETSET`.
  @discardableResult public func getset(_ key: some KeyspaceBytes, value: some KeyspaceBytes) async throws -> Bytes? {
    try await run(.getset(key, value: value))
  }
  /// Sets several keys at once. `MSET`.
  @_disfavoredOverload public func mset(data: [MSET.Data]) async throws { try await run(.mset(data: data)) }
  /// Sets several keys at once, with an expiry for all of them, and if all or none of them exist. `MSETEX`.
  @_disfavoredOverload @discardableResult public func msetex(
    data: [MSETEX.Data], condition: MSETEX.Condition? = nil, expiration: MSETEX.Expiration? = nil
  ) async throws -> Int { try await run(.msetex(data: data, condition: condition, expiration: expiration)) }
  /// Sets several keys at once, if none of them exists. `MSETNX`.
  @_disfavoredOverload @discardableResult public func msetnx(data: [MSETNX.Data]) async throws -> Int {
    try await run(.msetnx(data: data))
  }
  /// Sets a key to a string that expires after some milliseconds. `PSETEX`.
  public func psetex(_ key: some KeyspaceBytes, milliseconds: Int, value: some KeyspaceBytes) async throws {
    try await run(.psetex(key, milliseconds: milliseconds, value: value))
  }
  /// Sets a key to a string, whatever it held. `SET`.
  @discardableResult public func set(
    _ key: some KeyspaceBytes, value: some KeyspaceBytes, condition: SET.Condition? = nil, get: Bool = false,
    expiration: SET.Expiration? = nil
  ) async throws -> Bytes? {
    try await run(.set(key, value: value, condition: condition, get: get, expiration: expiration))
  }
  /// Sets a key to a string that expires after some seconds. `SETEX`.
  public func setex(_ key: some KeyspaceBytes, seconds: Int, value: some KeyspaceBytes) async throws {
    try await run(.setex(key, seconds: seconds, value: value))
  }
  /// Sets a key to a string, if it does not exist. `SETNX`.
  @discardableResult public func setnx(_ key: some KeyspaceBytes, value: some KeyspaceBytes) async throws -> Int {
    try await run(.setnx(key, value: value))
  }
  /// Overwrites a part of the string at a key, padding it with zero bytes. `SETRANGE`.
  @discardableResult public func setrange(_ key: some KeyspaceBytes, offset: Int, value: some KeyspaceBytes)
    async throws -> Int
  {
    try await run(.setrange(key, offset: offset, value: value))
  }
}

extension KeyspaceCommand {
  /// Sets a key and returns what it held. `GETSET`.
  @_disfavoredOverload public static func getset(_ key: some KeyspaceBytes, value: some KeyspaceBytes) -> Self
  where Value == Bytes? {
    Self(.init("GETSET").value(key).value(value)) { try $0.asOptionalBytes() }
  }
  /// Sets several keys at once. `MSET`.
  @_disfavoredOverload public static func mset(data: [MSET.Data]) -> Self where Value == Void {
    Self(.init("MSET").parts(data)) { _ in }
  }
  /// Sets several keys at once, with an expiry for all of them, and if all or none of them exist. `MSETEX`.
  @_disfavoredOverload public static func msetex(
    data: [MSETEX.Data], condition: MSETEX.Condition? = nil, expiration: MSETEX.Expiration? = nil
  ) -> Self where Value == Int {
    Self(.init("MSETEX").value(data.count).parts(data).part(condition).part(expiration)) { try $0.asInteger() }
  }
  /// Sets several keys at once, if none of them exists. `MSETNX`.
  @_disfavoredOverload public static func msetnx(data: [MSETNX.Data]) -> Self where Value == Int {
    Self(.init("MSETNX").parts(data)) { try $0.asInteger() }
  }
  /// Sets a key to a string that expires after some milliseconds. `PSETEX`.
  @_disfavoredOverload public static func psetex(
    _ key: some KeyspaceBytes, milliseconds: Int, value: some KeyspaceBytes
  ) -> Self
  where Value == Void { Self(.init("PSETEX").value(key).value(milliseconds).value(value)) { _ in } }
  /// Sets a key to a string, whatever it held. `SET`.
  @_disfavoredOverload public static func set(
    _ key: some KeyspaceBytes, value: some KeyspaceBytes, condition: SET.Condition? = nil, get: Bool = false,
    expiration: SET.Expiration? = nil
  ) -> Self where Value == Bytes? {
    Self(.init("SET").value(key).value(value).part(condition).word("GET", if: get).part(expiration)) {
      try $0.asOptionalBytes()
    }
  }
  /// Sets a key to a string that expires after some seconds. `SETEX`.
  @_disfavoredOverload public static func setex(_ key: some KeyspaceBytes, seconds: Int, value: some KeyspaceBytes)
    -> Self
  where Value == Void { Self(.init("SETEX").value(key).value(seconds).value(value)) { _ in } }
  /// Sets a key to a string, if it does not exist. `SETNX`.
  @_disfavoredOverload public static func setnx(_ key: some KeyspaceBytes, value: some KeyspaceBytes) -> Self
  where Value == Int {
    Self(.init("SETNX").value(key).value(value)) { try $0.asInteger() }
  }
  /// Overwrites a part of the string at a key, padding it with zero bytes. `SETRANGE`.
  @_disfavoredOverload public static func setrange(_ key: some KeyspaceBytes, offset: Int, value: some KeyspaceBytes)
    -> Self
  where Value == Int { Self(.init("SETRANGE").value(key).value(offset).value(value)) { try $0.asInteger() } }
}
