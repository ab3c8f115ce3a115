/// The members of a group, as in redis.conf or in the newest log entry that changes them (rule 9).
///
/// An entry counts as soon as it is appended, and differs from the one before by one member. So every majority before
/// the change has a member in common with every majority after it.
/// Source: D. Ongaro, Consensus: Bridging Theory and Practice (2014), chapter 4.
package struct QuorumMembership: Hashable, Sendable {
  package var version: Version
  package var names: [MemberName]
  /// Members that must hold a write before it is acknowledged; more than half.
  package var copies: Int

  package init(version: Version = .configured, names: [MemberName], copies: Int) {
    self.version = version
    self.names = names
    self.copies = min(max(copies, names.count / 2 + 1), max(names.count, 1))
  }

  /// The epoch in which a change was appended, and the number of changes before it.
  package struct Version: Hashable, Sendable, Comparable, CustomStringConvertible {
    package var epoch: UInt64
    package var number: UInt64
    /// The list of redis.conf.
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

  /// How many trusted answers certainly include every acknowledged write.
  package var answersNeeded: Int { Self.answersNeeded(members: names.count, copies: copies, version: version) }

  /// Returns the number of trusted answers that an election needs. After a change of the members it is at least a
  /// majority, because only a majority shares a member with every majority before and after the change.
  package static func answersNeeded(members: Int, copies: Int, version: Version = .configured) -> Int {
    max(1, members - copies + 1, version > .configured ? members / 2 + 1 : 1)
  }

  // MARK: the entry in the log, and the field in RDB files

  /// `EPOCH.NUMBER COPIES HOST:PORT,HOST:PORT…`
  package var text: String { "\(version) \(copies) \(names.joined(separator: ","))" }

  /// Parses the format of `text`. Returns nil if it is malformed or has the version `.configured`.
  package init?(text: String) {
    let words = text.split(separator: " ")
    guard words.count == 3, let version = Version(String(words[0])), version > .configured, let copies = Int(words[1])
    else { return nil }
    self.init(version: version, copies: copies, list: String(words[2]))
  }

  /// nil if the list is malformed, or if the number of copies does not fit it.
  package init?(version: Version, copies: Int, list: String) {
    let names = list.split(separator: ",", omittingEmptySubsequences: false).map(String.init)
    guard (1...MemberNames.countMax).contains(names.count), Set(names).count == names.count, copies > names.count / 2,
      copies <= names.count,
      names.allSatisfy({ !$0.isEmpty && MemberNames.isPlain($0) })
    else { return nil }
    self.init(version: version, names: names, copies: copies)
  }
}
