internal import CTern

enum Event: Int, CaseIterable {
  case index, newindex, call, eq, lt, le, add, subtract, multiply, divide, modulo, power, negate, concat, length,
    tostring, metatable, mode

  var name: StaticString {
    switch self {
    case .index: "__index"
    case .newindex: "__newindex"
    case .call: "__call"
    case .eq: "__eq"
    case .lt: "__lt"
    case .le: "__le"
    case .add: "__add"
    case .subtract: "__sub"
    case .multiply: "__mul"
    case .divide: "__div"
    case .modulo: "__mod"
    case .power: "__pow"
    case .negate: "__unm"
    case .concat: "__concat"
    case .length: "__len"
    case .tostring: "__tostring"
    case .metatable: "__metatable"
    case .mode: "__mode"
    }
  }
}

extension LuaInterpreter {
  func metatable(_ value: Value) -> UInt32 {
    value.isTable || value.isProxy ? cage.table(value).pointee.metatable : value.isString ? stringMetatable : 0
  }

  mutating func metamethod(_ value: Value, _ event: Event) -> Value {
    let metatable = metatable(value)
    return metatable == 0 ? .none : cage.get(cage.at(metatable), string: eventNames[event.rawValue])
  }

  // MARK: tables

  /// object[key], if the run loop's fast path has found nothing.
  @inline(never)
  mutating func getIndexed(_ object: Value, _ key: Value, _ site: Site) throws(LuaError) -> Value {
    chargeForText(key)
    var object = object
    for _ in 0..<100 {
      if object.isTable {
        let table = cage.table(object)
        let value = cage.get(table, key)
        if !value.isNil { return value }
        if table.pointee.flags & Table.isStrict != 0 { throw missingGlobal(key, site) }
      }
      let handler = metamethod(object, .index)
      if handler.isNil {
        if object.isTable { return .none }
        throw typeError("index", object, site)
      }
      if handler.isFunction { return try call(handler, object, key, site) }
      object = handler
    }
    throw fail("loop in gettable", at: site)
  }

  private mutating func missingGlobal(_ key: Value, _ site: Site) -> LuaError {
    guard key.isString || key.isNumber else {
      return fail("Second argument to luaProtectedTableError must be a string or number", at: site)
    }
    return fail("Script attempted to access nonexistent global variable '%v'", key, at: site)
  }

  @inline(never)
  mutating func setIndexed(_ object: Value, _ key: Value, _ value: Value, _ site: Site) throws(LuaError) {
    chargeForText(key)
    var object = object
    for _ in 0..<100 {
      if object.isTable {
        let table = cage.table(object)
        if table.pointee.metatable == 0 || !cage.get(table, key).isNil { return try set(table, key, value, site) }
      }
      let handler = metamethod(object, .newindex)
      if handler.isNil {
        guard object.isTable else { throw typeError("index", object, site) }
        return try set(cage.table(object), key, value, site)
      }
      if handler.isFunction {
        _ = try call(handler, object, key, site, third: value)
        return
      }
      object = handler
    }
    throw fail("loop in settable", at: site)
  }

  mutating func length(_ value: Value, _ site: Site) throws(LuaError) -> Value {
    if value.isTable { return Value(Double(cage.length(cage.table(value)))) }
    if value.isString { return Value(Double(cage.string(value).count)) }
    let handler = metamethod(value, .length)
    guard !handler.isNil else { throw typeError("get length of", value, site) }
    return try call(handler, value, .none, site)
  }

  // MARK: operators

  @inline(never)
  mutating func arithmetic(_ event: Event, _ a: Value, _ b: Value, _ site: Site) throws(LuaError) -> Value {
    let numbers = a.isNumber && b.isNumber ? (a.number, b.number) : cage.numbers(a, b)
    if let (x, y) = numbers {
      switch event {
      case .add: return Value(x + y)
      case .subtract: return Value(x - y)
      case .multiply: return Value(x * y)
      case .divide: return Value(x / y)
      case .power: return .number(tern_pow(x, y))
      case .negate: return Value(-x)
      default: return Value(x - (x / y).rounded(.down) * y)
      }
    }
    let left = metamethod(a, event)
    let handler = left.isNil ? metamethod(b, event) : left
    guard !handler.isNil else { throw typeError("perform arithmetic on", cage.number(a) == nil ? a : b, site) }
    return try call(handler, a, b, site)
  }

  mutating func areEqual(_ a: Value, _ b: Value, _ site: Site) throws(LuaError) -> Bool {
    chargeForText(a)
    if cage.areEqual(a, b) { return true }
    guard a.isTable && b.isTable || a.isProxy && b.isProxy, let handler = sharedHandler(a, b, .eq) else { return false }
    return try !call(handler, a, b, site).isFalsy
  }

  /// Comparisons need the same metamethod on both sides.
  private mutating func sharedHandler(_ a: Value, _ b: Value, _ event: Event) -> Value? {
    let handler = metamethod(a, event)
    return !handler.isNil && cage.areEqual(handler, metamethod(b, event)) ? handler : nil
  }

  @inline(never)
  mutating func isLess(_ a: Value, _ b: Value, _ site: Site) throws(LuaError) -> Bool {
    if a.isNumber, b.isNumber { return a.number < b.number }
    chargeForText(a)
    if a.isString, b.isString { return cage.compareBytes(a, b) < 0 }
    guard a.type == b.type, let handler = sharedHandler(a, b, .lt) else { throw notComparable(a, b, site) }
    return try !call(handler, a, b, site).isFalsy
  }

  @inline(never)
  mutating func isLessOrEqual(_ a: Value, _ b: Value, _ site: Site) throws(LuaError) -> Bool {
    if a.isNumber, b.isNumber { return a.number <= b.number }
    chargeForText(a)
    if a.isString, b.isString { return cage.compareBytes(a, b) <= 0 }
    guard a.type == b.type else { throw notComparable(a, b, site) }
    if let handler = sharedHandler(a, b, .le) { return try !call(handler, a, b, site).isFalsy }
    guard let handler = sharedHandler(b, a, .lt) else { throw notComparable(a, b, site) }
    return try call(handler, b, a, site).isFalsy
  }

  private mutating func notComparable(_ a: Value, _ b: Value, _ site: Site) -> LuaError {
    a.type == b.type
      ? fail("attempt to compare two %t values", a, at: site) : fail("attempt to compare %t with %t", a, b, at: site)
  }

  mutating func concatenateByMetamethod(_ first: Registers, _ last: Registers, _ site: Site) throws(LuaError) -> Value {
    var i = last - first
    while i > 0 {
      let (a, b) = (first[i - 1], first[i])
      let isText = (a.isString || a.isNumber, b.isString || b.isNumber)
      if isText == (true, true) {
        first[i - 1] = try concatenate(first + i - 1, first + i, site)
      } else {
        let left = metamethod(a, .concat)
        let handler = left.isNil ? metamethod(b, .concat) : left
        guard !handler.isNil else {
          throw typeError("concatenate", isText.0 ? b : a, site, register: first - site.r + (isText.0 ? i : i - 1))
        }
        first[i - 1] = try call(handler, a, b, site)
      }
      i -= 1
    }
    return first.pointee
  }
}
