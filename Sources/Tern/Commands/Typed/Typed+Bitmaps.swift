// Generated from the command table. To update it, run `swift run tern-generate`.

/// The types of the options that the command `BITCOUNT` takes.
public enum BITCOUNT {
  /// A choice between these options of `BITCOUNT`: `BYTE | BIT`.
  public struct Unit: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Measures the range in bytes. This is `BYTE` in the syntax of `BITCOUNT`.
    public static let byte = Self(word: "BYTE")
    /// Measures the range in bits. This is `BIT` in the syntax of `BITCOUNT`.
    public static let bit = Self(word: "BIT")
  }

  /// Arguments that `BITCOUNT` takes together: `end [BYTE | BIT]`.
  public struct EndUnitBlock: KeyspaceRequestPart, Hashable, Sendable {
    /// The offset at which the range ends, inclusive. A negative offset counts from the end. This is `end` in the
    /// syntax of `BITCOUNT`.
    public var end: Int
    /// The unit of the range's offsets, or nil for bytes. This is `[BYTE | BIT]` in the syntax of `BITCOUNT`.
    public var unit: Unit?
    /// Creates the arguments `end [BYTE | BIT]` of `BITCOUNT`.
    public init(end: Int, unit: Unit? = nil) {
      self.end = end
      self.unit = unit
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest { request.value(end).part(unit) }
  }

  /// Arguments that `BITCOUNT` takes together: `start end [BYTE | BIT]`.
  public struct Range: KeyspaceRequestPart, Hashable, Sendable {
    /// The offset at which the range starts. A negative offset counts from the end. This is `start` in the syntax of
    /// `BITCOUNT`.
    public var start: Int
    /// The end of the range, and the unit of its offsets. This is `end [BYTE | BIT]` in the syntax of `BITCOUNT`.
    public var endUnitBlock: EndUnitBlock
    /// Creates the arguments `start end [BYTE | BIT]` of `BITCOUNT`.
    public init(start: Int, endUnitBlock: EndUnitBlock) {
      self.start = start
      self.endUnitBlock = endUnitBlock
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(start).part(endUnitBlock)
    }
  }
}

/// The types of the options that the command `BITFIELD` takes.
public enum BITFIELD {
  /// Arguments that `BITFIELD` takes together: `encoding offset`.
  public struct GetBlock: KeyspaceRequestPart, Hashable, Sendable {
    /// The integer's type and width in bits, such as `i8` for signed or `u16` for unsigned. This is `encoding` in the
    /// syntax of `BITFIELD`.
    public var encoding: Bytes
    /// The position of the integer in the string, in bits. This is `offset` in the syntax of `BITFIELD`.
    public var offset: Int
    /// Creates the arguments `encoding offset` of `BITFIELD`.
    public init(encoding: some KeyspaceBytes, offset: Int) {
      self.encoding = Bytes(encoding)
      self.offset = offset
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(encoding).value(offset)
    }
  }

