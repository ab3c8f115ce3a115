/// Commands of Redis 8.0 that read and change fields in one step, or set them with an expiry.
extension HashCommands {
  private static let expirations = [
    CommandArgument("seconds", .integer, token: "EX"),
    CommandArgument("milliseconds", .integer, token: "PX"),
    CommandArgument("unix-time-seconds", .unixTime, token: "EXAT"),
    CommandArgument("unix-time-milliseconds", .unixTime, token: "PXAT"),
  ]

  static let hgetdelSpec = CommandSpec(
    "HGETDEL", arity: -5, flags: [.write, .fast],
    keys: [.one([.readWrite, .access, .delete])],
    categories: [.hash], group: .hash, since: "8.0.0",
    summary: "Returns the values of fields and removes them.", complexity: "O(N) in the fields given",
    arguments: [.key, .fields],
    handler: getAndDelete)

  static let hgetexSpec = CommandSpec(
    "HGETEX", arity: -5, flags: [.write, .fast],
    keys: [.one([.readWrite, .access, .update], notes: "changes the expiry of the fields only with an option")],
    categories: [.hash], group: .hash, since: "8.0.0",
    summary: "Returns the values of fields, and lets them expire or not.", complexity: "O(N) in the fields given",
    arguments: [
      .key,
      CommandArgument(
        "expiration", .oneOf(expirations + [CommandArgument("persist", .pureToken, token: "PERSIST")]), optional: true),
      .fields,
    ],
    handler: getAndExpire)

  static let hsetexSpec = CommandSpec(
    "HSETEX", arity: -6, flags: [.write, .denyOOM, .fast],
    keys: [.one([.readWrite, .update])],
    categories: [.hash], group: .hash, since: "8.0.0",
    summary: "Sets fields of a hash, and when they expire.", complexity: "O(N) in the fields given",
    arguments: [
      .key,
      CommandArgument(
        "key-condition",
        .oneOf([CommandArgument("nx", .pureToken, token: "NX"), CommandArgument("xx", .pureToken, token: "XX")]),
        optional: true),
      CommandArgument(
        "condition",
        .oneOf([
          CommandArgument("fnx", .pureToken, token: "FNX"),
          CommandArgument("fxx", .pureToken, token: "FXX"),
        ]), optional: true),
      CommandArgument(
        "expiration", .oneOf(expirations + [CommandArgument("keepttl", .pureToken, token: "KEEPTTL")]), optional: true),
      CommandArgument(
        "fields",
        .block([
          CommandArgument("numfields", .integer),
          CommandArgument(
            "data",
            .block([
              CommandArgument("field", .string),
              CommandArgument("value", .string),
            ]), multiple: true),
        ]), token: "FIELDS"),
    ],
    handler: setAndExpire)

  /// Writes the values of the fields at these positions. None of them has expired.
  private static func reply(_ call: Call, _ position: KeyTable.Position?, _ fields: Range<Int>) {
    call.reply.array(fields.count)
    let view = position.map { HashView($0.entry) }
    for i in fields {
      if let value = view?.field(call[i].buffer)?.value { call.reply.bulk(value) } else { call.reply.null() }
    }
  }

  static func getAndDelete(_ call: Call) throws(CommandError) {
    let key = call.key(1)
    _ = try call.database.collectionForWrite(key, .hash)
    let first = try firstField(call, at: 2, "ERR Number of fields must be a positive integer")
    let count = call.count - first
    reply(call, try call.database.hashForWrite(key, count) { call[first + $0].buffer }, first..<first + count)
    _ = try call.database.removeFields(key, count) { call[first + $0].buffer }
  }

  private static func form(_ call: Call, _ index: Int) -> Call.ExpiryForm? {
    if call.is(index, "EX") { return .seconds }
    if call.is(index, "PX") { return .milliseconds }
    if call.is(index, "EXAT") { return .unixSeconds }
    if call.is(index, "PXAT") { return .unixMilliseconds }
    return nil
  }

