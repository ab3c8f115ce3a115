import TernWire

/// What a client of a sentinel must know to change one of its groups.
package struct GroupCredentials: Sendable {
  package let name: String
  /// `sentinel auth-pass`
  package let password: [UInt8]?
  /// The group's nodes serve other machines without a password. Its sentinels then have none to show each other.
  package let trustsAnySentinel: Bool
}

extension SentinelCore {
  package var groupCredentials: [GroupCredentials] {
    groups.map { group in
      let isLocal: Bool = group.primary.address.ip.hasPrefix("127.") || group.primary.address.ip == "::1"
      let password: [UInt8]? = group.settings.authPass
      return GroupCredentials(name: group.name, password: password, trustsAnySentinel: password == nil && !isLocal)
    }
  }
}

/// A sentinel without a password of its own takes records from other machines only after the group's password.
extension Guardian {
  /// Sends the group's password to another sentinel that has asked for it, once for each connection.
  static func logIn(to ref: InstanceRef, of group: MonitoredGroup, _ context: inout SentinelContext) {
    let link: LinkID = group.link(of: ref)
    guard let password: [UInt8] = group.settings.authPass, let connection = context.links[link]?.commands,
      connection.needsGroupLogins, !connection.groupLogins.contains(group.name)
    else { return }
    context.links[link]?.commands?.groupLogins.insert(group.name)
    let pending = PendingReply(purpose: .groupLogin, group: group.name, instance: group[ref].id)
    _ = context.send([Array("AUTH".utf8), password], on: link, pending)
  }

  /// After a refusal, the next request tries again, since either sentinel's password may have changed by then.
  func takeLoginReply(_ value: RESPValue, of ref: InstanceRef, _ context: inout SentinelContext) {
    guard value.isError else { return }
    let link: LinkID = group.link(of: ref)
    context.links[link]?.commands?.groupLogins.remove(group.name)
    guard context.links[link]?.commands?.isErrorLogged == false else { return }
    context.links[link]?.commands?.isErrorLogged = true
    context.log(
      .warning,
      """
      \(group.describe(ref, context)) refuses the password of \(group.name), so it cannot help this sentinel with a \
      failover. Give all sentinels the same 'sentinel auth-pass', or the same 'requirepass'
      """)
  }
}
