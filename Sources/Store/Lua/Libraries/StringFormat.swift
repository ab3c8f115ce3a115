internal import CTern

/// string.format. C's printf does the numbers, with a conversion that is put together here from checked parts.
enum StringFormat {
  static func formatted(_ a: LuaArguments, _ lua: inout LuaInterpreter) throws(LuaError) -> Value {
    let format = try lua.string(a, 0)
    var out = lua.takeBuffer()
    var argument = 0
    var i = 0
    while i < format.count {
      let start = i
      while i < format.count, format[i] != UInt8(ascii: "%") { i += 1 }
      if i > start { out.append(contentsOf: UnsafeRawBufferPointer(rebasing: format[start..<i])) }
      guard i < format.count else { break }
      i += 1
      if i < format.count, format[i] == UInt8(ascii: "%") {
        out.append(format[i])
        i += 1
        continue
      }
      argument += 1
      guard argument < a.count else { throw lua.badArgument(argument, "no value") }
      let modifiers = try modifiers(format, &i, &lua)
      let kind = i < format.count ? format[i] : 0
      i += 1
      try append(&out, kind, modifiers, a, argument, &lua)
      guard out.count <= lua.settings.textLengthMax else { throw lua.tooLong() }
    }
    let new = try lua.makeString(out)
    lua.giveBack(&out)
    return new
  }

  private static func isFlag(_ byte: UInt8) -> Bool {
    switch byte {
    case UInt8(ascii: "-"), UInt8(ascii: "+"), UInt8(ascii: " "), UInt8(ascii: "#"), UInt8(ascii: "0"): true
    default: false
    }
  }

  /// Flags, width and precision, as far as C's own buffers go: 10 bytes at most.
  private static func modifiers(_ format: UnsafeRawBufferPointer, _ i: inout Int, _ lua: inout LuaInterpreter)
    throws(LuaError)
    -> UnsafeRawBufferPointer
  {
    let start = i
    func isDigit() -> Bool { i < format.count && format[i] &- 48 < 10 }
    while i < format.count, isFlag(format[i]) { i += 1 }
    guard i - start <= 5 else { throw lua.fail("invalid format (repeated flags)") }
    for _ in 0..<2 where isDigit() { i += 1 }
    if i < format.count, format[i] == UInt8(ascii: ".") {
      i += 1
      for _ in 0..<2 where isDigit() { i += 1 }
    }
    guard !isDigit() else { throw lua.fail("invalid format (width or precision too long)") }
    return UnsafeRawBufferPointer(rebasing: format[start..<i])
  }

  private static func append(
    _ out: inout [UInt8], _ kind: UInt8, _ modifiers: UnsafeRawBufferPointer, _ a: LuaArguments,
    _ argument: Int, _ lua: inout LuaInterpreter
  ) throws(LuaError) {
    switch kind {
    case UInt8(ascii: "d"), UInt8(ascii: "i"), UInt8(ascii: "x"), UInt8(ascii: "X"), UInt8(ascii: "u"),
      UInt8(ascii: "o"):
      let value = integerBits(try lua.number(a, argument))
      if modifiers.isEmpty, kind == UInt8(ascii: "d") {
        let buffer = lua.scratch.assumingMemoryBound(to: UInt8.self)
        out.append(contentsOf: UnsafeBufferPointer(start: buffer, count: formatInteger(value, buffer)))
      } else {
        print(&out, modifiers, kind, &lua, isLong: true) { tern_format_integer_spec($0, value, $1, $2) }
      }
    case UInt8(ascii: "c"):
      let value = integerBits(try lua.number(a, argument))
      print(&out, modifiers, kind, &lua) { tern_format_character_spec($0, Int32(truncatingIfNeeded: value), $1, $2) }
    case UInt8(ascii: "e"), UInt8(ascii: "E"), UInt8(ascii: "f"), UInt8(ascii: "g"), UInt8(ascii: "G"):
      let value = try lua.number(a, argument)
      print(&out, modifiers, kind, &lua) { tern_format_double_spec($0, value, $1, $2) }
    case UInt8(ascii: "q"):
      let text = try lua.string(a, argument)
      // One byte can become four.
      guard text.count <= lua.settings.textLengthMax / 4 else { throw lua.tooLong() }
      appendQuoted(&out, text)
    case UInt8(ascii: "s"):
      let text = try lua.string(a, argument)
      if text.count >= 100, !modifiers.contains(UInt8(ascii: ".")) {
        out.append(contentsOf: text)
      } else {
        appendPadded(&out, text, modifiers)
      }
    default: throw lua.fail("invalid option '%\(kind == 0 ? "" : String(decoding: [kind], as: UTF8.self))' to 'format'")
    }
  }

