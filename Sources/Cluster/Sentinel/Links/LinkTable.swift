/// The links to all instances of all groups, and the owners of connections.
struct LinkTable: Sendable {
  private var links: [LinkID: InstanceLink] = [:]
  private(set) var owners: [SentinelConnectionID: LinkID] = [:]

  subscript(id: LinkID) -> InstanceLink? {
    get { links[id] }
    _modify { yield &links[id] }
  }

  func owner(of connection: SentinelConnectionID) -> LinkID? { owners[connection] }

  /// The link that another group already has to this sentinel. `group` shares it from now on.
  mutating func share(sentinel key: SharedLinkKey, with group: String) -> LinkID? {
    // There is at most one, so the order of the table does not matter.
    guard let id = links.first(where: { $0.value.sentinelID == key })?.key else { return nil }
    links[id]?.users.append(group)
    return id
  }

  mutating func open(
    _ connection: SentinelConnectionID, of id: LinkID, _ purpose: SentinelConnectionPurpose, now: Int64
  ) {
    owners[connection] = id
    switch purpose {
    case .commands: links[id]?.commands = InstanceLink.Connection(id: connection, since: now)
    case .subscription:
      links[id]?.subscription = InstanceLink.Connection(id: connection, since: now)
      links[id]?.lastSubscriptionActivity = now
    }
  }

  /// Removes a connection that has ended. Returns the replies that will not arrive.
  mutating func forget(_ connection: SentinelConnectionID, of id: LinkID, now: Int64) -> [PendingReply] {
    owners[connection] = nil
    for lost in [links[id]?.commands, links[id]?.subscription] {
      if let lost, lost.id == connection, lost.isEstablished, now - lost.since > SentinelTiming.lossPeriod {
        links[id]?.loss.since = now
      }
    }
    if links[id]?.commands?.id == connection {
      let pending = links[id]?.commands?.pending ?? []
      links[id]?.commands = nil
      if links[id]?.activePing == nil { links[id]?.activePing = now }
      return pending
    }
    if links[id]?.subscription?.id == connection { links[id]?.subscription = nil }
    return []
  }
}

extension SentinelContext {
  /// - Parameter sentinel: the run id if a sentinel is at the other end
  mutating func makeLink(for group: String, sentinel: SharedLinkKey? = nil) -> LinkID {
    let id = LinkID(rawValue: makeID())
    links[id] = InstanceLink(user: group, sentinelID: sentinel, now: now)
    return id
  }

  mutating func connect(_ id: LinkID, to address: SentinelAddress, _ purpose: SentinelConnectionPurpose) {
    let connection = SentinelConnectionID(rawValue: makeID())
    links.open(connection, of: id, purpose, now: now)
    emit(.connect(connection, host: address.ip, port: address.port, purpose: purpose, name: address.host))
  }

  /// Returns the replies that will not arrive. Only those of primaries and replicas can matter: see
  /// `MonitoredGroup.abandon`.
  @discardableResult
  mutating func closeConnections(of id: LinkID) -> [PendingReply] {
    let lost = closeCommands(of: id)
    closeSubscription(of: id)
    return lost
  }

  @discardableResult
  mutating func closeCommands(of id: LinkID) -> [PendingReply] {
    guard let connection = links[id]?.commands?.id else { return [] }
    emit(.close(connection))
    return forget(connection, of: id)
  }

  mutating func closeSubscription(of id: LinkID) {
    guard let connection = links[id]?.subscription?.id else { return }
    emit(.close(connection))
    _ = forget(connection, of: id)
  }

  mutating func forget(_ connection: SentinelConnectionID, of id: LinkID) -> [PendingReply] {
    touchUsers(of: id)
    return links.forget(connection, of: id, now: now)
  }

  mutating func touchUsers(of id: LinkID) { for name in links[id]?.users ?? [] { touchedGroups.insert(name) } }

  /// Returns false if there is no connection.
  mutating func send(_ arguments: [[UInt8]], on id: LinkID, _ reply: PendingReply) -> Bool {
    guard let connection = links[id]?.commands, connection.isEstablished,
      connection.pending.count < InstanceLink.pendingMax
    else {
      return false
    }
    links[id]?.commands?.pending.append(reply)
    emit(.send(connection.id, arguments))
    return true
  }
}

extension LinkTable {
  /// This sentinel's address for a hello message on `connection`.
  ///
  /// Debian resolves a machine's own name to a loopback address. If that were announced through the local node, the
  /// other sentinels would switch between two addresses of this one.
  func announcedHost(for connection: InstanceLink.Connection, group: String) -> String {
    guard connection.localHost.hasPrefix("127.") else { return connection.localHost }
    let others: [String] = links.values.compactMap { link in
      guard link.users.contains(group), let other = link.commands, other.isEstablished else { return nil }
      return other.localHost.hasPrefix("127.") || other.localHost == "::1" ? nil : other.localHost
    }
    return others.min() ?? connection.localHost
  }
}
