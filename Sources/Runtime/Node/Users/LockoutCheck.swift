internal import TernEngine

/// The users as which other members have logged in lately. An open connection does not tell, since it outlives a change
/// of `masteruser`.
struct MemberLogins {
  /// How long a user stays protected after its last login, and thus after a change of `masteruser`. Each member logs in
  /// to each voter every five seconds, so this time covers two logins.
  private static let milliseconds: Int64 = 12_000

  private var times: [[UInt8]: Int64] = [:]

  mutating func note(_ name: [UInt8], at now: Int64) {
    times = times.filter { now - $0.value < Self.milliseconds }
    times[name] = now
  }

  func has(_ name: [UInt8], at now: Int64) -> Bool { times[name].map { now - $0 < Self.milliseconds } ?? false }
}

/// Refuses changes of users that would keep other members from following this one. Their open connections would hide
/// the mistake until the next failover.
struct LockoutCheck {
  private static let commands: [String] = ["psync", "replconf"]

  let access: AccessControl

  /// For a change on this member alone. The others are taken to log in as this one does.
  func problem(withLocal name: [UInt8], _ new: UserRights?, _ configuration: Configuration) -> String? {
    let login: [[UInt8]]? = configuration.memberLogin
    let user: [UInt8]? = login?.count == 2 ? login?.first : AccessControl.defaultName
    guard configuration.hasFellowMembers, name == user, let old: UserRights = access.users[name]?.rights else {
      return nil
    }
    guard let new else { return Self.text(name, "cannot be removed") }
    if old.accepts(login: login), !new.accepts(login: login) {
      return Self.text(name, "must accept the password that they use. Change masterauth first")
    }
    return access.loss(from: old, to: new, commands: Self.commands).map { Self.text(name, $0) }
  }

  /// For a shared user, as which a follower may log in while `masteruser` is being changed.
  func problem(withShared change: UserChange, _ logins: MemberLogins, at now: Int64) -> String? {
    guard let name: [UInt8] = change.name, let user: User = access.users[name], logins.has(name, at: now) else {
      return nil
    }
    guard case .define(_, let rules) = change else { return Self.text(name, "cannot be removed") }
    let new: UserRights = access.rights(definedBy: rules)
    guard new.keepsPasswords(of: user.rights) else { return Self.text(name, "must keep its passwords") }
    return access.loss(from: user.rights, to: new, commands: Self.commands + ["tern|member"]).map {
      Self.text(name, $0)
    }
  }

  /// For CONFIG SET requirepass. Without `masterauth`, the other members go on logging in with the old password.
  func problem(withPasswordOf new: Configuration, replacing old: Configuration) -> String? {
    var rights: UserRights = access.defaultUser.rights
    rights.setOnly(password: new.requirepass)
    var others: Configuration = new
    others.requirepass = old.requirepass
    return problem(withLocal: AccessControl.defaultName, rights, others)
  }

  private static func text(_ name: [UInt8], _ need: String) -> String {
    "members log in to each other as '\(printable(name))', so that user \(need)"
  }
}
