// The objects of the heap. Every block begins with a word that holds its size (a multiple of 16), whether it is marked,
// and its kind, so that the heap can be walked from one end to the other.

enum Kind: UInt32 {
  /// Words without structure, and free stretches.
  case raw
  case string, table, closure, boundNative, coroutine, upvalue, prototype
}

struct Header {
  var word: UInt32
  static let mark: UInt32 = 8
  @inline(__always) var size: UInt32 { word & ~15 }
  @inline(__always) var kind: UInt32 { word & 7 }
  @inline(__always) var isMarked: Bool { word & Header.mark != 0 }
}

/// Its bytes follow, and a NUL.
struct StringObject {
  var header: UInt32
  var count: UInt32
  /// Where tables keep it, with the top bit set; 0 until a table is searched for it.
  var tableHash: UInt32
  static let bytesOffset: UInt32 = 12
  static let hasTableHash: UInt32 = 1 << 31
}

/// Laid out like the C implementation's tables, because scripts can see the layout: `pairs` and cjson.encode follow it,
/// and so does `#` of a list with holes. Tables.swift has the rules.
struct Table {
  var header: UInt32
  /// The next object that the collector has to look through.
  var gray: UInt32 = 0
  var metatable: UInt32 = 0
  var flags: UInt32 = 0
  /// The values of 1 … arraySize.
  var array: UInt32 = 0
  var arraySize: UInt32 = 0
  /// Unless `hasHoles`: so many elements of the array are set, and those beyond are nil.
  var arrayCount: UInt32 = 0
  var nodes: UInt32
  var nodeMask: UInt32 = 0
  /// The nodes from here on are taken.
  var lastFree: UInt32 = 0

  static let isReadOnly: UInt32 = 1
  /// The nodes may hold 1, 2, 3 …
  static let hasNumberKeys: UInt32 = 2
  /// Outlives the run, and so may the values stored in it.
  static let isTenured: UInt32 = 4
  static let hasHoles: UInt32 = 8
  /// Reading a key that does not exist raises an error, as with Redis's globals.
  static let isStrict: UInt32 = 16
}

/// A key keeps its node when its value becomes nil, until the table is rebuilt. So `next` can continue from it.
struct Node {
  var key: Value
  var value: Value
  /// The next node of the same chain, as its index + 1.
  var next: UInt32
}

/// The handles of its upvalues follow.
struct Closure {
  var header: UInt32
  var gray: UInt32
  var prototype: UInt32
  var upvalueCount: UInt32
  static let upvaluesOffset: UInt32 = 16
}

/// A native function with its own values, such as the iterator of string.gmatch. The values follow in memory.
struct BoundNative {
  var header: UInt32
  var gray: UInt32
  var native: UInt32
  var valueCount: UInt32
  static let valuesOffset: UInt32 = 16
}

/// A variable that closures share: in a register while its block runs, in `closed` afterwards.
struct Upvalue {
  var header: UInt32
  var gray: UInt32
  var location: UInt32
  /// While it is open: the next one further down the registers.
  var next: UInt32
  /// While its coroutine is suspended, the coroutine, which holds the variable.
  var closed: Value
  static let closedOffset: UInt32 = 16
}

/// The registers and frames of a suspended coroutine are in separate blocks. While it runs, they are above those of the
/// function that has resumed it.
struct Coroutine {
  var header: UInt32
  var gray: UInt32 = 0
  var status: UInt32 = Coroutine.isNew
  /// The coroutine that resumed it; 0 for the main program.
  var resumer: UInt32 = 0
  /// Its function, before it starts.
  var function: Value
  var registers: UInt32 = 0
  var registerCount: UInt32 = 0
  var frames: UInt32 = 0
  var frameCount: UInt32 = 0
  /// How many the blocks hold: they are used again.
  var registerRoom: UInt32 = 0
  var frameRoom: UInt32 = 0
  /// Where it continues. `currentRegister` is the function's first register, relative to the coroutine's.
  var pc: UInt32 = 0
  var currentRegister: UInt32 = 0
  var constants: UInt32 = 0
  var openUpvalues: UInt32 = 0

  static let isNew: UInt32 = 0
  static let isSuspended: UInt32 = 1
  static let isRunning: UInt32 = 2
  static let isDead: UInt32 = 3
}

/// A compiled function. `code`, `constants` … are offsets of raw blocks' contents.
struct Prototype {
  var header: UInt32
  var gray: UInt32 = 0
  var code: UInt32
  var constants: UInt32
  var registerCount: UInt32
  var parameterCount: UInt32
  var isVararg: UInt32
  var children: UInt32
  var upvalues: UInt32
  var upvalueCount: UInt32
  var lines: UInt32
  var codeCount: UInt32
  var childCount: UInt32
  /// The constants of the code, then the names for error messages: of the chunk, of the variables, of the upvalues.
  var constantCount: UInt32
  /// As error messages show it: "user_script".
  var chunkName: UInt32
  /// As `compile` was given it: "@user_script".
  var source: UInt32
  /// `VariableRange`s, so many.
  var variables: UInt32
  var variableCount: UInt32
  /// The table of its globals, if setfenv gave it one.
  var environment: UInt32 = 0
}

/// Which variable a register holds between two instructions.
struct VariableRange {
  var register: UInt32
  var start: UInt32
  var end: UInt32
  /// Its name's constant.
  var name: UInt32
}

/// The caller's state, restored on return. `pc` is 0 if the caller was a native function or a metamethod. The other
/// fields then have the position, if it is known.
struct Frame {
  var pc: UInt32
  var registers: UInt32
  var constants: UInt32
  /// The number of arguments below the registers of a vararg function.
  var varargCount: UInt32

  // In the top bits of `varargCount`:

  /// The function replaced its caller (`return f()`).
  static let isTailCall: UInt32 = 1 << 31
  /// The frame below is that of a native function (Transfers.swift), which is one of these four.
  static let isBoundary: UInt32 = 1 << 30
  static let isProtected: UInt32 = 1 << 29
  static let hasHandler: UInt32 = 1 << 28
  static let isResume: UInt32 = 1 << 27
  static let isWrap: UInt32 = 1 << 26
  static let nativeKinds: UInt32 = isProtected | hasHandler | isResume | isWrap
  static let countMask: UInt32 = isWrap - 1
}

/// Never indexed by a negative constant: Swift before 6.4 drops the store at `p[-1]` if one at `p[0]` follows
/// (swiftlang/swift#77558).
typealias Registers = UnsafeMutablePointer<Value>

extension Cage {
  /// The first register of a function holds the function itself.
  @inline(__always)
  func prototype(_ r: Registers) -> UnsafeMutablePointer<Prototype> {
    at(at(r.pointee.handle, as: Closure.self).pointee.prototype)
  }
  @inline(__always)
  func upvalue(_ r: Registers, _ i: Int) -> UnsafeMutablePointer<Upvalue> {
    at(load(r.pointee.handle &+ Closure.upvaluesOffset &+ UInt32(truncatingIfNeeded: i) &* 4))
  }
  @inline(__always) func table(_ value: Value) -> UnsafeMutablePointer<Table> { at(value.handle) }
  @inline(__always) func string(_ value: Value) -> UnsafeRawBufferPointer {
    let object = at(value.handle, as: StringObject.self)
    return UnsafeRawBufferPointer(bytes(value.handle &+ StringObject.bytesOffset, object.pointee.count))
  }
}
