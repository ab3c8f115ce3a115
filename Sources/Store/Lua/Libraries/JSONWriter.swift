internal import CTern

/// Writes a value as JSON. Open tables are kept in a list, not on the host's stack: they may nest as deep as the script
/// has set.
struct JSONWriter {
  private let settings: JSONSettings
  private let lengthMax: Int
  private(set) var out: [UInt8]

  struct Table {
    let value: LuaValue
    /// The length of a list; 0 for an object.
    let count: Int
    var index = 0
    var position: UInt32 = 0
  }
  private var open: [Table] = []

  /// Borrows arrays from the interpreter until `finish`.
  init(_ lua: inout LuaInterpreter) {
    settings = lua.json
    lengthMax = lua.settings.textLengthMax
    out = lua.takeBuffer()
    swap(&open, &lua.spareJSON.writing)
  }

  mutating func finish(_ lua: inout LuaInterpreter) {
    lua.giveBack(&out)
    if open.isEmpty, open.capacity <= JSONSettings.spareDepthMax { swap(&open, &lua.spareJSON.writing) }
  }

  private mutating func writeWord(_ word: StaticString) { word.withUTF8Buffer { out.append(contentsOf: $0) } }

  mutating func write(_ value: LuaValue, _ lua: inout LuaInterpreter) throws(LuaError) {
    var paid: Int = 0
    defer { lua.charge(out.count - paid) }
    try begin(value, &lua)
    while var table = open.popLast() {
      // A table can contain another one many times, so its size says nothing about the work.
      if out.count &- paid >= 1024 {
        guard out.count <= lengthMax else { throw lua.tooLong() }
        try lua.spend(steps: (out.count &- paid) / 4)
        paid = out.count
      }
      if table.count > 0 {
        guard table.index < table.count else {
          out.append(UInt8(ascii: "]"))
          continue
        }
        if table.index > 0 { out.append(UInt8(ascii: ",")) }
        table.index += 1
        open.append(table)
        try begin(lua.getItem(table.value, table.index), &lua)
      } else {
        guard let pair = lua.next(table.value, after: table.position) else {
          out.append(UInt8(ascii: "}"))
          continue
        }
        if table.position > 0 { out.append(UInt8(ascii: ",")) }
        table.position = pair.position
        open.append(table)
        try writeKey(pair.key, &lua)
        try begin(pair.value, &lua)
      }
    }
  }

  private mutating func begin(_ value: LuaValue, _ lua: inout LuaInterpreter) throws(LuaError) {
    switch value.type {
    case .string: try writeText(lua.bytes(value), &lua)
    case .number: try writeNumber(value.asNumber ?? 0, &lua)
    case .boolean: writeWord(value.isTrue ? "true" : "false")
    case .nil: writeWord("null")
    case .userdata where lua.areEqual(value, JSONLibrary.null): writeWord("null")
    case .table:
      guard open.count < settings.writeDepthMax else {
        throw lua.fail("Cannot serialise, excessive nesting (\(open.count + 1))")
      }
      let count = try listCount(value, &lua)
      out.append(UInt8(ascii: count > 0 ? "[" : "{"))
      open.append(Table(value: value, count: count))
    default: throw refuse(value, "type not supported", &lua)
    }
  }

  private func refuse(_ value: LuaValue, _ reason: String, _ lua: inout LuaInterpreter) -> LuaError {
    lua.fail("Cannot serialise \(value.type.name): \(reason)")
  }

  /// The largest index if all keys are whole numbers from 1 on; 0 for an object.
  private func listCount(_ table: LuaValue, _ lua: inout LuaInterpreter) throws(LuaError) -> Int {
    var largest = 0.0
    var count = 0.0
    var position: UInt32 = 0
    lua.chargeForWalk(table)
    try lua.spend(steps: 1)
    while let pair = lua.next(table, after: position) {
      position = pair.position
      guard let key = pair.key.asNumber, key >= 1, key.rounded(.down) == key else { return 0 }
      largest = max(largest, key)
      count += 1
    }
    if settings.sparseRatio > 0, largest > count * Double(settings.sparseRatio), largest > Double(settings.sparseSafe) {
      guard settings.convertsSparse else { throw refuse(table, "excessively sparse array", &lua) }
      return 0
    }
    return Int(min(largest, 1e15))
  }

  private mutating func writeKey(_ key: LuaValue, _ lua: inout LuaInterpreter) throws(LuaError) {
    switch key.type {
    case .string: try writeText(lua.bytes(key), &lua)
    case .number:
      out.append(UInt8(ascii: "\""))
      try writeNumber(key.asNumber ?? 0, &lua)
      out.append(UInt8(ascii: "\""))
    default: throw refuse(key, "table key must be a number or string", &lua)
    }
    out.append(UInt8(ascii: ":"))
  }

  private mutating func writeNumber(_ number: Double, _ lua: inout LuaInterpreter) throws(LuaError) {
    if !number.isFinite {
      switch settings.invalidNumbers {
      case .refused: throw refuse(.number(number), "must not be NaN or Inf", &lua)
      case .null: return writeWord("null")
      case .written: if number.isNaN { return writeWord("nan") }
      }
    }
    withUnsafeTemporaryAllocation(of: UInt8.self, capacity: 32) { buffer in
      guard let start = buffer.baseAddress else { return }
      let count =
        settings.precision == 14
        ? format(number, start)
        : start.withMemoryRebound(to: CChar.self, capacity: 32) {
          Int(tern_format_general(number, Int32(settings.precision), $0))
        }
      out.append(contentsOf: UnsafeBufferPointer(start: start, count: count))
    }
  }

  // MARK: text

  private mutating func writeText(_ text: UnsafeRawBufferPointer, _ lua: inout LuaInterpreter) throws(LuaError) {
    out.append(UInt8(ascii: "\""))
    var written = 0
    for i in 0..<text.count {
      let byte = text[i]
      guard
        byte < 32 || byte == UInt8(ascii: "\"") || byte == UInt8(ascii: "\\") || byte == UInt8(ascii: "/")
          || byte == 127
      else {
        continue
      }
      out.append(contentsOf: Self.part(text, written..<i))
      writeEscape(byte)
      written = i + 1
      // One byte can become six.
      guard out.count <= lengthMax else { throw lua.tooLong() }
    }
    out.append(contentsOf: Self.part(text, written..<text.count))
    out.append(UInt8(ascii: "\""))
    guard out.count <= lengthMax else { throw lua.tooLong() }
  }

  /// An array appends this with one copy, and a slice of raw bytes one by one.
  private static func part(_ text: UnsafeRawBufferPointer, _ range: Range<Int>) -> UnsafeBufferPointer<UInt8> {
    UnsafeRawBufferPointer(rebasing: text[range]).assumingMemoryBound(to: UInt8.self)
  }

  private mutating func writeEscape(_ byte: UInt8) {
    out.append(UInt8(ascii: "\\"))
    switch byte {
    case 8: out.append(UInt8(ascii: "b"))
    case 9: out.append(UInt8(ascii: "t"))
    case 10: out.append(UInt8(ascii: "n"))
    case 12: out.append(UInt8(ascii: "f"))
    case 13: out.append(UInt8(ascii: "r"))
    case 0..<32, 127:
      // 0x00 to 0x1F, and 0x7F.
      let low = byte & 15
      for digit in [UInt8(ascii: "u"), 48, 48, 48 + byte >> 4, low < 10 ? 48 + low : 87 + low] { out.append(digit) }
    default: out.append(byte)
    }
  }
}
