/// Permissions for a key.
struct KeyPermissions: OptionSet, Hashable {
  let rawValue: UInt8
  static let read = Self(rawValue: 1)
  static let write = Self(rawValue: 2)
  static let all: Self = [.read, .write]

  /// The permissions that a command needs. Commands such as EXISTS need none in particular, so any matching pattern is
  /// enough.
  init(neededFor flags: KeySpec.Flags) {
    self = flags.contains(.access) ? .read : []
    if !flags.isDisjoint(with: [.insert, .delete, .update]) { insert(.write) }
  }

  init(rawValue: UInt8) { self.rawValue = rawValue }
}

/// The keys that a set of rules allows.
package struct KeyRights: Sendable {
  private(set) var allowsAll = false
  /// In their original order.
  private var patterns: [[UInt8]] = []
  private var permissions: [[UInt8]: KeyPermissions] = [:]
  /// For each combination of needed permissions, the patterns that grant all of them.
  private var sets = [PatternSet](repeating: PatternSet(), count: 4)

  func allows(_ key: UnsafeRawBufferPointer, _ needed: KeyPermissions) -> Bool {
    allowsAll || sets[Int(needed.rawValue)].matches(key)
  }

  func allowsKeys(beginningWith prefix: [UInt8], _ needed: KeyPermissions) -> Bool {
    allowsAll || sets[Int(needed.rawValue)].matchesAll(beginningWith: prefix)
  }

  /// The prefixes of all patterns like `user:*` that give these permissions.
  func prefixes(_ needed: KeyPermissions) -> [[UInt8]] { sets[Int(needed.rawValue)].prefixes }

  /// Whether all keys are allowed. SORT needs this, as it computes key names from patterns while it runs.
  func allowsEveryKey(_ needed: KeyPermissions) -> Bool {
    allowsAll || permissions[[UInt8(ascii: "*")]].map { $0.isSuperset(of: needed) } ?? false
  }

  mutating func allowAll(_ isAllowed: Bool) {
    self = KeyRights()
    allowsAll = isAllowed
  }

  /// Applies `~pattern`, `%R~pattern` or `%W~pattern`.
  mutating func apply(_ rule: [UInt8]) throws(AccessRuleError) {
    guard !allowsAll else { throw .patternAfterAllKeys }
    var given: KeyPermissions = rule.first == UInt8(ascii: "~") ? .all : []
    var start = 1
    if rule.first == UInt8(ascii: "%") {
      while start < rule.count {
        let letter = uppercased(rule[start])
        start += 1
        if letter == UInt8(ascii: "R"), !given.contains(.read) {
          given.insert(.read)
        } else if letter == UInt8(ascii: "W"), !given.contains(.write) {
          given.insert(.write)
        } else {
          guard letter == UInt8(ascii: "~"), !given.isEmpty else { throw .syntax }
          break
        }
      }
      // As in Redis, a bare `%` is valid and has no effect.
      if given.isEmpty { return }
    }
    let pattern = Array(rule[start...])
    guard !pattern.hasSpace else { throw .syntax }
    insert(pattern, given)
  }

  private mutating func insert(_ pattern: [UInt8], _ given: KeyPermissions) {
    if permissions[pattern] == nil { patterns.append(pattern) }
    let all = permissions[pattern, default: []].union(given)
    permissions[pattern] = all
    for needed in 0..<4 where all.isSuperset(of: KeyPermissions(rawValue: UInt8(needed))) {
      sets[needed].insert(pattern)
    }
  }

  /// `~a* %R~b`, as in ACL GETUSER.
  package var text: [UInt8] {
    if allowsAll { return Array("~*".utf8) }
    let rules = patterns.map { pattern in
      let sign = [KeyPermissions.read: "%R~", .write: "%W~"][permissions[pattern, default: .all]] ?? "~"
      return Array(sign.utf8) + pattern
    }
    return Array(rules.joined(separator: [UInt8(ascii: " ")]))
  }
}

/// The channels that a set of rules allows.
package struct ChannelRights {
  private(set) var allowsAll = false
  private var patterns: [[UInt8]] = []
  private var known: Set<[UInt8]> = []
  private var set = PatternSet()

  /// A subscription to a pattern needs exactly this pattern in the rules.
  func allows(_ channel: UnsafeRawBufferPointer, isPattern: Bool) -> Bool {
    allowsAll || (isPattern ? known.contains(Array(channel)) : set.matches(channel))
  }

  mutating func allowAll(_ isAllowed: Bool) {
    self = ChannelRights()
    allowsAll = isAllowed
  }

  /// Applies `&pattern`.
  mutating func apply(_ rule: [UInt8]) throws(AccessRuleError) {
    guard !allowsAll else { throw .patternAfterAllChannels }
    let pattern = Array(rule.dropFirst())
    guard !pattern.hasSpace else { throw .syntax }
    guard known.insert(pattern).inserted else { return }
    patterns.append(pattern)
    set.insert(pattern)
  }

  /// `&news &chat:*`, as in ACL GETUSER.
  package var text: [UInt8] {
    if allowsAll { return Array("&*".utf8) }
    return Array(patterns.map { [UInt8(ascii: "&")] + $0 }.joined(separator: [UInt8(ascii: " ")]))
  }
}
