/// The settings of `cjson` last from script to script, as in Redis. Each result of `cjson.new` has its own.
struct JSONSettings {
  var writeDepthMax = 1000
  var readDepthMax = 1000
  var precision = 14
  var keepsBuffer = true
  /// Infinity and NaN: refused, written as they are, or as null.
  var invalidNumbers = InvalidNumbers.refused
  var readsInvalidNumbers = true
  /// A list is sparse if it has more than `ratio` positions for each element, and more than `sparseSafe` positions.
  /// This decides whether it is refused or converted to an object.
  var convertsSparse = false
  var sparseRatio = 2
  var sparseSafe = 10

  /// Lists of open tables that have grown beyond this are not reused.
  static let spareDepthMax: Int = 64

  enum InvalidNumbers: Int { case refused, written, null }
}

extension JSONSettings {
  /// All of them, as a table of the heap can hold them.
  fileprivate var numbers: [Int] {
    [
      writeDepthMax, readDepthMax, precision, keepsBuffer ? 1 : 0, invalidNumbers.rawValue, readsInvalidNumbers ? 1 : 0,
      convertsSparse ? 1 : 0,
      sparseRatio, sparseSafe,
    ]
  }

  fileprivate init(_ numbers: [Int]) {
    guard numbers.count == 9 else { return }
    writeDepthMax = numbers[0]
    readDepthMax = numbers[1]
    precision = numbers[2]
    keepsBuffer = numbers[3] != 0
    invalidNumbers = InvalidNumbers(rawValue: numbers[4]) ?? .refused
    readsInvalidNumbers = numbers[5] != 0
    convertsSparse = numbers[6] != 0
    sparseRatio = numbers[7]
    sparseSafe = numbers[8]
  }
}

/// cjson: its functions and settings. JSONWriter and JSONReader do the work.
enum JSONLibrary {
  /// cjson.null; its type is userdata.
  static let null = LuaValue.mark(0)

  static func open(_ lua: inout LuaInterpreter) throws(LuaError) {
    let library = try lua.makeTable()
    try addFunctions(&lua, to: library)
    try lua.add("new", to: library) { lua, a throws(LuaError) in lua.give(a, try makeLibrary(&lua, from: library)) }
    try lua.setGlobal("cjson", library)
  }

  // MARK: cjson.new

  /// Its functions are those of `cjson`, each bound to the settings that it is to find.
  private static func makeLibrary(_ lua: inout LuaInterpreter, from library: LuaValue) throws(LuaError) -> LuaValue {
    let settings = try lua.makeTable(listCount: JSONSettings().numbers.count)
    try store(&lua, JSONSettings(), in: settings)
    let new = try lua.makeTable()
    var position: UInt32 = 0
    while let pair = lua.next(library, after: position) {
      position = pair.position
      let isShared = !pair.value.isNative || lua.text(pair.key) == "new"
      try lua.set(new, pair.key, isShared ? pair.value : try lua.makeBound(.jsonCall, [pair.value, settings]))
    }
    return new
  }

  static func callBound(_ lua: inout LuaInterpreter, _ a: LuaArguments) throws(LuaError) -> Int {
    let (function, settings) = (lua.boundValues(a)[0], lua.boundValues(a)[1])
    let common = lua.json
    defer { lua.json = common }
    lua.json = JSONSettings((1...JSONSettings().numbers.count).map { Int(lua.getItem(settings, $0).asNumber ?? 0) })
    let count = try lua.callNative(function.handle, a)
    try store(&lua, lua.json, in: settings)
    return count
  }

  private static func store(_ lua: inout LuaInterpreter, _ settings: JSONSettings, in table: LuaValue) throws(LuaError)
  {
    for (i, number) in settings.numbers.enumerated() { try lua.setItem(table, i + 1, .number(number)) }
  }

  private static func addFunctions(_ lua: inout LuaInterpreter, to library: LuaValue) throws(LuaError) {
    try lua.add("encode", to: library) { lua, a throws(LuaError) in
      guard a.count == 1 else { throw lua.badArgument(0, "expected 1 argument") }
      var writer = JSONWriter(&lua)
      defer { writer.finish(&lua) }
      try writer.write(a[0], &lua)
      try lua.payForWork(0, a)
      return lua.give(a, try lua.makeString(writer.out))
    }
    try lua.add("decode", to: library) { lua, a throws(LuaError) in
      guard a.count == 1 else { throw lua.badArgument(0, "expected 1 argument") }
      let text = try lua.string(a, 0)
      // First, as a script may catch an error and try again.
      lua.charge(text.count)
      var reader = JSONReader(text, &lua)
      defer { reader.finish(&lua) }
      let value = try reader.document(&lua)
      // The value is stored in the argument's register, so that it is not collected.
      a.replace(0, value)
      try lua.payForWork(0, a)
      return lua.give(a, value)
    }
    try addSettings(&lua, to: library)
    try lua.setField(library, "null", null)
    try lua.setField(library, "_NAME", try lua.makeString("cjson"))
    try lua.setField(library, "_VERSION", try lua.makeString("2.1.0"))
  }

