/// A user of the server. Sessions refer to this object, so changed rights apply immediately.
package final class User {
  package let name: [UInt8]
  let isDefault: Bool
  package internal(set) var isDeleted = false
  package var rights: UserRights {
    didSet {
      isRestricted = !rights.own.allowsEverything
      knownLimits = nil
      compiled?.update(rights.own, table)
    }
  }
  /// At least one command, key or channel is forbidden. Sessions of other users skip the checks.
  private(set) var isRestricted: Bool

  private let table: CommandTable
  private var compiled: CompiledRights?
  private var knownLimits: [UInt8]?

  init(name: [UInt8], rights: UserRights, _ table: CommandTable) {
    self.name = name
    isDefault = name == AccessControl.defaultName
    self.rights = rights
    self.table = table
    isRestricted = !rights.own.allowsEverything
  }

  deinit { compiled?.destroy() }

  /// Created when the first session needs it, since there may be very many users.
  var compiledRights: CompiledRights {
    if let compiled { return compiled }
    let new = CompiledRights(rights.own, table)
    compiled = new
    return new
  }

  /// The rules for commands, keys and channels; empty if everything is allowed.
  package var limits: [UInt8] {
    guard isRestricted else { return [] }
    let text: [UInt8] = knownLimits ?? rights.permissionsText
    knownLimits = text
    return text
  }

  /// The name as a string.
  package var displayName: String { String(decoding: name, as: UTF8.self) }

  /// `user alice on …`, as in ACL LIST and in files.
  package var line: [UInt8] { Array("user ".utf8) + name + [UInt8(ascii: " ")] + rights.text }

  /// Whether the password is correct, or none is needed.
  func accepts(hash sent: [UInt8]) -> Bool {
    var fits = rights.needsNoPassword
    // Compares with all passwords, so that the time reveals nothing.
    for hash in rights.passwords where PasswordHash.areEqual(hash, sent) { fits = true }
    return fits && rights.isOn
  }

  /// Whether any set of rules allows the channel. An existing subscription does not need permission for SUBSCRIBE
  /// itself.
  func mayListen(to channel: [UInt8], isPattern: Bool) -> Bool {
    channel.withUnsafeBytes { name in rights.all.contains { $0.channels.allows(name, isPattern: isPattern) } }
  }
}
