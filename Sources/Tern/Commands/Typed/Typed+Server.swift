// Generated from the command table. To update it, run `swift run tern-generate`.

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

/// The types of the options that the command `FLUSHALL` takes.
public enum FLUSHALL {
  /// A choice between these options of `FLUSHALL`: `ASYNC | SYNC`.
  public struct FlushType: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Asks the server to free the memory in the background. This is `ASYNC` in the syntax of `FLUSHALL`.
    public static let async = Self(word: "ASYNC")
    /// Asks the server to free the memory before it replies. This is `SYNC` in the syntax of `FLUSHALL`.
    public static let sync = Self(word: "SYNC")
  }
}

/// The types of the options that the command `FLUSHDB` takes.
public enum FLUSHDB {
  /// A choice between these options of `FLUSHDB`: `ASYNC | SYNC`.
  public struct FlushType: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Asks the server to free the memory in the background. This is `ASYNC` in the syntax of `FLUSHDB`.
    public static let async = Self(word: "ASYNC")
    /// Asks the server to free the memory before it replies. This is `SYNC` in the syntax of `FLUSHDB`.
    public static let sync = Self(word: "SYNC")
  }
}

extension KeyspaceReading where Self: ~Copyable {
  /// Counts the keys of the selected database.
  ///
  /// This is the command `DBSIZE`, available since Redis 1.0.0. Complexity: O(1).
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func dbsize() throws(TernError) -> Int { try run(.dbsize()) }

  /// Figures and facts about this server, by section.
  ///
  /// This is the command `INFO`, available since Redis 1.0.0. Complexity: O(1).
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func info(sections: [Bytes] = []) throws(TernError) -> Bytes { try run(.info(sections: sections)) }

  /// Draws a piece of art, and tells the version.
  ///
  /// This is the command `LOLWUT`, available since Redis 5.0.0. Complexity: O(1).
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func lolwut(version: Int? = nil) throws(TernError) -> Bytes { try run(.lolwut(version: version)) }

  /// Estimates the bytes that a key and its value take.
  ///
  /// This is the command `MEMORY USAGE`, available since Redis 4.0.0. Complexity: O(N) in the samples.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func memoryUsage(_ key: some KeyspaceBytes, count: Int? = nil) throws(TernError) -> Int? {
    try run(.memoryUsage(key, count: count))
  }

  /// Answers the time of day.
  ///
  /// This is the command `TIME`, available since Redis 2.6.0. Complexity: O(1).
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func time() throws(TernError) -> Date { try run(.time()) }
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Removes all keys of all databases.
  ///
  /// This is the command `FLUSHALL`, available since Redis 1.0.0. Complexity: O(1); the memory comes back in steps.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func flushall(flushType: FLUSHALL.FlushType? = nil) throws(TernError) {
    try run(.flushall(flushType: flushType))
  }

  /// Removes all keys of the selected database.
  ///
  /// This is the command `FLUSHDB`, available since Redis 1.0.0. Complexity: O(1); the memory comes back in steps.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func flushdb(flushType: FLUSHDB.FlushType? = nil) throws(TernError) { try run(.flushdb(flushType: flushType)) }

  /// Exchanges two databases.
  ///
  /// This is the command `SWAPDB`, available since Redis 4.0.0. Complexity: O(N) in the number of watched keys.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func swapdb(index1: Int, index2: Int) throws(TernError) { try run(.swapdb(index1: index1, index2: index2)) }
}

extension KeyspaceCommand {
  /// Counts the keys of the selected database. This is the command `DBSIZE`.
  public static func dbsize() -> Self where Value == Int { Self(.init("DBSIZE")) { try $0.asInteger() } }
  /// Removes all keys of all databases. This is the command `FLUSHALL`.
  public static func flushall(flushType: FLUSHALL.FlushType? = nil) -> Self where Value == Void {
    Self(.init("FLUSHALL").part(flushType)) { _ in }
  }
  /// Removes all keys of the selected database. This is the command `FLUSHDB`.
  public static func flushdb(flushType: FLUSHDB.FlushType? = nil) -> Self where Value == Void {
    Self(.init("FLUSHDB").part(flushType)) { _ in }
  }
  /// Figures and facts about this server, by section. This is the command `INFO`.
  public static func info(sections: [Bytes] = []) -> Self where Value == Bytes {
    Self(.init("INFO").parts(sections)) { try $0.asBytes() }
  }
  /// Draws a piece of art, and tells the version. This is the command `LOLWUT`.
  public static func lolwut(version: Int? = nil) -> Self where Value == Bytes {
    Self(.init("LOLWUT").part(version, after: "VERSION")) { try $0.asBytes() }
  }
  /// Estimates the bytes that a key and its value take. This is the command `MEMORY USAGE`.
  public static func memoryUsage(_ key: some KeyspaceBytes, count: Int? = nil) -> Self where Value == Int? {
    Self(.init("MEMORY").word("USAGE").value(key).part(count, after: "SAMPLES")) { try $0.asOptionalInteger() }
  }
  /// Exchanges two databases. This is the command `SWAPDB`.
  public static func swapdb(index1: Int, index2: Int) -> Self where Value == Void {
    Self(.init("SWAPDB").value(index1).value(index2)) { _ in }
  }
  /// Answers the time of day. This is the command `TIME`.
  public static func time() -> Self where Value == Date { Self(.init("TIME")) { try $0.asDate() } }
}
