/// A change of the scripts that a node knows. The members of a cluster exchange these.
package struct ScriptChange: Sendable {
  package enum Kind: Int64, Sendable {
    /// Added by EVAL, so it can be evicted.
    case evaluated
    /// Added by SCRIPT LOAD.
    case loaded
    case evicted
    /// All scripts are gone.
    case flushed
  }

  package let kind: Kind
  /// In hexadecimal.
  package let sha1: [UInt8]
  package let source: [UInt8]

  package init(_ kind: Kind, sha1: [UInt8] = [], source: [UInt8] = []) {
    (self.kind, self.sha1, self.source) = (kind, sha1, source)
  }

  package var isAddition: Bool { kind == .evaluated || kind == .loaded }
  var key: SHA1Key? { sha1.withUnsafeBytes(SHA1Key.init) }
}

/// The texts of all scripts that EVALSHA finds. Those from another member, or from the node of a snapshot, are compiled
/// at their first use.
///
/// A copy costs nothing until the next change.
package struct ScriptTexts: Sendable {
  struct Entry {
    let addition: ScriptChange
    /// Counts the additions.
    let number: Int
  }

  private var entries: [SHA1Key: Entry] = [:]
  private var additions: Int = 0
  private(set) var evaluatedCount: Int = 0
  private(set) var bytes: Int = 0
  /// Equal on members that have the same scripts.
  package private(set) var digest: UInt64 = 0

  var count: Int { entries.count }
  /// Oldest first.
  package var all: [ScriptChange] { entries.values.sorted { $0.number < $1.number }.map(\.addition) }

  subscript(sha1: UnsafeRawBufferPointer) -> Entry? { SHA1Key(sha1).flatMap { entries[$0] } }

  package func contains(_ sha1: [UInt8]) -> Bool { sha1.withUnsafeBytes { self[$0] } != nil }

  /// The scripts from EVAL that were added before the one with this number, oldest first.
  func evaluated(before number: Int) -> [ScriptChange] {
    entries.values.filter { $0.addition.kind == .evaluated && $0.number < number }.sorted { $0.number < $1.number }.map(
      \.addition)
  }

  /// Returns false if the change makes no difference.
  mutating func apply(_ change: ScriptChange) -> Bool {
    if change.kind == .flushed {
      self = ScriptTexts()
      return true
    }
    guard let key: SHA1Key = change.key else { return false }
    let old: ScriptChange? = entries[key]?.addition
    guard change.isAddition ? old?.kind != .loaded && old?.kind != change.kind : old != nil else { return false }
    if let old { account(for: old, key, sign: -1) }
    if change.isAddition {
      additions += 1
      account(for: change, key, sign: 1)
    }
    entries[key] = change.isAddition ? Entry(addition: change, number: additions) : nil
    return true
  }

  private mutating func account(for addition: ScriptChange, _ key: SHA1Key, sign: Int) {
    bytes += sign * addition.source.count
    if addition.kind == .evaluated { evaluatedCount += sign }
    digest ^= addition.kind == .loaded ? key.head : key.middle
  }
}
