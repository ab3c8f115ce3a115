/// Why a user may not execute a command. If there are several reasons, Redis reports the greatest one in this order.
package enum AccessDenial: Equatable {
  case command
  /// The position of the argument.
  case key(Int)
  case channel(Int)

  private var rank: (Int, Int) {
    switch self {
    case .command: (0, 0)
    case .key(let index): (1, index)
    case .channel(let index): (2, index)
    }
  }

  func isToldRather(than other: AccessDenial) -> Bool { rank > other.rank }

  /// The error for the client.
  func error(_ user: User, _ command: UnsafeMutablePointer<CommandRecord>) -> CommandError {
    switch self {
    case .command: CommandError("NOPERM " + commandText(user, command))
    case .key: CommandError("NOPERM No permissions to access a key")
    case .channel: CommandError("NOPERM No permissions to access a channel")
    }
  }

  private func commandText(_ user: User, _ command: UnsafeMutablePointer<CommandRecord>) -> String {
    "User \(user.displayName) has no permissions to run the '\(command.pointee.fullName)' command"
  }

  /// The reply of ACL DRYRUN, which contains the key or the channel.
  package func report(_ user: User, _ call: Call) -> String {
    switch self {
    case .command: commandText(user, call.command)
    case .key(let index): "User \(user.displayName) has no permissions to access the '\(call.text(index))' key"
    case .channel(let index): "User \(user.displayName) has no permissions to access the '\(call.text(index))' channel"
    }
  }

  /// The error for a queued command that is no longer allowed.
  var changedError: CommandError {
    let reason =
      switch self {
      case .command: "no permission to execute the command or subcommand"
      case .key: "no permission to touch the specified keys"
      case .channel: "no permission to access one of the channels used as arguments"
      }
    return CommandError(
      "NOPERM ACLs rules changed between the moment the transaction was accumulated and the EXEC call. "
        + "This command is no longer allowed for the following reason: \(reason)")
  }
}

extension Call {
  /// The users whose rights count for this call.
  var users: [User] { [session.user, session.secondUser].compactMap { $0 } }
  /// nil if they all allow it.
  var denial: AccessDenial? { session.user?.denial(of: self) ?? session.secondUser?.denial(of: self) }
}

extension User {
  /// nil if one set of rules allows the command with all of its keys and channels.
  package func denial(of call: Call) -> AccessDenial? {
    guard isRestricted else { return nil }
    guard var denial = rights.own.denial(of: call) else { return nil }
    for selector in rights.selectors {
      guard let other = selector.denial(of: call) else { return nil }
      if other.isToldRather(than: denial) { denial = other }
    }
    return denial
  }

  /// For SORT, which computes key names from patterns while it runs.
  func mayAccessEveryKey(with command: UnsafeMutablePointer<CommandRecord>) -> Bool {
    rights.all.contains { $0.commands.contains(command.pointee.id) && $0.keys.allowsEveryKey(.read) }
  }
}

extension AccessRules {
  func denial(of call: Call) -> AccessDenial? {
    let record = call.command
    // Every user may call AUTH, HELLO, QUIT and RESET.
    if !record.pointee.flags.contains(.noAuth), !commands.allows(record, call.arguments, call.count) { return .command }
    if !keys.allowsAll, record.pointee.touchesKeys, let index = deniedKey(call) { return .key(index) }
    if !channels.allowsAll, let use = ChannelUse(record), let index = deniedChannel(call, use) {
      return .channel(index)
    }
    return nil
  }

  private func deniedKey(_ call: Call) -> Int? {
    if let custom = call.command.pointee.custom { return deniedKey(call, custom) }
    if let only = call.command.pointee.onlyKey {
      return keys.allows(call[only.index].buffer, only.permissions) ? nil : only.index
    }
    return KeyReference.find(call.command.pointee.spec, call.arguments, call.count).first {
      !keys.allows(call[$0.index].buffer, KeyPermissions(neededFor: $0.flags))
    }?.index
  }

  /// The argument with the key, or the last one if the key's name consists of several.
  private func deniedKey(_ call: Call, _ custom: CustomCommandSpec) -> Int? {
    guard let key = custom.keys(call).first(where: { $0.withUnsafeBytes { !keys.allows($0, .all) } }) else {
      return nil
    }
    return (0..<call.count).first { call[$0].buffer.elementsEqual(key) } ?? call.count - 1
  }

  private func deniedChannel(_ call: Call, _ use: ChannelUse) -> Int? {
    (1..<(use == .publishing ? 2 : call.count)).first {
      !channels.allows(call[$0].buffer, isPattern: use == .listeningToPatterns)
    }
  }
}

/// The arguments of a command that are channels. Unsubscribing needs no permission.
private enum ChannelUse {
  case publishing, listening, listeningToPatterns

  init?(_ record: UnsafeMutablePointer<CommandRecord>) {
    guard record.pointee.flags.contains(.pubsub) else { return nil }
    switch record.pointee.fullName {
    case "publish", "spublish": self = .publishing
    case "subscribe", "ssubscribe": self = .listening
    case "psubscribe": self = .listeningToPatterns
    default: return nil
    }
  }
}

/// The position of the key for the many commands with exactly one key at a fixed argument index. This avoids a search
/// through the arguments.
struct OnlyKey {
  let index: Int
  let permissions: KeyPermissions

  init?(_ spec: CommandSpec) {
    guard spec.keys.count == 1, let key = spec.keys.first, case .index(let index) = key.begin,
      case .range(last: 0, step: _, limit: _) = key.find,
      key.flags.isDisjoint(with: [.notKey, .variableFlags, .incomplete]),
      abs(spec.arity) > index, !["MIGRATE", "SORT"].contains("\(spec.name)")
    else { return nil }
    self.index = index
    permissions = KeyPermissions(neededFor: key.flags)
  }
}