  // MARK: settings

  private static func addSettings(_ lua: inout LuaInterpreter, to library: LuaValue) throws(LuaError) {
    try lua.add("encode_sparse_array", to: library) { lua, a throws(LuaError) in
      try checkCount(&lua, a, 3)
      if let choice = try choice(&lua, a, 0, ["off", "on"]) { lua.json.convertsSparse = choice == 1 }
      if let value = try setting(&lua, a, 1, 0...Int(Int32.max)) { lua.json.sparseRatio = value }
      if let value = try setting(&lua, a, 2, 0...Int(Int32.max)) { lua.json.sparseSafe = value }
      return try lua.give(
        a, [.boolean(lua.json.convertsSparse), .number(lua.json.sparseRatio), .number(lua.json.sparseSafe)])
    }
    try addNumber(&lua, "encode_max_depth", to: library, \.writeDepthMax, 1...Int(Int32.max))
    try addNumber(&lua, "decode_max_depth", to: library, \.readDepthMax, 1...Int(Int32.max))
    try addNumber(&lua, "encode_number_precision", to: library, \.precision, 1...14)
    try addSwitch(&lua, "encode_keep_buffer", to: library, \.keepsBuffer)
    try addSwitch(&lua, "decode_invalid_numbers", to: library, \.readsInvalidNumbers)
    try lua.add("encode_invalid_numbers", to: library) { lua, a throws(LuaError) in
      try checkCount(&lua, a, 1)
      if let choice = try choice(&lua, a, 0, ["off", "on", "null"]) {
        lua.json.invalidNumbers = .init(rawValue: choice) ?? .refused
      }
      if lua.json.invalidNumbers == .null { return lua.give(a, try lua.makeString("null")) }
      return lua.give(a, .boolean(lua.json.invalidNumbers == .written))
    }
  }

  private static func addNumber(
    _ lua: inout LuaInterpreter, _ name: StaticString, to library: LuaValue, _ path: WritableKeyPath<JSONSettings, Int>,
    _ range: ClosedRange<Int>
  ) throws(LuaError) {
    try lua.add(name, to: library) { lua, a throws(LuaError) in
      try checkCount(&lua, a, 1)
      if let value = try setting(&lua, a, 0, range) { lua.json[keyPath: path] = value }
      return lua.give(a, .number(lua.json[keyPath: path]))
    }
  }

  private static func addSwitch(
    _ lua: inout LuaInterpreter, _ name: StaticString, to library: LuaValue, _ path: WritableKeyPath<JSONSettings, Bool>
  ) throws(LuaError) {
    try lua.add(name, to: library) { lua, a throws(LuaError) in
      try checkCount(&lua, a, 1)
      if let choice = try choice(&lua, a, 0, ["off", "on"]) { lua.json[keyPath: path] = choice == 1 }
      return lua.give(a, .boolean(lua.json[keyPath: path]))
    }
  }

  private static func checkCount(_ lua: inout LuaInterpreter, _ a: LuaArguments, _ count: Int) throws(LuaError) {
    guard a.count <= count else { throw lua.badArgument(count, "found too many arguments") }
  }

  /// Nil leaves the setting as it is.
  private static func setting(_ lua: inout LuaInterpreter, _ a: LuaArguments, _ i: Int, _ range: ClosedRange<Int>)
    throws(LuaError) -> Int?
  {
    if a[i].isNil { return nil }
    let value = try lua.integer(a, i)
    guard range.contains(value) else {
      throw lua.badArgument(0, "expected integer between \(range.lowerBound) and \(range.upperBound)")
    }
    return value
  }

  /// One of some words, or true or false for the first two.
  private static func choice(_ lua: inout LuaInterpreter, _ a: LuaArguments, _ i: Int, _ words: [String])
    throws(LuaError) -> Int?
  {
    if a[i].isNil { return nil }
    if let value = a[i].asBoolean { return value ? 1 : 0 }
    lua.chargeForText(a[i])
    let word = String(decoding: try lua.string(a, i), as: UTF8.self)
    guard let choice = words.firstIndex(of: word) else { throw lua.badArgument(i, "invalid option '\(word)'") }
    return choice
  }
}
