/// A rule in the catalog that no type of this node declares.
package struct RuleGap: Sendable {
  package let rule: CatalogRule
  package let collection: Catalog.Collection
  /// The collection that a reference leads to.
  package let target: Catalog.Collection?
  /// The node has a type for the collection, which only lacks this rule.
  package let hasType: Bool

  /// What to do about the gap, as sentences.
  package var advice: String {
    let removal: String = "`static let schemaChanges: [SchemaChange] = [.removedRule(\"\(rule.name)\")]`"
    return hasType
      ? "The data have the rule '\(rule.name)', which this program's type for '\(rule.collection)' lacks. Deploy the "
        + "\(collection.typeName) that declares it, or drop the rule with \(removal)"
      : "The leader lacks the type \(collection.typeName): "
        + "call records(\(collection.typeName).self) before each node starts"
  }
}

/// Keeps a node from skipping the rules that it has no type for.
///
/// Many rules only compare members of the records' JSON, and `RecordRules` can check those without the type. Any other
/// write that such a rule concerns is refused, unless another instance has checked it.
package final class RuleGaps {
  @exclusivity(unchecked) package private(set) var all: [RuleGap] = []
  /// The `CatalogRule.qualifiedName` of each rule that the sender of the present writes has checked.
  @exclusivity(unchecked) package var checkedBySender: Set<String> = []
  /// A check has failed since this was last reset.
  @exclusivity(unchecked) package var hasRefused: Bool = false

  /// - Parameter declared: the types of this node's program
  func update(stored: Catalog, declared: Catalog) {
    let known: Set<CatalogRule> = Set(declared.lines.compactMap(CatalogRule.init))
    all = stored.collections.flatMap { (collection: Catalog.Collection) -> [RuleGap] in
      let own: Catalog.Collection? = declared.collection(named: collection.name)
      // A later version has other fields, and its rules replace those of the earlier one.
      guard own?.version ?? 0 <= collection.version else { return [] }
      let removed: [String] = declared.lines.filter { $0.fact == .removedRule && $0.subject.name == collection.name }
        .flatMap(\.details)
      return collection.rules.filter { !known.contains(where: $0.matches) && !removed.contains($0.name) }.map { rule in
        let target: Catalog.Collection? = rule.target.flatMap {
          declared.collection(named: $0) ?? stored.collection(named: $0)
        }
        return RuleGap(rule: rule, collection: collection, target: target, hasType: own != nil)
      }
    }
  }

  /// Throws unless a record that a type has encoded, and that is about to be stored, obeys the rules that this node
  /// lacks.
  package func check(storingRecord json: [UInt8], at key: [UInt8], in engine: Engine) throws(CommandError) {
    try check(
      storing: json, at: key, replacing: engine.database(0).checked.record(at: key), isFromType: true, in: engine)
  }

  /// - Parameters:
  ///   - old: the record that it replaces
  ///   - isFromType: a type has encoded the record, here or on another instance, so it is known to be readable
  private func check(
    storing json: [UInt8], at key: [UInt8], replacing old: [UInt8]?, isFromType: Bool, in engine: Engine
  ) throws(CommandError) {
    let rules: (any RecordRules)? = engine.derived.checks.rules
    try forEachOpenGap(in: engine) { (gap) throws(CommandError) in
      guard key.withUnsafeBytes(gap.collection.owns) else { return true }
      guard isFromType || gap.hasType, let rules else { return false }
      return try rules.check(gap, storing: json, at: key, replacing: old, in: engine)
    } refusal: { gap in
      "'\(printable(key))' cannot be checked against the rule '\(gap.rule.name)'"
    }
  }

  /// Throws unless no record refers to the key by a reference that this node lacks.
  ///
  /// - Parameter isRemovedToo: whether the record at a key is removed by the same write
  package func check(removing key: [UInt8], isRemovedToo: ([UInt8]) -> Bool = { _ in false }, in engine: Engine)
    throws(CommandError)
  {
    let rules: (any RecordRules)? = engine.derived.checks.rules
    try forEachOpenGap(in: engine) { (gap) throws(CommandError) in
      guard let name: String = gap.rule.target else { return true }
      let isTarget: Bool = gap.target.map { key.withUnsafeBytes($0.owns) } ?? key.starts(with: "\(name):".utf8)
      guard isTarget else { return true }
      guard let rules else { return false }
      return try rules.check(gap, removing: key, isRemovedToo: isRemovedToo, in: engine)
    } refusal: { gap in
      "'\(printable(key))' cannot be removed or expire, because records of '\(gap.rule.collection)' may refer to it"
    }
  }

  /// Notes the state of a key that is about to change, and returns the check to run afterwards.
  func prepareCheck(of key: [UInt8], for write: PlainWrite, in engine: Engine) -> RecordRules.Check? {
    guard !all.isEmpty else { return nil }
    let database: Database = engine.database(0)
    let wasLasting: Bool? = database.checked.entry(at: key).map { !$0.hasExpiry }
    let old: [UInt8]? = write.stores ? database.checked.record(at: key) : nil
    return { [self] in
      do throws(CommandError) {
        if write.stores, let json: [UInt8] = database.checked.record(at: key), json != old {
          try check(storing: json, at: key, replacing: old, isFromType: false, in: engine)
        }
        if let wasLasting, database.checked.entry(at: key).map({ wasLasting && $0.hasExpiry }) ?? true {
          try check(removing: key, in: engine)
        }
      } catch {
        return write.hidesOtherKeys && error.code != "NOINDEX"
          ? CommandError("\(error.code) the write breaks a rule because of another record") : error
      }
      return nil
    }
  }

  /// - Parameter isMet: returns false if it cannot tell
  private func forEachOpenGap(
    in engine: Engine, isMet: (RuleGap) throws(CommandError) -> Bool, refusal: (RuleGap) -> String
  ) throws(CommandError) {
    // The leader decides about a follower's transaction, and may have the type.
    guard !engine.hostTransaction.isRehearsal, !engine.derived.checks.isSuspended else { return }
    for gap in all where !checkedBySender.contains(gap.rule.qualifiedName) {
      do throws(CommandError) {
        guard try isMet(gap) else { throw CommandError("NOINDEX \(refusal(gap)). \(gap.advice)") }
      } catch {
        hasRefused = true
        throw error
      }
    }
  }
}
