// Generated from the command table. To update it, run `swift run tern-generate`.

/// The types of the options that the command `BLMOVE` takes.
public enum BLMOVE {
  /// A choice between these options of `BLMOVE`: `LEFT | RIGHT`.
  public struct Wherefrom: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Uses the head of the list. This is `LEFT` in the syntax of `BLMOVE`.
    public static let left = Self(word: "LEFT")
    /// Uses the tail of the list. This is `RIGHT` in the syntax of `BLMOVE`.
    public static let right = Self(word: "RIGHT")
  }

  /// A choice between these options of `BLMOVE`: `LEFT | RIGHT`.
  public struct Whereto: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Uses the head of the list. This is `LEFT` in the syntax of `BLMOVE`.
    public static let left = Self(word: "LEFT")
    /// Uses the tail of the list. This is `RIGHT` in the syntax of `BLMOVE`.
    public static let right = Self(word: "RIGHT")
  }
}

/// The types of the options that the command `BLMPOP` takes.
public enum BLMPOP {
  /// A choice between these options of `BLMPOP`: `LEFT | RIGHT`.
  public struct Where: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Uses the head of the list. This is `LEFT` in the syntax of `BLMPOP`.
    public static let left = Self(word: "LEFT")
    /// Uses the tail of the list. This is `RIGHT` in the syntax of `BLMPOP`.
    public static let right = Self(word: "RIGHT")
  }
}

/// The types of the options that the command `LINSERT` takes.
public enum LINSERT {
  /// A choice between these options of `LINSERT`: `BEFORE | AFTER`.
  public struct Where: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Inserts the element before the pivot. This is `BEFORE` in the syntax of `LINSERT`.
    public static let before = Self(word: "BEFORE")
    /// Inserts the element after the pivot. This is `AFTER` in the syntax of `LINSERT`.
    public static let after = Self(word: "AFTER")
  }
}

/// The types of the options that the command `LMOVE` takes.
public enum LMOVE {
  /// A choice between these options of `LMOVE`: `LEFT | RIGHT`.
  public struct Wherefrom: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Uses the head of the list. This is `LEFT` in the syntax of `LMOVE`.
    public static let left = Self(word: "LEFT")
    /// Uses the tail of the list. This is `RIGHT` in the syntax of `LMOVE`.
    public static let right = Self(word: "RIGHT")
  }

  /// A choice between these options of `LMOVE`: `LEFT | RIGHT`.
  public struct Whereto: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Uses the head of the list. This is `LEFT` in the syntax of `LMOVE`.
    public static let left = Self(word: "LEFT")
    /// Uses the tail of the list. This is `RIGHT` in the syntax of `LMOVE`.
    public static let right = Self(word: "RIGHT")
  }
}

/// The types of the options that the command `LMPOP` takes.
public enum LMPOP {
  /// A choice between these options of `LMPOP`: `LEFT | RIGHT`.
  public struct Where: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Uses the head of the list. This is `LEFT` in the syntax of `LMPOP`.
    public static let left = Self(word: "LEFT")
    /// Uses the tail of the list. This is `RIGHT` in the syntax of `LMPOP`.
    public static let right = Self(word: "RIGHT")
  }
}

