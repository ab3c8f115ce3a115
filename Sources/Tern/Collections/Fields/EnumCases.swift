internal import TernEngine
internal import TernIndex

/// The cases of a field's enum, also within an optional, an array or a set.
struct EnumCases {
  /// What an index holds for the cases; empty if that is just their raw values.
  let encodings: String
  /// As short as in earlier releases, where their text is unambiguous.
  let storedText: String

  init?(in type: Any.Type) {
    var inner: Any.Type = type
    while let container: any FieldContainer.Type = inner as? any FieldContainer.Type { inner = container.containedType }
    guard let listed: any (CaseIterable & Indexable).Type = inner as? any (CaseIterable & Indexable).Type else {
      return nil
    }
    let cases: [any Indexable] = Self.cases(of: listed)
    let all: [[UInt8]] = cases.map(Self.encoding)
    let raw: [[UInt8]?] = cases.map { (($0 as? any RawRepresentable)?.rawValue as? any Indexable).map(Self.encoding) }
    encodings = all == raw ? "" : zip(cases, all).map { " \($0)=\(Hex.text($1))" }.sorted().joined()
    let followsDeclaration: Bool = all == raw.enumerated().map { Self.encoding(of: $0) + ($1 ?? []) }
    storedText = inner != type ? encodings : "\(cases.map { "\($0)" })" + (followsDeclaration ? "" : encodings)
  }

  private static func cases<Value: CaseIterable & Indexable>(of type: Value.Type) -> [any Indexable] {
    type.allCases.map { $0 }
  }

  private static func encoding(of value: any Indexable) -> [UInt8] {
    var encoder = IndexEncoder()
    value.encode(forIndex: &encoder)
    return encoder.values.bytes
  }
}
