internal import TernSystem

/// A key path, divided into its properties and subscripts: `address`, `city` and `folded` for `\.address?.city.folded`.
///
/// The names of stored properties come from Swift's description of the path. The names of getters come from
/// `GetterName`, since Swift's description has them only on Darwin, and does not notice shared functions there.
struct KeyPathParts {
  struct Part {
    /// As Swift describes it. Of several stored properties at one offset, that is always the first.
    let described: Substring
    /// The `?` or `!` that follows.
    let suffix: Substring
    /// The key path's own function, and its name. nil for a stored property.
    var getter: (address: UInt, name: GetterName)?
    /// The stored property that is really meant, if Swift describes another.
    var corrected: String?
  }

  private(set) var parts: [Part]
  /// Whether several stored properties fit a part, or a part that looks stored may be a getter.
  private var isAmbiguous: Bool = false

  init(_ path: AnyKeyPath) {
    parts = Self.split(path.debugDescription.drop { $0 != "." }.dropFirst())
    if let getters: [KeyPathLayout.Getter] = KeyPathLayout.getters(in: path),
      getters.allSatisfy({ $0.partIndex < parts.count })
    {
      for getter in getters {
        let name: GetterName = .of(getter, in: path, isWholePath: parts.count == 1)
        parts[getter.partIndex].getter = (getter.address, name)
      }
    } else {
      findGettersInDescription()
    }
    correctSharedOffsets(root: type(of: path).rootType, valueType: type(of: path).valueType)
  }

  /// `address?.city.folded`
  var name: String { joined { $0.getter?.name.text ?? $0.corrected ?? String($0.described) } }
  /// The name without corrections. Stored indexes and cursors have used it since the first release.
  var describedName: String { joined { $0.getter?.name.text ?? String($0.described) } }
  var hasGetters: Bool { parts.contains { $0.getter != nil } }

  /// The stored properties before the first getter, and then `<computed>`. It is the same in every build.
  var outline: String {
    let stored: [String] = parts.prefix { $0.getter == nil }.map { String($0.described + $0.suffix) }
    return (stored + (hasGetters ? ["<computed>"] : [])).joined(separator: ".")
  }

  /// The name, with a number for each getter that identifies its code in this build.
  var code: String {
    joined { part in part.getter.map { "\(ProgramCode.identity(ofFunctionAt: $0.address))" } ?? String(part.described) }
  }

  /// The certainty of the least certain part.
  var certainty: GetterName.Certainty {
    min(parts.compactMap(\.getter?.name.certainty).min() ?? .exact, isAmbiguous ? .unknown : .exact)
  }

  /// The function behind each getter; nil if one of them is not known.
  var implementations: [UInt]? {
    let all: [UInt?] = parts.compactMap(\.getter).map(\.name.implementation)
    return all.contains(nil) ? nil : all.compactMap { $0 }
  }

  private func joined(_ text: (Part) -> String) -> String { parts.map { text($0) + $0.suffix }.joined(separator: ".") }

  /// Splits at the dots outside of brackets: `tags.<computed 0x55d0 (Blog.Tag)>?.name` has three parts.
  private static func split(_ description: Substring) -> [Part] {
    var depth: Int = 0
    let texts: [Substring] = description.split { character in
      if "<(".contains(character) { depth += 1 }
      if ">)".contains(character) { depth -= 1 }
      return character == "." && depth == 0
    }
    return texts.map { text in
      let suffixLength: Int = text.reversed().prefix { "?!".contains($0) }.count
      return Part(described: text.dropLast(suffixLength), suffix: text.suffix(suffixLength))
    }
  }

  /// The fallback for an unknown layout. On Darwin, a getter is described by a name that nothing has verified.
  private mutating func findGettersInDescription() {
    let marker: String = "<computed 0x"
    for index in parts.indices where parts[index].described.hasPrefix(marker) {
      let digits: Substring = parts[index].described.dropFirst(marker.count).prefix(while: \.isHexDigit)
      let address: UInt = UInt(digits, radix: 16) ?? 0
      parts[index].getter = (address, .unnamed(at: address))
    }
    isAmbiguous = true
  }

  // MARK: properties at one offset

  private typealias Property = (name: String, type: Any.Type)

  /// A property without bytes, such as an enum with one case, has the offset 0, or that of the next property. The rest
  /// of the path shows which property is meant.
  private mutating func correctSharedOffsets(root: Any.Type, valueType: Any.Type) {
    var owner: Any.Type = root
    for index in parts.indices {
      guard parts[index].getter == nil else { return }
      var candidates: [Property] = Self.properties(of: owner, atOffsetOf: parts[index].described)
      if candidates.count > 1 {
        candidates.removeAll { !canBe(partAt: index, type: $0.type, valueType: valueType) }
        if candidates.count != 1 { isAmbiguous = true }
        parts[index].corrected = candidates.first?.name
      }
      guard let property: Property = candidates.first else {
        // With an unknown layout, a getter that Darwin describes by its name is only recognized here.
        if !KeyPathLayout.isKnown, !Reflection.storedProperties(of: owner).isEmpty {
          parts[index].getter = (0, GetterName(text: String(parts[index].described), certainty: .unknown))
        }
        return
      }
      owner = Self.unwrapped(property.type, times: parts[index].suffix.count)
    }
  }

  /// The properties that may share the offset of the named one. The only property with bytes comes first.
  private static func properties(of owner: Any.Type, atOffsetOf name: Substring) -> [Property] {
    let all: [Property] = Reflection.storedProperties(of: owner)
    let following: ArraySlice<Property> = all.drop { $0.name != name }
    guard !following.isEmpty else { return [] }
    func isEmpty(_ property: Property) -> Bool { size(of: property.type) == 0 }
    let isAtStart: Bool = all[..<following.startIndex].allSatisfy(isEmpty)
    let empty: [Property] = isAtStart ? all.filter(isEmpty) : Array(following.prefix(while: isEmpty))
    return following.drop(while: isEmpty).prefix(1) + empty
  }

  private func canBe(partAt index: Int, type: Any.Type, valueType: Any.Type) -> Bool {
    guard index + 1 < parts.count else {
      return type == valueType || !parts[index].suffix.isEmpty && type == Self.unwrapped(valueType, times: 1)
    }
    let owner: Any.Type = Self.unwrapped(type, times: parts[index].suffix.count)
    let next: Part = parts[index + 1]
    guard let getter: GetterName = next.getter?.name else {
      return Reflection.storedProperties(of: owner).contains { $0.name == next.described }
    }
    return getter.text != "folded" || owner == String.self
  }

  private static func size(of type: Any.Type) -> Int {
    func measure<Value>(_: Value.Type) -> Int { MemoryLayout<Value>.size }
    return _openExistential(type, do: measure)
  }

  private static func unwrapped(_ type: Any.Type, times: Int) -> Any.Type {
    (0..<times).reduce(type) { outer, _ in (outer as? any FieldContainer.Type)?.containedType ?? outer }
  }
}
