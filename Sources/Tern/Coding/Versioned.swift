/// A stored type that has changed in a way that defaults do not cover, such as a renamed field or a field of another
/// type.
///
/// Keep the old declaration under another name, and convert it:
///
/// ```swift
/// struct CustomerV1: Record {
///   static let collectionName = "customer"
///   var id: Int, name: String
/// }
///
/// struct Customer: Record { var id: Int, names: [String] }
///
/// extension Customer: Versioned {
///   static let version = 2
///   init(migrating old: CustomerV1) { self.init(id: old.id, names: old.name.split(separator: " ").map(String.init)) }
/// }
/// ```
///
/// Older data are migrated whenever they are read, and stored in the new form by their next write. Reading or updating
/// data of a newer version throws ``TernError/Code/newerVersion``. A type without this protocol has version 1. To keep
/// old instances working, and to allow a rollback, also conform to ``Reversible``. See <doc:Evolving>.
///
/// For version 3, rename `Customer` to `CustomerV2`, and migrate from that type.
///
/// Data of a new version disturb only old instances. In a cluster, a voter with newer record types takes over as
/// leader, so that commands and unique checks can read every record.
///
/// The version is stored in the value: `{"id":7,"names":["Ada"],"tern:version":2}`. JSON that you write with the
/// command `RECORDS` must have this field, too. Older code can only replace the value with a plain `set`.
public protocol Versioned: Codable {
  /// The type of the previous version. If that type is `Versioned` too, migrations run one after the other. Otherwise
  /// it is used only for data of version `version - 1`.
  associatedtype Previous: Decodable

  /// The type's version: 2 after the first change, and one more for each further change. It is stored in the JSON
  /// object as `"tern:version"`.
  static var version: Int { get }

  /// Converts a value of the previous version. The result must depend on nothing but `old`, since the conversion runs
  /// at every read, on every instance.
  init(migrating old: Previous) throws
}

/// The member of an object that holds its version. Version 1 has none.
enum VersionField {
  static var name: StaticString { "tern:version" }
  static var key: String { "tern:version" }
}

extension JSONTree {
  @inline(never)
  func setVersioned<Value: Encodable>(_ index: Int, to value: Value) throws {
    let writer = JSONWriter(tree: self, index: index)
    if Value.self is any Reversible.Type, let value = value as? any Reversible {
      return try value.form(for: reversal).encode(to: writer)
    }
    try value.encode(to: writer)
    try addVersion((Value.self as? any Versioned.Type)?.version ?? 1, of: Value.self, to: index)
  }

  func addVersion(_ version: Int, of type: Any.Type, to index: Int) throws {
    guard version != 1 else { return }
    guard version > 1 else { throw invalid(version, at: index, "the version of \(type) must be positive") }
    guard nodes[index].kind == .object || nodes[index].kind == .unset else {
      throw invalid(version, at: index, "\(type) is Versioned, so it must be encoded as an object with fields")
    }
    begin(.object, at: index)
    try set(add(VersionField.key, to: index), to: version)
  }
}

extension JSONDocument {
  func version(at index: Int) throws -> Int {
    guard mayHaveVersions, tokens[index].kind == .object, let member = member(VersionField.key, of: index) else {
      return 1
    }
    return try value(Int.self, at: member)
  }

  /// Keeps a type that has never had a version from reading an object that has one.
  func checkVersion(at index: Int, for owner: Any.Type) throws {
    // The keys of a dictionary are data.
    guard CodingKind(of: owner) != .dictionary, !tokens[index].isVersionChecked else { return }
    let stored: Int = try version(at: index)
    if stored > 1 { throw refuse(stored, at: index, known: 1) }
  }

  @inline(never)
  func versioned<Value: Decodable>(_ type: Value.Type, at index: Int) throws -> Value {
    let stored: Int = try version(at: index)
    guard let type = type as? any Versioned.Type, let value = try migrated(type, from: stored, at: index) as? Value
    else {
      throw mismatch(type, at: index)
    }
    return value
  }

  private func migrated<Value: Versioned>(_ type: Value.Type, from stored: Int, at index: Int) throws -> Value {
    guard stored <= Value.version else { throw refuse(stored, at: index, known: Value.version) }
    tokens[index].isVersionChecked = true
    if stored == Value.version { return try Value(from: JSONReader(document: self, index: index, owner: type)) }
    if let previous = Value.Previous.self as? any Versioned.Type {
      guard previous.version < Value.version else {
        throw corrupted(at: index, "\(type) must have a higher version than \(previous)")
      }
    } else if stored != Value.version - 1 {
      throw corrupted(
        at: index, "it has version \(stored), and the migrations of \(type) begin at version \(Value.version - 1)")
    }
    return try Value(migrating: value(Value.Previous.self, at: index))
  }

  private func refuse(_ stored: Int, at index: Int, known: Int) -> TernError {
    let subject: String = index == 0 ? "it" : JSONKey.text(of: path(to: index))
    let error = TernError(
      .newerVersion, "\(subject) has version \(stored), and this program knows only version \(known) and older")
    newerVersion = error
    return error
  }
}