  /// As C converts a double to a 64-bit integer on x86-64; those above 2⁶³ as unsigned ones.
  private static func integerBits(_ value: Double) -> Int64 {
    let value = value.rounded(.towardZero)
    return Int64(exactly: value) ?? UInt64(exactly: value).map { Int64(bitPattern: $0) } ?? .min
  }

  /// The scratch memory has this much space for C's output, followed by the conversion.
  private static let printedMax = 512

  private static func print(
    _ out: inout [UInt8], _ modifiers: UnsafeRawBufferPointer, _ kind: UInt8, _ lua: inout LuaInterpreter,
    isLong: Bool = false,
    _ format: (UnsafePointer<CChar>, UnsafeMutablePointer<CChar>, Int) -> Int32
  ) {
    let size = printedMax
    let conversion = (lua.scratch + size).assumingMemoryBound(to: UInt8.self)
    var end = 0
    func add(_ byte: UInt8) {
      conversion[end] = byte
      end += 1
    }
    add(UInt8(ascii: "%"))
    for byte in modifiers { add(byte) }
    if isLong { for _ in 0..<2 { add(UInt8(ascii: "l")) } }
    add(kind)
    add(0)
    let printed = lua.scratch.assumingMemoryBound(to: CChar.self)
    let count = Int(format(UnsafeRawPointer(conversion).assumingMemoryBound(to: CChar.self), printed, size))
    let text = UnsafeRawBufferPointer(start: lua.scratch, count: max(0, min(count, size - 1)))
    // Like any C string, it ends at a NUL: `%c` of 0 adds nothing.
    out.append(contentsOf: kind == UInt8(ascii: "c") ? UnsafeRawBufferPointer(rebasing: text.prefix { $0 != 0 }) : text)
  }

  /// `%-10.3s`: up to a NUL, as C's strings end there.
  private static func appendPadded(
    _ out: inout [UInt8], _ text: UnsafeRawBufferPointer, _ modifiers: UnsafeRawBufferPointer
  ) {
    var shown = UnsafeRawBufferPointer(rebasing: text.prefix { $0 != 0 })
    var isLeft = false
    var i = 0
    while i < modifiers.count, isFlag(modifiers[i]) {
      isLeft = isLeft || modifiers[i] == UInt8(ascii: "-")
      i += 1
    }
    func number() -> Int {
      var number = 0
      while i < modifiers.count, modifiers[i] &- 48 < 10 {
        number = number * 10 + Int(modifiers[i] - 48)
        i += 1
      }
      return number
    }
    let width = number()
    if i < modifiers.count {
      i += 1
      shown = UnsafeRawBufferPointer(rebasing: shown.prefix(number()))
    }
    let padding = repeatElement(UInt8(ascii: " "), count: max(0, width - shown.count))
    if !isLeft { out.append(contentsOf: padding) }
    out.append(contentsOf: shown)
    if isLeft { out.append(contentsOf: padding) }
  }

  /// `%q`: as a Lua string that reads back the same.
  private static func appendQuoted(_ out: inout [UInt8], _ text: UnsafeRawBufferPointer) {
    out.append(UInt8(ascii: "\""))
    for byte in text {
      switch byte {
      case UInt8(ascii: "\""), UInt8(ascii: "\\"), 10: out += [UInt8(ascii: "\\"), byte]
      case 13: out += Array("\\r".utf8)
      case 0: out += Array("\\000".utf8)
      default: out.append(byte)
      }
    }
    out.append(UInt8(ascii: "\""))
  }
}
