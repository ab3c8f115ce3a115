/// A format's options, one after the other, and where in the structure they lie.
private struct StructFormat {
  struct Option {
    var kind: UInt8
    var size: Int
    /// Bytes in front that align it.
    var padding: Int
  }

  private let text: UnsafeRawBufferPointer
  private var at = 0
  private(set) var isBigEndian = false
  private var alignment = 1

  init(_ text: UnsafeRawBufferPointer) { self.text = text }

  /// The next option at `position`; nil at the end. Applies options that only change the format on the way.
  mutating func next(_ lua: inout LuaInterpreter, at position: Int) throws(LuaError) -> Option? {
    while at < text.count, text[at] != 0 {
      let kind = text[at]
      at += 1
      switch kind {
      case UInt8(ascii: " "): continue
      case UInt8(ascii: ">"): isBigEndian = true
      case UInt8(ascii: "<"): isBigEndian = false
      case UInt8(ascii: "!"):
        let value = try number(&lua) ?? 8
        guard value > 0, value & (value - 1) == 0 else { throw lua.fail("alignment \(value) is not a power of 2") }
        alignment = value
      default:
        guard let size = try size(of: kind, &lua) else {
          throw lua.badArgument(0, "invalid format option '\(String(decoding: [kind], as: UTF8.self))'")
        }
        return Option(kind: kind, size: size, padding: padding(kind, size, position))
      }
    }
    return nil
  }

  private mutating func size(of kind: UInt8, _ lua: inout LuaInterpreter) throws(LuaError) -> Int? {
    switch kind {
    case UInt8(ascii: "b"), UInt8(ascii: "B"), UInt8(ascii: "x"): return 1
    case UInt8(ascii: "h"), UInt8(ascii: "H"): return 2
    case UInt8(ascii: "l"), UInt8(ascii: "L"), UInt8(ascii: "T"), UInt8(ascii: "d"): return 8
    case UInt8(ascii: "f"): return 4
    case UInt8(ascii: "s"): return 0
    case UInt8(ascii: "c"): return try number(&lua) ?? 1
    case UInt8(ascii: "i"), UInt8(ascii: "I"):
      let size = try number(&lua) ?? 4
      guard size <= 32 else { throw lua.fail("integral size \(size) is larger than limit of 32") }
      return size
    default: return nil
    }
  }

  private mutating func number(_ lua: inout LuaInterpreter) throws(LuaError) -> Int? {
    guard at < text.count, text[at] &- 48 < 10 else { return nil }
    var value = 0
    while at < text.count, text[at] &- 48 < 10 {
      value = value * 10 + Int(text[at] - 48)
      guard value <= Int32.max else { throw lua.fail("integral size overflow") }
      at += 1
    }
    return value
  }

  private func padding(_ kind: UInt8, _ size: Int, _ position: Int) -> Int {
    if size == 0 || kind == UInt8(ascii: "c") { return 0 }
    let size = min(size, alignment)
    return (size - (position & (size - 1))) & (size - 1)
  }
}

/// struct: C's structures as strings.
enum StructLibrary {
  static func open(_ lua: inout LuaInterpreter) throws(LuaError) {
    let library = try lua.makeTable()
    try lua.add("pack", to: library) { lua, a throws(LuaError) in try pack(&lua, a) }
    try lua.add("unpack", to: library) { lua, a throws(LuaError) in try unpack(&lua, a) }
    try lua.add("size", to: library) { lua, a throws(LuaError) in try size(&lua, a) }
    try lua.setGlobal("struct", library)
  }

  private static func pack(_ lua: inout LuaInterpreter, _ a: LuaArguments) throws(LuaError) -> Int {
    lua.chargeForText(a[0])
    var format = StructFormat(try lua.string(a, 0))
    var out: [UInt8] = []
    var argument = 1
    while let option = try format.next(&lua, at: out.count) {
      guard out.count + option.size <= lua.settings.textLengthMax else { throw lua.tooLong() }
      out.append(contentsOf: repeatElement(0, count: option.padding))
      switch option.kind {
      case UInt8(ascii: "x"): out.append(0)
      case UInt8(ascii: "f"):
        append(&out, UInt64(Float(try number(&lua, a, argument)).bitPattern), 4, format.isBigEndian)
        argument += 1
      case UInt8(ascii: "d"):
        append(&out, try number(&lua, a, argument).bitPattern, 8, format.isBigEndian)
        argument += 1
      case UInt8(ascii: "c"), UInt8(ascii: "s"):
        let text = try lua.string(a, argument)
        argument += 1
        let count = option.size == 0 ? text.count : option.size
        guard text.count >= count else { throw lua.badArgument(argument, "string too short") }
        try lua.spend(steps: count / 16)
        out.append(contentsOf: text.prefix(count))
        if option.kind == UInt8(ascii: "s") { out.append(0) }
      default:
        let value = try number(&lua, a, argument).rounded(.towardZero)
        argument += 1
        let bits = Int64(exactly: value).map { UInt64(bitPattern: $0) } ?? UInt64(exactly: value) ?? 1 << 63
        append(&out, bits, option.size, format.isBigEndian)
      }
    }
    return lua.give(a, try lua.makeString(out))
  }

