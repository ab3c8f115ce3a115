// Generated from the command table. To update it, run `swift run tern-generate`.

/// Options of `BITCOUNT`.
public enum BITCOUNT {
  /// One of `BYTE | BIT`.
  public enum Unit: String, KeyspaceRequestWord, Hashable, Sendable {
    /// `BYTE`
    case byte = "BYTE"
    /// `BIT`
    case bit = "BIT"
  }

  /// `end [BYTE | BIT]`
  public struct EndUnitBlock: KeyspaceRequestPart, Hashable, Sendable {
    /// `end`
    public var end: Int
    /// `[BYTE | BIT]`
    public var unit: Unit?
    /// `end [BYTE | BIT]`
    public init(end: Int, unit: Unit? = nil) {
      self.end = end
      self.unit = unit
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest { request.value(end).part(unit) }
  }

  /// `start end [BYTE | BIT]`
  public struct Range: KeyspaceRequestPart, Hashable, Sendable {
    /// `start`
    public var start: Int
    /// `end [BYTE | BIT]`
    public var endUnitBlock: EndUnitBlock
    /// `start end [BYTE | BIT]`
    public init(start: Int, endUnitBlock: EndUnitBlock) {
      self.start = start
      self.endUnitBlock = endUnitBlock
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(start).part(endUnitBlock)
    }
  }
}

/// Options of `BITFIELD`.
public enum BITFIELD {
  /// `encoding offset`
  public struct GetBlock: KeyspaceRequestPart, Hashable, Sendable {
    /// `encoding`
    public var encoding: Bytes
    /// `offset`
    public var offset: Int
    /// `encoding offset`
    public init(encoding: some KeyspaceBytes, offset: Int) {
      self.encoding = Bytes(encoding)
      self.offset = offset
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(encoding).value(offset)
    }
  }

  /// One of `WRAP | SAT | FAIL`.
  public enum OverflowBlock: String, KeyspaceRequestWord, Hashable, Sendable {
    /// `WRAP`
    case wrap = "WRAP"
    /// `SAT`
    case sat = "SAT"
    /// `FAIL`
    case fail = "FAIL"
  }

  /// `encoding offset value`
  public struct SetBlock: KeyspaceRequestPart, Hashable, Sendable {
    /// `encoding`
    public var encoding: Bytes
    /// `offset`
    public var offset: Int
    /// `value`
    public var value: Int
    /// `encoding offset value`
    public init(encoding: some KeyspaceBytes, offset: Int, value: Int) {
      self.encoding = Bytes(encoding)
      self.offset = offset
      self.value = value
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(encoding).value(offset).value(value)
    }
  }

  /// `encoding offset increment`
  public struct IncrbyBlock: KeyspaceRequestPart, Hashable, Sendable {
    /// `encoding`
    public var encoding: Bytes
    /// `offset`
    public var offset: Int
    /// `increment`
    public var increment: Int
    /// `encoding offset increment`
    public init(encoding: some KeyspaceBytes, offset: Int, increment: Int) {
      self.encoding = Bytes(encoding)
      self.offset = offset
      self.increment = increment
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(encoding).value(offset).value(increment)
    }
  }

  /// One of `SET encoding offset value | INCRBY encoding offset increment`.
  public enum WriteOperation: KeyspaceRequestPart, Hashable, Sendable {
    /// `SET encoding offset value`
    case setBlock(SetBlock)
    /// `INCRBY encoding offset increment`
    case incrbyBlock(IncrbyBlock)

    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      switch self {
      case .setBlock(let value): request.part(value, after: "SET")
      case .incrbyBlock(let value): request.part(value, after: "INCRBY")
      }
    }
  }

  /// `[OVERFLOW <WRAP | SAT | FAIL>] <SET encoding offset value | INCRBY encoding offset increment>`
  public struct Write: KeyspaceRequestPart, Hashable, Sendable {
    /// `[OVERFLOW <WRAP | SAT | FAIL>]`
    public var overflowBlock: OverflowBlock?
    /// `<SET encoding offset value | INCRBY encoding offset increment>`
    public var writeOperation: WriteOperation
    /// `[OVERFLOW <WRAP | SAT | FAIL>] <SET encoding offset value | INCRBY encoding offset increment>`
    public init(overflowBlock: OverflowBlock? = nil, writeOperation: WriteOperation) {
      self.overflowBlock = overflowBlock
      self.writeOperation = writeOperation
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.part(overflowBlock, after: "OVERFLOW").part(writeOperation)
    }
  }

