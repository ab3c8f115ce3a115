/// The members of a group, as at its founding or in the newest log entry that changes them (rule 9).
///
/// An entry counts as soon as it is appended, and differs from the one before by one member. So every majority before
/// the change has a member in common with every majority after it.
/// Source: D. Ongaro, Consensus: Bridging Theory and Practice (2014), chapter 4.
///
/// In a group that sentinels watch, two copies suffice, however many members there are. Such a membership has `sets`,
/// and changes by two entries (rule 26).
package struct QuorumMembership: Hashable, Sendable {
  package var version: Version
  package var names: [MemberName]
  /// Members that must hold a write before it is acknowledged; more than half, unless there are `sets`.
  package var copies: Int
  /// In a group that sentinels watch: the members, or during a change the old and the new members. Each set needs two
  /// copies, or its only member. `names` is their union. Empty in any other group.
  package private(set) var sets: [[MemberName]] = []

  package init(version: Version = .configured, names: [MemberName], copies: Int) {
    self.version = version
    self.names = names
    self.copies = min(max(copies, names.count / 2 + 1), max(names.count, 1))
  }

  /// What a node has before it has learned any members.
  package static let unknown: QuorumMembership = QuorumMembership(names: [], copies: 0)

  /// The members of a group that sentinels watch.
  package init(version: Version, sets: [[MemberName]]) {
    self.version = version
    self.sets = sets.map { $0.sorted() }
    names = Set(sets.joined()).sorted()
    copies = min(2, names.count)
  }

  /// The epoch in which a change was appended, and the number of changes before it.
  package struct Version: Hashable, Sendable, Comparable, CustomStringConvertible {
    package var epoch: UInt64
    package var number: UInt64
    /// No list yet, or the fixed list that release 0.7 had in redis.conf.
    package static let configured = Version(epoch: 0, number: 0)

    package init(epoch: UInt64, number: UInt64) {
      self.epoch = epoch
      self.number = number
    }

    package static func < (a: Self, b: Self) -> Bool { (a.epoch, a.number) < (b.epoch, b.number) }
    package var description: String { "\(epoch).\(number)" }

    /// nil for anything but a `description`.
    package init?(_ text: String) {
      let parts = text.split(separator: ".", omittingEmptySubsequences: false)
      guard parts.count == 2, let epoch = UInt64(parts[0]), let number = UInt64(parts[1]), epoch <= UInt64(Int64.max),
        number <= UInt64(Int64.max)
      else { return nil }
      self.init(epoch: epoch, number: number)
    }
  }

  package enum Change: Hashable, Sendable {
    case add(MemberName)
    case remove(MemberName)
  }

  /// Whether both have the same quorums. The order of the names does not matter.
  package func counts(as other: QuorumMembership) -> Bool { copies == other.copies && Set(names) == Set(other.names) }

  /// The number of trusted answers that an election needs. Only a majority shares a member with every majority before
  /// and after a change of the members.
  package var answersNeeded: Int { names.count / 2 + 1 }

  // MARK: the entry in the log, and the field in RDB files

  /// `EPOCH.NUMBER COPIES LIST`
  package var text: String { "\(version) \(copies) \(list)" }

  /// `NAME,NAME…`. If there are `sets`, each is such a list, and begins with a slash.
  package var list: String {
    sets.isEmpty ? names.joined(separator: ",") : sets.map { "/" + $0.joined(separator: ",") }.joined()
  }

  /// Parses the format of `text`. Returns nil if it is malformed or has the version `.configured`.
  package init?(text: String) {
    let words = text.split(separator: " ")
    guard words.count == 3, let version = Version(String(words[0])), version > .configured, let copies = Int(words[1])
    else { return nil }
    self.init(version: version, copies: copies, list: String(words[2]))
  }

  /// nil if the list is malformed, or if the number of copies does not fit it.
  package init?(version: Version, copies: Int, list: String) {
    if list.hasPrefix("/") {
      let sets: [[MemberName]] = list.split(separator: "/").map { $0.split(separator: ",").map(String.init) }
      guard (1...2).contains(sets.count), sets.allSatisfy(Self.isSetOfIDs) else { return nil }
      self.init(version: version, sets: sets)
      return
    }
    let names = list.split(separator: ",", omittingEmptySubsequences: false).map(String.init)
    guard (1...MemberNames.countMax).contains(names.count), Set(names).count == names.count, copies > names.count / 2,
      copies <= names.count,
      names.allSatisfy({ !$0.isEmpty && MemberNames.isPlain($0) })
    else { return nil }
    self.init(version: version, names: names, copies: copies)
  }

  private static func isSetOfIDs(_ names: [MemberName]) -> Bool {
    (1...MemberNames.countMax).contains(names.count) && Set(names).count == names.count
      && names.allSatisfy(MemberNames.isID)
  }
}
