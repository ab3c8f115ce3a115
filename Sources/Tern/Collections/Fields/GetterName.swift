internal import Synchronization
internal import TernSystem

/// The property that a getter in a key path reads, as far as the program's symbols prove it.
///
/// A wrong name would make a query use the index of another property. The optimizer shares equal functions between
/// properties, and so a symbol alone is not proof. Whenever there is a doubt, the getter stays unnamed.
struct GetterName {
  /// How much a name proves, from least to most.
  enum Certainty: Comparable {
    /// The getter is a subscript, which has no name.
    case subscripted
    /// The program does not show the property's name.
    case unknown
    /// The record's type may have another property with this name, since this one is private or in an extension.
    case shadowable
    /// A protocol's requirement with this name and type is the same property.
    case exact
  }

  /// `likes`, or `<computed 9f3c…>` with a number that differs in each build.
  let text: String
  let certainty: Certainty
  /// The function that yields the value; nil if a requirement may be met by several. It needs no symbols.
  var implementation: UInt?

  private static let symbols: Mutex<[UInt: String]> = Mutex([:])
  private static let foldedGetter: UInt? = KeyPathLayout.getters(in: \String.folded)?.first?.id

  /// The demangled symbol at an address, or an empty text. The first call for an address reads the program's file.
  static func symbol(at address: UInt, isFunction: Bool = true) -> String {
    if let symbol: String = symbols.withLock({ $0[address] }) { return symbol }
    let symbol: String = ProgramCode.symbol(at: address, isFunction: isFunction) ?? ""
    symbols.withLock { $0[address] = symbol }
    return symbol
  }

  /// - Parameter isWholePath: whether the getter is the path's only part, and so yields the path's value type
  static func of(_ getter: KeyPathLayout.Getter, in path: AnyKeyPath, isWholePath: Bool) -> GetterName {
    guard getter.isRequirement else {
      var name: GetterName = ofProperty(getter)
      name.implementation = getter.id
      return name
    }
    return ofRequirement(getter, in: path, isWholePath: isWholePath)
  }

  static func unnamed(at address: UInt, certainty: Certainty = .unknown) -> GetterName {
    let number = String(ProgramCode.identity(ofFunctionAt: address), radix: 16)
    return GetterName(text: "<computed \(number)>", certainty: certainty)
  }

  // MARK: properties of a known type

  /// Prefers the symbol of the real getter, which no other property shares.
  private static func ofProperty(_ getter: KeyPathLayout.Getter) -> GetterName {
    if getter.id == foldedGetter { return GetterName(text: "folded", certainty: .exact) }
    let own: GetterName = ofKeyPathFunction(at: getter.address)
    guard let real: GetterName = ofRealGetter(symbol(at: getter.id)), real.text != own.text else { return own }
    return real
  }

  // MARK: requirements

  private static func ofRequirement(_ getter: KeyPathLayout.Getter, in path: AnyKeyPath, isWholePath: Bool)
    -> GetterName
  {
    // The name in the symbol of the key path's own function. It needs confirmation.
    let own: GetterName = ofKeyPathFunction(at: getter.address)
    // The property of a class that can be overridden is marked like a requirement, but has no conformances.
    guard !getter.arguments.isEmpty else { return own }
    let root: Any.Type = type(of: path).rootType
    // The arguments of a subscript begin with its values, which must not be taken for addresses.
    let hasOnlyTypes: Bool =
      getter.arguments.first == UInt(bitPattern: ObjectIdentifier(root)) || own.certainty > .unknown
    guard hasOnlyTypes, let tables: [WitnessTable] = WitnessTable.all(in: getter.arguments) else {
      return unnamed(at: getter.address, certainty: min(own.certainty, .unknown))
    }
    let witnesses: [Witness] = getter.partIndex == 0 ? Self.witnesses(of: getter, in: tables) : []
    var names: [GetterName?] = witnesses.map(\.name)
    if isWholePath {
      let valueType: Any.Type = type(of: path).valueType
      // A stored property of another type cannot be the one that the path reads.
      names.removeAll { name in
        let storedType: Any.Type? = name.flatMap { Reflection.type(ofStoredProperty: $0.text[...], in: root) }
        return storedType != nil && storedType != valueType
      }
    }
    var name: GetterName
    if case let first?? = names.first, names.allSatisfy({ $0?.text == first.text }) {
      // If both agree, only the symbol of the key path's function shows whether generic code may see another property.
      name = first.text == own.text ? own : first
    } else if own.certainty > .unknown, !hasSignature(symbol(at: getter.address), of: tables) {
      name = unnamed(at: getter.address)
    } else {
      name = own
    }
    if witnesses.count == 1 { name.implementation = witnesses[0].address }
    return name
  }

