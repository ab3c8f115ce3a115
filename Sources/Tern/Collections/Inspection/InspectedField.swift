internal import TernEngine
internal import TernIndex

/// A field that RECORDS can compare with a value that somebody has typed. The conditions mean the same as those of
/// ``RecordCondition``.
struct InspectedField {
  static let foldedSuffix: String = ".folded"

  let name: String
  let field: RecordField
  /// The collection that it refers to.
  let target: String?
  /// The type of one value, without the array and the optionals around it.
  private let valueType: Any.Type
  /// The encoding of all values but nil begins with this. Empty unless they are optional.
  private let presence: [UInt8]

  init(name: String, field: RecordField, target: String?) {
    self.name = name
    self.field = field
    self.target = target
    var type: Any.Type = Swift.type(of: field.path).valueType
    var values = FieldValues()
    while let container = type as? any FieldContainer.Type {
      if type is any ExpressibleByNilLiteral.Type { values.appendPresence() }
      type = container.containedType
    }
    valueType = type
    presence = values.bytes
  }

  /// Its entry in RECORDS FIELDS.
  var reply: RESPValue {
    let single: String = "\(valueType)" + (presence.isEmpty ? "" : "?")
    let cases: [RESPValue] = WrittenValue.cases(of: valueType).map { .words($0.name) }
    return .named([
      "name": .words(name), "type": .words(field.isArray ? "[\(single)]" : single),
      "cases": cases.isEmpty ? nil : .array(cases),
      "references": target.map(RESPValue.words),
    ])
  }

  func condition(_ comparison: Comparison, _ word: [UInt8]) throws(CommandError) -> ConditionNode {
    guard comparison != .contains else {
      throw CommandError("ERR CONTAINS needs RECORDS SCAN, and a field that RECORDS COLUMNS lists")
    }
    let value: ByteRange =
      try comparison == .prefix ? range(beginningWith: word) : range(of: word, isBound: comparison.needsOrder)
    let range: ByteRange =
      switch comparison {
      case .equal, .unequal, .prefix, .contains: value
      case .less: ByteRange(lower: presence, upper: value.lower)
      case .atMost: ByteRange(lower: presence, upper: value.upper)
      case .greater: ByteRange(lower: value.upper, upper: ByteRange.all.upper)
      case .atLeast: ByteRange(lower: value.lower, upper: ByteRange.all.upper)
      }
    let node: ConditionNode = .field(field, ValueRanges([range]))
    return comparison == .unequal ? node.negated : node
  }

  /// For a value from a file, in which `nil` is a text like any other.
  func condition(equalTo text: [UInt8]) throws(CommandError) -> ConditionNode {
    guard let value: any Indexable = WrittenValue.parse(text, as: valueType) else {
      throw CommandError("ERR \(name): '\(readable(text))' is not \(WrittenValue.expectation(of: valueType))")
    }
    return .field(field, ValueRanges([ByteRange(value: encoding(of: value))]))
  }

  /// One value, or all moments of a day.
  private func range(of word: [UInt8], isBound: Bool) throws(CommandError) -> ByteRange {
    var word: [UInt8] = word
    let quotes: Int = word.prefix { $0 == UInt8(ascii: "\"") }.count
    let inner: String = printable(word.dropFirst(quotes).dropLast(quotes))
    if !presence.isEmpty, inner == "nil" || inner == "null", word.suffix(quotes) == word.prefix(quotes) {
      guard quotes > 0 else {
        guard !isBound else { throw CommandError("ERR '\(name)' can be compared with nil only by = and !=") }
        var null = FieldValues()
        null.appendNull()
        return ByteRange(value: null.bytes)
      }
      // In quotes it is text.
      word = Array(word.dropFirst().dropLast())
    }
    if let day = WrittenValue.day(word, as: valueType) {
      return ByteRange(lower: encoding(of: day.start), upper: encoding(of: day.end))
    }
    guard let value: any Indexable = WrittenValue.parse(word, as: valueType) else {
      let expected: String = WrittenValue.expectation(of: valueType) + (presence.isEmpty ? "" : ", or nil")
      throw CommandError("ERR '\(readable(word))' is not a value of '\(name)': expected \(expected)")
    }
    return ByteRange(value: encoding(of: value))
  }

  private func range(beginningWith word: [UInt8]) throws(CommandError) -> ByteRange {
    let isText: Bool = valueType == String.self || valueType == FoldedText.self || valueType == Bytes.self
    guard isText, let value: any Indexable = WrittenValue.parse(word, as: valueType) else {
      throw CommandError(
        isText ? "ERR the prefix for '\(name)' is not UTF-8" : "ERR PREFIX needs text, but '\(name)' is \(valueType)")
    }
    // The last byte ends the text.
    return ByteRange(prefix: Array(encoding(of: value).dropLast()))
  }

  private func encoding(of value: any Indexable) -> [UInt8] {
    var encoder = IndexEncoder()
    value.encode(forIndex: &encoder)
    return presence + encoder.values.bytes
  }
}
