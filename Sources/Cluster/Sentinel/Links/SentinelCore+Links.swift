package import TernWire

/// Events of connections. Each is passed on to its group and instance.
extension SentinelCore {
  /// - Parameter localHost: this sentinel's address on the connection, as other hosts see it
  package mutating func connected(_ connection: SentinelConnectionID, localHost: String, now: Int64) {
    begin(now)
    if let id = context.links.owner(of: connection), let (g, ref) = user(of: id) {
      context.touchUsers(of: id)
      groups[g].connected(connection, to: ref, localHost: localHost, &context)
    }
    finish()
  }

  /// - Parameter isRefused: the instance's host is up, and nothing listens at the port
  package mutating func connectFailed(
    _ connection: SentinelConnectionID, reason: String, isRefused: Bool = false, now: Int64
  ) {
    begin(now)
    let id = context.links.owner(of: connection)
    ended(connection, reason: reason)
    if isRefused, let id { context.links[id]?.noteRefusal(now: now) }
    finish()
  }

  package mutating func closed(_ connection: SentinelConnectionID, reason: String, now: Int64) {
    begin(now)
    ended(connection, reason: reason)
    finish()
  }

  private mutating func ended(_ connection: SentinelConnectionID, reason: String) {
    guard let id = context.links.owner(of: connection) else { return }
    if let (g, ref) = user(of: id) {
      let isCommands = context.links[id]?.commands?.id == connection
      groups[g].event(
        .debug, isCommands ? "-cmd-link-reconnection" : "-pubsub-link-reconnection", ref, " #\(reason)", &context)
    }
    forget(connection, of: id)
  }

  /// A reply, message or push has arrived on a connection.
  package mutating func received(_ value: RESPValue, on connection: SentinelConnectionID, now: Int64) {
    begin(now)
    if let id = context.links.owner(of: connection) {
      context.touchUsers(of: id)
      if context.links[id]?.subscription?.id == connection { takeSubscribed(value, id) } else { takeReply(value, id) }
    }
    finish()
  }

  // MARK: replies

  private mutating func takeReply(_ value: RESPValue, _ id: LinkID) {
    guard context.links[id]?.commands?.pending.isEmpty == false,
      let pending = context.links[id]?.commands?.pending.removeFirst()
    else {
      // From here on, replies would be assigned to the wrong commands.
      let peer = user(of: id).map { groups[$0.group].describe($0.instance, context) } ?? "a peer"
      context.log(.warning, "Unexpected reply from \(peer); closing the connection")
      context.closeCommands(of: id)
      return
    }
    let owner = groupIndex(pending.group).flatMap { g in groups[g].ref(of: pending.instance).map { (g, $0) } }
    if case .ping(let sentAt) = pending.purpose { return takePong(value, id, sentAt, owner) }
    guard let (g, ref) = owner else { return }
    if case .kind = pending.purpose { return takeKind(value, id) }
    groups[g].takeReply(value, to: pending.purpose, from: ref, &context)
  }

  /// A link that several groups share counts as alive even if the group that sent the ping has been removed.
  private mutating func takePong(_ value: RESPValue, _ id: LinkID, _ sentAt: Int64, _ owner: (Int, InstanceRef)?) {
    let (text, now) = (value.text ?? "", context.now)
    let isStatus = if case .simpleString = value { true } else { value.isError }
    if isStatus, text.hasPrefix("PONG") || text.hasPrefix("LOADING") || text.hasPrefix("MASTERDOWN") {
      context.links[id]?.lastAvailable = now
      context.links[id]?.activePing = nil
      context.links[id]?.roundTrip = max(0, now - sentAt)
      if text.hasPrefix("PONG"), let (g, ref) = owner { groups[g][ref].down.rebootSince = nil }
    } else if let (g, ref) = owner {
      groups[g].takeRefusedPing(value, from: ref, &context)
    }
    context.links[id]?.lastPong = now
  }

  /// INFO of another sentinel. A refusal does not reveal its kind.
  private mutating func takeKind(_ value: RESPValue, _ id: LinkID) {
    guard let text = value.text, !value.isError else {
      if context.links[id]?.kind == .unknown { context.links[id]?.kind = .undisclosed }
      return
    }
    context.links[id]?.kind = text.contains("\(Self.kindField):1") ? .fencing : .notFencing
    context.links[id]?.keepsRecords = text.contains("\(Self.recordsField):1")
    context.links[id]?.commands?.needsGroupLogins = text.contains(Self.groupLoginLine)
    takeMemberships(text, id)
    takeGuardedEpochs(text, id)
  }

