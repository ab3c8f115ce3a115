internal import TernEngine

/// ACL. Source: https://redis.io/docs/latest/operate/oss_and_stack/management/security/acl/
extension AccessCommands {
  static func aclWhoami(_ call: Call) throws(CommandError) {
    call.reply.bulk(call.session.user?.name ?? AccessControl.defaultName)
  }

  static func aclUsers(_ call: Call) throws(CommandError) {
    let users = call.engine.access.sortedUsers
    call.reply.array(users.count)
    for user in users { call.reply.bulk(user.name) }
  }

  static func aclList(_ call: Call) throws(CommandError) {
    let users = call.engine.access.sortedUsers
    call.reply.array(users.count)
    for user in users { call.reply.bulk(user.line) }
  }

  static func aclGetuser(_ call: Call) throws(CommandError) {
    let reply = call.reply
    guard let user = call.engine.access.user(call[2].buffer) else { return reply.null() }
    let rights = user.rights
    reply.map(6)
    reply.bulk("flags")
    reply.set(rights.flags.count)
    for flag in rights.flags { reply.bulk(flag) }
    reply.bulk("passwords")
    reply.array(rights.passwords.count)
    for password in rights.passwords { reply.bulk(password) }
    describe(rights.own, reply)
    reply.bulk("selectors")
    reply.array(rights.selectors.count)
    for selector in rights.selectors {
      reply.map(3)
      describe(selector, reply)
    }
  }

  private static func describe(_ rules: AccessRules, _ reply: ReplyBuffer) {
    reply.bulk("commands")
    reply.bulk(rules.commands.text)
    reply.bulk("keys")
    reply.bulk(rules.keys.text)
    reply.bulk("channels")
    reply.bulk(rules.channels.text)
  }

  /// A member's sentinel only has a copy of the node's users, which the node's next change replaces.
  private static func requireOwnUsers(_ call: Call) throws(CommandError) {
    guard call.engine.access.group.isOfMemberSentinel else { return }
    throw CommandError("ERR this sentinel has the users of its node: change them on the node's port")
  }

  static func aclSetuser(_ call: Call) throws(CommandError) {
    try requireOwnUsers(call)
    let engine = call.engine
    let name = call.bytes(2)
    guard !name.hasSpace else { throw CommandError("ERR Usernames can't contain spaces or null characters") }
    let (rules, unmatched) = AccessControl.joinSelectors((3..<max(3, call.count)).map { call.bytes($0) })
    if let unmatched {
      throw CommandError(
        "ERR Unmatched parenthesis in acl selector starting at '\(String(decoding: unmatched, as: UTF8.self))'.")
    }
    if call.changesSharedUsers, call.count == 4, call.is(3, "TERN-CONFIGURED") {
      try engine.access.authority?.commit([.revert(name)], caller: call.session)
      return call.reply.ok()
    }
    let rights: UserRights
    do throws(AccessRuleProblem) {
      rights = try engine.access.rights(of: name, after: rules)
    } catch {
      let rule = String(decoding: error.rule, as: UTF8.self)
      throw CommandError("ERR Error in ACL SETUSER modifier '\(rule)': \(error.error.text)")
    }
    if call.changesSharedUsers {
      try engine.access.authority?.commit([.define(name, rules: rights.definition)], caller: call.session)
    } else {
      try engine.access.authority?.willChangeLocally(name, to: rights)
      engine.access.set(name, to: rights)
      engine.accessHasChanged(for: engine.access.users[name], caller: call.session)
    }
    call.reply.ok()
  }

  static func aclDeluser(_ call: Call) throws(CommandError) {
    try requireOwnUsers(call)
    let names = (2..<call.count).map { call.bytes($0) }
    guard !names.contains(AccessControl.defaultName) else {
      throw CommandError("ERR The 'default' user cannot be removed")
    }
    let access: AccessControl = call.engine.access
    guard access.authority == nil || !names.contains(where: access.isPerMember) else {
      throw CommandError("ERR The user in masteruser cannot be removed, since members log in to each other with it")
    }
    if call.changesSharedUsers {
      // Another member may have a user that this one lacks.
      let count: Int = Set(names).count { access.users[$0] != nil }
      try access.authority?.commit(names.map { .delete($0) }, caller: call.session)
      return call.reply.integer(count)
    }
    for name in names { try access.authority?.willChangeLocally(name, to: nil) }
    let removed = names.compactMap { access.remove($0) }
    for user in removed { call.engine.accessHasChanged(for: user, caller: call.session) }
    call.reply.integer(removed.count)
  }

  static func aclCat(_ call: Call) throws(CommandError) {
    guard call.count <= 3 else { throw .subcommandSyntax(call) }
    if call.count == 2 {
      let absent: ACLCategories = call.engine.table.records.reduce(.ofModules) { $0.subtracting($1.spec.categories) }
      let names: [StaticString] = ACLCategories.names.filter { !absent.contains($0.0) }.map(\.1)
      call.reply.array(names.count)
      for name in names { call.reply.bulk("\(name)".dropFirst()) }
      return
    }
    guard let category = ACLCategories.named(call.text(2)) else {
      throw CommandError("ERR Unknown category '\(call.text(2))'")
    }
    let names = call.engine.table.records.filter { $0.spec.allCategories.contains(category) }.map(\.fullName)
    call.reply.array(names.count)
    for name in names { call.reply.bulk(name) }
  }

