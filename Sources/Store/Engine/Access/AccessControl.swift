/// The users of a server.
package final class AccessControl {
  let table: CommandTable
  package private(set) var users: [[UInt8]: User]
  /// The user of every connection before AUTH.
  package let defaultUser: User
  /// `acl-pubsub-default`: whether a new user may use all channels.
  package var allowsNewUsersAllChannels = false
  package var log = AccessLog()
  /// ACL SAVE and LOAD: the driver reads or writes the file. nil without a file.
  package var onFileCommand: ((Call, FileCommand) -> Void)?

  /// Called after a user was added, changed or removed while the server runs.
  package var onChange: (() -> Void)?
  package var group: GroupAccess = GroupAccess()
  /// Only in a `tern-join` cluster.
  @exclusivity(unchecked) package var authority: (any UserAuthority)?
  /// Only on a sentinel.
  @exclusivity(unchecked) package var remotePolicy: (any RemoteAccessPolicy)?

  package enum FileCommand: Sendable {
    case save, load
  }

  package static let defaultName = Array("default".utf8)

  /// For checking rules without a server.
  ///
  /// - Parameter isOpen: the program may define more commands later
  package convenience init(commands: [CommandSpec], isOpen: Bool = false) {
    let table = CommandTable(commands)
    table.isOpen = isOpen
    self.init(table)
  }

  init(_ table: CommandTable) {
    self.table = table
    defaultUser = User(name: Self.defaultName, rights: .unlimited(table), table)
    users = [Self.defaultName: defaultUser]
  }

  /// By name.
  package var sortedUsers: [User] { users.values.sorted { $0.name.lexicographicallyPrecedes($1.name) } }

  package func user(_ name: UnsafeRawBufferPointer) -> User? { users[Array(name)] }

  /// Whether new connections must log in.
  package var requiresLogin: Bool { !defaultUser.rights.needsNoPassword || !defaultUser.rights.isOn }

  /// `requirepass`. nil or an empty password removes the requirement.
  package func setDefaultPassword(_ password: [UInt8]?) { defaultUser.rights.setOnly(password: password) }

  /// Returns a user's rights after the rules. After an error, none of them counts.
  package func rights(of name: [UInt8], after rules: [[UInt8]]) throws(AccessRuleProblem) -> UserRights {
    var rights = users[name]?.rights ?? newRights
    for rule in rules {
      do throws(AccessRuleError) { try rights.apply(rule, table, allChannels: allowsNewUsersAllChannels) } catch {
        throw AccessRuleProblem(rule: rule, error: error)
      }
    }
    return rights
  }

  /// Applies the users' rules to a command that the program has just defined.
  func adopt(_ record: UnsafeMutablePointer<CommandRecord>) {
    for user in users.values {
      user.rights.own.commands.adopt(record, table)
      for i in user.rights.selectors.indices { user.rights.selectors[i].commands.adopt(record, table) }
    }
  }

  var newRights: UserRights { UserRights(table, allChannels: allowsNewUsersAllChannels) }

  /// Creates or changes a user.
  package func set(_ name: [UInt8], to rights: UserRights) {
    if let user = users[name] { user.rights = rights } else { users[name] = User(name: name, rights: rights, table) }
  }

  package func remove(_ name: [UInt8]) -> User? {
    guard name != Self.defaultName, let user = users.removeValue(forKey: name) else { return nil }
    user.isDeleted = true
    return user
  }

  /// Replaces all users by those of a file or a configuration. Those that stay keep their identity, and so their
  /// connections. If the default user is not described, it may do everything.
  func replaceAll(with described: [[UInt8]: UserRights]) {
    for name in users.keys where described[name] == nil { _ = remove(name) }
    defaultUser.rights = described[Self.defaultName] ?? .unlimited(table)
    for (name, rights) in described where name != Self.defaultName { set(name, to: rights) }
  }

  /// A user of another member, by its `User.limits`. Rules about commands that do not exist here are left out.
  package func foreignUser(limits: [UInt8]) -> User {
    let words: [[UInt8]] = limits.split(separator: UInt8(ascii: " ")).map { Array($0) }
    return User(name: [], rights: newRights(Self.joinSelectors(words).rules) { _ in }, table)
  }

  /// Returns rights that depend on these rules alone.
  func newRights(_ rules: [[UInt8]], _ report: (AccessRuleProblem) -> Void) -> UserRights {
    var rights = newRights
    for rule in rules {
      do throws(AccessRuleError) { try rights.apply(rule, table, allChannels: allowsNewUsersAllChannels) } catch {
        report(AccessRuleProblem(rule: rule, error: error))
      }
    }
    return rights
  }
}

/// An invalid rule.
package struct AccessRuleProblem: Error, Equatable {
  package var rule: [UInt8]
  package var error: AccessRuleError
}

extension AccessControl {
  /// Joins the words of selectors such as `(+get` `~a)`.
  ///
  /// - Returns: the rules, and the first word of a selector that has no end
  package static func joinSelectors(_ words: [[UInt8]]) -> (rules: [[UInt8]], unmatched: [UInt8]?) {
    var rules: [[UInt8]] = []
    var opened: (first: [UInt8], rule: [UInt8])?
    for word in words {
      if let selector = opened {
        let rule = selector.rule + [UInt8(ascii: " ")] + word
        opened = (selector.first, rule)
        if word.last == UInt8(ascii: ")") {
          rules.append(rule)
          opened = nil
        }
      } else if word.first == UInt8(ascii: "("), word.last != UInt8(ascii: ")") {
        opened = (word, word)
      } else {
        rules.append(word)
      }
    }
    return (rules, opened?.first)
  }
}