  /// A field in INFO's Sentinel section: this sentinel asks the members of a quorum for their promises before it
  /// promotes one.
  static let kindField = "sentinel_tern_fencing"

  /// A field in INFO's Sentinel section: this sentinel keeps an `ElectionRecord` for each guarded group.
  static let recordsField: String = "sentinel_tern_records"

  /// A line in INFO's Sentinel section: the client that has asked must send a group's password to change that group.
  package static let groupLoginLine: String = "sentinel_tern_login:group"

  /// Handles what another sentinel knows about common groups.
  mutating func takeMemberships(_ information: String, _ id: LinkID) {
    for field in InfoText(information).fields where field.name.hasPrefix(Self.membersField) {
      let words = field.value.split(separator: " ").map(String.init)
      guard let name = words.first, context.links[id]?.users.contains(name) == true, let g = groupIndex(name),
        let membership = ReportedMembership(words: Array(words.dropFirst()))
      else { continue }
      groups[g].learnMembership(membership, &context)
    }
  }

  /// Learns which common groups are guarded. A sentinel that has lost its state, and reaches no member, would otherwise
  /// promote a stale replica by Redis's rules.
  private mutating func takeGuardedEpochs(_ information: String, _ id: LinkID) {
    for field in InfoText(information).fields where field.name.hasPrefix(Self.guardedField) {
      let words: [String] = field.value.split(separator: " ").map(String.init)
      guard words.count == 2, context.links[id]?.users.contains(words[0]) == true, let g: Int = groupIndex(words[0]),
        let epoch: UInt64 = SentinelEpoch.parse(words[1])
      else { continue }
      groups[g].watch.reportedEpoch = max(groups[g].watch.reportedEpoch, epoch)
    }
  }

  /// A field in INFO's Sentinel section, followed by a number: the name of a guarded group, and its newest epoch.
  static let guardedField: String = "sentinel_tern_guarded"

  /// A field in INFO's Sentinel section, followed by a number: the members of a group with a quorum, and the version of
  /// that list.
  static let membersField = "sentinel_tern_members"

  // MARK: messages

  /// Handles messages of a subscription. `["message", channel, payload]` is a hello or a message of the primary.
  /// Everything else is a reply from the setup of the connection.
  private mutating func takeSubscribed(_ value: RESPValue, _ id: LinkID) {
    guard let fields = value.elements else {
      if case .error(let line) = value, let (g, ref) = user(of: id) {
        groups[g].event(.debug, "-pubsub-link-reconnection", ref, " #\(printable(line))", &context)
      }
      // Without hello messages the instance is practically disconnected. It is shown as such until the password is
      // correct.
      if case .error(let line) = value, Self.refusesSubscription(line) { context.closeSubscription(of: id) }
      return
    }
    let now = context.now
    context.links[id]?.lastSubscriptionActivity = now
    guard fields.count == 3, fields[0].bytes == Array("message".utf8),
      fields[1].bytes == Array(HelloMessage.channel.utf8),
      let payload = fields[2].bytes
    else { return }
    guard payload != Succession.lookRequest else {
      for g in groups.indices where groups[g].primary.link == id { groups[g].guardian.takeLookRequest(context) }
      return
    }
    let isResignation = payload.starts(with: Succession.resignationPrefix)
    guard isResignation || payload.starts(with: Succession.successorPrefix) else {
      return takeHello(payload, isFromChannel: true)
    }
    for g in groups.indices where groups[g].primary.link == id {
      if isResignation {
        groups[g].takeResignation(payload, &context)
      } else {
        groups[g].takeSuccessor(payload, &context)
      }
    }
  }

  /// A refusal of the commands before SUBSCRIBE does no harm, as a user may lack permission to name its connection.
  private static func refusesSubscription(_ line: [UInt8]) -> Bool {
    let text = String(decoding: line, as: UTF8.self)
    return text.hasPrefix("NOAUTH")
      || (text.hasPrefix("NOPERM") && (text.contains("'subscribe'") || text.contains("channel")))
  }
}
