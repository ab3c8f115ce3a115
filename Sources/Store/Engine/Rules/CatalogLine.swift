/// One fact about a stored type. In the catalog's key it is a member of a set, with spaces between its words:
///
/// ```
/// collection issue 1 type Issue integer
/// collection issue 1 field project Int
/// collection issue 1 reference project project
/// collection member 1 unique login:folded
/// queue Mail 1 field to String
/// ```
///
/// The first three words are the `subject` and the version of its type, which is 1 unless the type is `Versioned`. In
/// any word, `%20` and the like stand for a space, a control character or a per cent sign. This form is stored, so it
/// may gain facts and flags, but must not change.
package struct CatalogLine: Hashable, Sendable {
  /// A collection of records, or a queue of jobs.
  package struct Subject: Hashable, Sendable {
    package enum Kind: String, Sendable { case collection, queue }

    package let kind: Kind
    package let name: String

    package init(_ kind: Kind, _ name: String) {
      self.kind = kind
      self.name = name
    }
  }

  /// What the `details` of a line describe.
  package enum Fact: String, Sendable {
    /// The type's name in Swift. For a collection, then `integer`, `uuid` or `text` for its ids, and any `Flag`.
    case type
    /// The field's path in the JSON, and its type in Swift.
    case field
    /// The path of a field that a program has given up on purpose.
    case removedField = "removed-field"
    /// The name of a stored type that this one resembles, and whose values did not exist when this one was added. An
    /// older release may store some later, so each start looks again.
    case mayReplaceType = "may-replace-type"
    /// The same for a field: the paths of the new one and of the old one.
    case mayReplaceField = "may-replace-field"
    /// The fields of a unique index, as `CatalogRule.fields` has them.
    case unique
    /// The field, and the collection that it refers to.
    case reference
    /// The `CatalogRule.name` of a rule that a program has given up on purpose. While this line exists, older instances
    /// that still run do not add the rule again.
    case removedRule = "removed-rule"
  }

  package enum Flag: String, Sendable { case evictable, reversible, partitioned }

  package let subject: Subject
  package let version: Int
  package let fact: Fact
  package let details: [String]

  package init(_ subject: Subject, version: Int, _ fact: Fact, _ details: [String]) {
    self.subject = subject
    self.version = version
    self.fact = fact
    self.details = details
  }

  /// nil for a line of a later release.
  init?(_ text: UnsafeRawBufferPointer) {
    let words: [String] = text.split(separator: UInt8(ascii: " "), omittingEmptySubsequences: false).map(Self.unescaped)
    guard words.count >= 5, let kind = Subject.Kind(rawValue: words[0]), let version = Int(words[2]),
      let fact = Fact(rawValue: words[3])
    else { return nil }
    self.init(Subject(kind, words[1]), version: version, fact, Array(words[4...]))
  }

  package var text: [UInt8] {
    let words: [String] = [subject.kind.rawValue, subject.name, "\(version)", fact.rawValue] + details
    return Array(words.map(Self.escaped).joined(separator: [UInt8(ascii: " ")]))
  }

  func has(_ flag: Flag) -> Bool { details.dropFirst(2).contains(flag.rawValue) }

  private static func escaped(_ word: String) -> [UInt8] {
    word.utf8.flatMap { (byte: UInt8) -> [UInt8] in
      guard byte <= UInt8(ascii: " ") || byte == UInt8(ascii: "%") else { return [byte] }
      return Array(((byte < 16 ? "%0" : "%") + String(byte, radix: 16)).utf8)
    }
  }

  private static func unescaped(_ word: Slice<UnsafeRawBufferPointer>) -> String {
    var bytes: [UInt8] = []
    var rest: Slice<UnsafeRawBufferPointer> = word
    while let byte: UInt8 = rest.popFirst() {
      if byte == UInt8(ascii: "%"), let code = UInt8(String(decoding: rest.prefix(2), as: UTF8.self), radix: 16) {
        bytes.append(code)
        rest = rest.dropFirst(2)
      } else {
        bytes.append(byte)
      }
    }
    return String(decoding: bytes, as: UTF8.self)
  }
}

/// A unique index or a reference, apart from the version that declares it.
package struct CatalogRule: Hashable, Sendable {
  /// Begins a field whose value only the type can compute. It stands alone if the build has lost the property's name.
  /// Any other field is a member of the record's JSON.
  package static let computedMark: String = "?"
  /// Ends a field whose text is compared without case and accents.
  package static let foldedMark: String = ":folded"

  package let collection: String
  package let fields: [String]
  /// The collection that a reference leads to; nil for a unique index.
  package let target: String?

  package init(collection: String, fields: [String], target: String?) {
    self.collection = collection
    self.fields = fields
    self.target = target
  }

  /// nil unless the line has a rule.
  package init?(_ line: CatalogLine) {
    switch line.fact {
    case .unique: self.init(collection: line.subject.name, fields: line.details, target: nil)
    case .reference where line.details.count == 2:
      self.init(collection: line.subject.name, fields: [line.details[0]], target: line.details[1])
    default: return nil
    }
  }

  package func line(version: Int) -> CatalogLine {
    let subject = CatalogLine.Subject(.collection, collection)
    guard let target else { return CatalogLine(subject, version: version, .unique, fields) }
    return CatalogLine(subject, version: version, .reference, fields + [target])
  }

  /// What a program writes to remove the rule: `unique (owner, title)`, `reference (project) to project`.
  package var name: String {
    let list: String = "(\(fields.joined(separator: ", ")))"
    return target.map { "reference \(list) to \($0)" } ?? "unique \(list)"
  }

  /// The path of a field in the JSON, without `foldedMark`.
  package static func path(of field: String) -> String {
    field.hasSuffix(foldedMark) ? String(field.dropLast(foldedMark.count)) : field
  }

  /// Whether all of the rule's fields are among these members of the JSON.
  package func usesOnly(_ paths: Set<String>) -> Bool { fields.allSatisfy { paths.contains(Self.path(of: $0)) } }

  /// Whether the two are the same rule, as far as their builds can tell.
  package func matches(_ other: CatalogRule) -> Bool {
    func isSame(_ a: String, _ b: String) -> Bool {
      a == b || [a, b].contains(Self.computedMark) && a.hasPrefix(Self.computedMark) && b.hasPrefix(Self.computedMark)
    }
    return collection == other.collection && target == other.target && fields.elementsEqual(other.fields, by: isSame)
  }

  /// Tells the rule from those of other collections, in messages between instances.
  package var qualifiedName: String { "\(collection) \(name)" }
}