  /// A choice between these options of `BITFIELD`: `WRAP | SAT | FAIL`.
  public struct OverflowBlock: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Wraps around on overflow. This is `WRAP` in the syntax of `BITFIELD`.
    public static let wrap = Self(word: "WRAP")
    /// Stops at the smallest or the largest value on overflow. This is `SAT` in the syntax of `BITFIELD`.
    public static let sat = Self(word: "SAT")
    /// Skips a write that would overflow, and returns nil for it. This is `FAIL` in the syntax of `BITFIELD`.
    public static let fail = Self(word: "FAIL")
  }

  /// Arguments that `BITFIELD` takes together: `encoding offset value`.
  public struct SetBlock: KeyspaceRequestPart, Hashable, Sendable {
    /// The integer's type and width in bits, such as `i8` for signed or `u16` for unsigned. This is `encoding` in the
    /// syntax of `BITFIELD`.
    public var encoding: Bytes
    /// The position of the integer in the string, in bits. This is `offset` in the syntax of `BITFIELD`.
    public var offset: Int
    /// The value to store. This is `value` in the syntax of `BITFIELD`.
    public var value: Int
    /// Creates the arguments `encoding offset value` of `BITFIELD`.
    public init(encoding: some KeyspaceBytes, offset: Int, value: Int) {
      self.encoding = Bytes(encoding)
      self.offset = offset
      self.value = value
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(encoding).value(offset).value(value)
    }
  }

  /// Arguments that `BITFIELD` takes together: `encoding offset increment`.
  public struct IncrbyBlock: KeyspaceRequestPart, Hashable, Sendable {
    /// The integer's type and width in bits, such as `i8` for signed or `u16` for unsigned. This is `encoding` in the
    /// syntax of `BITFIELD`.
    public var encoding: Bytes
    /// The position of the integer in the string, in bits. This is `offset` in the syntax of `BITFIELD`.
    public var offset: Int
    /// The amount to add, which may be negative. This is `increment` in the syntax of `BITFIELD`.
    public var increment: Int
    /// Creates the arguments `encoding offset increment` of `BITFIELD`.
    public init(encoding: some KeyspaceBytes, offset: Int, increment: Int) {
      self.encoding = Bytes(encoding)
      self.offset = offset
      self.increment = increment
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(encoding).value(offset).value(increment)
    }
  }

  /// A choice between these options of `BITFIELD`: `SET encoding offset value | INCRBY encoding offset increment`.
  public struct WriteOperation: KeyspaceRequestPart, Hashable, Sendable {
    private enum Choice: Hashable {
      case setBlock(SetBlock)
      case incrbyBlock(IncrbyBlock)
    }
    private let choice: Choice
    /// Writes an integer, and returns its old value. This is `SET encoding offset value` in the syntax of `BITFIELD`.
    public static func setBlock(_ value: SetBlock) -> Self { Self(choice: .setBlock(value)) }
    /// Adds to an integer, and returns its new value. This is `INCRBY encoding offset increment` in the syntax of
    /// `BITFIELD`.
    public static func incrbyBlock(_ value: IncrbyBlock) -> Self { Self(choice: .incrbyBlock(value)) }

    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      switch choice {
      case .setBlock(let value): request.part(value, after: "SET")
      case .incrbyBlock(let value): request.part(value, after: "INCRBY")
      }
    }
  }

  /// Arguments that `BITFIELD` takes together: `[OVERFLOW <WRAP | SAT | FAIL>] <SET encoding offset value | INCRBY
  /// encoding offset increment>`.
  public struct Write: KeyspaceRequestPart, Hashable, Sendable {
    /// How this write and later writes handle an overflow. This is `[OVERFLOW <WRAP | SAT | FAIL>]` in the syntax of
    /// `BITFIELD`.
    public var overflowBlock: OverflowBlock?
    /// The write to perform. This is `<SET encoding offset value | INCRBY encoding offset increment>` in the syntax of
    /// `BITFIELD`.
    public var writeOperation: WriteOperation
    /// Creates the arguments `[OVERFLOW <WRAP | SAT | FAIL>] <SET encoding offset value | INCRBY encoding offset
    /// increment>` of `BITFIELD`.
    public init(overflowBlock: OverflowBlock? = nil, writeOperation: WriteOperation) {
      self.overflowBlock = overflowBlock
      self.writeOperation = writeOperation
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.part(overflowBlock, after: "OVERFLOW").part(writeOperation)
    }
  }

  /// A choice between these options of `BITFIELD`: `GET encoding offset | [OVERFLOW <WRAP | SAT | FAIL>] <SET encoding
  /// offset value | INCRBY encoding offset increment>`.
  public struct Operation: KeyspaceRequestPart, Hashable, Sendable {
    private enum Choice: Hashable {
      case getBlock(GetBlock)
      case write(Write)
    }
    private let choice: Choice
    /// Reads an integer. This is `GET encoding offset` in the syntax of `BITFIELD`.
    public static func getBlock(_ value: GetBlock) -> Self { Self(choice: .getBlock(value)) }
    /// Writes an integer, or adds to it. This is `[OVERFLOW <WRAP | SAT | FAIL>] <SET encoding offset value | INCRBY
    /// encoding offset increment>` in the syntax of `BITFIELD`.
    public static func write(_ value: Write) -> Self { Self(choice: .write(value)) }

    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      switch choice {
      case .getBlock(let value): request.part(value, after: "GET")
      case .write(let value): request.part(value)
      }
    }
  }
}

