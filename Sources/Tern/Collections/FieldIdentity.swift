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
final class FieldIdentity: Sendable {
  /// How much a name says. A path has the last of these that applies to one of its parts.
  enum Naming: Comparable {
    /// A protocol's requirement with this name and type is the same property.
    case exact
    /// It is private, or generic code takes it from an extension. The record's type may have another property with this name.
    case shadowable
    case stripped
    case subscripted
  }

  private typealias Getter = (name: String, naming: Naming)

  private static let known: Mutex<[FieldPath: FieldIdentity]> = Mutex([:])
  /// By their addresses.
  private static let symbols: Mutex<[UInt: String]> = Mutex([:])

  /// `owner`, `email.folded`, or `<computed 9f3c…>`.
  let name: String
  let naming: Naming
  /// Equal in two builds if the field's index entries are, however its key path was formed.
  let entries: String
  let stored: ClusterLayout.Field
  /// Differs if a cursor's values mean something else. New cases of an enum that is sorted by its raw values do not change it.
  let order: String
  /// A read-only getter of the program gives its values, so a new version of the type may compute others.
  var isDerived: Bool { !code.isEmpty }
  /// Identifies such getters and their build. Another build may compute other values under the same name.
  let code: String

  static func of(_ field: RecordField) -> FieldIdentity { of(field.path) }

  /// The first call for a getter reads the program's file.
  static func of(_ path: AnyKeyPath) -> FieldIdentity {
    let key = FieldPath(path)
    if let identity: FieldIdentity = known.withLock({ $0[key] }) { return identity }
    let identity = FieldIdentity(path)
    // Paths with subscripts can be made without end.
    known.withLock { if $0.count < 4096 { $0[key] = identity } }
    return identity
  }

  private init(_ path: AnyKeyPath) {
    let type: Any.Type = Swift.type(of: path).valueType
    let description: Substring = path.debugDescription.drop { $0 != "." }.dropFirst()
    let parts: [Reflection.Getter] = Reflection.getters(in: path)
    // Only a path without further parts shows the type of its getter.
    let isWhole: Bool = !Self.replacingGetters(in: description) { _ in "" }.contains(".")
    let getters: [Getter] = parts.map { Self.getter($0, asWhole: isWhole ? path : nil) }
    let name: String = Self.replacingGetters(in: description) { address in
      zip(parts, getters).first { $0.0.address == address }?.1.name ?? Self.getter(at: address).name
    }
    let shortName: String = description.prefix { $0 != "<" } + (description.contains("<") ? "<computed>" : "")
    naming = getters.map(\.naming).max() ?? .exact
    // These names of earlier releases are unambiguous, so their stored entries stay valid.
    let keepsName: Bool = name == shortName || type == FoldedText.self && name == shortName.replacing("<computed>", with: "folded")
    let cases = EnumCases(in: type)
    let typeName: String = "\(type)" + (cases?.storedText ?? "")
    self.name = name
    // Claims must not depend on symbols, or a stripped build would not see the unique values of the previous one.
    stored = ClusterLayout.Field(
      name: shortName, entries: "\(keepsName ? shortName : name): \(typeName)",
      claims: "\(shortName): \(typeName)")
    order = "\(name): \(type)\(cases?.encodings ?? "")"
    let isDerived: Bool = !keepsName && !"\(Swift.type(of: path))".prefix { $0 != "<" }.contains("Writable")
    code = isDerived ? Self.replacingGetters(in: description) { "\(ProgramCode.identity(ofFunctionAt: $0))" } : ""
    entries = "\(name): \(typeName)" + (isDerived && naming == .exact && Self.isStored(path, named: name) ? "" : code)
  }

  /// Whether the getters of a path only pass on stored properties, as those of a protocol's requirements usually do.
  private static func isStored(_ path: AnyKeyPath, named name: String) -> Bool {
    var reached: Any.Type? = type(of: path).rootType
    for part in name.split(separator: ".") {
      reached = reached.flatMap {
        $0 == String.self && part == "folded" ? FoldedText.self : Reflection.type(ofStoredProperty: part, in: $0)
      }
    }
    return reached == type(of: path).valueType
  }

  /// Replaces each `<computed 0x55d0 (Int)>` in the description of a key path.
  private static func replacingGetters(in description: Substring, by name: (UInt) -> String) -> String {
    let parts: [Substring] = description.split(separator: "<computed 0x", omittingEmptySubsequences: false)
    return parts.dropFirst().reduce(String(parts.first ?? "")) { text, part in
      let rest: Substring = part.split(separator: ")>", omittingEmptySubsequences: false).last ?? ""
      return text + name(UInt(part.prefix(while: \.isHexDigit), radix: 16) ?? 0) + rest
    }
  }

  private static func symbol(at address: UInt) -> String {
    if let symbol: String = symbols.withLock({ $0[address] }) { return symbol }
    let symbol: String = ProgramCode.name(ofFunctionAt: address) ?? ""
    symbols.withLock { $0[address] = symbol }
    return symbol
  }

  /// The optimizer may have left the key path's own function without a name, or replaced it by an equal one of another property.
  private static func getter(_ part: Reflection.Getter, asWhole path: AnyKeyPath?) -> Getter {
    let own: Getter = getter(at: part.address)
    var targets: [Getter?] = part.targets.map(symbol).map(realGetter)
    if targets.count > 1, let kind: AnyKeyPath.Type = path.map({ type(of: $0) }) {
      targets.removeAll {
        $0.flatMap { Reflection.type(ofStoredProperty: $0.name[...], in: kind.rootType) } ?? kind.valueType != kind.valueType
      }
    }
    guard case let target?? = targets.first, targets.allSatisfy({ $0?.name == target.name }), target.name != own.name else { return own }
    return target
  }

  private static func getter(at address: UInt) -> Getter {
    let symbol: String = symbol(at: address)
    if let name: String = property(inSymbol: symbol) { return (name, isShadowable(symbol, name) ? .shadowable : .exact) }
    return ("<computed \(String(ProgramCode.identity(ofFunctionAt: address), radix: 16))>", symbol.isEmpty ? .stripped : .subscripted)
  }

  /// Reads `Blog.Post.likes.getter : Swift.Int`, or `protocol witness for Blog.Liked.likes.getter : …`.
  private static func realGetter(_ symbol: String) -> Getter? {
    guard !symbol.hasPrefix("merged "), let end: String.Index = symbol.firstRange(of: ".getter : ")?.lowerBound,
      let name: String = property(inSymbol: "key path getter for " + symbol[..<end]), name != "subscript"
    else { return nil }
    let isInExtension: Bool = symbol.hasPrefix("(extension in ") && !symbol.contains("):Swift.String.")
    return (name, isInExtension || symbol.contains(".(\(name) in _") ? .shadowable : .exact)
  }

  /// A symbol ends with the type that the property is read from. In generic code, that is a parameter: `<A where A: Blog.Liked>A`.
  private static func isShadowable(_ symbol: String, _ name: String) -> Bool {
    if symbol.contains(".(\(name) in _") { return true }
    guard symbol.hasPrefix("key path getter for (extension in "), let owner: Substring = symbol.split(separator: " : ").last else {
      return false
    }
    return owner.hasPrefix("<") && !owner.contains(">Swift.String")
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