  /// One of `GET encoding offset | [OVERFLOW <WRAP | SAT | FAIL>] <SET encoding offset value | INCRBY encoding offset
  /// increment>`.
  public enum Operation: KeyspaceRequestPart, Hashable, Sendable {
    /// `GET encoding offset`
    case getBlock(GetBlock)
    /// `[OVERFLOW <WRAP | SAT | FAIL>] <SET encoding offset value | INCRBY encoding offset increment>`
    case write(Write)

    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      switch self {
      case .getBlock(let value): request.part(value, after: "GET")
      case .write(let value): request.part(value)
      }
    }
  }
}

/// Options of `BITFIELD_RO`.
public enum BITFIELDRO {
  /// `encoding offset`
  public struct GetBlock: KeyspaceRequestPart, Hashable, Sendable {
    /// `encoding`
    public var encoding: Bytes
    /// `offset`
    public var offset: Int
    /// `encoding offset`
    public init(encoding: some KeyspaceBytes, offset: Int) {
      self.encoding = Bytes(encoding)
      self.offset = offset
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(encoding).value(offset)
    }
  }
}

/// Options of `BITOP`.
public enum BITOP {
  /// One of `AND | OR | XOR | NOT`.
  public enum Operation: String, KeyspaceRequestWord, Hashable, Sendable {
    /// `AND`
    case and = "AND"
    /// `OR`
    case or = "OR"
    /// `XOR`
    case xor = "XOR"
    /// `NOT`
    case not = "NOT"
  }
}

/// Options of `BITPOS`.
public enum BITPOS {
  /// One of `BYTE | BIT`.
  public enum Unit: String, KeyspaceRequestWord, Hashable, Sendable {
    /// `BYTE`
    case byte = "BYTE"
    /// `BIT`
    case bit = "BIT"
  }

  /// `end [BYTE | BIT]`
  public struct EndUnitBlock: KeyspaceRequestPart, Hashable, Sendable {
    /// `end`
    public var end: Int
    /// `[BYTE | BIT]`
    public var unit: Unit?
    /// `end [BYTE | BIT]`
    public init(end: Int, unit: Unit? = nil) {
      self.end = end
      self.unit = unit
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest { request.value(end).part(unit) }
  }

  /// `start [end [BYTE | BIT]]`
  public struct Range: KeyspaceRequestPart, Hashable, Sendable {
    /// `start`
    public var start: Int
    /// `[end [BYTE | BIT]]`
    public var endUnitBlock: EndUnitBlock?
    /// `start [end [BYTE | BIT]]`
    public init(start: Int, endUnitBlock: EndUnitBlock? = nil) {
      self.start = start
      self.endUnitBlock = endUnitBlock
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(start).part(endUnitBlock)
    }
  }
}

extension KeyspaceReading where Self: ~Copyable {
  /// Counts the bits that are set in a string, or in a part of it.
  ///
  /// `BITCOUNT`, since Redis 2.6.0. Complexity: O(N) in the bytes looked at.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func bitcount(_ key: some KeyspaceBytes, range: BITCOUNT.Range? = nil) throws(TernError) -> Int {
    try run(.bitcount(key, range: range))
  }

  /// Reads integers of any width inside a string.
  ///
  /// `BITFIELD_RO`, since Redis 6.0.0. Complexity: O(1) an operation.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func bitfieldRo(_ key: some KeyspaceBytes, getBlocks: [BITFIELDRO.GetBlock] = []) throws(TernError) -> [Int] {
    try run(.bitfieldRo(key, getBlocks: getBlocks))
  }

  /// Finds the first bit that is set, or clear.
  ///
  /// `BITPOS`, since Redis 2.8.7. Complexity: O(N) in the bytes looked at.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func bitpos(_ key: some KeyspaceBytes, bit: Int, range: BITPOS.Range? = nil) throws(TernError) -> Int {
    try run(.bitpos(key, bit: bit, range: range))
  }

  /// Returns one bit of a string.
  ///
  /// `GETBIT`, since Redis 2.2.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func getbit(_ key: some KeyspaceBytes, offset: Int) throws(TernError) -> Int {
    try run(.getbit(key, offset: offset))
  }
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Reads and writes integers of any width inside a string.
  ///
  /// `BITFIELD`, since Redis 3.2.0. Complexity: O(1) an operation.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func bitfield(_ key: some KeyspaceBytes, operations: [BITFIELD.Operation] = [])
    throws(TernError) -> [Int?]
  {
    try run(.bitfield(key, operations: operations))
  }

  /// Joins strings bit by bit and keeps the result.
  ///
  /// `BITOP`, since Redis 2.6.0. Complexity: O(N) in the bytes of the longest string.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @_disfavoredOverload @discardableResult public func bitop(
    operation: BITOP.Operation, destkey: some KeyspaceBytes, keys: [some KeyspaceBytes]
  ) throws(TernError) -> Int { try run(.bitop(operation: operation, destkey: destkey, keys: keys)) }

  /// Sets or clears one bit of a string, and returns what it was.
  ///
  /// `SETBIT`, since Redis 2.2.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func setbit(_ key: some KeyspaceBytes, offset: Int, value: Int) throws(TernError) -> Int {
    try run(.setbit(key, offset: offset, value: value))
  }
}

