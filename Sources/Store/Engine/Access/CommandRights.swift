/// The commands that a set of rules allows.
///
/// Checks use one bit for each command and subcommand. The text of the rules is kept as well, for ACL LIST and for
/// files.
package struct CommandRights {
  private var bits: [UInt64]
  /// Whether commands of later versions are allowed, as the rules start with all commands.
  private var startsFromAll = false
  /// In lower case, with the sign. Overridden rules are removed.
  private var rules: [[UInt8]] = []
  /// Forbidden commands that are allowed with certain first arguments, in upper case.
  private var firstArguments: [Int: [[UInt8]]] = [:]
  private(set) var allowsEverything = false

  init(_ table: CommandTable) { bits = Array(repeating: 0, count: (table.capacity + 63) / 64) }

  @inline(__always)
  func contains(_ id: Int) -> Bool { bits[id &>> 6] &>> UInt64(id & 63) & 1 != 0 }

  func allows(_ record: UnsafeMutablePointer<CommandRecord>, _ arguments: UnsafePointer<ArgumentView>, _ count: Int)
    -> Bool
  {
    if contains(record.pointee.id) { return true }
    guard !firstArguments.isEmpty, count > 1, let words = firstArguments[record.pointee.id] else { return false }
    return words.contains { $0.elementsEqual(arguments[1].buffer.lazy.map(uppercased)) }
  }

  /// The rules only add to nothing, so no command was forbidden on purpose.
  var onlyGrants: Bool { !startsFromAll && rules.allSatisfy { $0.first == UInt8(ascii: "+") } }

  /// `-@all +get`, as in ACL GETUSER.
  package var text: [UInt8] {
    var text = Array((startsFromAll ? "+@all" : "-@all").utf8)
    for rule in rules { text += [UInt8(ascii: " ")] + rule }
    return text
  }

  mutating func allowAll(_ isAllowed: Bool) {
    for i in bits.indices { bits[i] = isAllowed ? .max : 0 }
    startsFromAll = isAllowed
    allowsEverything = isAllowed
    rules = []
    firstArguments = [:]
  }

  /// Applies rules such as `+get`, `-config|set`, `+select|0` and `+@read`.
  mutating func apply(_ rule: [UInt8], _ table: CommandTable) throws(AccessRuleError) {
    let isAllowed = rule.first == UInt8(ascii: "+")
    let name = Array(rule.dropFirst())
    if name.isWord("@all") { return allowAll(isAllowed) }
    if name.first == UInt8(ascii: "@") {
      let word = String(decoding: name.dropFirst(), as: UTF8.self)
      guard !word.isEmpty, let category = ACLCategories.named(word) else { throw .unknownCommand }
      set(category, isAllowed, table)
    } else if let record = table.find(named: name) {
      set(record.pointee.id, isAllowed, table)
    } else if !table.isOpen || !name.contains(UInt8(ascii: ".")) || name.contains(UInt8(ascii: "|")) {
      guard isAllowed, let bar = name.firstIndex(of: UInt8(ascii: "|")) else { throw .unknownCommand }
      try allow(firstArgument: Array(name[(bar + 1)...]), of: Array(name[..<bar]), table)
    }
    // The program may later define a command with this name.
    note(rule)
    allowsEverything = bits.allSatisfy { $0 == .max }
  }

  /// Applies the rules to a command that the program has just defined, as they may contain its name.
  mutating func adopt(_ record: UnsafeMutablePointer<CommandRecord>, _ table: CommandTable) {
    var isAllowed = startsFromAll
    for rule in rules {
      let name = String(decoding: rule.dropFirst(), as: UTF8.self)
      let isMeant =
        name.hasPrefix("@")
        ? ACLCategories.named(String(name.dropFirst())).map(record.pointee.spec.allCategories.contains) ?? false
        : name == record.pointee.fullName
      if isMeant { isAllowed = rule.first == UInt8(ascii: "+") }
    }
    set(record.pointee.id, isAllowed, table)
    allowsEverything = bits.allSatisfy { $0 == .max }
  }

  private mutating func allow(firstArgument word: [UInt8], of name: [UInt8], _ table: CommandTable)
    throws(AccessRuleError)
  {
    guard let record = table.find(named: name) else { throw .unknownCommand }
    guard !word.isEmpty else { throw .syntax }
    guard !record.pointee.hasSubcommands, !word.contains(UInt8(ascii: "|")) else { throw .unknownCommand }
    let word = word.map(uppercased)
    if !firstArguments[record.pointee.id, default: []].contains(word) {
      firstArguments[record.pointee.id, default: []].append(word)
    }
  }

  private mutating func set(_ category: ACLCategories, _ isAllowed: Bool, _ table: CommandTable) {
    for record in table.records where record.spec.allCategories.contains(category) { set(record.id, isAllowed, table) }
  }

  /// A rule for a command applies to its subcommands, too.
  private mutating func set(_ id: Int, _ isAllowed: Bool, _ table: CommandTable) {
    for id in [id] + table.children[id] {
      let bit = UInt64(1) << UInt64(id & 63)
      if isAllowed { bits[id / 64] |= bit } else { bits[id / 64] &= ~bit }
      firstArguments[id] = nil
    }
  }

  /// Adds a rule. It overrides earlier ones about the same command or category, and about parts of the command.
  private mutating func note(_ rule: [UInt8]) {
    let rule = rule.map(lowercased)
    let name = rule.dropFirst()
    rules.removeAll {
      $0.dropFirst().starts(with: name) && ($0.count == rule.count || $0[rule.count] == UInt8(ascii: "|"))
    }
    rules.append(rule)
  }
}

extension CommandTable {
  /// Finds a command, or a subcommand such as `config|get`. Rules use the original names of renamed commands.
  func find(named name: [UInt8]) -> UnsafeMutablePointer<CommandRecord>? {
    let parts = name.split(separator: UInt8(ascii: "|"), maxSplits: 1, omittingEmptySubsequences: false)
    guard let first = parts.first, !first.isEmpty else { return nil }
    let found = Array(first).withUnsafeBytes { find(declared: $0) }
    guard parts.count == 2, let found else { return found }
    return Array(parts[1]).withUnsafeBytes { word in
      word.baseAddress.flatMap { find(subcommand: $0, word.count, of: found.pointee.id) }
    }
  }
}

private func lowercased(_ byte: UInt8) -> UInt8 {
  byte >= UInt8(ascii: "A") && byte <= UInt8(ascii: "Z") ? byte + 32 : byte
}