  static func getAndExpire(_ call: Call) throws(CommandError) {
    let key = call.key(1)
    _ = try call.database.collectionForWrite(key, .hash)
    // The option comes before the fields, or after them.
    let option: Int = listEnd(call, at: 2, wordsEach: 1) ?? 2
    let form: Call.ExpiryForm? = option + 1 < call.count ? form(call, option) : nil
    let persists: Bool = option < call.count && call.is(option, "PERSIST")
    let optionWords: Int = form != nil ? 2 : persists ? 1 : 0
    var time: Int64?
    if let form { time = try Self.time(call, option + 1, form) }
    let end: Int = option == 2 ? call.count : call.count - optionWords
    let first = try firstField(
      call, at: option == 2 ? 2 + optionWords : 2, end: end, "ERR Number of fields must be a positive integer")
    let count = end - first
    reply(call, try call.database.hashForWrite(key, count) { call[first + $0].buffer }, first..<first + count)
    if let time {
      try call.database.setFieldExpiry(key, at: time, if: [], count, { call[first + $0].buffer }) { _ in }
    } else if persists {
      try call.database.removeFieldExpiry(key, count, { call[first + $0].buffer }) { _ in }
    }
  }

  static func setAndExpire(_ call: Call) throws(CommandError) { try call.writeDocument(.any, setFieldsAndExpire) }

  private static func setFieldsAndExpire(_ call: Call) throws(CommandError) {
    var requiresFields: Bool?
    var keepsExpiry = false
    var time: Int64?
    var requiresKey: Bool?
    var pairs: Range<Int>?
    var i = 2
    while i < call.count {
      if call.is(i, "FIELDS"), pairs == nil {
        guard i + 3 < call.count else { throw .wrongArity("hsetex") }
        guard let number = Decimal.parse(call[i + 1].bytes, call[i + 1].count), number >= 1, number <= Int64(Int32.max)
        else {
          throw CommandError("ERR invalid number of fields")
        }
        guard let end = listEnd(call, at: i, wordsEach: 2) else { throw .wrongArity("hsetex") }
        pairs = i + 2..<end
        i = end - 1
      } else if call.is(i, "NX") || call.is(i, "XX") {
        guard requiresKey == nil else { throw .syntax }
        requiresKey = call.is(i, "XX")
      } else if call.is(i, "FNX") || call.is(i, "FXX") {
        if requiresFields != nil { throw CommandError("ERR Only one of FXX or FNX arguments can be specified") }
        requiresFields = call.is(i, "FXX")
      } else if call.is(i, "KEEPTTL") || form(call, i) != nil {
        if keepsExpiry || time != nil {
          throw CommandError("ERR Only one of EX, PX, EXAT, PXAT or KEEPTTL arguments can be specified")
        }
        if let form = form(call, i) {
          guard i + 1 < call.count else { throw CommandError("ERR missing expire time") }
          i += 1
          time = try Self.time(call, i, form)
        } else {
          keepsExpiry = true
        }
      } else {
        throw CommandError("ERR unknown argument: ", quoting: [call[i].buffer])
      }
      i += 1
    }
    guard let pairs else { throw .wrongArity("hsetex") }
    let (first, count): (Int, Int) = (pairs.lowerBound, pairs.count / 2)

    let key = call.key(1)
    let database = call.database
    let position = try database.hashForWrite(key, count) { call[first + $0 * 2].buffer }
    if let requiresKey, requiresKey != (position != nil) { return call.reply.integer(0) }
    if let requiresFields {
      let view = position.map { HashView($0.entry) }
      for j in 0..<count where (view?.field(call[first + j * 2].buffer) != nil) != requiresFields {
        return call.reply.integer(0)
      }
    }
    _ = try database.setFields(key, count, keepsExpiry: keepsExpiry) {
      (call[first + $0 * 2].buffer, call[first + 1 + $0 * 2].buffer)
    }
    if let time {
      try database.setFieldExpiry(key, at: time, if: [], count, { call[first + $0 * 2].buffer }) { _ in }
    }
    call.reply.integer(1)
  }
}
