internal import TernEngine

/// The form of arguments and results that Swift would misread in the form that clients see.
///
/// That form has no types: `1` may be true, a number or a text. A type whose `init(from:)` tries one after the other
/// takes the first that fits. So the sender reads its own value back, and if that changes it, sends a mark and the
/// value as JSON instead. The mark is not UTF-8, so a release before 0.6.0 throws instead of taking it for a text. All
/// other values are the same in every release.
enum ExactForm {
  private static let mark: [UInt8] = [0xFF] + "tern:json:".utf8

  /// The commands of the services have no such types, and save the work.
  static func isChecked(_ command: Any.Type) -> Bool {
    !_typeName(command, qualified: true).utf8.starts(with: "TernServices.".utf8)
  }

  static func bytes(of value: some Encodable) throws -> [UInt8] { mark + (try json(value)) }

  static func json(_ value: some Encodable) throws -> [UInt8] { try RecordJSON.encode(value, dates: .exact) }

  /// nil if the bytes have no mark.
  static func value<Value: Decodable>(_ type: Value.Type, in bytes: [UInt8]) throws -> Value? {
    guard bytes.starts(with: mark), !(type is any PlainValue.Type) else { return nil }
    return .some(try value(type, json: Array(bytes.dropFirst(mark.count))))
  }

  static func value<Value: Decodable>(_ type: Value.Type, json: [UInt8]) throws -> Value {
    try json.withUnsafeBytes { try JSONDocument($0, dates: .exact).root(type) }
  }

  /// Like `value(_:in:)`, but throws instead of dropping a field that the type does not know.
  static func completeValue<Value: Decodable>(_ type: Value.Type, in bytes: [UInt8]) throws -> Value? {
    guard bytes.starts(with: mark), !(type is any PlainValue.Type) else { return nil }
    let document: JSONDocument = try bytes.dropFirst(mark.count).withUnsafeBytes {
      try JSONDocument($0, dates: .exact, notesKnownFields: true)
    }
    let value: Value = try document.root(type)
    guard !document.hasUnknownFields(in: 0) else {
      throw TernError(.other, "it has a field that the leader's version lacks")
    }
    return .some(value)
  }

  /// Whether `read` gives the value again, as far as its JSON shows.
  static func restores<Value: Encodable>(_ value: Value, _ read: () throws -> Value?) -> Bool {
    (try? read().map { try json($0) == json(value) }) == true
  }

  // MARK: results

  /// The form for clients, or a pair of the exact form and that one.
  static func answer<Value: Codable>(_ value: Value) throws -> RESPValue {
    let plain: RESPValue = try CommandValue.encode(value)
    guard !(Value.self is any Unambiguous.Type), !restores(value, { .some(try result(Value.self, in: Reply(plain))) }),
      let exact: [UInt8] = try? bytes(of: value), restores(value, { try self.value(Value.self, in: exact) })
    else { return plain }
    return .array([.bulkString(exact), plain])
  }

  /// Reads an `answer`.
  static func result<Value: Decodable>(_ type: Value.Type, in reply: Reply) throws -> Value {
    guard case .array(let pair) = reply, pair.count == 2, case .bytes(let exact) = pair[0],
      !(type is any Unambiguous.Type),
      case .some(let found) = try value(type, in: exact.array)
    else { return try CommandValue.decode(type, from: reply) }
    return found
  }

  /// A stored `answer` in the form that the caller reads.
  static func reply(_ answer: RESPValue, to call: Call) -> RESPValue {
    guard case .array(let pair) = answer, pair.count == 2, case .bulkString(let exact) = pair[0],
      exact.starts(with: mark),
      !call.isFromSwift
    else { return answer }
    return pair[1]
  }
}

/// A type that always reads its own result back.
protocol Unambiguous {}

extension Optional: Unambiguous where Wrapped: Unambiguous {}
extension Array: Unambiguous where Element: Unambiguous {}

extension Call {
  /// Whether an instance of the program has made the call, and not a Redis client. Calls within the process have
  /// session 0.
  var isFromSwift: Bool {
    session.id == 0 || session.gates.contains(.program) || Referee.current(in: engine)?.isJudging == true
  }
}
