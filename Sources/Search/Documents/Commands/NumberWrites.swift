internal import CTern
internal import TernEngine

/// Arithmetic. Two integers give an integer, or an error if it has more than 64 bits; everything else gives a float.
enum NumberWrites {
  private enum Operation { case add, multiply, raise }

  static func add(_ call: Call) throws(CommandError) { try calculate(call, .add, event: "json.numincrby") }
  static func multiply(_ call: Call) throws(CommandError) { try calculate(call, .multiply, event: "json.nummultby") }
  static func raise(_ call: Call) throws(CommandError) { try calculate(call, .raise, event: "json.numpowby") }

  @inline(never)
  private static func calculate(_ call: Call, _ operation: Operation, event: StaticString) throws(CommandError) {
    let path: JSONPath = try call.path()
    guard let operand: JSONNumber = try call.operand(at: 3).withView({ $0.exactNumber }) else {
      throw CommandError("bad input number")
    }
    let results: [RESPValue?] = try ValueWrites.change(call, path, of: .number, event: event) {
      old throws(CommandError) in
      let text: [UInt8] = try result(operation, old.exactNumber ?? operand, operand).text
      return (.replace((text, 0)), .bulkString(text))
    }
    if path.isLegacy, !call.reply.isRESP3 {
      return try ValueWrites.reply(
        call, results, isLegacy: true, orMissing: call.missing(" or does not contains a number"))
    }
    // RESP3 has an array of numbers, and RESP2 its JSON text.
    var list: [UInt8] = [.openBracket]
    if call.reply.isRESP3 { call.reply.array(results.count) }
    for result in results {
      let text: [UInt8] = if case .bulkString(let text) = result { text } else { Array("null".utf8) }
      if call.reply.isRESP3 { text.withView { ValueReads.write($0, to: call.reply) } }
      if list.count > 1 { list.append(.comma) }
      list += text
    }
    list.append(.closeBracket)
    if !call.reply.isRESP3 { call.reply.bulk(list) }
  }

  private static func result(_ operation: Operation, _ a: JSONNumber, _ b: JSONNumber) throws(CommandError)
    -> JSONNumber
  {
    guard case .integer(let x) = a, case .integer(let y) = b, operation != .raise || y >= 0 else {
      let value: Double =
        operation == .add
        ? a.double + b.double : operation == .multiply ? a.double * b.double : tern_pow(a.double, b.double)
      guard value.isFinite else { throw CommandError("ERR result is not a number") }
      return .float(value)
    }
    var value: Int128 = operation == .add ? x + y : operation == .multiply ? product(x, y) : 1
    // Beyond 65 factors, only 0, 1 and -1 do not overflow, and for these the parity decides.
    if operation == .raise { for _ in 0..<Int(truncatingIfNeeded: min(y, 66 + y & 1)) { value = product(value, x) } }
    guard JSONNumber.integers.contains(value) else { throw CommandError("ERR numeric overflow") }
    return .integer(value)
  }

  private static func product(_ x: Int128, _ y: Int128) -> Int128 {
    let (value, overflow): (Int128, Bool) = x.multipliedReportingOverflow(by: y)
    return overflow ? .max : value
  }
}
