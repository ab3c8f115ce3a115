/// Keeps a member from acting on outdated users, and takes their changes to the leader. It adds these cases to
/// `Routing`:
///
///     command                                           on a follower                  without a leader
///     ACL SETUSER, ACL DELUSER                          is forwarded                   NOLEADER
///     a login, a forbidden command, a list of users     waits for the position         uses the member's last state
///     the first access after a login without a leader   waits for the position         NOLEADER
///     an asynchronous read, SYNC, ACL LOAD              needs a recent position        NOLEADER
///
/// Operators must be able to log in to a cluster that is down, so a login alone proves nothing.
struct UserRouting {
  unowned(unsafe) let engine: Engine

  private static let neverDeferred: Session.Gates = [
    .subscribed, .monitor, .replica, .primaryLink, .undeferred, .superseded, .surplus,
  ]
  private static let listingCommands: Set<String> = [
    "acl|list", "acl|users", "acl|getuser", "acl|dryrun", "acl|save", "config|rewrite",
  ]

  /// Sets the command aside if it needs the leader.
  @inline(__always)
  func defers(_ call: Call) -> Bool {
    guard call.session.hasNamedUser || !call.command.pointee.flags.isDisjoint(with: [.admin, .noAuth]) else {
      return false
    }
    return setsAside(call)
  }

  @inline(never)
  private func setsAside(_ call: Call) -> Bool {
    let session: Session = call.session
    guard let deferral = session.deferral, session.gates.isDisjoint(with: Self.neverDeferred),
      !engine.gates.contains(.busy),
      let authority = engine.access.authority, let kind: Deferral.Kind = kind(of: call, authority), authority.isSharing
    else { return false }
    (deferral.kind, deferral.count, deferral.isMuted) = (kind, 1, session.gates.contains(.replySkipped))
    var words: [[UInt8]] = (0..<call.count).map { call.bytes($0) }
    if kind == .forward {
      (deferral.writes, deferral.watches, deferral.blocks) = (true, false, false)
      deferral.flags = call.command.pointee.flags
      deferral.ties.areNeeded = false
      session.lastCommand = call.command
      words = Self.hashingPasswords(words, of: call.command)
    }
    RESPCommand.encode(words, into: &deferral.run)
    session.gates.insert(.deferring)
    engine.deferring.arrivals.append(session)
    return true
  }

  private func kind(of call: Call, _ authority: any UserAuthority) -> Deferral.Kind? {
    let session: Session = call.session
    let flags: CommandFlags = call.command.pointee.flags
    let isConfirmed: Bool = session.gates.contains(.confirmed)
    if isConfirmed { session.unconfirmedLogin = nil }
    if flags.contains(.noAuth) {
      guard !isConfirmed, let name: [UInt8] = call.loginName, !engine.access.isPerMember(name) else { return nil }
      return authority.hasResponsiveLeader ? .read : nil
    }
    guard !session.gates.contains(.unauthenticated) else { return nil }
    if call.changesSharedUsers, !call.isQueued, isAllowed(call) {
      return session.unconfirmedLogin == nil ? .forward : .read
    }
    guard !isConfirmed else { return nil }
    if session.unconfirmedLogin != nil, !call.isQueued, call.reachesData { return .read }
    if readsOwnCopy(call), !authority.isCurrent(for: session) { return .read }
    let isListing: Bool = flags.contains(.admin) && Self.listingCommands.contains(call.command.pointee.fullName)
    return (isListing || !isAllowed(call) && hasSharedUser(session)) && authority.hasResponsiveLeader ? .read : nil
  }

  /// The error for a read that no leader vouches for, by a user whom the cluster may have removed.
  func refusal(_ call: Call) -> CommandError? {
    let session: Session = call.session
    guard session.hasNamedUser,
      engine.gates.contains(.noLease) || !session.gates.isDisjoint(with: [.undeferred, .superseded, .monitor]),
      readsOwnCopy(call), engine.access.mayBeOutdated(for: session)
    else { return nil }
    return CommandError("NOLEADER this member is out of touch with the cluster, which may have changed your user")
  }

  /// Whether the command reads data without asking the leader.
  private func readsOwnCopy(_ call: Call) -> Bool {
    (call.session.isAsynchronous || call.command.pointee.flags.contains(.admin)) && !call.isQueued && call.reachesData
      && hasSharedUser(call.session)
  }

  private func hasSharedUser(_ session: Session) -> Bool {
    session.user.map { !engine.access.isPerMember($0.name) } ?? false
  }

  private func isAllowed(_ call: Call) -> Bool {
    let session: Session = call.session
    return !session.gates.contains(.restricted)
      || session.hot.pointee.rights?.allow(call.command, call.arguments, call.count) == true
      || engine.isAllowed(session, call.command, call.arguments, call.count)
  }

  /// Remembers a login that the cluster may already have revoked.
  ///
  /// - Parameter hash: that of the password; empty for a login without one
  func noteLogin(of session: Session, hash: [UInt8]) {
    session.unconfirmedLogin = nil
    guard let authority = engine.access.authority, session.gates.isDisjoint(with: [.confirmed, .forwarded]),
      hasSharedUser(session),
      authority.isSharing, !authority.holdsLease
    else { return }
    session.unconfirmedLogin = hash
  }

  /// The words of a command for the leader. ACL SETUSER gets hashes in place of its passwords.
  static func hashingPasswords(_ words: [[UInt8]], of command: UnsafeMutablePointer<CommandRecord>) -> [[UInt8]] {
    guard command.pointee.flags.contains(.admin), command.pointee.fullName == "acl|setuser" else { return words }
    let rules: [[UInt8]] = words.dropFirst(3).map { rule in
      switch rule.first {
      case UInt8(ascii: ">"): [UInt8(ascii: "#")] + PasswordHash.of(Array(rule.dropFirst()))
      case UInt8(ascii: "<"): [UInt8(ascii: "!")] + PasswordHash.of(Array(rule.dropFirst()))
      default: rule
      }
    }
    return words.prefix(3) + rules
  }
}

extension Session {
  @inline(__always) fileprivate var hasNamedUser: Bool { user?.isDefault == false }

  /// Whether a change that has arrived since the login shows that it was not valid.
  var hasRevokedLogin: Bool {
    guard let hash: [UInt8] = unconfirmedLogin, let user else { return false }
    return hash.isEmpty ? !user.rights.isOn : !user.accepts(hash: hash)
  }
}

extension Call {
  fileprivate var isQueued: Bool { session.gates.contains(.inMulti) && !command.pointee.flags.contains(.notQueued) }

  fileprivate var reachesData: Bool {
    let flags: CommandFlags = engine.flags(of: self).any
    return !flags.isDisjoint(with: [.touchesData, .runsScript, .mayReplicate])
      || ["sync", "psync", "acl|load"].contains(command.pointee.fullName)
  }

  /// The user that AUTH or HELLO names.
  fileprivate var loginName: [UInt8]? {
    switch command.pointee.fullName {
    case "auth": count == 3 ? bytes(1) : nil
    case "hello": stride(from: 2, to: count - 2, by: 2).first { self.is($0, "AUTH") }.map { bytes($0 + 1) }
    default: nil
    }
  }
}
