/// INCREX of Redis 8.8 and Valkey 9.2: INCRBY and INCRBYFLOAT with bounds and an expiry.
extension StringCommands {
  static let increxSpec = CommandSpec(
    "INCREX", arity: -2, flags: [.write, .denyOOM, .fast],
    keys: [.one([.readWrite, .access, .update])],
    categories: [.string], group: .string, since: "8.8.0",
    summary: "Adds to the number at a key, within bounds, and changes or removes the key's expiry.", complexity: "O(1)",
    arguments: [
      .key,
      CommandArgument(
        "condition",
        .oneOf([
          CommandArgument("nx", .pureToken, token: "NX"),
          CommandArgument("xx", .pureToken, token: "XX"),
        ]), optional: true),
      CommandArgument(
        "increment",
        .oneOf([
          CommandArgument("float", .double, token: "BYFLOAT"),
          CommandArgument("integer", .integer, token: "BYINT"),
        ]), optional: true),
      CommandArgument("lowerbound", .string, token: "LBOUND", optional: true),
      CommandArgument("upperbound", .string, token: "UBOUND", optional: true),
      CommandArgument("saturate", .pureToken, token: "SATURATE", optional: true),
      CommandArgument(
        "expiration",
        .oneOf([
          CommandArgument("seconds", .integer, token: "EX"),
          CommandArgument("milliseconds", .integer, token: "PX"),
          CommandArgument("unix-time-seconds", .unixTime, token: "EXAT"),
          CommandArgument("unix-time-milliseconds", .unixTime, token: "PXAT"),
          CommandArgument("persist", .pureToken, token: "PERSIST"),
        ]), optional: true),
      CommandArgument("enx", .pureToken, token: "ENX", optional: true),
    ],
    handler: incrementWithOptions)

  /// The positions of arguments. Each may be given only once.
  private struct IncrementOptions {
    /// false for NX, and true for XX.
    var wantsKey: Bool?
    var integer: Int?
    var float: Int?
    var lower: Int?
    var upper: Int?
    var saturates = false
    var expiry: (index: Int, form: Call.ExpiryForm)?
    var persists = false
    /// Only keys without an expiry get the new one.
    var sparesExpiry = false
  }

  private static func incrementOptions(_ call: Call) throws(CommandError) -> IncrementOptions {
    var options = IncrementOptions()
    var i = 2
    while i < call.count {
      let value: Int? = i + 1 < call.count ? i + 1 : nil
      if options.wantsKey == nil, call.is(i, "NX") || call.is(i, "XX") {
        options.wantsKey = call.is(i, "XX")
      } else if !options.saturates, call.is(i, "SATURATE") {
        options.saturates = true
      } else if !options.sparesExpiry, !options.persists, call.is(i, "ENX") {
        options.sparesExpiry = true
      } else if !options.sparesExpiry, !options.persists, options.expiry == nil, call.is(i, "PERSIST") {
        options.persists = true
      } else if let value {
        if options.integer == nil, options.float == nil, call.is(i, "BYINT") {
          options.integer = value
        } else if options.integer == nil, options.float == nil, call.is(i, "BYFLOAT") {
          options.float = value
        } else if options.lower == nil, call.is(i, "LBOUND") {
          options.lower = value
        } else if options.upper == nil, call.is(i, "UBOUND") {
          options.upper = value
        } else if options.expiry == nil, !options.persists, let form = form(call, i) {
          options.expiry = (value, form)
        } else {
          throw .syntax
        }
        i += 1
      } else {
        throw .syntax
      }
      i += 1
    }
    if options.sparesExpiry, options.expiry == nil { throw CommandError("ERR ENX flag requires an expiration") }
    return options
  }

  static func incrementWithOptions(_ call: Call) throws(CommandError) {
    let options = try incrementOptions(call)
    var change = Database.BoundedIncrement()
    if let index = options.float {
      change.amount = .float(
        call.bytes(index), lower: options.lower.map(call.bytes), upper: options.upper.map(call.bytes))
    } else {
      let notInteger = "is not an integer or out of range"
      var (amount, lower, upper): (Int64, Int64, Int64) = (1, .min, .max)
      if let index = options.integer {
        amount = try call.integer(index, or: CommandError("ERR Increment \(notInteger)"))
      }
      if let index = options.lower { lower = try call.integer(index, or: CommandError("ERR LBOUND \(notInteger)")) }
      if let index = options.upper { upper = try call.integer(index, or: CommandError("ERR UBOUND \(notInteger)")) }
      guard lower <= upper else { throw CommandError("ERR LBOUND can't be greater than UBOUND") }
      change.amount = .integer(amount, lower...upper)
    }
    change.wantsKey = options.wantsKey
    change.saturates = options.saturates
    if let (index, form) = options.expiry { change.expiry = try call.expiry(index, form) }
    change.persists = options.persists
    change.sparesExpiry = options.sparesExpiry
    let (value, applied) = try call.database.increment(call.key(1), change)
    call.reply.array(2)
    for text in [value, applied] {
      guard options.float != nil else {
        call.reply.integer(Decimal.parse(text) ?? 0)
        continue
      }
      call.reply.double(text: text)
    }
  }
}
