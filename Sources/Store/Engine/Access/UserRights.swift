/// Everything about a user except the name: login, passwords and permissions.
package struct UserRights {
  package internal(set) var isOn = false
  var needsNoPassword = false
  /// The SHA-256 hashes, in hexadecimal digits.
  package var passwords: [[UInt8]] = []
  /// Controls Redis's validation of RESTORE payloads. Tern always validates them.
  var sanitizesPayload = true
  package var own: AccessRules
  package var selectors: [AccessRules] = []

  init(_ table: CommandTable, allChannels: Bool) {
    own = AccessRules(table, allChannels: allChannels)
  }

  /// The user `default` of a new server.
  static func unlimited(_ table: CommandTable) -> UserRights {
    var rights = UserRights(table, allChannels: true)
    rights.isOn = true
    rights.needsNoPassword = true
    rights.own.keys.allowAll(true)
    rights.own.commands.allowAll(true)
    return rights
  }

  /// All sets of rules. One of them must allow a command.
  var all: [AccessRules] { [own] + selectors }

  /// - Parameter allChannels: the present `acl-pubsub-default`, for `reset` and new selectors
  mutating func apply(_ rule: [UInt8], _ table: CommandTable, allChannels: Bool) throws(AccessRuleError) {
    if rule.isEmpty { return }
    if rule.isWord("on") {
      isOn = true
    } else if rule.isWord("off") {
      isOn = false
    } else if rule.isWord("nopass") {
      needsNoPassword = true
      passwords = []
    } else if rule.isWord("resetpass") {
      needsNoPassword = false
      passwords = []
    } else if rule.isWord("sanitize-payload") || rule.isWord("skip-sanitize-payload") {
      sanitizesPayload = rule.isWord("sanitize-payload")
    } else if rule.isWord("reset") {
      self = UserRights(table, allChannels: allChannels)
    } else if rule.isWord("clearselectors") {
      selectors = []
    } else {
      switch rule.first {
      case UInt8(ascii: ">"), UInt8(ascii: "#"): add(password: try hash(of: rule))
      case UInt8(ascii: "<"), UInt8(ascii: "!"): try remove(password: try hash(of: rule))
      case UInt8(ascii: "("): selectors.append(try selector(rule, table, allChannels))
      default: try own.apply(rule, table)
      }
    }
  }

  /// nil or an empty password removes the requirement.
  package mutating func setOnly(password: [UInt8]?) {
    passwords = []
    needsNoPassword = true
    if let password, !password.isEmpty { add(password: PasswordHash.of(password)) }
  }

  mutating func add(password hash: [UInt8]) {
    needsNoPassword = false
    if !passwords.contains(hash) { passwords.append(hash) }
  }

  private mutating func remove(password hash: [UInt8]) throws(AccessRuleError) {
    guard let place = passwords.firstIndex(of: hash) else { throw .noSuchPassword }
    passwords.remove(at: place)
  }

  /// The hash for `>password` and `<password`, or the text after `#` and `!`.
  private func hash(of rule: [UInt8]) throws(AccessRuleError) -> [UInt8] {
    let text = Array(rule.dropFirst())
    if rule == [UInt8(ascii: ">")] { throw .emptyPassword }
    if rule[0] == UInt8(ascii: ">"), let mistake = PasswordMistake(text) { throw .mistakenPassword(mistake) }
    if rule[0] == UInt8(ascii: ">") || rule[0] == UInt8(ascii: "<") { return PasswordHash.of(text) }
    let isHash = text.count == 64 && text.allSatisfy { (48...57).contains($0) || (97...102).contains($0) }
    guard isHash else { throw .malformedHash }
    return text
  }

  /// `(+get ~a)`
  private func selector(_ rule: [UInt8], _ table: CommandTable, _ allChannels: Bool) throws(AccessRuleError)
    -> AccessRules
  {
    guard rule.count > 1, rule.last == UInt8(ascii: ")") else { throw .syntax }
    var rules = AccessRules(table, allChannels: allChannels)
    for word in rule.dropFirst().dropLast().split(separator: UInt8(ascii: " ")) { try rules.apply(Array(word), table) }
    return rules
  }

  /// `on`, `nopass` …, as in ACL GETUSER.
  package var flags: [StaticString] {
    [isOn ? "on" : "off"] + (needsNoPassword ? ["nopass"] : []) + [
      sanitizesPayload ? "sanitize-payload" : "skip-sanitize-payload"
    ]
  }

  /// Rules that create an equal user, for ACL LIST and files.
  var text: [UInt8] {
    var words = flags.map { Array("\($0)".utf8) }
    words += passwords.map { [UInt8(ascii: "#")] + $0 }
    words.append(permissionsText)
    return Array(words.joined(separator: [UInt8(ascii: " ")]))
  }

  /// The part of `text` that is not about logging in.
  var permissionsText: [UInt8] {
    let words: [[UInt8]] = [own.text] + selectors.map { [UInt8(ascii: "(")] + $0.text + [UInt8(ascii: ")")] }
    return Array(words.joined(separator: [UInt8(ascii: " ")]))
  }
}

/// Passwords are stored as SHA-256 hashes.
package enum PasswordHash {
  /// Returns hexadecimal digits.
  package static func of(_ password: [UInt8]) -> [UInt8] { Hex.digits(SHA256.digest(password)) }

  /// Compares in constant time, so that the time does not reveal where two hashes differ.
  static func areEqual(_ a: [UInt8], _ b: [UInt8]) -> Bool {
    guard a.count == b.count else { return false }
    var difference: UInt8 = 0
    for i in a.indices { difference |= a[i] ^ b[i] }
    return difference == 0
  }
}
