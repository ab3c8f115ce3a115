package import TernWire

/// Keeps a connection to each known address, and exchanges statuses on it.
extension Coordinator {
  /// An address that nothing names any more is dropped after this time.
  private static let memoryMilliseconds: Int64 = 10_000
  /// Ends the status on a new connection to an address at which a member was. Whoever is there now may have nothing to
  /// do with it.
  private static let returningWord: String = "returning=1"
  private static let malformedStatus: String = "ERR this is not the status of a member"

  static func meansBusy(_ error: String) -> Bool {
    ["LOADING", "BUSY", "ERR max number"].contains { error.hasPrefix($0) }
  }

  var loginRequest: [UInt8]? { settings.login.map { RESPCommand.encode([Array("AUTH".utf8)] + $0) } }

  // MARK: events

  /// - Parameter problem: why the answer may be incomplete
  package mutating func discovered(_ addresses: [ServerAddress], problem: String?) {
    table.noteDiscovery(addresses, problem: problem, now: now)
  }

  package mutating func linkOpened(_ link: Int) {
    if let at = table.trial(on: link) { return trialOpened(at, link: link) }
    guard let at = table.index(of: link) else { return }
    table.links[at].connection?.isOpen = true
    table.links[at].connection?.movedAt = clock.now
    guard let login = loginRequest else { return }
    table.links[at].connection?.awaitsLogin = true
    actions.append(.send(link: link, login))
  }

  /// - Parameters:
  ///   - isRefused: nothing listens at the address
  ///   - rejection: why one side has not accepted the other's certificate
  package mutating func linkEnded(_ link: Int, isRefused: Bool, rejection: String? = nil) {
    if let at = table.trial(on: link) {
      return endTrial(at, problem: rejection ?? (isRefused ? "the port is closed" : "it breaks off"))
    }
    guard let at = table.index(of: link) else { return }
    if let rejection { return drop(at, .stranger(rejection), retryIn: 1000, closes: false) }
    defer { table.links[at].isRefused = isRefused }
    let failures: Int = table.links[at].failures + 1
    // A process that is ending may still accept a connection.
    let isGone: Bool = isRefused || failures > 2
    drop(
      at, isGone ? .gone : table.links[at].trouble,
      retryIn: isGone ? min(peerResponseTimeout / 4, 250) : failures == 1 ? 0 : 10, closes: false)
  }

  package mutating func linkReceived(_ link: Int, _ bytes: UnsafeRawBufferPointer) {
    if let at = table.trial(on: link) { return trialReceived(at, bytes) }
    guard let at = table.index(of: link) else { return }
    table.links[at].connection?.parser.append(bytes)
    do throws(RESPReplyParser.Malformed) {
      while let reply = try table.links[at].connection?.parser.next() { take(reply, at) }
    } catch {
      drop(at, .stranger("it does not speak RESP"), retryIn: 1000)
    }
  }

  /// Takes a sign of life of an instance whose lock is held for long. Returns whether that is a voter.
  package mutating func noteBusy(run: String) -> Bool {
    var isVoter: Bool = false
    for at in table.links.indices where table.links[at].status?.run == run && table.links[at].trouble == nil {
      var link: PeerLink = table.links[at]
      let since: Int64 = link.busy?.lowerBound ?? now
      guard now - since < settings.busyMax, !settings.plants.has(.deposesBusyLeader) else { continue }
      link.noteBusy(since: since, now: now)
      table.links[at] = link
      isVoter = isVoter || state.voters.contains(link.status?.state.name ?? "")
    }
    return isVoter
  }

