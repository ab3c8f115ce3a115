/// Sessions and their users.
extension Engine {
  /// Updates a session's gates after a change of its user or of the server's rules.
  func updateAccess(of session: Session) {
    if let user = session.user, user.isRestricted || session.secondUser != nil {
      session.gates.insert(.restricted)
      session.hot.pointee.rights = session.secondUser == nil ? user.compiledRights : nil
    } else {
      session.gates.remove(.restricted)
      session.hot.pointee.rights = nil
    }
    if session.user?.isDeleted != true, session.hasLoggedIn || session.user == nil || !access.requiresLogin {
      session.gates.remove(.unauthenticated)
    } else {
      session.gates.insert(.unauthenticated)
    }
  }

  /// Applies changed rights of one user, or of all, to existing sessions. Clients that listen to a forbidden channel
  /// are disconnected, and so are those of removed users.
  ///
  /// - Parameter spared: sessions of removed users that stay open for a last reply
  package func accessHasChanged(for changed: User? = nil, caller: Session? = nil, sparing spared: [Session] = []) {
    access.onChange?()
    for session in sessions.inOrder {
      guard let user = session.user, changed == nil || user === changed else { continue }
      updateAccess(of: session)
      guard !spared.contains(where: { $0 === session }) else { continue }
      if user.isDeleted || session.hasRevokedLogin || user.isRestricted && !mayListenOn(session, user) {
        kill(session, caller: caller)
      }
    }
  }

  private func mayListenOn(_ session: Session, _ user: User) -> Bool {
    SubscriptionKind.allCases.allSatisfy { kind in
      session.subscriptions[kind].count == 0
        || session.subscriptions[kind].items.allSatisfy {
          user.mayListen(to: $0, isPattern: kind == .pattern) || access.impliesListening(to: $0, user)
        }
    }
  }

  /// Gives the session the default user, as for a new connection.
  func resetUser(of session: Session) {
    session.user = access.defaultUser
    session.hasLoggedIn = !access.requiresLogin
    session.unconfirmedLogin = nil
    updateAccess(of: session)
  }

  /// Replaces all users by those of a file or a configuration.
  package func adopt(_ file: AccessFile, caller: Session? = nil) {
    access.replaceAll(with: file.users)
    accessHasChanged(caller: caller)
  }

  // MARK: calls

  /// Returns an error if the session's user may not make this call. The refusal is counted and logged.
  func accessRefusal(_ call: Call) -> CommandError? {
    // A replica sends only acknowledgements, and an error would end up in its replication stream.
    guard call.session.gates.contains(.restricted), !call.session.gates.contains(.replica),
      let user = call.session.user,
      let denial = call.denial, !access.implies(call, user)
    else { return nil }
    // The client's line in ACL LOG names this command.
    call.session.lastCommand = call.command
    note(denial, call, user, call.session.gates.contains(.inMulti) ? .multi : .toplevel)
    return denial.error(user, call.command)
  }

  func note(_ denial: AccessDenial, _ call: Call, _ user: User, _ context: AccessLog.Context, client: Session? = nil) {
    let (reason, object): (AccessLog.Reason, [UInt8]) =
      switch denial {
      case .command: (.command, Array(call.command.pointee.fullName.utf8))
      case .key(let index): (.key, call.bytes(index))
      case .channel(let index): (.channel, call.bytes(index))
      }
    statistics.refusals[reason, default: 0] += 1
    let client = call.describe(client ?? call.session)
    access.log.add(reason, context, object: object, user: user.name, client: client, now: now)
  }

  /// Logs the session in, or returns an error.
  func logIn(_ call: Call, user name: [UInt8], password: [UInt8]) throws(CommandError) {
    // Refusing an unknown name takes as long as refusing a wrong password.
    let hash = PasswordHash.of(password)
    let isAdmitted: Bool = access.remotePolicy?.admit(call.session, passwordHash: hash) == true
    guard let user = access.users[name], user.accepts(hash: hash) else {
      if isAdmitted { return }
      statistics.refusals[.auth, default: 0] += 1
      access.log.add(
        .auth, call.session.gates.contains(.inMulti) || isInTransaction ? .multi : .toplevel, object: call.bytes(0),
        user: name,
        client: call.describe(call.session), now: now)
      // Clients give up after WRONGPASS.
      if let authority = access.authority, authority.isSharing, authority.isStarting, !access.isPerMember(name) {
        throw CommandError("LOADING this member does not have the cluster's users yet, or the password is wrong")
      }
      throw CommandError("WRONGPASS invalid username-password pair or user is disabled.")
    }
    call.session.user = user
    call.session.hasLoggedIn = true
    UserRouting(engine: self).noteLogin(of: call.session, hash: hash)
    updateAccess(of: call.session)
  }

  /// Logs a new session in without a password, as the first of these users that exists and is enabled. Without one, it
  /// does nothing.
  package func logIn(_ session: Session, asFirstOf names: [[UInt8]], evenIfOff: Bool = false) {
    guard let user = names.lazy.compactMap({ self.access.users[$0] }).first(where: { evenIfOff || $0.rights.isOn })
    else { return }
    session.user = user
    session.hasLoggedIn = true
    UserRouting(engine: self).noteLogin(of: session, hash: [])
    updateAccess(of: session)
  }

  /// Whether a session with gates can still use the fast path. Its only gate must be that of a restricted user, and the
  /// user's rules must allow the call.
  @inline(never)
  func mayTakeShortWay(
    _ session: Session, _ record: UnsafeMutablePointer<CommandRecord>, _ arguments: UnsafePointer<ArgumentView>,
    _ count: Int
  ) -> Bool {
    guard session.gates == .restricted, let rights = session.hot.pointee.rights else { return false }
    return rights.allow(record, arguments, count) || isAllowed(session, record, arguments, count)
  }

  /// Checks all of the user's rules.
  @inline(never)
  func isAllowed(
    _ session: Session, _ record: UnsafeMutablePointer<CommandRecord>, _ arguments: UnsafePointer<ArgumentView>,
    _ count: Int
  ) -> Bool {
    guard session.user != nil else { return false }
    let call = Call(
      engine: self, session: session, command: record, arguments: arguments, count: count, firstHash: 0,
      reply: session.reply)
    return call.denial == nil
  }

  /// Makes the users those of another server, as far as this one has their commands. Connections of users who remain
  /// stay open.
  package func copyUsers(_ lines: [[[UInt8]]]) {
    let names: Set<[UInt8]> = Set(lines.compactMap(\.first))
    for user in access.sortedUsers where !names.contains(user.name) { _ = access.remove(user.name) }
    _ = access.adopt(lines: lines, ignoresUnknown: true)
    accessHasChanged()
  }
}
