/// A key path that can be compared. Swift's own `==` is wrong in two ways for a path through a protocol's requirement:
///
/// - `\Value.owner` in generic code does not equal `\Ticket.owner`.
/// - Requirements of two protocols are equal if they have the same type and the same position in their protocols.
///
/// This type's `==` repairs the second mistake, and `areSameField` both. Key paths are immutable.
package struct FieldPath: Hashable, @unchecked Sendable {
  private let path: AnyKeyPath
  /// The function of each requirement, followed by its arguments. Together they determine the value.
  private let requirements: [UInt]
  /// Whether generic code may have formed the path, so that another path can lead to the same property.
  private let isGeneric: Bool

  init(_ path: AnyKeyPath) {
    self.path = path
    guard let getters: [KeyPathLayout.Getter] = KeyPathLayout.getters(in: path) else {
      // Without the layout, a path with getters is only known to equal itself.
      requirements = [UInt(bitPattern: ObjectIdentifier(path))]
      isGeneric = true
      return
    }
    requirements = getters.filter(\.isRequirement).flatMap { [$0.address] + $0.arguments }
    isGeneric = !requirements.isEmpty || getters.contains { !$0.arguments.isEmpty }
  }

  package func hash(into hasher: inout Hasher) { hasher.combine(path) }

  /// Whether two paths from the same root are known to lead to the same property. A false result may only cost time.
  package static func areSameField(_ a: AnyKeyPath, _ b: AnyKeyPath) -> Bool {
    RecordField.areSame(a, b, identities: (.of(a), .of(b)))
  }

  /// Whether two paths may lead to the same property, although this build cannot prove it.
  package static func mayBeSameField(_ a: AnyKeyPath, _ b: AnyKeyPath) -> Bool {
    guard type(of: a).valueType == type(of: b).valueType, FieldPath(a).isGeneric || FieldPath(b).isGeneric else {
      return false
    }
    return FieldIdentity.of(a).certainty == .unknown || FieldIdentity.of(b).certainty == .unknown
  }

  fileprivate var hasRequirement: Bool { !requirements.isEmpty }
}

extension RecordField {
  /// Whether both are known to be the same property. Use this instead of comparing the paths.
  func isSame(as other: RecordField) -> Bool { Self.areSame(path, other.path, identities: (.of(self), .of(other))) }

  /// As `isSame`, but also true if this build cannot tell.
  func mayBeSame(as other: RecordField) -> Bool { isSame(as: other) || FieldPath.mayBeSameField(path, other.path) }

  fileprivate static func areSame(
    _ a: AnyKeyPath, _ b: AnyKeyPath, identities: @autoclosure () -> (FieldIdentity, FieldIdentity)
  ) -> Bool {
    let first = FieldPath(a)
    let second = FieldPath(b)
    guard first.hasRequirement || second.hasRequirement else { return a == b }
    guard type(of: a).valueType == type(of: b).valueType else { return false }
    if first == second { return true }
    let (one, other) = identities()
    if a == b, one.implementations != nil, one.implementations == other.implementations { return true }
    guard one.propertyName == other.propertyName else { return false }
    let certainty: GetterName.Certainty = min(one.certainty, other.certainty)
    return certainty == .exact || certainty == .shadowable && a == b
  }

  func isID<Value: Record>(of type: Value.Type) -> Bool {
    if isKnownID { return true }
    guard Swift.type(of: path).valueType == Value.ID.self else { return false }
    let identity: FieldIdentity = .of(self)
    return identity.certainty == .exact ? identity.propertyName == "id" : isSame(as: .id(of: type))
  }

  /// One key path for all of Tern's own uses, so that they are equal even without symbols.
  @inline(never)
  static func id<Value: Record>(of type: Value.Type) -> RecordField {
    var field = RecordField(\Value.id)
    field.isKnownID = true
    return field
  }
}
