internal import CTern

/// The string functions that take patterns.
enum StringMatching {
  private static func makeMatcher(
    _ text: UnsafeRawBufferPointer, _ pattern: UnsafeRawBufferPointer, canAnchor: Bool = true,
    _ lua: inout LuaInterpreter
  ) -> Matcher {
    Matcher(text, pattern, lua.captures, stepsMax: lua.settings.patternStepsMax, canAnchor: canAnchor)
  }

  /// The first match from `start` on. Garbage may be collected.
  private static func search(_ matcher: inout Matcher, from start: Int, _ a: LuaArguments, _ lua: inout LuaInterpreter)
    throws(LuaError)
    -> Range<Int>?
  {
    var start = start
    while true {
      let match = matcher.search(from: &start)
      if let problem = matcher.problem { throw lua.fail("\(problem)") }
      try lua.pay(matcher.steps, a.above)
      if match != nil || start > matcher.text.count { return match }
    }
  }

  /// A capture, or the whole match if there are none and `i` is 0.
  private static func capture(_ i: Int, _ matcher: Matcher, _ match: Range<Int>, _ lua: inout LuaInterpreter)
    throws(LuaError) -> Value
  {
    guard let capture = matcher.capture(i) else {
      guard i == 0 else { throw lua.fail("invalid capture index") }
      return try lua.makeString(UnsafeRawBufferPointer(rebasing: matcher.text[match]))
    }
    if capture.length == Matcher.Capture.position { return Value(Double(capture.start + 1)) }
    guard capture.length >= 0 else { throw lua.fail("unfinished capture") }
    return try lua.makeString(
      UnsafeRawBufferPointer(rebasing: matcher.text[capture.start..<(capture.start + capture.length)]))
  }

  /// Writes all captures to `slots`. With `whole`, writes the match itself if there are none.
  private static func giveCaptures(
    _ matcher: Matcher, _ slots: Registers, _ match: Range<Int>, whole: Bool, _ lua: inout LuaInterpreter
  )
    throws(LuaError) -> Int
  {
    let count = matcher.captureCount == 0 && whole ? 1 : matcher.captureCount
    try lua.reach(slots + count + 8)
    for i in 0..<count { slots[i] = try capture(i, matcher, match, &lua) }
    return count
  }

  /// string.find and string.match.
  static func find(_ a: LuaArguments, returnsPosition: Bool, _ lua: inout LuaInterpreter) throws(LuaError) -> Int {
    let text = try lua.string(a, 0)
    let pattern = try lua.string(a, 1)
    let first = a[2].isNil ? 1 : try lua.integer(a, 2)
    let start = min(max(first < 0 ? text.count + first : first - 1, 0), text.count)
    lua.charge(pattern.count)
    if returnsPosition, !a[3].isFalsy || !hasSpecials(pattern) {
      try lua.pay(text.count - start, a.above)
      let found = tern_find_bytes(text.baseAddress, text.count, start, pattern.baseAddress, pattern.count)
      return found < 0 ? a.give(.none) : a.give(Value(Double(found + 1)), Value(Double(found + pattern.count)))
    }
    var matcher = makeMatcher(text, pattern, &lua)
    guard let match = try search(&matcher, from: start, a, &lua) else { return a.give(.none) }
    if !returnsPosition { return try giveCaptures(matcher, a.slot, match, whole: true, &lua) }
    let count = try giveCaptures(matcher, a.slot + 2, match, whole: false, &lua)
    return a.give(Value(Double(match.lowerBound + 1)), Value(Double(match.upperBound))) + count
  }

  /// Whether a pattern is more than plain text. The C implementation looks up to the first NUL.
  private static func hasSpecials(_ pattern: UnsafeRawBufferPointer) -> Bool {
    for byte in pattern {
      switch byte {
      case 0: return false
      case UInt8(ascii: "^"), UInt8(ascii: "$"), UInt8(ascii: "*"), UInt8(ascii: "+"), UInt8(ascii: "?"),
        UInt8(ascii: "."),
        UInt8(ascii: "("), UInt8(ascii: "["), UInt8(ascii: "%"), UInt8(ascii: "-"):
        return true
      default: continue
      }
    }
    return false
  }

