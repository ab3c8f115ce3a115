/// The operation of one word of a compiled function.
///
/// ```
///  31      24 23      16 15       8 7        0
/// |    c     |    b     |    a     | opcode   |
/// |         bx          |    a     | opcode   |
/// |          jump (signed)         | opcode   |
/// ```
///
/// R: register, K: constant, U: upvalue. There are exactly 64, and 6 bits are decoded: any word is some instruction.
enum Opcode: UInt8 {
  case move  // R[a] = R[b]
  case loadConstant  // R[a] = K[bx]
  case loadInteger  // R[a] = bx, signed
  case loadNil  // R[a ... b] = nil
  case loadBool  // R[a] = b; skip the next one if c
  case getUpvalue, setUpvalue  // R[a] = U[b]; U[b] = R[a]
  case getGlobal, setGlobal  // R[a] = globals[K[bx]]; the other way
  case getTable, getField, getIndex  // R[a] = R[b][R[c]], R[b][K[c]], R[b][c]
  case setTable, setField, setIndex  // R[a][R[b]] = R[c], R[a][K[b]] …, R[a][b] …
  case getMethod  // R[a + 1] = R[b]; R[a] = R[b][K[c]]
  case newTable  // R[a] = {}, with room for b elements and c keys, both as `RoundedSize`s
  case setList  // R[a][50 (c - 1) + i] = R[a + i], i in 1 ... b, up to `top` if b is 0; c is in the next word if 0
  case add, subtract, multiply, divide, modulo, power  // R[a] = R[b] + R[c]
  case addK, subtractK, multiplyK, divideK, moduloK, powerK  // R[a] = R[b] + K[c]
  case negate, not, length  // R[a] = -R[b]
  case concat  // R[a] = R[b] .. … .. R[c]
  case jump  // forward
  case loop  // backward, counted
  // The next word is a jump: taken if the comparison is c, else skipped.
  case equal, less, lessEqual  // R[a] == R[b]
  case equalK, lessK, lessEqualK, greaterK, greaterEqualK  // R[a] == K[b]; all but the first only with numbers
  case test  // R[a]
  case testSet  // R[b]; and R[a] = R[b] if the jump is taken
  case call  // R[a] … = R[a](R[a + 1] …): b - 1 arguments, or up to `top`; c - 1 results, or up to `top`
  case tailCall  // return R[a](…); c: as for `return`
  case `return`  // R[a] …: b - 1 of them, or up to `top`; c & 1: closures share registers; c & 2: a vararg function
  case return0, return1  // nothing; R[a]
  case forPrepare  // R[a ... a + 2]: start, limit, step; R[a + 3] is the variable. Jumps by bx if there is no round.
  case forLoop  // the next round, or go on; backward by bx
  case forEach  // R[a + 4] … = R[a](R[a + 1], R[a + 2]), c - 1 results; R[a + 3] is where `next` stands
  case forEachTest  // R[a + 2] = R[a + 4] and the `loop` after it, unless nil
  case close  // closures' variables from R[a] on get storage of their own
  case closure  // R[a] = a closure of child bx
  case vararg  // R[a] … = ...: b - 1 of them, or all
  case getEnvironment, setEnvironment  // as getGlobal and setGlobal, after setfenv; never made by the compiler
  case illegal2, illegal3, illegal4, illegal5
}

struct Instruction {
  var word: UInt32

  @inline(__always) init(word: UInt32) { self.word = word }
  init(_ opcode: Opcode, _ a: Int = 0, _ b: Int = 0, _ c: Int = 0) {
    word = UInt32(opcode.rawValue) | UInt32(a & 255) << 8 | UInt32(b & 255) << 16 | UInt32(c & 255) << 24
  }
  init(_ opcode: Opcode, _ a: Int, wide: Int) {
    word = UInt32(opcode.rawValue) | UInt32(a & 255) << 8 | UInt32(wide & 0xFFFF) << 16
  }
  init(_ opcode: Opcode, jump: Int) { word = UInt32(opcode.rawValue) | UInt32(truncatingIfNeeded: jump) << 8 }

  // unsafe: all 64 exist
  @inline(__always) var opcode: Opcode { unsafeBitCast(UInt8(truncatingIfNeeded: word & 63), to: Opcode.self) }
  @inline(__always) var a: Int { Int(word &>> 8 & 255) }
  @inline(__always) var b: Int { Int(word &>> 16 & 255) }
  @inline(__always) var c: Int { Int(word &>> 24) }
  @inline(__always) var bx: Int { Int(word &>> 16) }
  @inline(__always) var signedBx: Int { Int(Int32(bitPattern: word) &>> 16) }
  @inline(__always) var jump: Int32 { Int32(bitPattern: word) &>> 8 }
  var unsignedJump: Int { Int(word >> 8) }
}

/// The size of a table as the C implementation's instructions encode it: 3 significant bits and an exponent. Larger
/// sizes are rounded up, which affects `#` of lists with gaps.
enum RoundedSize {
  static func encode(_ size: Int) -> Int {
    var rest = size
    var exponent = 0
    while rest >= 16 {
      rest = (rest + 1) >> 1
      exponent += 1
    }
    return rest < 8 ? rest : min(255, (exponent + 1) << 3 | (rest - 8))
  }

  static func decode(_ code: Int) -> UInt32 {
    let exponent = code >> 3
    return exponent == 0 ? UInt32(code) : UInt32((code & 7) + 8) << UInt32(min(exponent - 1, 22))
  }
}