  /// Takes the status of an instance that has connected to this one. Returns an error if it is malformed or unwelcome.
  ///
  /// - Parameters:
  ///   - host: where the connection comes from
  ///   - ownHost: where it has arrived
  package mutating func received(_ words: [String], from host: String, at ownHost: String) -> String? {
    guard let status = PeerStatus(words: words) else { return Self.malformedStatus }
    guard status.instance.group == settings.instance.group else { return nil }
    let address: ServerAddress = ServerAddress(host: status.instance.host ?? host, port: status.instance.port)
    if let refusal = refusal(of: status, from: address, isReturning: words.last == Self.returningWord) {
      return refusal
    }
    if table.ownHost == nil || status.run != own.run && !ownHost.hasPrefix("127.") && ownHost != "::1" {
      table.ownHost = ownHost
    }
    guard status.run != own.run else { return nil }
    table.take(status)
    let isKnown: Bool = table.links.contains { $0.status?.run == status.run && $0.trouble == nil }
    // The link to an instance that has lost its cluster is kept for the doctor.
    guard !isKnown || table.isSought(by: status) && difference(from: status) != nil else { return nil }
    table.name(address, now: now)
    // It has just started, or the network has healed.
    for at in table.links.indices
    where table.links[at].address == address && table.links[at].trouble?.isStranger != true {
      table.links[at].retryAt = min(table.links[at].retryAt, now + 10)
    }
    return nil
  }

  /// The reply to `received`, after a `step`.
  package mutating func reply() -> [String] {
    own.sequence += 1
    return own.words
  }

  static let outsiderReason: String = "it has no tern-join, and holds no elections of its own"

  /// Explains the errors whose own words would mislead.
  private func reason(forRefusal text: String) -> String {
    // REPLCONF counts its arguments before it looks at them.
    if text == "ERR syntax error" || text.hasPrefix("ERR Unrecognized REPLCONF option") { return Self.outsiderReason }
    return LoginRefusal(error: text, settings: settings)?.reason ?? text
  }

  private mutating func take(_ reply: RESPValue, _ at: Int) {
    if reply.isError {
      let text: String = printable((reply.text ?? "").utf8, count: 120)
      let isBusy: Bool = Self.meansBusy(text)
      return drop(at, isBusy ? .busy : .stranger(reason(forRefusal: text)), retryIn: isBusy ? 50 : 1000)
    }
    if table.links[at].connection?.awaitsLogin == true {
      table.links[at].connection?.awaitsLogin = false
      return
    }
    guard let status = reply.elements.flatMap({ PeerStatus(words: $0.compactMap(\.text)) }) else {
      return drop(at, .stranger("its reply is not a status"), retryIn: 1000)
    }
    var link: PeerLink = table.links[at]
    if link.status?.run == status.run { notePause(on: link) } else { link.status = status }
    link.noteReply(now: now)
    table.links[at] = link
    table.take(status)
  }

  /// Call this when an answer arrives. A voter that starts, catches up or stops has other reasons to be slow.
  private mutating func notePause(on link: PeerLink) {
    guard let since: Int64 = link.awaitedSince, let voter: MemberState = link.status?.state else { return }
    guard state.voters.contains(voter.name), voter.isWorking, !voter.isLeaving else { return }
    table.pauses.note(pause: now - since - link.roundTrips.milliseconds, now: now)
  }

  private mutating func drop(_ at: Int, _ trouble: PeerLink.Trouble?, retryIn pause: Int64, closes: Bool = true) {
    if closes, let id = table.links[at].connection?.id { actions.append(.close(link: id)) }
    let isNew: Bool = trouble != table.links[at].trouble
    table.links[at].dropConnection(trouble, retryAt: now + pause)
    guard isNew, case .stranger(let reason)? = trouble else { return }
    if LoginRefusal(of: table.links[at]) == nil {
      log(.notice, "\(table.links[at].address) takes no part in the members' own elections: \(reason)")
    } else {
      log(.warning, "\(table.links[at].address) refuses this instance: \(reason)")
    }
  }

  // MARK: steps

  /// Collects the addresses, connects to them, and determines who is present.
  mutating func findPeers() {
    if let latest = table.discoveredAt, now - latest >= (state.isWorking ? 3000 : 300) {
      table.discoveredAt = nil
      actions.append(.discover)
    }
    var named: [ServerAddress] = table.discovered ?? []
    let reached: [String] = present.map(\.status.run) + [own.run]
    for peer in present { named += peer.status.reachablePeers.filter { !reached.contains($0.run) }.map(\.address) }
    for address in named { table.name(address, now: now) }
    for at in table.links.indices.reversed() { maintain(at) }
    sortPeers()
    let voters: [PeerLink] = table.links.filter { isAlive($0) && state.voters.contains($0.status?.state.name ?? "") }
    table.roundTrip = settings.plants.has(.ignoresDelays) ? 0 : voters.map(\.roundTrips.milliseconds).max() ?? 0
  }