  /// The next match of string.gmatch. The function has the text, the pattern and the position as its own values.
  static func stepMatches(_ a: LuaArguments, _ lua: inout LuaInterpreter) throws(LuaError) -> Int {
    let state = lua.boundValues(a)
    var matcher = makeMatcher(lua.cage.string(state[0]), lua.cage.string(state[1]), canAnchor: false, &lua)
    guard let match = try search(&matcher, from: Int(state[2].number), a, &lua) else {
      state[2] = Value(Double(matcher.text.count + 1))
      return 0
    }
    state[2] = Value(Double(match.isEmpty ? match.upperBound + 1 : match.upperBound))
    return try giveCaptures(matcher, a.slot, match, whole: true, &lua)
  }

  // MARK: gsub

  static func substitute(_ a: LuaArguments, _ lua: inout LuaInterpreter) throws(LuaError) -> Int {
    let text = try lua.string(a, 0)
    let pattern = try lua.string(a, 1)
    let replacement = a[2]
    let limit = a[3].isNil ? Int.max : try lua.int(a, 3)
    guard replacement.isString || replacement.isNumber || replacement.isTable || replacement.isFunction else {
      throw lua.badArgument(2, "string/function/table expected")
    }
    let template = replacement.isString || replacement.isNumber ? try lua.string(a, 2) : nil
    var matcher = makeMatcher(text, pattern, &lua)
    var out = lua.takeBuffer()
    var start = 0
    var count = 0
    while count < limit, start <= text.count, let match = try search(&matcher, from: start, a, &lua) {
      count += 1
      out.append(contentsOf: text[start..<match.lowerBound])
      if let template {
        lua.charge(template.count)
        try expand(template, matcher, match, &out, &lua)
      } else {
        try replace(replacement, matcher, match, &out, a, &lua)
      }
      guard out.count <= lua.settings.textLengthMax else { throw lua.tooLong() }
      start = match.upperBound
      if match.isEmpty {
        if start < text.count { out.append(text[start]) }
        start += 1
      }
      if matcher.isAnchored { break }
    }
    if start < text.count { out.append(contentsOf: text[start...]) }
    let new = try lua.makeString(out)
    lua.giveBack(&out)
    return a.give(new, Value(Double(count)))
  }

  /// By a table's value or a function's result; false and nil keep the match.
  private static func replace(
    _ replacement: Value, _ matcher: Matcher, _ match: Range<Int>, _ out: inout [UInt8], _ a: LuaArguments,
    _ lua: inout LuaInterpreter
  ) throws(LuaError) {
    let slot = a.above
    let new: Value
    if replacement.isTable {
      try lua.reach(slot + 8)
      slot.pointee = try capture(0, matcher, match, &lua)
      new = try lua.getIndexed(replacement, slot.pointee, Site(pc: 0, r: slot + 1))
    } else {
      let count = try giveCaptures(matcher, slot + 1, match, whole: true, &lua)
      slot.pointee = replacement
      new = try lua.call(slot, count, a.site) > 0 ? slot.pointee : .none
    }
    if new.isFalsy {
      out.append(contentsOf: matcher.text[match])
    } else if new.isString || new.isNumber {
      out.append(contentsOf: lua.cage.string(try BaseLibrary.text(new, a.site, &lua)))
    } else {
      throw lua.fail("invalid replacement value (a \(new.type.name))")
    }
  }

  /// By a text with %0 … %9.
  private static func expand(
    _ template: UnsafeRawBufferPointer, _ matcher: Matcher, _ match: Range<Int>, _ out: inout [UInt8],
    _ lua: inout LuaInterpreter
  ) throws(LuaError) {
    var i = 0
    while i < template.count {
      let byte = template[i]
      i += 1
      guard byte == UInt8(ascii: "%") else {
        out.append(byte)
        continue
      }
      // The C implementation finds the NUL that ends every string.
      let next = i < template.count ? template[i] : 0
      i += 1
      let index = Int(next) - 48
      if index == 0 {
        out.append(contentsOf: matcher.text[match])
        guard out.count <= lua.settings.textLengthMax else { throw lua.tooLong() }
      } else if (1...9).contains(index) {
        out.append(
          contentsOf: lua.cage.string(
            try BaseLibrary.text(try capture(index - 1, matcher, match, &lua), Site(pc: 0, r: lua.registers), &lua)))
        guard out.count <= lua.settings.textLengthMax else { throw lua.tooLong() }
      } else {
        out.append(next)
      }
    }
  }
}