  static func aclGenpass(_ call: Call) throws(CommandError) {
    guard call.count <= 3 else { throw .subcommandSyntax(call) }
    var bits = 256
    if call.count == 3 {
      let value = try call.integer(2)
      guard value > 0, value <= 4096 else {
        throw CommandError(
          "ERR ACL GENPASS argument must be the number of bits for the output password, a positive number up to 4096")
      }
      bits = Int(value)
    }
    let digits = (bits + 3) / 4
    let bytes = (0..<(digits + 1) / 2).map { _ in UInt8(truncatingIfNeeded: call.engine.secret.next()) }
    call.reply.bulk(Hex.text(bytes).prefix(digits))
  }

  static func aclDryrun(_ call: Call) throws(CommandError) {
    let engine = call.engine
    guard let user = engine.access.user(call[2].buffer) else {
      throw CommandError("ERR User '\(call.text(2))' not found")
    }
    let arguments = call.arguments + 3
    let count = call.count - 3
    guard let command = engine.table.find(arguments, count) else {
      throw CommandError("ERR Command '\(call.text(3))' not found")
    }
    let arity = command.pointee.arity
    guard arity > 0 ? count == arity : count >= -arity else { throw .wrongArity(command.pointee.fullName) }
    let tried: Call = call.inner(command, from: 3)
    if let denial = user.denial(of: tried) { call.reply.bulk(denial.report(user, tried)) } else { call.reply.ok() }
  }

  static func aclLog(_ call: Call) throws(CommandError) {
    guard call.count <= 3 else { throw .subcommandSyntax(call) }
    let engine = call.engine
    if call.count == 3, call.is(2, "RESET") {
      engine.access.log.reset()
      return call.reply.ok()
    }
    let wanted = call.count == 3 ? try call.integer(2) : 10
    let entries = engine.access.log.entries.prefix(Int(clamping: max(0, wanted)))
    call.reply.array(entries.count)
    for entry in entries { describe(entry, call.reply, now: engine.now) }
  }

  private static func describe(_ entry: AccessLog.Entry, _ reply: ReplyBuffer, now: Int64) {
    reply.map(10)
    reply.bulk("count")
    reply.integer(entry.count)
    reply.bulk("reason")
    reply.bulk(entry.reason.rawValue)
    reply.bulk("context")
    reply.bulk(entry.context.rawValue)
    reply.bulk("object")
    reply.bulk(entry.object)
    reply.bulk("username")
    reply.bulk(entry.user)
    reply.bulk("age-seconds")
    reply.double(Double(max(0, now - entry.createdAt)) / 1000)
    reply.bulk("client-info")
    reply.bulk(entry.client)
    reply.bulk("entry-id")
    reply.integer(entry.id)
    reply.bulk("timestamp-created")
    reply.integer(entry.createdAt)
    reply.bulk("timestamp-last-updated")
    reply.integer(entry.updatedAt)
  }

  static func aclSave(_ call: Call) throws(CommandError) { try run(.save, call) }
  static func aclLoad(_ call: Call) throws(CommandError) { try run(.load, call) }

  private static func run(_ command: AccessControl.FileCommand, _ call: Call) throws(CommandError) {
    guard let run = call.engine.access.onFileCommand else { throw .noAccessFile }
    run(call, command)
  }

  static func aclHelp(_ call: Call) throws(CommandError) {
    call.reply.help(
      "ACL",
      [
        ("CAT [<category>]", ["The categories, or the commands of one."]),
        ("DELUSER <username> [<username> ...]", ["Removes users, and closes their connections."]),
        ("DRYRUN <username> <command> [<arg> ...]", ["Whether a user may execute a command; it is not executed."]),
        ("GENPASS [<bits>]", ["A random password, of 256 bits unless told otherwise."]),
        ("GETUSER <username>", ["Describes a user."]),
        ("LIST", ["The users with their rules, as lines of a configuration file."]),
        ("LOAD", ["Reads the users from the ACL file."]),
        ("LOG [<count> | RESET]", ["The latest refusals (10 unless told otherwise), or clears the list."]),
        ("SAVE", ["Writes the users to the ACL file."]),
        ("SETUSER <username> <attribute> [<attribute> ...]", ["Creates or changes a user."]),
        ("USERS", ["The users' names."]),
        ("WHOAMI", ["The name of this connection's user."]),
      ])
  }
}

extension CommandError {
  static let noAccessFile = CommandError(
    """
    ERR This Redis instance is not configured to use an ACL file. You may want to specify users via the ACL SETUSER \
    command and then issue a CONFIG REWRITE (assuming you have a Redis configuration file set) in order to store \
    users in the Redis configuration.
    """
  )
}