/// The types of the options that the command `BITFIELD_RO` takes.
public enum BITFIELDRO {
  /// Arguments that `BITFIELD_RO` takes together: `encoding offset`.
  public struct GetBlock: KeyspaceRequestPart, Hashable, Sendable {
    /// The integer's type and width in bits, such as `i8` for signed or `u16` for unsigned. This is `encoding` in the
    /// syntax of `BITFIELD_RO`.
    public var encoding: Bytes
    /// The position of the integer in the string, in bits. This is `offset` in the syntax of `BITFIELD_RO`.
    public var offset: Int
    /// Creates the arguments `encoding offset` of `BITFIELD_RO`.
    public init(encoding: some KeyspaceBytes, offset: Int) {
      self.encoding = Bytes(encoding)
      self.offset = offset
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(encoding).value(offset)
    }
  }
}

/// The types of the options that the command `BITOP` takes.
public enum BITOP {
  /// A choice between these options of `BITOP`: `AND | OR | XOR | NOT | DIFF | DIFF1 | ANDOR | ONE`.
  public struct Operation: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Sets the bits that are set in all sources. This is `AND` in the syntax of `BITOP`.
    public static let and = Self(word: "AND")
    /// Sets the bits that are set in any source. This is `OR` in the syntax of `BITOP`.
    public static let or = Self(word: "OR")
    /// Sets the bits that are set in an odd number of sources. This is `XOR` in the syntax of `BITOP`.
    public static let xor = Self(word: "XOR")
    /// Inverts the bits of a single source. This is `NOT` in the syntax of `BITOP`.
    public static let not = Self(word: "NOT")
    /// Sets the bits that are set in the first source, and in no other. This is `DIFF` in the syntax of `BITOP`.
    public static let diff = Self(word: "DIFF")
    /// Sets the bits that are set in another source, but not in the first. This is `DIFF1` in the syntax of `BITOP`.
    public static let diff1 = Self(word: "DIFF1")
    /// Sets the bits that are set in the first source, and in at least one other. This is `ANDOR` in the syntax of
    /// `BITOP`.
    public static let andor = Self(word: "ANDOR")
    /// Sets the bits that are set in exactly one source. This is `ONE` in the syntax of `BITOP`.
    public static let one = Self(word: "ONE")
  }
}

/// The types of the options that the command `BITPOS` takes.
public enum BITPOS {
  /// A choice between these options of `BITPOS`: `BYTE | BIT`.
  public struct Unit: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Measures the range in bytes. This is `BYTE` in the syntax of `BITPOS`.
    public static let byte = Self(word: "BYTE")
    /// Measures the range in bits. This is `BIT` in the syntax of `BITPOS`.
    public static let bit = Self(word: "BIT")
  }

  /// Arguments that `BITPOS` takes together: `end [BYTE | BIT]`.
  public struct EndUnitBlock: KeyspaceRequestPart, Hashable, Sendable {
    /// The offset at which the range ends, inclusive. A negative offset counts from the end. This is `end` in the
    /// syntax of `BITPOS`.
    public var end: Int
    /// The unit of the range's offsets, or nil for bytes. This is `[BYTE | BIT]` in the syntax of `BITPOS`.
    public var unit: Unit?
    /// Creates the arguments `end [BYTE | BIT]` of `BITPOS`.
    public init(end: Int, unit: Unit? = nil) {
      self.end = end
      self.unit = unit
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest { request.value(end).part(unit) }
  }

  /// Arguments that `BITPOS` takes together: `start [end [BYTE | BIT]]`.
  public struct Range: KeyspaceRequestPart, Hashable, Sendable {
    /// The offset at which the range starts. A negative offset counts from the end. This is `start` in the syntax of
    /// `BITPOS`.
    public var start: Int
    /// The end of the range and the unit of its offsets, or nil for the end of the string. This is `[end [BYTE | BIT]]`
    /// in the syntax of `BITPOS`.
    public var endUnitBlock: EndUnitBlock?
    /// Creates the arguments `start [end [BYTE | BIT]]` of `BITPOS`.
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
  /// This is the command `BITCOUNT`, available since Redis 2.6.0. Complexity: O(N) in the bytes looked at.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func bitcount(_ key: some KeyspaceBytes, range: BITCOUNT.Range? = nil) throws(TernError) -> Int {
    try run(.bitcount(key, range: range))
  }

  /// Reads integers of any width inside a string.
  ///
  /// This is the command `BITFIELD_RO`, available since Redis 6.0.0. Complexity: O(1) an operation.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func bitfieldRo(_ key: some KeyspaceBytes, getBlocks: [BITFIELDRO.GetBlock] = []) throws(TernError) -> [Int] {
    try run(.bitfieldRo(key, getBlocks: getBlocks))
  }

  /// Finds the first bit that is set, or clear.
  ///
  /// This is the command `BITPOS`, available since Redis 2.8.7. Complexity: O(N) in the bytes looked at.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func bitpos(_ key: some KeyspaceBytes, bit: Int, range: BITPOS.Range? = nil) throws(TernError) -> Int {
    try run(.bitpos(key, bit: bit, range: range))
  }

  /// Returns one bit of a string.
  ///
  /// This is the command `GETBIT`, available since Redis 2.2.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func getbit(_ key: some KeyspaceBytes, offset: Int) throws(TernError) -> Int {
    try run(.getbit(key, offset: offset))
  }
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Reads and writes integers of any width inside a string.
  ///
  /// This is the command `BITFIELD`, available since Redis 3.2.0. Complexity: O(1) an operation.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func bitfield(_ key: some KeyspaceBytes, operations: [BITFIELD.Operation] = [])
    throws(TernError) -> [Int?]
  { try run(.bitfield(key, operations: operations)) }

  /// Joins strings bit by bit and keeps the result.
  ///
  /// This is the command `BITOP`, available since Redis 2.6.0. Complexity: O(N) in the bytes of the longest string.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func bitop(
    operation: BITOP.Operation, destkey: some KeyspaceBytes, keys: [some KeyspaceBytes]
  ) throws(TernError) -> Int { try run(.bitop(operation: operation, destkey: destkey, keys: keys)) }

  /// Sets or clears one bit of a string, and returns what it was.
  ///
  /// This is the command `SETBIT`, available since Redis 2.2.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func setbit(_ key: some KeyspaceBytes, offset: Int, value: Int) throws(TernError) -> Int {
    try run(.setbit(key, offset: offset, value: value))
  }
}

