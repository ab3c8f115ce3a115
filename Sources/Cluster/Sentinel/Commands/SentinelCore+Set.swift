import TernWire

extension SentinelCore {
  // MARK: SENTINEL SET <master-name> <option> <value> …

  /// Options take effect one by one. As in Redis, an error does not undo the options before it.
  mutating func set(_ g: Int, _ words: [String], _ arguments: [[UInt8]]) -> RESPValue {
    var at = 3
    while at < words.count {
      let option = words[at].lowercased()
      let count = option == "rename-command" ? 2 : 1
      guard Self.settable.contains(option), at + count < words.count else {
        return Self.error("Unknown option or number of arguments for SENTINEL SET '\(words[at])'")
      }
      let values = Array(arguments[(at + 1)...(at + count)])
      if let bad = values.first(where: { $0.contains { $0 < 0x20 || $0 == 0x7f } }) {
        return Self.error("Invalid argument '\(printable(bad))' for SENTINEL SET '\(words[at])'")
      }
      if let error = set(g, option, values, shownAs: words[at]) { return error }
      context.saveState()
      let shown = option == "auth-pass" ? ["******"] : words[(at + 1)...(at + count)].map { $0 }
      groups[g].event(.warning, "+set", .primary, " \(([words[at]] + shown).joined(separator: " "))", &context)
      at += count + 1
    }
    groups[g].touch()
    return Self.ok
  }

  private static let settable = [
    "down-after-milliseconds", "failover-timeout", "parallel-syncs", "notification-script", "client-reconfig-script",
    "auth-pass",
    "auth-user", "quorum", "rename-command", "master-reboot-down-after-period", "primary-reboot-down-after-period",
  ]

  private mutating func set(_ g: Int, _ option: String, _ values: [[UInt8]], shownAs shown: String) -> RESPValue? {
    let value = values[0]
    let text = String(decoding: value, as: UTF8.self)
    let invalid = Self.error("Invalid argument '\(text)' for SENTINEL SET '\(shown)'")
    switch option {
    case "down-after-milliseconds":
      guard let time = SentinelConfiguration.milliseconds(text), time > 0 else { return invalid }
      groups[g].settings.downAfter = time
    case "failover-timeout":
      guard let time = SentinelConfiguration.milliseconds(text), time > 0 else { return invalid }
      groups[g].settings.failoverTimeout = time
    case "parallel-syncs":
      guard let count = Int32(text), count > 0 else { return invalid }
      groups[g].settings.parallelSyncs = Int(count)
    case "quorum":
      guard let count = Int32(text), count > 0 else { return invalid }
      groups[g].settings.quorum = Int(count)
    case "master-reboot-down-after-period", "primary-reboot-down-after-period":
      guard let time = SentinelConfiguration.milliseconds(text), time >= 0 else { return invalid }
      groups[g].settings.rebootDownAfter = time
    case "notification-script":
      if let error = scriptError(text, "Notification") { return error }
      groups[g].settings.notificationScript = text.isEmpty ? nil : text
    case "client-reconfig-script":
      if let error = scriptError(text, "Client reconfiguration") { return error }
      groups[g].settings.clientReconfigScript = text.isEmpty ? nil : text
    case "auth-pass":
      if let mistake = PasswordMistake(value) { return Self.error(mistake.description) }
      groups[g].settings.authPass = value.isEmpty ? nil : value
      groups[g].reauthenticate(&context)
    case "auth-user":
      groups[g].settings.authUser = value.isEmpty ? nil : value
      groups[g].reauthenticate(&context)
    default:
      guard let newName = values.last.map({ String(decoding: $0, as: UTF8.self) }), !text.isEmpty, !newName.isEmpty
      else {
        return Self.error("Invalid argument '' for SENTINEL SET '\(shown)'")
      }
      groups[g].settings.renamedCommands.removeAll { $0.name.lowercased() == text.lowercased() }
      guard text.lowercased() != newName.lowercased() else { break }
      groups[g].settings.renamedCommands.append(RenamedCommand(name: text, newName: newName))
    }
    return nil
  }

  private func scriptError(_ path: String, _ kind: String) -> RESPValue? {
    if context.settings.denyScriptsReconfig {
      return Self.error(
        "Reconfiguration of scripts path is denied for security reasons. Check the deny-scripts-reconfig "
          + "configuration directive in your Sentinel configuration")
    }
    return path.isEmpty || isExecutable(path) ? nil : Self.error("\(kind) script seems non existing or non executable")
  }
}

extension MonitoredGroup {
  /// Credentials are sent when a connection opens.
  fileprivate mutating func reauthenticate(_ context: inout SentinelContext) {
    for ref in nodes { closeConnections(to: ref, &context) }
  }
}
