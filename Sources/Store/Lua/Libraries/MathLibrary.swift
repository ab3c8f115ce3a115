internal import CTern

/// The `math` library, and `os.clock`.
enum MathLibrary {
  static func call(_ function: Native, _ a: LuaArguments, _ lua: inout LuaInterpreter) throws(LuaError) -> Int {
    if function == .osClock { return a.give(.number(lua.settings.clock?() ?? 0)) }
    if function == .mathRandom { return a.give(try random(a, &lua)) }
    // The second argument first: C's compiler evaluates them in this order, and of two that are wrong, the first one
    // found is named.
    if [.mathFmod, .mathLdexp, .mathPow, .mathAtan2].contains(function) { _ = try lua.number(a, 1) }
    let x = try lua.number(a, 0)
    switch function {
    case .mathFloor: return a.give(Value(x.rounded(.down)))
    case .mathCeil: return a.give(Value(x.rounded(.up)))
    case .mathSqrt: return a.give(Value(x.squareRoot()))
    case .mathAbs: return a.give(Value(abs(x)))
    case .mathFmod: return a.give(.number(tern_fmod(x, try lua.number(a, 1))))
    case .mathMax, .mathMin:
      var best = x
      for i in 1..<max(1, a.count) {
        let value = try lua.number(a, i)
        if function == .mathMax ? value > best : value < best { best = value }
      }
      return a.give(Value(best))
    case .mathModf:
      let whole = x.rounded(.towardZero)
      return a.give(Value(whole), Value(Double(signOf: x, magnitudeOf: x.isInfinite ? 0 : x - whole)))
    case .mathFrexp:
      var exponent: Int32 = 0
      let fraction = tern_frexp(x, &exponent)
      return a.give(Value(fraction), Value(Double(exponent)))
    case .mathLdexp: return a.give(.number(tern_ldexp(x, Int32(clamping: try lua.int(a, 1)))))
    case .mathPow: return a.give(.number(tern_pow(x, try lua.number(a, 1))))
    case .mathAtan2: return a.give(.number(tern_atan2(x, try lua.number(a, 1))))
    case .mathRad: return a.give(Value(x * (Double.pi / 180)))
    case .mathDeg: return a.give(Value(x / (Double.pi / 180)))
    case .mathRandomseed:
      lua.random.seed(Int32(truncatingIfNeeded: try lua.int(a, 0)))
      return 0
    default: return a.give(.number(transcendental(function, x)))
    }
  }

  private static func transcendental(_ function: Native, _ x: Double) -> Double {
    switch function {
    case .mathSin: tern_sin(x)
    case .mathCos: tern_cos(x)
    case .mathTan: tern_tan(x)
    case .mathAsin: tern_asin(x)
    case .mathAcos: tern_acos(x)
    case .mathAtan: tern_atan(x)
    case .mathSinh: tern_sinh(x)
    case .mathCosh: tern_cosh(x)
    case .mathTanh: tern_tanh(x)
    case .mathExp: tern_exp(x)
    case .mathLog: tern_log(x)
    default: tern_log10(x)
    }
  }

  /// math.random: in [0, 1), or a whole number from 1 or the first argument up to the last one.
  private static func random(_ a: LuaArguments, _ lua: inout LuaInterpreter) throws(LuaError) -> Value {
    let max = Double(Int32.max)
    let unit = Double(lua.random.next() % UInt32(Int32.max)) / max
    switch a.count {
    case 0: return Value(unit)
    case 1, 2:
      let low = a.count == 1 ? 1 : Double(try lua.int(a, 0))
      let high = Double(try lua.int(a, a.count - 1))
      guard low <= high else { throw lua.badArgument(a.count - 1, "interval is empty") }
      return Value((unit * (high - low + 1)).rounded(.down) + low)
    default: throw lua.fail("wrong number of arguments")
    }
  }
}