  /// A function that meets a requirement.
  private struct Witness {
    let address: UInt
    let table: WitnessTable

    /// nil also if the linker has merged the function with that of another conformance.
    var name: GetterName? {
      let symbol: String = GetterName.symbol(at: address)
      if symbol.contains(" in conformance "), let conformance: Substring = table.conformanceName {
        guard symbol.hasSuffix(conformance) else { return nil }
      }
      return GetterName.ofRealGetter(symbol)
    }
  }

  /// A key path has the position of its requirement, but not the protocol. So this looks in all of the protocols.
  private static func witnesses(of getter: KeyPathLayout.Getter, in tables: [WitnessTable]) -> [Witness] {
    let position: Int = -Int(Int32(truncatingIfNeeded: getter.id))
    var pending: [WitnessTable] = tables
    var found: [Witness] = []
    while let table: WitnessTable = pending.popLast() {
      // Key paths through the standard library's protocols are not marked as requirements.
      if table.isOfStandardLibrary { continue }
      pending += table.inherited
      if let address: UInt = table.getter(at: position), !found.contains(where: { $0.address == address }) {
        found.append(Witness(address: address, table: table))
      }
    }
    return found
  }

  /// Whether a key path's function was made for generic code with exactly these conformances. Otherwise the optimizer
  /// has substituted the equal function of another protocol, whose symbol names another property.
  ///
  /// The symbol ends with the generic signature: `<A where A: Blog.Liked, A.Author: Blog.Named>A`.
  private static func hasSignature(_ symbol: String, of tables: [WitnessTable]) -> Bool {
    guard let signature: Substring = symbol.split(separator: " : ").last else { return false }
    let constraints: [Substring] = signature.split(separator: ": ").dropFirst().filter { !$0.hasPrefix("Swift.") }
    let protocols: [String?] = tables.filter { !$0.isOfStandardLibrary }.map(\.protocolName)
    return constraints.elementsEqual(protocols) { constraint, name in
      guard let name else { return false }
      return constraint.hasPrefix(name + ",") || constraint.hasPrefix(name + ">")
    }
  }

  // MARK: symbols

  private static func ofKeyPathFunction(at address: UInt) -> GetterName {
    let symbol: String = symbol(at: address)
    guard let name: String = property(inSymbol: symbol) else {
      return unnamed(at: address, certainty: symbol.contains(".subscript") ? .subscripted : .unknown)
    }
    return GetterName(text: name, certainty: isShadowable(name, inSymbol: symbol) ? .shadowable : .exact)
  }

  /// Reads `Blog.Post.likes.getter : Swift.Int`, or `protocol witness for Blog.Liked.likes.getter : …`.
  private static func ofRealGetter(_ symbol: String) -> GetterName? {
    guard !symbol.hasPrefix("merged "), let end: String.Index = symbol.firstRange(of: ".getter : ")?.lowerBound,
      let name: String = property(inSymbol: "key path getter for " + symbol[..<end]), name != "subscript"
    else { return nil }
    let isInExtension: Bool = symbol.hasPrefix("(extension in ") && !symbol.contains("):Swift.String.")
    let isPrivate: Bool = symbol.contains(".(\(name) in _")
    return GetterName(text: name, certainty: isInExtension || isPrivate ? .shadowable : .exact)
  }

  /// A symbol ends with the type that the property is read from. In generic code, that type is a parameter:
  /// `<A where A: Blog.Liked>A`.
  private static func isShadowable(_ name: String, inSymbol symbol: String) -> Bool {
    if symbol.contains(".(\(name) in _") { return true }
    guard symbol.hasPrefix("key path getter for (extension in "),
      let owner: Substring = symbol.split(separator: " : ").last
    else { return false }
    return owner.hasPrefix("<") && !owner.contains(">Swift.String")
  }

  /// Finds `likes` in `key path getter for Blog.Post.likes : Swift.Int : Blog.Post`. A private property is written as
  /// `(likes in _70C4…)`.
  private static func property(inSymbol symbol: String) -> String? {
    let isSubscript: Bool = symbol.contains(".subscript(") || symbol.contains(".subscript<")
    guard symbol.hasPrefix("key path getter for "), !isSubscript else { return nil }
    let property: Substring? = symbol.split(separator: " : ").first?.split(separator: ".").last
    return property?.trimmingPrefix("(").split(separator: " in _").first.map(String.init)
  }
}
