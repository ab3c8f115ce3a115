/// A key path that can be compared. Swift's own `==` is wrong in two ways for a path through a protocol's requirement:
///
/// - `\Value.owner` in generic code does not equal `\Ticket.owner`.
/// - Requirements of two protocols are equal if they have the same type and the same position in their protocols.
///
/// This type's `==` repairs the latter, and `areSameField` both. Key paths are immutable.
package struct FieldPath: Hashable, @unchecked Sendable {
  private let path: AnyKeyPath
  private let requirements: [UInt]

  init(_ path: AnyKeyPath) {
    self.path = path
    requirements = Reflection.getters(in: path).filter(\.isRequirement).map { $0.targets.count == 1 ? $0.targets[0] : $0.address }
  }

  var hasRequirement: Bool { !requirements.isEmpty }

  package func hash(into hasher: inout Hasher) { hasher.combine(path) }

  /// Whether two paths from the same root are known to lead to the same property.
  package static func areSameField(_ a: AnyKeyPath, _ b: AnyKeyPath) -> Bool {
    let (first, second) = (FieldPath(a), FieldPath(b))
    guard first.hasRequirement || second.hasRequirement else { return a == b }
    guard type(of: a).valueType == type(of: b).valueType else { return false }
    if first == second { return true }
    let (one, other): (FieldIdentity, FieldIdentity) = (.of(a), .of(b))
    return one.name == other.name && (one.naming == .exact && other.naming == .exact || a == b)
  }
}

extension RecordField {
  /// Use this instead of comparing the paths.
  func isSame(as other: RecordField) -> Bool { FieldPath.areSameField(path, other.path) }

  func isID<Value: Record>(of type: Value.Type) -> Bool {
    guard Swift.type(of: path).valueType == Value.ID.self else { return false }
    let identity: FieldIdentity = .of(self)
    return identity.naming == .exact ? identity.name == "id" : FieldPath(path) == FieldPath(Self.id(of: type).path)
  }

  /// One key path for all of Tern's own uses, so that they are equal even without symbols.
  @inline(never)
  static func id<Value: Record>(of type: Value.Type) -> RecordField { RecordField(\Value.id) }
}
