/// cmsgpack. Numbers take the smallest form that holds them; a table is a list if its keys are 1 … n.
enum MessagePackLibrary {
  static func open(_ lua: inout LuaInterpreter) throws(LuaError) {
    let library = try lua.makeTable()
    try lua.add("pack", to: library) { lua, a throws(LuaError) in
      guard a.count > 0 else { throw lua.badArgument(-1, "MessagePack pack needs input.") }
      var packer = MessagePacker(lengthMax: lua.settings.textLengthMax)
      for i in 0..<a.count { try packer.append(a[i], &lua) }
      try lua.payForWork(0, a)
      return lua.give(a, try lua.makeString(packer.out))
    }
    try lua.add("unpack", to: library) { lua, a throws(LuaError) in try unpackMessages(&lua, a, limit: nil, offset: 0) }
    try lua.add("unpack_one", to: library) { lua, a throws(LuaError) in
      try unpackMessages(&lua, a, limit: 1, offset: a[1].isNil ? 0 : try lua.integer(a, 1))
    }
    try lua.add("unpack_limit", to: library) { lua, a throws(LuaError) in
      let limit = try lua.integer(a, 1)
      let offset = a[2].isNil ? 0 : try lua.integer(a, 2)
      return try unpackMessages(&lua, a, limit: limit == 0 && offset == 0 ? nil : limit, offset: offset)
    }
    try lua.setField(library, "_NAME", try lua.makeString("cmsgpack"))
    try lua.setField(library, "_VERSION", try lua.makeString("lua-cmsgpack 0.4.0"))
    try lua.setField(library, "_COPYRIGHT", try lua.makeString("Copyright (C) 2012, Salvatore Sanfilippo"))
    try lua.setField(library, "_DESCRIPTION", try lua.makeString("MessagePack C implementation for Lua"))
    try lua.setGlobal("cmsgpack", library)
  }

  /// Without a limit, all messages; else so many, and in front of them where the next one begins, or -1.
  private static func unpackMessages(_ lua: inout LuaInterpreter, _ a: LuaArguments, limit: Int?, offset: Int)
    throws(LuaError) -> Int
  {
    let bytes = try lua.string(a, 0)
    if offset < 0 || limit ?? 0 < 0 {
      throw lua.fail("Invalid request to unpack with offset of \(offset) and limit of \(bytes.count).")
    }
    guard offset <= bytes.count else {
      throw lua.fail("Start offset \(offset) greater than input length \(bytes.count).")
    }
    var unpacker = MessageUnpacker(reader: ByteReader(bytes: bytes, at: offset))
    var values: [LuaValue] = limit == nil ? [] : [.none]
    while unpacker.reader.left > 0, values.count <= limit ?? .max {
      guard values.count < LuaInterpreter.resultsMax - 2 else { throw lua.fail("stack overflow (too many results)") }
      values.append(try unpacker.value(&lua))
    }
    if limit != nil { values[0] = .number(unpacker.reader.left == 0 ? -1 : unpacker.reader.at) }
    try lua.payForWork(bytes.count / 16, a)
    return try lua.give(a, values)
  }
}

private struct MessagePacker {
  let lengthMax: Int
  private(set) var out: [UInt8] = []
  /// Tables that are nested deeper are packed as nil.
  private static let depthMax = 16

  init(lengthMax: Int) { self.lengthMax = lengthMax }

  mutating func append(_ value: LuaValue, _ lua: inout LuaInterpreter, depth: Int = 0) throws(LuaError) {
    switch value.type {
    case .string:
      lua.chargeForText(value)
      appendText(lua.bytes(value))
    case .boolean: out.append(value.isTrue ? 0xC3 : 0xC2)
    case .number:
      let number = value.asNumber ?? 0
      if let integer = Int64(exactly: number) { appendInteger(integer) } else { appendDouble(number) }
    case .table where depth < MessagePacker.depthMax: try appendTable(value, &lua, depth)
    default: out.append(0xC0)
    }
    guard out.count <= lengthMax else { throw lua.tooLong() }
  }

  private mutating func appendInteger(_ value: Int64) {
    switch value {
    case -32...127: out.append(UInt8(truncatingIfNeeded: value))
    case 128...0xFF: out += [0xCC, UInt8(value)]
    case 0x100...0xFFFF: appendTagged(0xCD, UInt16(value))
    case 0x1_0000...0xFFFF_FFFF: appendTagged(0xCE, UInt32(value))
    case 0x1_0000_0000...: appendTagged(0xCF, UInt64(value))
    case -128 ... -33: appendTagged(0xD0, Int8(value))
    case -32768 ... -129: appendTagged(0xD1, Int16(value))
    case -2_147_483_648 ... -32769: appendTagged(0xD2, Int32(value))
    default: appendTagged(0xD3, value)
    }
  }

  private mutating func appendTagged<T: FixedWidthInteger>(_ tag: UInt8, _ value: T) {
    out.append(tag)
    out.appendBigEndian(value)
  }

  private mutating func appendDouble(_ value: Double) {
    let small = Float(value)
    if Double(small) == value { appendTagged(0xCA, small.bitPattern) } else { appendTagged(0xCB, value.bitPattern) }
  }

