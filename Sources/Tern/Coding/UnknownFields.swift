internal import TernEngine

/// Copies the fields that a type does not know from the old JSON of a value into the new one.
///
/// The old JSON is decoded once more, which marks the keys that the type knows. Then both texts are walked side by
/// side. Objects correspond by their path. Elements of arrays may have moved; see `partners`.
struct UnknownFields {
  private let old: JSONDocument
  private let new: JSONDocument
  private var output: [UInt8] = []
  /// An object with unknown fields would get an older version.
  private var revertsUnknownFields: Bool = false

  /// - Throws: ``TernError/Code/newerVersion``.
  static func copy(from old: UnsafeRawBufferPointer, into bytes: [UInt8], of type: (some Decodable).Type) throws
    -> [UInt8]
  {
    func examined(notesKnownFields: Bool) throws -> JSONDocument? {
      guard let document = try? JSONDocument(old, notesKnownFields: notesKnownFields) else { return nil }
      guard (try? document.root(type)) != nil else { return try document.newerVersion.map { throw $0 } }
      return DeepStack.run { document.hasUnknownFields(in: 0) } ? document : nil
    }
    // The first pass is cheaper, and enough unless there are unknown fields.
    guard try examined(notesKnownFields: false) != nil, let old = try examined(notesKnownFields: true),
      let new = bytes.withUnsafeBytes({ try? JSONDocument($0) })
    else { return bytes }
    var merge: UnknownFields = UnknownFields(old: old, new: new)
    DeepStack.run { merge.write(0, keeping: 0) }
    guard !merge.revertsUnknownFields else {
      throw TernError(.newerVersion, "it has fields that this program does not know, and that its old form cannot keep")
    }
    return merge.output
  }

  private mutating func write(_ value: Int, keeping partner: Int?) {
    guard let partner, old.tokens[partner].kind == new.tokens[value].kind, old.hasUnknownFields(in: partner) else {
      output += new.text(at: value)
      return
    }
    // Fields have other meanings after a migration.
    if old.tokens[partner].isVersionChecked, let before = try? old.version(at: partner),
      let after = try? new.version(at: value),
      before != after
    {
      if after < before { revertsUnknownFields = true }
      output += new.text(at: value)
      return
    }
    let brackets: UnsafeBufferPointer<UInt8> = new.text(at: value)
    output += brackets.prefix(1)
    if new.tokens[value].kind == .object {
      writeMembers(of: value, keeping: partner)
    } else {
      for (element, partner) in zip(new.children(of: value), partners(of: value, in: partner)) {
        write(element, keeping: partner)
        output.append(UInt8(ascii: ","))
      }
    }
    if output.last == UInt8(ascii: ",") { output.removeLast() }
    output += brackets.suffix(1)
  }

  private mutating func writeMembers(of object: Int, keeping partner: Int) {
    var members: [String: (old: Int?, new: Int?)] = [:]
    for member in old.children(of: partner) { members[old.name(of: member)] = (member, nil) }
    for member in new.children(of: object) { members[new.name(of: member), default: (nil, nil)].new = member }
    for (_, member) in members.sorted(by: { $0.key.utf8.lexicographicallyPrecedes($1.key.utf8) }) {
      if let value = member.new {
        output += new.text(at: value - 1) + [UInt8(ascii: ":")]
        write(value, keeping: member.old.flatMap { old.tokens[$0 - 1].isKnown ? $0 : nil })
      } else if let value = member.old, !old.tokens[value - 1].isKnown {
        output += old.text(at: value - 1) + [UInt8(ascii: ":")]
        output += old.text(at: value)
      } else {
        continue
      }
      output.append(UInt8(ascii: ","))
    }
  }

  /// The old element for each new one: that with the same known fields, or else with the same `id`. A changed element
  /// without an `id` is recognized by its position, if the array has kept its length.
  private func partners(of array: Int, in oldArray: Int) -> [Int?] {
    let (elements, oldElements): ([Int], [Int]) = (Array(new.children(of: array)), Array(old.children(of: oldArray)))
    var partners: [Int?] = Array(repeating: nil, count: elements.count)
    var taken: Set<Int> = []
    func match(by identity: (JSONDocument, Int) -> [UInt8]?) {
      var candidates: [[UInt8]: [Int]] = [:]
      for element in oldElements.reversed() where !taken.contains(element) {
        if let key = identity(old, element) { candidates[key, default: []].append(element) }
      }
      for (position, element) in elements.enumerated() where partners[position] == nil {
        guard let key = identity(new, element), let partner = candidates[key]?.popLast() else { continue }
        partners[position] = partner
        taken.insert(partner)
      }
    }
    match { $0.knownText(at: $1) }
    match { $0.id(at: $1) }
    if elements.count == oldElements.count {
      match { $0.id(at: $1) == nil ? Array("\($0.tokens[$1].position)".utf8) : nil }
    }
    return partners
  }
}

extension JSONDocument {
  /// Marks the members that `Key` names. Decoding marks only those that it asks for, which leaves out fields that are
  /// only encoded.
  func noteFields<Key: CodingKey>(of object: Int, knownTo type: Key.Type) {
    // Some types of keys accept any name.
    guard Key(stringValue: "\0") == nil else { return }
    for member in children(of: object) where Key(stringValue: name(of: member)) != nil {
      tokens[member - 1].isKnown = true
    }
  }

  func hasUnknownFields(in value: Int) -> Bool {
    for object in value..<Int(tokens[value].next) where tokens[object].kind == .object {
      var key: Int = object + 1
      while key < tokens[object].next {
        guard tokens[key].isKnown else { return true }
        key = Int(tokens[key + 1].next)
      }
    }
    return false
  }

  private func knownMembers(of object: Int) -> [Int] {
    children(of: object).filter { tokens[$0].kind != .null && (!notesKnownFields || tokens[$0 - 1].isKnown) }
  }

  fileprivate func id(at value: Int) -> [UInt8]? {
    guard tokens[value].kind == .object else { return nil }
    return knownMembers(of: value).first { name(of: $0) == "id" }.map(knownText)
  }

  /// A form of the value for comparisons: without unknown fields and white space, and with sorted keys.
  fileprivate func knownText(at value: Int) -> [UInt8] {
    let parts: [[UInt8]]
    switch tokens[value].kind {
    case .array: parts = children(of: value).map(knownText)
    case .object:
      parts = knownMembers(of: value).map { text(at: $0 - 1) + knownText(at: $0) }.sorted {
        $0.lexicographicallyPrecedes($1)
      }
    default: return Array(text(at: value))
    }
    return [UInt8(ascii: "[")] + parts.joined(separator: [UInt8(ascii: ",")]) + [UInt8(ascii: "]")]
  }
}
