extension ConnectionCommands {
  static func ping(_ call: Call) throws(CommandError) {
    if call.count > 2 { throw .wrongArity("ping") }
    guard call.session.gates.contains(.subscribed) else {
      if call.count == 2 { call.reply.bulk(call[1].buffer) } else { call.reply.simple("PONG") }
      return
    }
    // A RESP2 client with subscriptions can only read messages.
    call.reply.array(2)
    call.reply.bulk("pong")
    if call.count == 2 { call.reply.bulk(call[1].buffer) } else { call.reply.bulk("") }
  }

  static func echo(_ call: Call) throws(CommandError) { call.reply.bulk(call[1].buffer) }

  static func quit(_ call: Call) throws(CommandError) {
    call.reply.ok()
    call.session.gates.insert(.closing)
  }

  static func reset(_ call: Call) throws(CommandError) {
    let session = call.session
    guard session.gates.isDisjoint(with: [.replica, .primaryLink]) else {
      throw CommandError("ERR can only reset normal connections")
    }
    call.engine.reset(session)
    call.reply.simple("RESET")
  }

  // MARK: identification

  static func auth(_ call: Call) throws(CommandError) {
    guard call.count <= 3 else { throw .syntax }
    if call.count == 2, call.engine.access.defaultUser.rights.needsNoPassword {
      let hash: [UInt8] = PasswordHash.of(call.bytes(1))
      if call.engine.access.remotePolicy?.admit(call.session, passwordHash: hash) == true { return call.reply.ok() }
      throw CommandError(
        """
        ERR AUTH <password> called without any password configured for the default user. Are you sure your \
        configuration is correct?
        """
      )
    }
    let user = call.count == 3 ? call.bytes(1) : AccessControl.defaultName
    try call.engine.logIn(call, user: user, password: call.bytes(call.count - 1))
    call.reply.ok()
  }

  static func hello(_ call: Call) throws(CommandError) {
    let session = call.session
    var version: Int64?
    if call.count > 1 {
      version = try call.integer(1, or: CommandError("ERR Protocol version is not an integer or out of range"))
      guard version == 2 || version == 3 else { throw CommandError("NOPROTO unsupported protocol version") }
    }
    var name: [UInt8]?
    var credentials: (user: Int, password: Int)?
    var i = 2
    while i < call.count {
      let left = call.count - 1 - i
      if left >= 2, call.is(i, "AUTH") {
        credentials = (i + 1, i + 2)
        i += 3
      } else if left >= 1, call.is(i, "SETNAME") {
        name = try Session.checkedName(call[i + 1].buffer)
        i += 2
      } else {
        throw CommandError("ERR Syntax error in HELLO option '\(call.text(i))'")
      }
    }
    if let credentials {
      try call.engine.logIn(call, user: call.bytes(credentials.user), password: call.bytes(credentials.password))
    }
    guard !session.gates.contains(.unauthenticated) else {
      throw CommandError(
        "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO <proto> AUTH <user> "
          + "<pass> option can be used to authenticate the client and select the RESP protocol version at the same "
          + "time")
    }
    if let name { session.name = name }
    if let version {
      session.reply.isRESP3 = version == 3
      call.engine.updateSubscribedGate(session)
    }
    describeServer(call)
  }

  private static func describeServer(_ call: Call) {
    let reply = call.reply
    let settings = call.engine.settings
    // A sentinel has no role.
    let isSentinel = settings.serverMode == "sentinel"
    reply.map(isSentinel ? 6 : 7)
    reply.bulk("server")
    reply.bulk("redis")
    reply.bulk("version")
    reply.bulk(settings.serverVersion)
    reply.bulk("proto")
    reply.integer(reply.isRESP3 ? 3 : 2)
    reply.bulk("id")
    reply.integer(call.session.id)
    reply.bulk("mode")
    reply.bulk(settings.serverMode)
    if !isSentinel {
      reply.bulk("role")
      reply.bulk(settings.role == "slave" ? "replica" : settings.role)
    }
    reply.bulk("modules")
    call.engine.table.listModules(reply)
  }
}
