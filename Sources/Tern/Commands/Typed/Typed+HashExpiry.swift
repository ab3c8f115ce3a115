// Generated from the command table. To update it, run `swift run tern-generate`.

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

/// The types of the options that the command `HEXPIRE` takes.
public enum HEXPIRE {
  /// A choice between these options of `HEXPIRE`: `NX | XX | GT | LT`.
  public struct Condition: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Sets the expiry only if there is none yet. This is `NX` in the syntax of `HEXPIRE`.
    public static let nx = Self(word: "NX")
    /// Sets the expiry only if there already is an expiry. This is `XX` in the syntax of `HEXPIRE`.
    public static let xx = Self(word: "XX")
    /// Sets the expiry only if it is later than the current expiry. No expiry counts as the latest. This is `GT` in the
    /// syntax of `HEXPIRE`.
    public static let gt = Self(word: "GT")
    /// Sets the expiry only if it is earlier than the current expiry. No expiry counts as the latest. This is `LT` in
    /// the syntax of `HEXPIRE`.
    public static let lt = Self(word: "LT")
  }
}

/// The types of the options that the command `HEXPIREAT` takes.
public enum HEXPIREAT {
  /// A choice between these options of `HEXPIREAT`: `NX | XX | GT | LT`.
  public struct Condition: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Sets the expiry only if there is none yet. This is `NX` in the syntax of `HEXPIREAT`.
    public static let nx = Self(word: "NX")
    /// Sets the expiry only if there already is an expiry. This is `XX` in the syntax of `HEXPIREAT`.
    public static let xx = Self(word: "XX")
    /// Sets the expiry only if it is later than the current expiry. No expiry counts as the latest. This is `GT` in the
    /// syntax of `HEXPIREAT`.
    public static let gt = Self(word: "GT")
    /// Sets the expiry only if it is earlier than the current expiry. No expiry counts as the latest. This is `LT` in
    /// the syntax of `HEXPIREAT`.
    public static let lt = Self(word: "LT")
  }
}

/// The types of the options that the command `HPEXPIRE` takes.
public enum HPEXPIRE {
  /// A choice between these options of `HPEXPIRE`: `NX | XX | GT | LT`.
  public struct Condition: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Sets the expiry only if there is none yet. This is `NX` in the syntax of `HPEXPIRE`.
    public static let nx = Self(word: "NX")
    /// Sets the expiry only if there already is an expiry. This is `XX` in the syntax of `HPEXPIRE`.
    public static let xx = Self(word: "XX")
    /// Sets the expiry only if it is later than the current expiry. No expiry counts as the latest. This is `GT` in the
    /// syntax of `HPEXPIRE`.
    public static let gt = Self(word: "GT")
    /// Sets the expiry only if it is earlier than the current expiry. No expiry counts as the latest. This is `LT` in
    /// the syntax of `HPEXPIRE`.
    public static let lt = Self(word: "LT")
  }
}

/// The types of the options that the command `HPEXPIREAT` takes.
public enum HPEXPIREAT {
  /// A choice between these options of `HPEXPIREAT`: `NX | XX | GT | LT`.
  public struct Condition: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Sets the expiry only if there is none yet. This is `NX` in the syntax of `HPEXPIREAT`.
    public static let nx = Self(word: "NX")
    /// Sets the expiry only if there already is an expiry. This is `XX` in the syntax of `HPEXPIREAT`.
    public static let xx = Self(word: "XX")
    /// Sets the expiry only if it is later than the current expiry. No expiry counts as the latest. This is `GT` in the
    /// syntax of `HPEXPIREAT`.
    public static let gt = Self(word: "GT")
    /// Sets the expiry only if it is earlier than the current expiry. No expiry counts as the latest. This is `LT` in
    /// the syntax of `HPEXPIREAT`.
    public static let lt = Self(word: "LT")
  }
}

