/// Commands that set strings, and the options of SET, MSETEX and GETEX.
extension StringCommands {
  struct Options {
    enum Condition {
      case always, ifAbsent, ifPresent
      case ifValue(StringCondition)
    }
    enum Family {
      case set, setMany, getAndExpire
    }
    var condition = Condition.always
    var returnsOld = false
    var keepsExpiry = false
    var persists = false
    var expiryArgument: (index: Int, form: Call.ExpiryForm)?

    /// Ms since 1970; nil without an expiry.
    func expiry(_ call: Call) throws(CommandError) -> Int64? {
      guard let (index, form) = expiryArgument else { return nil }
      return try call.expiry(index, form)
    }
  }

  /// Parses options from argument `first` on. Contradictions are a syntax error. `expiry` parses the number later.
  static func options(_ call: Call, from first: Int, of family: Options.Family) throws(CommandError) -> Options {
    var options = Options()
    let sets = family != .getAndExpire
    var i = first
    while i < call.count {
      if sets, let condition = condition(call, i, behind: options.condition) {
        options.condition = condition
      } else if family == .set, let condition = valueCondition(call, i) {
        // As in Redis, a condition may be repeated, and the last one counts.
        guard options.condition.allows(condition) else { throw .syntax }
        options.condition = .ifValue(condition)
        i += 1
      } else if family == .set, call.is(i, "GET") {
        options.returnsOld = true
      } else if sets, call.is(i, "KEEPTTL"), options.expiryArgument == nil {
        options.keepsExpiry = true
      } else if !sets, call.is(i, "PERSIST"), options.expiryArgument == nil {
        options.persists = true
      } else if !options.keepsExpiry, !options.persists, i + 1 < call.count, let form = form(call, i),
        options.expiryArgument.map({ $0.form == form }) ?? true
      {
        // As in Redis, an option may be repeated, and the last one counts.
        options.expiryArgument = (i + 1, form)
        i += 1
      } else {
        throw .syntax
      }
      i += 1
    }
    return options
  }

  /// NX and XX, which exclude all other conditions.
  private static func condition(_ call: Call, _ index: Int, behind previous: Options.Condition) -> Options.Condition? {
    switch previous {
    case .always: call.is(index, "NX") ? .ifAbsent : call.is(index, "XX") ? .ifPresent : nil
    case .ifAbsent: call.is(index, "NX") ? .ifAbsent : nil
    case .ifPresent: call.is(index, "XX") ? .ifPresent : nil
    case .ifValue: nil
    }
  }

  static func form(_ call: Call, _ index: Int) -> Call.ExpiryForm? {
    if call.is(index, "EX") { return .seconds }
    if call.is(index, "PX") { return .milliseconds }
    if call.is(index, "EXAT") { return .unixSeconds }
    if call.is(index, "PXAT") { return .unixMilliseconds }
    return nil
  }

  static func set(_ call: Call) throws(CommandError) {
    if call.count == 3 {
      call.database.setString(call.key(1), call[2].buffer)
      return call.reply.ok()
    }
    try setWithOptions(call)
  }

  @inline(never)
  private static func setWithOptions(_ call: Call) throws(CommandError) {
    let options = try options(call, from: 3, of: .set)
    let expiry = try options.expiry(call)
    let key = call.key(1)
    let database = call.database
    var isMet = true
    // Checked before the reply is written, as it may be an error.
    if case .ifValue(let condition) = options.condition {
      isMet = try database.meets(key, condition) ?? condition.holdsForNone
    }
    if options.returnsOld { try get(call) }
    switch options.condition {
    case .ifAbsent: isMet = database.locateForWrite(key) == nil
    case .ifPresent: isMet = database.locateForWrite(key) != nil
    case .always, .ifValue: break
    }
    guard isMet else {
      if !options.returnsOld { call.reply.null() }
      return
    }
    if options.keepsExpiry {
      database.setStringKeepingExpiry(key, call[2].buffer)
    } else {
      database.setString(key, call[2].buffer, expiry: expiry)
    }
    if !options.returnsOld { call.reply.ok() }
  }

  static func setIfAbsent(_ call: Call) throws(CommandError) {
    let key = call.key(1)
    guard call.database.locateForWrite(key) == nil else { return call.reply.integer(0) }
    call.database.setString(key, call[2].buffer)
    call.reply.integer(1)
  }

  static func setExpiringSeconds(_ call: Call) throws(CommandError) {
    call.database.setString(call.key(1), call[3].buffer, expiry: try call.expiry(2, .seconds))
    call.reply.ok()
  }

  static func setExpiringMilliseconds(_ call: Call) throws(CommandError) {
    call.database.setString(call.key(1), call[3].buffer, expiry: try call.expiry(2, .milliseconds))
    call.reply.ok()
  }

  static func setMany(_ call: Call) throws(CommandError) {
    try setPairs(call)
    call.reply.ok()
  }

  static func setManyIfAbsent(_ call: Call) throws(CommandError) {
    guard call.count % 2 == 1 else { throw .wrongArity(call.name) }
    let keys = call.keys(from: 1, step: 2)
    let database = call.database
    var isTaken = false
    database.forEachKey(keys.count, keys.at) { _, key in
      if !isTaken, database.locateForWrite(key) != nil { isTaken = true }
    }
    if isTaken { return call.reply.integer(0) }
    try setPairs(call)
    call.reply.integer(1)
  }

  /// MSETEX of Redis 8.4: the number of keys, the keys and values, and options for all of them.
  static func setManyWithOptions(_ call: Call) throws(CommandError) {
    let wrong = CommandError("ERR invalid numkeys value")
    let number = try call.integer(1, or: wrong)
    guard number >= 1, number <= Int64(Int32.max) else { throw wrong }
    guard number <= Int64((call.count - 2) / 2) else { throw CommandError("ERR wrong number of key-value pairs") }
    let count = Int(number)
    let options = try options(call, from: 2 + 2 * count, of: .setMany)
    let expiry = try options.expiry(call)
    let database = call.database
    func key(_ index: Int) -> KeyView { call.key(2 + 2 * index) }
    var isMet = true
    if case .always = options.condition {
    } else {
      var wantsKeys = false
      if case .ifPresent = options.condition { wantsKeys = true }
      database.forEachKey(count, key) { _, key in
        if isMet, (database.locateForWrite(key) != nil) != wantsKeys { isMet = false }
      }
    }
    guard isMet else { return call.reply.integer(0) }
    if expiry == nil, !options.keepsExpiry {
      database.setStrings(count) { (key($0), call[3 + 2 * $0].buffer) }
    } else {
      database.forEachKey(count, key) { i, key in
        let value = call[3 + 2 * i].buffer
        if options.keepsExpiry {
          database.setStringKeepingExpiry(key, value)
        } else {
          database.setString(key, value, expiry: expiry)
        }
      }
    }
    call.reply.integer(1)
  }

  private static func setPairs(_ call: Call) throws(CommandError) {
    guard call.count % 2 == 1 else { throw .wrongArity(call.name) }
    call.database.setStrings(call.count / 2) { (call.key(1 + $0 * 2), call[2 + $0 * 2].buffer) }
  }
}

extension StringCommands.Options.Condition {
  /// Whether another condition on the value may follow.
  fileprivate func allows(_ next: StringCondition) -> Bool {
    switch (self, next) {
    case (.always, _), (.ifValue(.equal), .equal), (.ifValue(.notEqual), .notEqual), (.ifValue(.digest), .digest),
      (.ifValue(.notDigest), .notDigest):
      true
    default: false
    }
  }
}