extension Leader {
  /// Counts the bits that are set in a string, or in a part of it. `BITCOUNT`.
  public func bitcount(_ key: some KeyspaceBytes, range: BITCOUNT.Range? = nil) async throws -> Int {
    try await run(.bitcount(key, range: range))
  }
  /// Reads and writes integers of any width inside a string. `BITFIELD`.
  @discardableResult public func bitfield(_ key: some KeyspaceBytes, operations: [BITFIELD.Operation] = []) async throws
    -> [Int?]
  {
    try await run(.bitfield(key, operations: operations))
  }
  /// Reads integers of any width inside a string. `BITFIELD_RO`.
  public func bitfieldRo(_ key: some KeyspaceBytes, getBlocks: [BITFIELDRO.GetBlock] = []) async throws -> [Int] {
    try await run(.bitfieldRo(key, getBlocks: getBlocks))
  }
  /// Joins strings bit by bit and keeps the result. `BITOP`.
  @_disfavoredOverload @discardableResult public func bitop(
    operation: BITOP.Operation, destkey: some KeyspaceBytes, keys: [some KeyspaceBytes]
  ) async throws -> Int { try await run(.bitop(operation: operation, destkey: destkey, keys: keys)) }
  /// Finds the first bit that is set, or clear. `BITPOS`.
  public func bitpos(_ key: some KeyspaceBytes, bit: Int, range: BITPOS.Range? = nil) async throws -> Int {
    try await run(.bitpos(key, bit: bit, range: range))
  }
  /// Returns one bit of a string. `GETBIT`.
  public func getbit(_ key: some KeyspaceBytes, offset: Int) async throws -> Int {
    try await run(.getbit(key, offset: offset))
  }
  /// Sets or clears one bit of a string, and returns what it was. `SETBIT`.
  @discardableResult public func setbit(_ key: some KeyspaceBytes, offset: Int, value: Int) async throws -> Int {
    try await run(.setbit(key, offset: offset, value: value))
  }
}

extension KeyspaceCommand {
  /// Counts the bits that are set in a string, or in a part of it. `BITCOUNT`.
  @_disfavoredOverload public static func bitcount(_ key: some KeyspaceBytes, range: BITCOUNT.Range? = nil) -> Self
  where Value == Int {
    Self(.init("BITCOUNT").value(key).part(range)) { try $0.asInteger() }
  }
  /// Reads and writes integers of any width inside a string. `BITFIELD`.
  @_disfavoredOverload public static func bitfield(_ key: some KeyspaceBytes, operations: [BITFIELD.Operation] = [])
    -> Self
  where Value == [Int?] { Self(.init("BITFIELD").value(key).parts(operations)) { try $0.asOptionalIntegerArray() } }
  /// Reads integers of any width inside a string. `BITFIELD_RO`.
  @_disfavoredOverload public static func bitfieldRo(_ key: some KeyspaceBytes, getBlocks: [BITFIELDRO.GetBlock] = [])
    -> Self
  where Value == [Int] {
    Self(.init("BITFIELD_RO").value(key).parts(getBlocks, eachAfter: "GET")) { try $0.asIntegerArray() }
  }
  /// Joins strings bit by bit and keeps the result. `BITOP`.
  @_disfavoredOverload public static func bitop(
    operation: BITOP.Operation, destkey: some KeyspaceBytes, keys: [some KeyspaceBytes]
  ) -> Self
  where Value == Int { Self(.init("BITOP").part(operation).value(destkey).values(keys)) { try $0.asInteger() } }
  /// Finds the first bit that is set, or clear. `BITPOS`.
  @_disfavoredOverload public static func bitpos(_ key: some KeyspaceBytes, bit: Int, range: BITPOS.Range? = nil)
    -> Self
  where Value == Int { Self(.init("BITPOS").value(key).value(bit).part(range)) { try $0.asInteger() } }
  /// Returns one bit of a string. `GETBIT`.
  @_disfavoredOverload public static func getbit(_ key: some KeyspaceBytes, offset: Int) -> Self where Value == Int {
    Self(.init("GETBIT").value(key).value(offset)) { try $0.asInteger() }
  }
  /// Sets or clears one bit of a string, and returns what it was. `SETBIT`.
  @_disfavoredOverload public static func setbit(_ key: some KeyspaceBytes, offset: Int, value: Int) -> Self
  where Value == Int {
    Self(.init("SETBIT").value(key).value(offset).value(value)) { try $0.asInteger() }
  }
}