extension KeyspaceReading where Self: ~Copyable {
  /// Returns when fields of a hash expire, in seconds.
  ///
  /// This is the command `HEXPIRETIME`, available since Redis 7.4.0. Complexity: O(N) in the fields given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func hexpiretime(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) throws(TernError) -> [Int] {
    try run(.hexpiretime(key, fields: fields))
  }

  /// Returns when fields of a hash expire, in milliseconds.
  ///
  /// This is the command `HPEXPIRETIME`, available since Redis 7.4.0. Complexity: O(N) in the fields given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func hpexpiretime(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) throws(TernError) -> [Int] {
    try run(.hpexpiretime(key, fields: fields))
  }

  /// Returns the milliseconds until fields of a hash expire.
  ///
  /// This is the command `HPTTL`, available since Redis 7.4.0. Complexity: O(N) in the fields given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func hpttl(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) throws(TernError) -> [Int] {
    try run(.hpttl(key, fields: fields))
  }

  /// Returns the seconds until fields of a hash expire.
  ///
  /// This is the command `HTTL`, available since Redis 7.4.0. Complexity: O(N) in the fields given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func httl(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) throws(TernError) -> [Int] {
    try run(.httl(key, fields: fields))
  }
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Lets fields of a hash expire after some seconds.
  ///
  /// This is the command `HEXPIRE`, available since Redis 7.4.0. Complexity: O(N) in the fields given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func hexpire(
    _ key: some KeyspaceBytes, seconds: Int, condition: HEXPIRE.Condition? = nil, fields: [some KeyspaceBytes]
  ) throws(TernError) -> [Int] { try run(.hexpire(key, seconds: seconds, condition: condition, fields: fields)) }

  /// Lets fields of a hash expire at a time in seconds.
  ///
  /// This is the command `HEXPIREAT`, available since Redis 7.4.0. Complexity: O(N) in the fields given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func hexpireat(
    _ key: some KeyspaceBytes, unixTimeSeconds: Date, condition: HEXPIREAT.Condition? = nil,
    fields: [some KeyspaceBytes]
  ) throws(TernError) -> [Int] {
    try run(.hexpireat(key, unixTimeSeconds: unixTimeSeconds, condition: condition, fields: fields))
  }

  /// Removes the expiry of fields of a hash.
  ///
  /// This is the command `HPERSIST`, available since Redis 7.4.0. Complexity: O(N) in the fields given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func hpersist(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) throws(TernError)
    -> [Int]
  { try run(.hpersist(key, fields: fields)) }

  /// Lets fields of a hash expire after some milliseconds.
  ///
  /// This is the command `HPEXPIRE`, available since Redis 7.4.0. Complexity: O(N) in the fields given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func hpexpire(
    _ key: some KeyspaceBytes, milliseconds: Int, condition: HPEXPIRE.Condition? = nil, fields: [some KeyspaceBytes]
  ) throws(TernError) -> [Int] {
    try run(.hpexpire(key, milliseconds: milliseconds, condition: condition, fields: fields))
  }

  /// Lets fields of a hash expire at a time in milliseconds.
  ///
  /// This is the command `HPEXPIREAT`, available since Redis 7.4.0. Complexity: O(N) in the fields given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func hpexpireat(
    _ key: some KeyspaceBytes, unixTimeMilliseconds: Date, condition: HPEXPIREAT.Condition? = nil,
    fields: [some KeyspaceBytes]
  ) throws(TernError) -> [Int] {
    try run(.hpexpireat(key, unixTimeMilliseconds: unixTimeMilliseconds, condition: condition, fields: fields))
  }
}

extension KeyspaceCommand {
  /// Lets fields of a hash expire after some seconds. This is the command `HEXPIRE`.
  public static func hexpire(
    _ key: some KeyspaceBytes, seconds: Int, condition: HEXPIRE.Condition? = nil, fields: [some KeyspaceBytes]
  ) -> Self where Value == [Int] {
    Self(.init("HEXPIRE").value(key).value(seconds).part(condition).value(fields.count, after: "FIELDS").values(fields))
    { try $0.asIntegerArray() }
  }
  /// Lets fields of a hash expire at a time in seconds. This is the command `HEXPIREAT`.
  public static func hexpireat(
    _ key: some KeyspaceBytes, unixTimeSeconds: Date, condition: HEXPIREAT.Condition? = nil,
    fields: [some KeyspaceBytes]
  ) -> Self where Value == [Int] {
    Self(
      .init("HEXPIREAT").value(key).time(unixTimeSeconds, inMilliseconds: false).part(condition).value(
        fields.count, after: "FIELDS"
      ).values(fields)
    ) { try $0.asIntegerArray() }
  }
  /// Returns when fields of a hash expire, in seconds. This is the command `HEXPIRETIME`.
  public static func hexpiretime(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) -> Self where Value == [Int] {
    Self(.init("HEXPIRETIME").value(key).value(fields.count, after: "FIELDS").values(fields)) {
      try $0.asIntegerArray()
    }
  }
  /// Removes the expiry of fields of a hash. This is the command `HPERSIST`.
  public static func hpersist(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) -> Self where Value == [Int] {
    Self(.init("HPERSIST").value(key).value(fields.count, after: "FIELDS").values(fields)) { try $0.asIntegerArray() }
  }
  /// Lets fields of a hash expire after some milliseconds. This is the command `HPEXPIRE`.
  public static func hpexpire(
    _ key: some KeyspaceBytes, milliseconds: Int, condition: HPEXPIRE.Condition? = nil, fields: [some KeyspaceBytes]
  ) -> Self where Value == [Int] {
    Self(
      .init("HPEXPIRE").value(key).value(milliseconds).part(condition).value(fields.count, after: "FIELDS").values(
        fields)
    ) { try $0.asIntegerArray() }
  }
  /// Lets fields of a hash expire at a time in milliseconds. This is the command `HPEXPIREAT`.
  public static func hpexpireat(
    _ key: some KeyspaceBytes, unixTimeMilliseconds: Date, condition: HPEXPIREAT.Condition? = nil,
    fields: [some KeyspaceBytes]
  ) -> Self where Value == [Int] {
    Self(
      .init("HPEXPIREAT").value(key).time(unixTimeMilliseconds, inMilliseconds: true).part(condition).value(
        fields.count, after: "FIELDS"
      ).values(fields)
    ) { try $0.asIntegerArray() }
  }
  /// Returns when fields of a hash expire, in milliseconds. This is the command `HPEXPIRETIME`.
  public static func hpexpiretime(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) -> Self
  where Value == [Int] {
    Self(.init("HPEXPIRETIME").value(key).value(fields.count, after: "FIELDS").values(fields)) {
      try $0.asIntegerArray()
    }
  }
  /// Returns the milliseconds until fields of a hash expire. This is the command `HPTTL`.
  public static func hpttl(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) -> Self where Value == [Int] {
    Self(.init("HPTTL").value(key).value(fields.count, after: "FIELDS").values(fields)) { try $0.asIntegerArray() }
  }
  /// Returns the seconds until fields of a hash expire. This is the command `HTTL`.
  public static func httl(_ key: some KeyspaceBytes, fields: [some KeyspaceBytes]) -> Self where Value == [Int] {
    Self(.init("HTTL").value(key).value(fields.count, after: "FIELDS").values(fields)) { try $0.asIntegerArray() }
  }
}