  /// The first argument that is missing counts as nil, as in the C library.
  private static func number(_ lua: inout LuaInterpreter, _ a: LuaArguments, _ i: Int) throws(LuaError) -> Double {
    if i == a.count { throw lua.badArgument(i, "number expected, got nil") }
    return try lua.number(a, i)
  }

  private static func append(_ out: inout [UInt8], _ value: UInt64, _ size: Int, _ isBigEndian: Bool) {
    for i in 0..<size {
      let byte = isBigEndian ? size - 1 - i : i
      out.append(byte < 8 ? UInt8(truncatingIfNeeded: value >> UInt64(byte * 8)) : 0)
    }
  }

  private static func unpack(_ lua: inout LuaInterpreter, _ a: LuaArguments) throws(LuaError) -> Int {
    lua.chargeForText(a[0])
    lua.chargeForText(a[1])
    var format = StructFormat(try lua.string(a, 0))
    let data = try lua.string(a, 1)
    let first = a[2].isNil ? 1 : try lua.integer(a, 2)
    guard first > 0 else { throw lua.badArgument(2, "offset must be 1 or greater") }
    var reader = ByteReader(bytes: data, at: first - 1)
    var values: [LuaValue] = []
    while let option = try format.next(&lua, at: reader.at) {
      reader.at += option.padding
      guard option.size <= data.count, reader.at <= data.count - option.size else {
        throw lua.badArgument(1, "data string too short")
      }
      guard values.count < LuaInterpreter.resultsMax - 2 else { throw lua.fail("stack overflow (too many results)") }
      switch option.kind {
      case UInt8(ascii: "x"): reader.at += 1
      case UInt8(ascii: "f"):
        let bits = UInt32(truncatingIfNeeded: reader.integer(4, isBigEndian: format.isBigEndian))
        values.append(.number(Double(Float(bitPattern: bits))))
      case UInt8(ascii: "d"):
        values.append(.number(Double(bitPattern: reader.integer(8, isBigEndian: format.isBigEndian))))
      case UInt8(ascii: "c"):
        var size = option.size
        if size == 0 {
          guard let previous = values.popLast(), let number = lua.cage.number(previous) else {
            throw lua.fail("format 'c0' needs a previous size")
          }
          guard number >= 0, number <= Double(reader.left) else { throw lua.badArgument(1, "data string too short") }
          size = Int(number)
        }
        values.append(try lua.makeString(UnsafeRawBufferPointer(rebasing: data[reader.at..<(reader.at + size)])))
        reader.at += size
      case UInt8(ascii: "s"):
        guard let end = data[reader.at...].firstIndex(of: 0) else { throw lua.fail("unfinished string in data") }
        values.append(try lua.makeString(UnsafeRawBufferPointer(rebasing: data[reader.at..<end])))
        reader.at = end + 1
      default:
        let value = reader.integer(option.size, isBigEndian: format.isBigEndian)
        values.append(.number(option.kind >= 97 ? signed(value, option.size) : Double(value)))
      }
    }
    values.append(.number(reader.at + 1))
    return try lua.give(a, values)
  }

  private static func signed(_ value: UInt64, _ size: Int) -> Double {
    guard size > 0, size < 8 else { return Double(Int64(bitPattern: value)) }
    let unused = UInt64(64 - size * 8)
    return Double(Int64(bitPattern: value << unused) >> Int64(unused))
  }

  private static func size(_ lua: inout LuaInterpreter, _ a: LuaArguments) throws(LuaError) -> Int {
    lua.chargeForText(a[0])
    var format = StructFormat(try lua.string(a, 0))
    var total = 0
    while let option = try format.next(&lua, at: total) {
      if option.kind == UInt8(ascii: "s") { throw lua.badArgument(0, "option 's' has no fixed size") }
      if option.kind == UInt8(ascii: "c"), option.size == 0 {
        throw lua.badArgument(0, "option 'c0' has no fixed size")
      }
      total += option.padding + option.size
    }
    return lua.give(a, .number(total))
  }
}
