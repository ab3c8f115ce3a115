extension CommandSpec {
  /// The declared categories, and those that follow from the flags.
  package var allCategories: ACLCategories {
    var all = categories
    if flags.contains(.write) { all.insert(.write) }
    if flags.contains(.readonly), !categories.contains(.scripting) { all.insert(.read) }
    if flags.contains(.admin) { all.formUnion([.admin, .dangerous]) }
    if flags.contains(.pubsub) { all.insert(.pubsub) }
    if flags.contains(.blocking) { all.insert(.blocking) }
    all.insert(flags.contains(.fast) ? .fast : .slow)
    return all
  }

  /// The keys in the format before key specs: first, last (counted from the end if negative) and step. All are zero
  /// without keys.
  package var legacyKeyRange: (first: Int, last: Int, step: Int) {
    if keys.count == 1, case .index(let index) = keys[0].begin, case .range(let last, let step, _) = keys[0].find {
      return (index, last >= 0 ? index + last : last, step)
    }
    // Key specs that follow each other without a gap count as one range.
    var first: Int?
    var lastOfAll = 0
    for key in keys {
      guard case .index(let index) = key.begin, case .range(let last, let step, _) = key.find else { continue }
      guard step == 1, first == nil || lastOfAll == index - 1 else { return (0, 0, 0) }
      first = min(first ?? index, index)
      lastOfAll = last >= 0 ? index + last : last
    }
    guard let first else { return (0, 0, 0) }
    return (first, lastOfAll, 1)
  }
}

extension ACLCategories {
  /// Finds a category by its name without `@`, in any case.
  package static func named(_ name: String) -> ACLCategories? {
    names.first { "\($0.1)".dropFirst() == name.lowercased() }?.0
  }
}