extension KeyspaceCommand {
  /// Counts the bits that are set in a string, or in a part of it. This is the command `BITCOUNT`.
  public static func bitcount(_ key: some KeyspaceBytes, range: BITCOUNT.Range? = nil) -> Self where Value == Int {
    Self(.init("BITCOUNT").value(key).part(range)) { try $0.asInteger() }
  }
  /// Reads and writes integers of any width inside a string. This is the command `BITFIELD`.
  public static func bitfield(_ key: some KeyspaceBytes, operations: [BITFIELD.Operation] = []) -> Self
  where Value == [Int?] { Self(.init("BITFIELD").value(key).parts(operations)) { try $0.asOptionalIntegerArray() } }
  /// Reads integers of any width inside a string. This is the command `BITFIELD_RO`.
  public static func bitfieldRo(_ key: some KeyspaceBytes, getBlocks: [BITFIELDRO.GetBlock] = []) -> Self
  where Value == [Int] {
    Self(.init("BITFIELD_RO").value(key).parts(getBlocks, eachAfter: "GET")) { try $0.asIntegerArray() }
  }
  /// Joins strings bit by bit and keeps the result. This is the command `BITOP`.
  public static func bitop(operation: BITOP.Operation, destkey: some KeyspaceBytes, keys: [some KeyspaceBytes]) -> Self
  where Value == Int { Self(.init("BITOP").part(operation).value(destkey).values(keys)) { try $0.asInteger() } }
  /// Finds the first bit that is set, or clear. This is the command `BITPOS`.
  public static func bitpos(_ key: some KeyspaceBytes, bit: Int, range: BITPOS.Range? = nil) -> Self
  where Value == Int { Self(.init("BITPOS").value(key).value(bit).part(range)) { try $0.asInteger() } }
  /// Returns one bit of a string. This is the command `GETBIT`.
  public static func getbit(_ key: some KeyspaceBytes, offset: Int) -> Self where Value == Int {
    Self(.init("GETBIT").value(key).value(offset)) { try $0.asInteger() }
  }
  /// Sets or clears one bit of a string, and returns what it was. This is the command `SETBIT`.
  public static func setbit(_ key: some KeyspaceBytes, offset: Int, value: Int) -> Self where Value == Int {
    Self(.init("SETBIT").value(key).value(offset).value(value)) { try $0.asInteger() }
  }
}
