internal import Synchronization
internal import TernEngine
internal import TernIndex
internal import TernSharding
internal import TernSystem

/// What a field computes, as texts that two versions of a program can compare: its properties, its type, and the order of an enum's cases.
/// Index entries, unique values and cursors of one version are only valid in another if these agree.
///
/// A key path has the address of a getter where a property is computed or wrapped, so the name comes from the program's symbols. Without
/// one, as in a stripped program or for a subscript, the field only equals itself in the same build.
///
/// Evaluating the field on made-up records would also reveal a changed getter. But the program's code may trap on values that it never
/// stores.
struct FieldIdentity: Sendable {
  private struct Path: Hashable, @unchecked Sendable { let path: AnyKeyPath }
  private static let known: Mutex<[Path: FieldIdentity]> = Mutex([:])
  /// By their addresses.
  private static let getters: Mutex<[UInt: String]> = Mutex([:])

  /// `owner`, `email.folded`, or `<computed 9f3c…>`.
  let name: String
  let stored: ClusterLayout.Field
  /// Differs if a cursor's values mean something else. New cases of an enum that is sorted by its raw values do not change it.
  let order: String
  /// A read-only getter of the program gives its values, so a new version of the type may compute others.
  var isDerived: Bool { !code.isEmpty }
  /// Identifies such getters and their build. Another build may compute other values under the same name.
  let code: String

  /// The first call for a getter reads the program's file.
  static func of(_ field: RecordField) -> FieldIdentity {
    if let identity: FieldIdentity = known.withLock({ $0[Path(path: field.path)] }) { return identity }
    let identity = FieldIdentity(field)
    // Paths with subscripts can be made without end.
    known.withLock { if $0.count < 4096 { $0[Path(path: field.path)] = identity } }
    return identity
  }

  private init(_ field: RecordField) {
    let type: Any.Type = Swift.type(of: field.path).valueType
    let description: Substring = field.path.debugDescription.drop { $0 != "." }.dropFirst()
    let name: String = Self.replacingGetters(in: description, by: Self.name(ofGetter:))
    // These names of earlier releases are unambiguous, so their stored entries stay valid.
    let keepsName: Bool = name == field.name || type == FoldedText.self && name == field.name.replacing("<computed>", with: "folded")
    let cases = EnumCases(in: type)
    let typeName: String = "\(type)" + (cases?.storedText ?? "")
    self.name = name
    // Claims must not depend on symbols, or a stripped build would not see the unique values of the previous one.
    stored = ClusterLayout.Field(
      name: field.name, entries: "\(keepsName ? field.name : name): \(typeName)",
      claims: "\(field.name): \(typeName)")
    order = "\(name): \(type)\(cases?.encodings ?? "")"
    let isDerived: Bool = !keepsName && !"\(Swift.type(of: field.path))".prefix { $0 != "<" }.contains("Writable")
    code = isDerived ? Self.replacingGetters(in: description) { "\(ProgramCode.identity(ofFunctionAt: $0))" } : ""
  }

  /// Replaces each `<computed 0x55d0 (Int)>` in the description of a key path.
  private static func replacingGetters(in description: Substring, by name: (UInt) -> String) -> String {
    let parts: [Substring] = description.split(separator: "<computed 0x", omittingEmptySubsequences: false)
    return parts.dropFirst().reduce(String(parts.first ?? "")) { text, part in
      let rest: Substring = part.split(separator: ")>", omittingEmptySubsequences: false).last ?? ""
      return text + name(UInt(part.prefix(while: \.isHexDigit), radix: 16) ?? 0) + rest
    }
  }

  private static func name(ofGetter address: UInt) -> String {
    if let name: String = getters.withLock({ $0[address] }) { return name }
    let name: String =
      ProgramCode.name(ofFunctionAt: address).flatMap(property(inSymbol:))
      ?? "<computed \(String(ProgramCode.identity(ofFunctionAt: address), radix: 16))>"
    getters.withLock { $0[address] = name }
    return name
  }

  /// `likes` in `key path getter for Blog.Post.likes : Swift.Int : Blog.Post`. A private one is written as `(likes in _70C4…)`.
  private static func property(inSymbol symbol: String) -> String? {
    guard symbol.hasPrefix("key path getter for "), !symbol.contains(".subscript("), !symbol.contains(".subscript<") else { return nil }
    let property: Substring? = symbol.split(separator: " : ").first?.split(separator: ".").last
    return property?.trimmingPrefix("(").split(separator: " in _").first.map(String.init)
  }
}

/// The cases of a field's enum, also within an optional, an array or a set.
private struct EnumCases {
  /// What an index holds for the cases; empty if that is just their raw values.
  let encodings: String
  /// As short as in earlier releases, where their text is unambiguous.
  let storedText: String

  init?(in type: Any.Type) {
    var inner: Any.Type = type
    while let container: any FieldContainer.Type = inner as? any FieldContainer.Type { inner = container.containedType }
    guard let listed: any (CaseIterable & Indexable).Type = inner as? any (CaseIterable & Indexable).Type else { return nil }
    let cases: [any Indexable] = Self.cases(of: listed)
    let all: [[UInt8]] = cases.map(Self.encoding)
    let raw: [[UInt8]?] = cases.map { (($0 as? any RawRepresentable)?.rawValue as? any Indexable).map(Self.encoding) }
    encodings = all == raw ? "" : zip(cases, all).map { " \($0)=\(Hex.text($1))" }.sorted().joined()
    let followsDeclaration: Bool = all == raw.enumerated().map { Self.encoding(of: $0) + ($1 ?? []) }
    storedText = inner != type ? encodings : "\(cases.map { "\($0)" })" + (followsDeclaration ? "" : encodings)
  }

  private static func cases<Value: CaseIterable & Indexable>(of type: Value.Type) -> [any Indexable] { type.allCases.map { $0 } }

  private static func encoding(of value: any Indexable) -> [UInt8] {
    var encoder = IndexEncoder()
    value.encode(forIndex: &encoder)
    return encoder.values.bytes
  }
}