extension KeyspaceReading where Self: ~Copyable {
  /// Returns the element at an index.
  ///
  /// This is the command `LINDEX`, available since Redis 1.0.0. Complexity: O(N) in the elements on the way from the
  /// nearer end.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func lindex(_ key: some KeyspaceBytes, index: Int) throws(TernError) -> Bytes? {
    try run(.lindex(key, index: index))
  }

  /// Counts the elements of a list.
  ///
  /// This is the command `LLEN`, available since Redis 1.0.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func llen(_ key: some KeyspaceBytes) throws(TernError) -> Int { try run(.llen(key)) }

  /// Finds where elements are in a list.
  ///
  /// This is the command `LPOS`, available since Redis 6.0.6. Complexity: O(N) in the elements looked at.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func lpos(
    _ key: some KeyspaceBytes, element: some KeyspaceBytes, rank: Int? = nil, numMatches: Int? = nil, len: Int? = nil
  ) throws(TernError) -> [Int] { try run(.lpos(key, element: element, rank: rank, numMatches: numMatches, len: len)) }

  /// Returns a part of a list.
  ///
  /// This is the command `LRANGE`, available since Redis 1.0.0. Complexity: O(S + N): S elements on the way from the
  /// nearer end, N returned.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func lrange(_ key: some KeyspaceBytes, start: Int, stop: Int) throws(TernError) -> [Bytes] {
    try run(.lrange(key, start: start, stop: stop))
  }
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Puts an element before or after another.
  ///
  /// This is the command `LINSERT`, available since Redis 2.2.0. Complexity: O(N) in the elements up to the one looked
  /// for.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func linsert(
    _ key: some KeyspaceBytes, `where`: LINSERT.Where, pivot: some KeyspaceBytes, element: some KeyspaceBytes
  ) throws(TernError) -> Int { try run(.linsert(key, where: `where`, pivot: pivot, element: element)) }

  /// Moves an element from an end of a list to an end of another.
  ///
  /// This is the command `LMOVE`, available since Redis 6.2.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func lmove(
    source: some KeyspaceBytes, destination: some KeyspaceBytes, wherefrom: LMOVE.Wherefrom, whereto: LMOVE.Whereto
  ) throws(TernError) -> Bytes? {
    try run(.lmove(source: source, destination: destination, wherefrom: wherefrom, whereto: whereto))
  }

  /// Takes elements from the first list that has any.
  ///
  /// This is the command `LMPOP`, available since Redis 7.0.0. Complexity: O(N + M): N keys, M elements returned.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func lmpop(keys: [some KeyspaceBytes], `where`: LMPOP.Where, count: Int? = nil)
    throws(TernError) -> Popped<[Bytes]>?
  { try run(.lmpop(keys: keys, where: `where`, count: count)) }

  /// Takes elements from the head of a list.
  ///
  /// This is the command `LPOP`, available since Redis 1.0.0. Complexity: O(N) in the elements returned.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func lpop(_ key: some KeyspaceBytes, count: Int? = nil) throws(TernError) -> [Bytes] {
    try run(.lpop(key, count: count))
  }

  /// Puts elements at the head of a list.
  ///
  /// This is the command `LPUSH`, available since Redis 1.0.0. Complexity: O(N) in the elements given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func lpush(_ key: some KeyspaceBytes, elements: [some KeyspaceBytes]) throws(TernError)
    -> Int
  { try run(.lpush(key, elements: elements)) }

  /// Puts elements at the head of a list, if it exists.
  ///
  /// This is the command `LPUSHX`, available since Redis 2.2.0. Complexity: O(N) in the elements given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func lpushx(_ key: some KeyspaceBytes, elements: [some KeyspaceBytes]) throws(TernError)
    -> Int
  { try run(.lpushx(key, elements: elements)) }

  /// Removes the elements that equal a value.
  ///
  /// This is the command `LREM`, available since Redis 1.0.0. Complexity: O(N) in the elements of the list.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func lrem(_ key: some KeyspaceBytes, count: Int, element: some KeyspaceBytes)
    throws(TernError) -> Int
  { try run(.lrem(key, count: count, element: element)) }

  /// Replaces the element at an index.
  ///
  /// This is the command `LSET`, available since Redis 1.0.0. Complexity: O(N) in the elements on the way from the
  /// nearer end.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func lset(_ key: some KeyspaceBytes, index: Int, element: some KeyspaceBytes) throws(TernError) {
    try run(.lset(key, index: index, element: element))
  }

  /// Removes all but a part of a list.
  ///
  /// This is the command `LTRIM`, available since Redis 1.0.0. Complexity: O(N) in the elements removed.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func ltrim(_ key: some KeyspaceBytes, start: Int, stop: Int) throws(TernError) {
    try run(.ltrim(key, start: start, stop: stop))
  }

  /// Takes elements from the tail of a list.
  ///
  /// This is the command `RPOP`, available since Redis 1.0.0. Complexity: O(N) in the elements returned.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func rpop(_ key: some KeyspaceBytes, count: Int? = nil) throws(TernError) -> [Bytes] {
    try run(.rpop(key, count: count))
  }

  /// Moves the last element of a list to the head of another.
  ///
  /// This is the command `RPOPLPUSH`, available since Redis 1.2.0. Complexity: O(1).
  /// Deprecated since 6.2.0, and replaced by `LMOVE` from `RIGHT` to `LEFT`.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func rpoplpush(source: some KeyspaceBytes, destination: some KeyspaceBytes)
    throws(TernError) -> Bytes?
  { try run(.rpoplpush(source: source, destination: destination)) }

  /// Puts elements at the tail of a list.
  ///
  /// This is the command `RPUSH`, available since Redis 1.0.0. Complexity: O(N) in the elements given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func rpush(_ key: some KeyspaceBytes, elements: [some KeyspaceBytes]) throws(TernError)
    -> Int
  { try run(.rpush(key, elements: elements)) }

  /// Puts elements at the tail of a list, if it exists.
  ///
  /// This is the command `RPUSHX`, available since Redis 2.2.0. Complexity: O(N) in the elements given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func rpushx(_ key: some KeyspaceBytes, elements: [some KeyspaceBytes]) throws(TernError)
    -> Int
  { try run(.rpushx(key, elements: elements)) }
}