  private mutating func appendText(_ text: UnsafeRawBufferPointer) {
    switch text.count {
    case ..<32: out.append(0xA0 | UInt8(text.count))
    case ..<0x100: out += [0xD9, UInt8(text.count)]
    case ..<0x1_0000: appendTagged(0xDA, UInt16(text.count))
    default: appendTagged(0xDB, UInt32(truncatingIfNeeded: text.count))
    }
    out.append(contentsOf: text)
  }

  /// `small`: the tag of up to 15 elements, `large` that of a 16-bit count; the next one is that of a 32-bit count.
  private mutating func appendCount(_ count: Int, small: UInt8, large: UInt8) {
    switch count {
    case ..<16: out.append(small | UInt8(count))
    case ..<0x1_0000: appendTagged(large, UInt16(count))
    default: appendTagged(large + 1, UInt32(truncatingIfNeeded: count))
    }
  }

  private mutating func appendTable(_ table: LuaValue, _ lua: inout LuaInterpreter, _ depth: Int) throws(LuaError) {
    var count = 0
    var largest = 0.0
    var isList = true
    var position: UInt32 = 0
    lua.chargeForWalk(table)
    while let pair = lua.next(table, after: position) {
      position = pair.position
      count += 1
      if let key = pair.key.asNumber, key > 0, key.rounded(.towardZero) == key {
        largest = max(largest, key)
      } else {
        isList = false
      }
    }
    // A table can contain another one many times, so its size says nothing about the work.
    try lua.spend(steps: count + 1)
    if isList, largest == Double(count) {
      appendCount(count, small: 0x90, large: 0xDC)
      for i in 0..<count { try append(lua.getItem(table, i + 1), &lua, depth: depth + 1) }
      return
    }
    appendCount(count, small: 0x80, large: 0xDE)
    position = 0
    while let pair = lua.next(table, after: position) {
      position = pair.position
      try append(pair.key, &lua, depth: depth + 1)
      try append(pair.value, &lua, depth: depth + 1)
    }
  }
}

private struct MessageUnpacker {
  var reader: ByteReader

  /// A list or a map that is still being read. On the heap, not on the stack, because input can nest without limit.
  private struct Container {
    let table: LuaValue
    let isMap: Bool
    var left: Int
    var index = 0
    var key: LuaValue?
  }

  mutating func value(_ lua: inout LuaInterpreter) throws(LuaError) -> LuaValue {
    var open: [Container] = []
    while true {
      try lua.spend(steps: 1)
      var value = LuaValue.none
      if let container = try item(&value, &lua) {
        if container.left > 0 {
          open.append(container)
          continue
        }
        value = container.table
      }
      while true {
        guard var container = open.popLast() else { return value }
        if container.isMap, container.key == nil {
          container.key = value
        } else {
          container.index += 1
          container.left -= 1
          try lua.set(container.table, container.key ?? .number(container.index), value)
          container.key = nil
        }
        if container.left > 0 {
          open.append(container)
          break
        }
        value = container.table
      }
    }
  }

  private mutating func integer(_ count: Int, _ lua: inout LuaInterpreter) throws(LuaError) -> UInt64 {
    guard reader.left >= count else { throw lua.fail("Missing bytes in input.") }
    return reader.integer(count)
  }

  /// One value, or the beginning of a container.
  private mutating func item(_ value: inout LuaValue, _ lua: inout LuaInterpreter) throws(LuaError) -> Container? {
    let tag = UInt8(truncatingIfNeeded: try integer(1, &lua))
    switch tag {
    case 0x00...0x7F: value = .number(Int(tag))
    case 0xE0...0xFF: value = .number(Int(Int8(bitPattern: tag)))
    case 0x80...0x8F: return Container(table: try lua.makeTable(), isMap: true, left: Int(tag & 15))
    case 0x90...0x9F: return Container(table: try lua.makeTable(), isMap: false, left: Int(tag & 15))
    case 0xA0...0xBF: value = try text(Int(tag & 31), &lua)
    case 0xC0: value = .nil
    case 0xC2, 0xC3: value = .boolean(tag == 0xC3)
    case 0xCA: value = .number(Double(Float(bitPattern: UInt32(truncatingIfNeeded: try integer(4, &lua)))))
    case 0xCB: value = .number(Double(bitPattern: try integer(8, &lua)))
    case 0xCC...0xCF: value = .number(Double(try integer(1 << Int(tag - 0xCC), &lua)))
    case 0xD0...0xD3:
      let size = 1 << Int(tag - 0xD0)
      let unused = Int64(64 - size * 8)
      value = .number(Double((Int64(bitPattern: try integer(size, &lua)) << unused) >> unused))
    case 0xD9...0xDB: value = try text(Int(try integer(1 << Int(tag - 0xD9), &lua)), &lua)
    case 0xDC, 0xDD:
      return Container(table: try lua.makeTable(), isMap: false, left: Int(try integer(tag == 0xDC ? 2 : 4, &lua)))
    case 0xDE, 0xDF:
      return Container(table: try lua.makeTable(), isMap: true, left: Int(try integer(tag == 0xDE ? 2 : 4, &lua)))
    default: throw lua.fail("Bad data format in input.")
    }
    return nil
  }

  private mutating func text(_ count: Int, _ lua: inout LuaInterpreter) throws(LuaError) -> LuaValue {
    guard reader.left >= count else { throw lua.fail("Missing bytes in input.") }
    defer { reader.at += count }
    return try lua.makeString(UnsafeRawBufferPointer(rebasing: reader.bytes[reader.at..<(reader.at + count)]))
  }
}
