// cjson: its functions and settings. JSONWriter and JSONReader do the work.

/// Those of `cjson` last from script to script, as in Redis. What `cjson.new` returns has its own.
struct JSONSettings {
  var writeDepthMax = 1000
  var readDepthMax = 1000
  var precision = 14
  var keepsBuffer = true
  /// Infinity and NaN: refused, written as they are, or as null.
  var invalidNumbers = InvalidNumbers.refused
  var readsInvalidNumbers = true
  /// A list is sparse if it has more than `ratio` positions for each element, and more than `sparseSafe` positions. This decides whether it
  /// is refused or converted to an object.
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

extension LuaInterpreter {
  /// cjson.null; its type is userdata.
  static let jsonNull = LuaValue.mark(0)

  mutating func openJSON() throws(LuaError) {
    let library = try makeTable()
    try addJSONFunctions(to: library)
    try add("new", to: library) { lua, a throws(LuaError) in lua.give(a, try lua.makeJSONLibrary(from: library)) }
    try setGlobal("cjson", library)
  }

  // MARK: cjson.new

  /// Its functions are those of `cjson`, each bound to the settings that it is to find.
  private mutating func makeJSONLibrary(from library: LuaValue) throws(LuaError) -> LuaValue {
    let settings = try makeTable(listCount: JSONSettings().numbers.count)
    try store(JSONSettings(), in: settings)
    let new = try makeTable()
    var position: UInt32 = 0
    while let pair = next(library, after: position) {
      position = pair.position
      let isShared = !pair.value.isNative || text(pair.key) == "new"
      try set(new, pair.key, isShared ? pair.value : try makeBound(.jsonCall, [pair.value, settings]))
    }
    return new
  }

  mutating func callJSON(_ a: LuaArguments) throws(LuaError) -> Int {
    let (function, settings) = (boundValues(a)[0], boundValues(a)[1])
    let common = json
    defer { json = common }
    json = JSONSettings((1...JSONSettings().numbers.count).map { Int(getItem(settings, $0).asNumber ?? 0) })
    let count = try callNative(function.handle, a)
    try store(json, in: settings)
    return count
  }

  private mutating func store(_ settings: JSONSettings, in table: LuaValue) throws(LuaError) {
    for (i, number) in settings.numbers.enumerated() { try setItem(table, i + 1, .number(number)) }
  }

  private mutating func addJSONFunctions(to library: LuaValue) throws(LuaError) {
    try add("encode", to: library) { lua, a throws(LuaError) in
      guard a.count == 1 else { throw lua.badArgument(0, "expected 1 argument") }
      var writer = JSONWriter(&lua)
      defer { writer.finish(&lua) }
      try writer.write(a[0], &lua)
      try lua.payForWork(0, a)
      return lua.give(a, try lua.makeString(writer.out))
    }
    try add("decode", to: library) { lua, a throws(LuaError) in
      guard a.count == 1 else { throw lua.badArgument(0, "expected 1 argument") }
      let text = try lua.string(a, 0)
      // First, as a script may catch an error and try again.
      lua.charge(text.count)
      var reader = JSONReader(text, &lua)
      defer { reader.finish(&lua) }
      let value = try reader.document(&lua)
      // In the argument's place, so that it is not collected.
      a.replace(0, value)
      try lua.payForWork(0, a)
      return lua.give(a, value)
    }
    try addJSONSettings(to: library)
    try setField(library, "null", LuaInterpreter.jsonNull)
    try setField(library, "_NAME", try makeString("cjson"))
    try setField(library, "_VERSION", try makeString("2.1.0"))
  }

  // MARK: settings

  private mutating func addJSONSettings(to library: LuaValue) throws(LuaError) {
    try add("encode_sparse_array", to: library) { lua, a throws(LuaError) in
      try lua.checkCount(a, 3)
      if let choice = try lua.choice(a, 0, ["off", "on"]) { lua.json.convertsSparse = choice == 1 }
      if let value = try lua.setting(a, 1, 0...Int(Int32.max)) { lua.json.sparseRatio = value }
      if let value = try lua.setting(a, 2, 0...Int(Int32.max)) { lua.json.sparseSafe = value }
      return try lua.give(a, [.boolean(lua.json.convertsSparse), .number(lua.json.sparseRatio), .number(lua.json.sparseSafe)])
    }
    try addJSONNumber("encode_max_depth", to: library, \.writeDepthMax, 1...Int(Int32.max))
    try addJSONNumber("decode_max_depth", to: library, \.readDepthMax, 1...Int(Int32.max))
    try addJSONNumber("encode_number_precision", to: library, \.precision, 1...14)
    try addJSONSwitch("encode_keep_buffer", to: library, \.keepsBuffer)
    try addJSONSwitch("decode_invalid_numbers", to: library, \.readsInvalidNumbers)
    try add("encode_invalid_numbers", to: library) { lua, a throws(LuaError) in
      try lua.checkCount(a, 1)
      if let choice = try lua.choice(a, 0, ["off", "on", "null"]) { lua.json.invalidNumbers = .init(rawValue: choice) ?? .refused }
      if lua.json.invalidNumbers == .null { return lua.give(a, try lua.makeString("null")) }
      return lua.give(a, .boolean(lua.json.invalidNumbers == .written))
    }
  }

  private mutating func addJSONNumber(
    _ name: StaticString, to library: LuaValue, _ path: WritableKeyPath<JSONSettings, Int>, _ range: ClosedRange<Int>
  ) throws(LuaError) {
    try add(name, to: library) { lua, a throws(LuaError) in
      try lua.checkCount(a, 1)
      if let value = try lua.setting(a, 0, range) { lua.json[keyPath: path] = value }
      return lua.give(a, .number(lua.json[keyPath: path]))
    }
  }

  private mutating func addJSONSwitch(
    _ name: StaticString, to library: LuaValue, _ path: WritableKeyPath<JSONSettings, Bool>
  ) throws(LuaError) {
    try add(name, to: library) { lua, a throws(LuaError) in
      try lua.checkCount(a, 1)
      if let choice = try lua.choice(a, 0, ["off", "on"]) { lua.json[keyPath: path] = choice == 1 }
      return lua.give(a, .boolean(lua.json[keyPath: path]))
    }
  }

  private mutating func checkCount(_ a: LuaArguments, _ count: Int) throws(LuaError) {
    guard a.count <= count else { throw badArgument(count, "found too many arguments") }
  }

  /// Nil leaves the setting as it is.
  private mutating func setting(_ a: LuaArguments, _ i: Int, _ range: ClosedRange<Int>) throws(LuaError) -> Int? {
    if a[i].isNil { return nil }
    let value = try integer(a, i)
    guard range.contains(value) else {
      throw badArgument(0, "expected integer between \(range.lowerBound) and \(range.upperBound)")
    }
    return value
  }

  /// One of some words, or true or false for the first two.
  private mutating func choice(_ a: LuaArguments, _ i: Int, _ words: [String]) throws(LuaError) -> Int? {
    if a[i].isNil { return nil }
    if let value = a[i].asBoolean { return value ? 1 : 0 }
    chargeForText(a[i])
    let word = String(decoding: try string(a, i), as: UTF8.self)
    guard let choice = words.firstIndex(of: word) else { throw badArgument(i, "invalid option '\(word)'") }
    return choice
  }
}