  /// The links to the addresses that discovery names.
  var namedLinks: [PeerLink] { table.links.filter { table.discovered?.contains($0.address) == true } }

  private mutating func maintain(_ at: Int) {
    table.links[at].roundTrips.note(askedAt: table.links[at].askedAt, now: clock.now)
    let link: PeerLink = table.links[at]
    // The address of a voter is kept, since discovery may have failed together with it.
    let isVoter: Bool =
      link.status.map { status in
        state.voters.contains(status.state.name) && !present.contains { $0.name == status.state.name }
      } ?? false
    let isUseful: Bool = isVoter || present.contains { $0.address == link.address }
    if !isUseful, now - link.namedAt > Self.memoryMilliseconds {
      if let id = link.connection?.id { actions.append(.close(link: id)) }
      table.links.remove(at: at)
    } else if let connection = link.connection {
      // TCP doubles its pauses, so a new connection notices a healed network much sooner.
      // A link that opens and then stays silent again may be slower than the timeout.
      let limit: Int64 =
        connection.isOpen
        ? max(peerResponseTimeout, 500) * (link.trouble == .silent ? 3 : 1) : max(peerResponseTimeout * 3 / 4, 1100)
      if !connection.isOpen || !connection.unanswered.isEmpty, now - connection.movedAt > limit {
        drop(at, .silent, retryIn: 0)
      }
    } else if now >= link.retryAt {
      let id: Int = table.takeID()
      table.links[at].connection = PeerLink.Connection(id: id, movedAt: now)
      actions.append(.open(link: id, link.address))
    }
  }

  /// Sends the status where it is due, and tells the sentinel of changes.
  mutating func publish() {
    own.reachablePeers = present.map { ReachablePeer(name: $0.name, run: $0.status.run, address: $0.address) }
    let seeks: Bool = !state.isBlank && (!state.isWorking || state.voters.count == 1)
    own.sought = !seeks ? [] : Array((table.discovered ?? []).prefix(PeerStatus.soughtMax))
    let news: PeerStatus = own.news
    let isNews: Bool = news != published.status
    published.status = news
    var (words, request): ([String], [UInt8]) = ([], [])
    for at in table.links.indices {
      if isNews { table.links[at].isOwedNews = true }
      guard let connection = table.links[at].connection, connection.isOpen, connection.unanswered.count < 16,
        table.links[at].isOwedNews
          || connection.unanswered.isEmpty && now - connection.sentAt >= period(of: table.links[at])
      else { continue }
      if request.isEmpty {
        words = ["REPLCONF", "TERN-PEER"] + reply()
        request = RESPCommand.encode(words: words)
      }
      if connection.unanswered.isEmpty { table.links[at].connection?.movedAt = clock.now }
      table.links[at].connection?.unanswered.append(clock.now)
      table.links[at].connection?.sentAt = clock.now
      if table.links[at].awaitedSince == nil { table.links[at].awaitedSince = clock.now }
      table.links[at].isOwedNews = false
      let isReturning: Bool = !connection.hasReplied && table.links[at].status?.state.isBlank == false
      actions.append(
        .send(link: connection.id, isReturning ? RESPCommand.encode(words: words + [Self.returningWord]) : request))
    }
    let view: GroupView = groupView
    if view != published.view { actions.append(.announce(view)) }
    published.view = view
  }

  /// Whether the peer has answered a status that was sent at or after `time`, and after this process's latest pause.
  /// If not, this sends it one. An unconfirmed status may date from an election that has ended since.
  mutating func confirmStatus(of peer: Peer, since time: Int64) -> Bool {
    let earliest: Int64 = max(time, clock.resumedAt)
    guard peer.askedAt < earliest else { return true }
    for at in table.links.indices where table.links[at].address == peer.address {
      if table.links[at].connection?.sentAt ?? .max < earliest { table.links[at].isOwedNews = true }
    }
    return false
  }

  /// Stand-bys have little to tell each other.
  private func period(of link: PeerLink) -> Int64 {
    let isIdle: Bool = link.status.map { $0.run == own.run || $0.state.isLearner && state.isLearner } ?? false
    return isIdle ? peerResponseTimeout / 2 : min(leaderSilenceTimeout / 5, 250)
  }
}
