internal import TernEngine

/// A difference between a type and the catalog that would hide stored values from the program, if there are such
/// values.
struct TypeConflict {
  /// What the stored values must show for the conflict to be real.
  enum Evidence: Hashable {
    /// The other collection or queue has any, and the type's own has none.
    case values(of: CatalogLine.Subject)
    /// One has this member.
    case member(path: String)
    /// The type cannot read one because of one of these members.
    case unreadable(paths: [String])
    /// The conflict is real without any values.
    case needless
  }

  let type: StoredType
  let evidence: Evidence
  /// Says what is wrong, and which line to add.
  let message: String
  /// The line that keeps the question open if the data have no evidence yet.
  var reminder: CatalogLine?

  static func all(of type: StoredType, in checks: RecordChecks) -> [TypeConflict] {
    let (stored, declared): (Catalog, Catalog) = (checks.stored, checks.declared)
    let known: [CatalogLine] = stored.lines.filter { $0.subject == type.subject }
    guard !known.isEmpty else { return renames(to: type, in: stored, declared: declared) }
    let isUndecided: Bool = known.contains { $0.fact == .mayReplaceType }
    let undecided: [TypeConflict] =
      isUndecided
      ? renames(to: type, in: stored, declared: declared).filter { $0.reminder.map(known.contains) == true } : []
    // A new version converts the old values itself.
    let lines: [CatalogLine] = known.filter { $0.version == type.version }
    guard lines.contains(where: { $0.fact == .type }) else { return undecided }
    return undecided + renamedFields(of: type, lines: lines) + requiredFields(of: type, lines: lines)
      + replacedRules(of: type, lines: lines, gaps: checks.gaps.all)
  }

  /// A type that has a new rule is no earlier release. If it lacks a rule that cannot be checked without it, all its
  /// writes would fail.
  private static func replacedRules(of type: StoredType, lines: [CatalogLine], gaps: [RuleGap]) -> [TypeConflict] {
    let stored: [CatalogRule] = lines.compactMap(CatalogRule.init)
    let removed: Set<String> = paths(.removedRule, in: lines)
    guard type.rules.contains(where: { !stored.contains(where: $0.matches) && !removed.contains($0.name) }) else {
      return []
    }
    return gaps.filter { $0.rule.collection == type.subject.name && !StandInSchema.canCheck($0) }.map {
      TypeConflict(type: type, evidence: .needless, message: "\(type.name) could not write its records. \($0.advice)")
    }
  }

  private static func declaration(_ change: String) -> String {
    "`static let schemaChanges: [SchemaChange] = [.\(change)]`"
  }

  private static func paths(_ fact: CatalogLine.Fact, in lines: [CatalogLine]) -> Set<String> {
    Set(lines.filter { $0.fact == fact }.compactMap(\.details.first))
  }

  /// A new name may be that of a renamed type if the program lacks a stored type with mostly the same fields. A worker
  /// that merely leaves out some types has no new name, and neither has an earlier release after a rollback.
  private static func renames(to type: StoredType, in stored: Catalog, declared: Catalog) -> [TypeConflict] {
    func outermost(_ paths: some Sequence<String>) -> Set<String> {
      Set(paths.filter { $0 != "id" && !$0.contains(".") })
    }
    let own: Set<String> = outermost(type.fields.map(\.path))
    let present: Set<CatalogLine.Subject> = Set(declared.lines.map(\.subject))
    let others: [CatalogLine.Subject: [CatalogLine]] = Dictionary(grouping: stored.lines, by: \.subject).filter {
      $0.key.kind == type.subject.kind && !present.contains($0.key) && !type.names(.notRenamed).contains($0.key.name)
    }
    return others.sorted { $0.key.name < $1.key.name }.compactMap { other, all in
      let newest: Int? = all.map(\.version).max()
      let lines: [CatalogLine] = all.filter { $0.version == newest }
      let theirs: Set<String> = outermost(paths(.field, in: lines).subtracting(paths(.removedField, in: lines)))
      let names: [String] = paths(.type, in: lines).sorted()
      let isSimilar: Bool = own == theirs || 2 * own.intersection(theirs).count > own.union(theirs).count
      guard isSimilar || names.contains(type.name), let oldName: String = names.first else { return nil }
      let (values, property): (String, String) = type.jobs == nil ? ("records", "collectionName") : ("jobs", "queue")
      return TypeConflict(
        type: type, evidence: .values(of: other),
        message: """
          \(type.name) would not find the \(values) that \(oldName) has stored as '\(other.name)'. If the type was \
          renamed, add `static let \(property) = "\(other.name)"` to it. If it is another type, declare \(oldName) \
          too, or add \(declaration("notRenamed(from: \"\(other.name)\")")) to \(type.name)
          """, reminder: type.line(.mayReplaceType, other.name))
    }
  }

  /// A field may have been renamed if it is gone, and its object has a field that the catalog has never seen.
  private static func renamedFields(of type: StoredType, lines: [CatalogLine]) -> [TypeConflict] {
    func parent(_ path: String) -> [Substring] { path.split(separator: ".").dropLast() }
    let (stored, removed): (Set<String>, Set<String>) = (paths(.field, in: lines), paths(.removedField, in: lines))
    let own: [String] = type.fields.map(\.path)
    let gone: [String] = stored.subtracting(own).subtracting(removed).subtracting(type.names(.removedField)).sorted()
    let pairs: [(old: String, new: String, hasSameType: Bool)] = gone.compactMap { old in
      let siblings: [StoredField] = type.fields.filter { field in
        let isNew: Bool = !stored.contains(field.path) && !removed.contains(field.path)
        return isNew && parent(field.path) == parent(old)
          || lines.contains(type.line(.mayReplaceField, field.path, old))
      }
      let twin: StoredField? = siblings.first { lines.contains(type.line(.field, old, $0.typeName)) }
      return (twin ?? siblings.first).map { (old, $0.path, twin != nil) }
    }
    return (pairs.filter(\.hasSameType) + pairs.filter { !$0.hasSameType }).map { old, new, _ in
      let key: String = "case \(new.split(separator: ".").last ?? "") = \"\(old.split(separator: ".").last ?? "")\""
      return TypeConflict(
        type: type, evidence: .member(path: old),
        message: """
          \(type.name) would not find the stored values of '\(old)'. If '\(new)' is the new name of that field, add \
          `\(key)` to its CodingKeys. If '\(old)' was removed on purpose, add \
          \(declaration("removedField(\"\(old)\")")) to \(type.name)
          """, reminder: type.line(.mayReplaceField, new, old))
    }
  }

  /// A field that is new and has no default, or has another type, may keep the type from reading the stored values.
  private static func requiredFields(of type: StoredType, lines: [CatalogLine]) -> [TypeConflict] {
    let stored: Set<String> = paths(.field, in: lines)
    let changed: [StoredField] = type.fields.filter {
      !lines.contains(type.line(of: $0)) && ($0.isRequired || stored.contains($0.path))
    }
    guard !changed.isEmpty else { return [] }
    let names: String = changed.map { "'\($0.path)'" }.joined(separator: ", ")
    return [
      TypeConflict(
        type: type, evidence: .unreadable(paths: changed.map(\.path)),
        message: """
          \(type.name) cannot read the stored values, because \(names) \(changed.count == 1 ? "is" : "are") new or \
          changed. Declare a new field as an optional, or as `@Default var name = value`. For another change, make the \
          type Versioned
          """)
    ]
  }
}
