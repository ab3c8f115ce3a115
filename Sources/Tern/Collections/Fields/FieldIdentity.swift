internal import Synchronization
internal import TernSharding

/// What a field computes, as texts that two versions of a program can compare: its properties, its type, and the order
/// of an enum's cases. Index entries, unique values and cursors of one version are valid in another if these agree.
///
/// A key path has the address of a getter where a property is computed or wrapped, so the name comes from the program's
/// symbols, or from the declaration. A field without a name only equals itself in the same build.
///
/// The name of a computed `id`, or of a key path through a protocol, is missing in a stripped program. An optimized
/// build can also lack it if the `id` comes from a protocol's extension, if the requirement is not the path's first
/// part, or if two protocols have properties of the same type at the same position. If a release of Swift changes the
/// layout of key paths, every computed property lacks its name.
///
/// Evaluating the field on made-up records would also reveal a changed getter. But the program's code may trap on
/// values that it never stores.
final class FieldIdentity: Sendable {
  private static let known: Mutex<[FieldPath: FieldIdentity]> = Mutex([:])

  /// `owner`, `email.folded`, or `<computed 9f3c…>`. It is the declared name, if there is one.
  let name: String
  /// The name that Tern has found itself. Only this name matches different key paths to one property, so that a
  /// mistake in a declared name cannot lead a query to the wrong index.
  let propertyName: String
  /// How much `propertyName` proves.
  let certainty: GetterName.Certainty
  /// The function behind each of the path's getters; nil if one of them is not known.
  let implementations: [UInt]?
  /// Equal on two instances if the field's index entries are, however its key path was formed. It is never stored.
  let entries: String
  /// The texts that a Redis Cluster stores for the field. They must not change between releases.
  let stored: ClusterLayout.Field
  /// Differs if a cursor's values mean something else. New cases of an enum that is sorted by its raw values do not
  /// change it.
  let order: String
  /// Identifies the read-only getters that yield the values, and their build. Empty if there are none.
  let code: String

  /// Whether a read-only getter of the program yields the values, so that another build may compute others.
  var isDerived: Bool { !code.isEmpty }
  /// False if the name changes with each build.
  var isNamed: Bool { !name.contains("<computed ") }

  static func of(_ field: RecordField) -> FieldIdentity { field.declaredIdentity ?? of(field.path) }

  /// The first call for a getter reads the program's file.
  static func of(_ path: AnyKeyPath) -> FieldIdentity {
    let key = FieldPath(path)
    if let identity: FieldIdentity = known.withLock({ $0[key] }) { return identity }
    let identity = FieldIdentity(path, declaredName: nil)
    // Paths with subscripts can be made without end.
    known.withLock { if $0.count < 4096 { $0[key] = identity } }
    return identity
  }

  init(_ path: AnyKeyPath, declaredName: String?) {
    let parts = KeyPathParts(path)
    let type: Any.Type = Swift.type(of: path).valueType
    name = declaredName ?? parts.name
    implementations = parts.implementations
    propertyName = parts.name
    certainty = parts.certainty

    // The name in stored indexes and in cursors.
    let storedName: String = parts.hasGetters ? declaredName ?? parts.describedName : parts.describedName
    let outline: String = parts.outline
    let isFolded: Bool = type == FoldedText.self && storedName == outline.replacing("<computed>", with: "folded")
    // Such outlines were the names in earlier releases. They are unambiguous, so their stored entries stay valid.
    let keepsOutline: Bool = !parts.hasGetters || isFolded
    let cases = EnumCases(in: type)
    let typeName: String = "\(type)" + (cases?.storedText ?? "")
    // Claims must not depend on symbols, or a stripped build would not see the unique values of the previous one.
    stored = ClusterLayout.Field(
      name: outline, entries: "\(keepsOutline ? outline : storedName): \(typeName)", claims: "\(outline): \(typeName)")
    order = "\(storedName): \(type)\(cases?.encodings ?? "")"

    let isWritable: Bool = "\(Swift.type(of: path))".prefix { $0 != "<" }.contains("Writable")
    code = keepsOutline || isWritable ? "" : parts.code
    let passesOnStored: Bool = !code.isEmpty && certainty == .exact && Self.isStored(path, named: propertyName)
    entries = "\(storedName): \(typeName)" + (passesOnStored ? "" : code)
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
}
