internal import TernEngine

/// Tells a leader that lacks a type which of its rules a rehearsal has checked. The rest of the footprint then proves
/// that those checks still hold.
///
/// Each rule is sent as the condition that a key with its name is absent, because 0.7.0 would refuse another field.
extension Footprint {
  private static let checkedPrefix: [UInt8] = Array("__tern:checked:".utf8)

  /// - Parameter rules: the `CatalogRule.qualifiedName` of each rule. The leader can tell an empty list from none.
  mutating func name(checkedRules rules: Set<String>) {
    for rule in [""] + rules.sorted() { keys.append((Bytes(Self.checkedPrefix + rule.utf8), .absent)) }
  }

  /// nil if the sender has not named any, because the leader has not asked yet.
  var checkedRules: Set<String>? {
    let names: [Bytes] = keys.map(\.name).filter { $0.starts(with: Self.checkedPrefix) }
    return names.isEmpty
      ? nil : Set(names.map { String(decoding: $0.dropFirst(Self.checkedPrefix.count), as: UTF8.self) })
  }
}