extension KeyspaceCommand {
  /// Returns the element at an index. This is the command `LINDEX`.
  public static func lindex(_ key: some KeyspaceBytes, index: Int) -> Self where Value == Bytes? {
    Self(.init("LINDEX").value(key).value(index)) { try $0.asOptionalBytes() }
  }
  /// Puts an element before or after another. This is the command `LINSERT`.
  public static func linsert(
    _ key: some KeyspaceBytes, `where`: LINSERT.Where, pivot: some KeyspaceBytes, element: some KeyspaceBytes
  ) -> Self where Value == Int {
    Self(.init("LINSERT").value(key).part(`where`).value(pivot).value(element)) { try $0.asInteger() }
  }
  /// Counts the elements of a list. This is the command `LLEN`.
  public static func llen(_ key: some KeyspaceBytes) -> Self where Value == Int {
    Self(.init("LLEN").value(key)) { try $0.asInteger() }
  }
  /// Moves an element from an end of a list to an end of another. This is the command `LMOVE`.
  public static func lmove(
    source: some KeyspaceBytes, destination: some KeyspaceBytes, wherefrom: LMOVE.Wherefrom, whereto: LMOVE.Whereto
  ) -> Self where Value == Bytes? {
    Self(.init("LMOVE").value(source).value(destination).part(wherefrom).part(whereto)) { try $0.asOptionalBytes() }
  }
  /// Takes elements from the first list that has any. This is the command `LMPOP`.
  public static func lmpop(keys: [some KeyspaceBytes], `where`: LMPOP.Where, count: Int? = nil) -> Self
  where Value == Popped<[Bytes]>? {
    Self(.init("LMPOP").value(keys.count).values(keys).part(`where`).part(count, after: "COUNT")) {
      try $0.asPoppedElements()
    }
  }
  /// Takes elements from the head of a list. This is the command `LPOP`.
  public static func lpop(_ key: some KeyspaceBytes, count: Int? = nil) -> Self where Value == [Bytes] {
    Self(.init("LPOP").value(key).part(count)) { try $0.asElements() }
  }
  /// Finds where elements are in a list. This is the command `LPOS`.
  public static func lpos(
    _ key: some KeyspaceBytes, element: some KeyspaceBytes, rank: Int? = nil, numMatches: Int? = nil, len: Int? = nil
  ) -> Self where Value == [Int] {
    Self(
      .init("LPOS").value(key).value(element).part(rank, after: "RANK").part(numMatches, after: "COUNT").part(
        len, after: "MAXLEN")
    ) { try $0.asIntegers() }
  }
  /// Puts elements at the head of a list. This is the command `LPUSH`.
  public static func lpush(_ key: some KeyspaceBytes, elements: [some KeyspaceBytes]) -> Self where Value == Int {
    Self(.init("LPUSH").value(key).values(elements)) { try $0.asInteger() }
  }
  /// Puts elements at the head of a list, if it exists. This is the command `LPUSHX`.
  public static func lpushx(_ key: some KeyspaceBytes, elements: [some KeyspaceBytes]) -> Self where Value == Int {
    Self(.init("LPUSHX").value(key).values(elements)) { try $0.asInteger() }
  }
  /// Returns a part of a list. This is the command `LRANGE`.
  public static func lrange(_ key: some KeyspaceBytes, start: Int, stop: Int) -> Self where Value == [Bytes] {
    Self(.init("LRANGE").value(key).value(start).value(stop)) { try $0.asBytesArray() }
  }
  /// Removes the elements that equal a value. This is the command `LREM`.
  public static func lrem(_ key: some KeyspaceBytes, count: Int, element: some KeyspaceBytes) -> Self
  where Value == Int { Self(.init("LREM").value(key).value(count).value(element)) { try $0.asInteger() } }
  /// Replaces the element at an index. This is the command `LSET`.
  public static func lset(_ key: some KeyspaceBytes, index: Int, element: some KeyspaceBytes) -> Self
  where Value == Void { Self(.init("LSET").value(key).value(index).value(element)) { _ in } }
  /// Removes all but a part of a list. This is the command `LTRIM`.
  public static func ltrim(_ key: some KeyspaceBytes, start: Int, stop: Int) -> Self where Value == Void {
    Self(.init("LTRIM").value(key).value(start).value(stop)) { _ in }
  }
  /// Takes elements from the tail of a list. This is the command `RPOP`.
  public static func rpop(_ key: some KeyspaceBytes, count: Int? = nil) -> Self where Value == [Bytes] {
    Self(.init("RPOP").value(key).part(count)) { try $0.asElements() }
  }
  /// Moves the last element of a list to the head of another. This is the command `RPOPLPUSH`.
  public static func rpoplpush(source: some KeyspaceBytes, destination: some KeyspaceBytes) -> Self
  where Value == Bytes? { Self(.init("RPOPLPUSH").value(source).value(destination)) { try $0.asOptionalBytes() } }
  /// Puts elements at the tail of a list. This is the command `RPUSH`.
  public static func rpush(_ key: some KeyspaceBytes, elements: [some KeyspaceBytes]) -> Self where Value == Int {
    Self(.init("RPUSH").value(key).values(elements)) { try $0.asInteger() }
  }
  /// Puts elements at the tail of a list, if it exists. This is the command `RPUSHX`.
  public static func rpushx(_ key: some KeyspaceBytes, elements: [some KeyspaceBytes]) -> Self where Value == Int {
    Self(.init("RPUSHX").value(key).values(elements)) { try $0.asInteger() }
  }
}
