import TernQuorum
package import TernWire

/// Keeps a connection to each known address, and exchanges statuses on it.
extension Coordinator {
  /// An address that nothing names any more is dropped after this time.
  private static let memoryMilliseconds: Int64 = 10_000

  // MARK: events

  /// - Parameter problem: why the answer may be incomplete
  package mutating func discovered(_ addresses: [ServerAddress], problem: String?) {
    (table.discoveredAt, table.discoveryProblem) = (now, problem)
    if problem == nil { table.answeredAt = now }
    let kept: [ServerAddress] = problem == nil ? [] : table.discovered ?? []
    table.discovered = Array(Set(addresses + kept).sorted { ($0.host, $0.port) < ($1.host, $1.port) }.prefix(PeerTable.linksMax))
  }

  package mutating func linkOpened(_ link: Int) {
    guard let at = table.index(of: link) else { return }
    table.links[at].connection?.isOpen = true
    table.links[at].connection?.movedAt = clock.now
    guard let login = settings.login else { return }
    table.links[at].connection?.awaitsLogin = true
    actions.append(.send(link: link, RESPCommand.encode([Array("AUTH".utf8)] + login)))
  }

  package mutating func linkEnded(_ link: Int, isRefused: Bool) {
    guard let at = table.index(of: link) else { return }
    let failures: Int = table.links[at].failures + 1
    // A process that is ending may still accept a connection.
    let isGone: Bool = isRefused || failures > 2
    drop(at, isGone ? .gone : table.links[at].trouble, retryIn: isGone ? min(timeout / 4, 250) : failures == 1 ? 0 : 10, closes: false)
  }

  package mutating func linkReceived(_ link: Int, _ bytes: UnsafeRawBufferPointer) {
    guard let at = table.index(of: link) else { return }
    table.links[at].connection?.parser.append(bytes)
    do throws(RESPReplyParser.Malformed) {
      while let reply = try table.links[at].connection?.parser.next() { take(reply, at) }
    } catch {
      drop(at, .stranger("it does not speak RESP"), retryIn: 1000)
    }
  }

  /// Takes the status of an instance that has connected to this one. Returns false if it is malformed.
  ///
  /// - Parameters:
  ///   - host: where the connection comes from
  ///   - ownHost: where it has arrived
  package mutating func received(_ words: [String], from host: String, at ownHost: String) -> Bool {
    guard let status = PeerStatus(words: words) else { return false }
    guard status.instance.group == settings.instance.group else { return true }
    if table.ownHost == nil || status.run != own.run && !ownHost.hasPrefix("127.") && ownHost != "::1" { table.ownHost = ownHost }
    guard status.run != own.run else { return true }
    table.take(status)
    let address: ServerAddress = ServerAddress(host: status.instance.host ?? host, port: status.instance.port)
    let isKnown: Bool = table.links.contains { $0.status?.run == status.run && $0.trouble == nil }
    guard !isKnown else { return true }
    table.name(address, now: now)
    // It has just started, or the network has healed.
    for at in table.links.indices where table.links[at].address == address && table.links[at].trouble?.isStranger != true {
      table.links[at].retryAt = min(table.links[at].retryAt, now + 10)
    }
    return true
  }

  /// The reply to `received`, after a `step`.
  package mutating func reply() -> [String] {
    own.sequence += 1
    return own.words
  }

  private mutating func take(_ reply: RESPValue, _ at: Int) {
    if reply.isError {
      let text: String = printable((reply.text ?? "").utf8, count: 120)
      let isBusy: Bool = ["LOADING", "BUSY", "ERR max number"].contains { text.hasPrefix($0) }
      return drop(at, isBusy ? .busy : .stranger(text), retryIn: isBusy ? 50 : 1000)
    }
    if table.links[at].connection?.awaitsLogin == true {
      table.links[at].connection?.awaitsLogin = false
      return
    }
    guard let status = reply.elements.flatMap({ PeerStatus(words: $0.compactMap(\.text)) }) else {
      return drop(at, .stranger("its reply is not a status"), retryIn: 1000)
    }
    var link: PeerLink = table.links[at]
    if link.status?.run != status.run { link.status = status }
    (link.repliedAt, link.failures, link.trouble) = (now, 0, nil)
    link.connection?.movedAt = now
    link.connection?.unanswered = max(0, (table.links[at].connection?.unanswered ?? 0) - 1)
    table.links[at] = link
    table.take(status)
  }

  private mutating func drop(_ at: Int, _ trouble: PeerLink.Trouble?, retryIn pause: Int64, closes: Bool = true) {
    if closes, let id = table.links[at].connection?.id { actions.append(.close(link: id)) }
    if case .stranger(let reason)? = trouble, trouble != table.links[at].trouble {
      log(.notice, "\(table.links[at].address) takes no part in the members' own elections: \(reason)")
    }
    table.links[at].failures += 1
    (table.links[at].connection, table.links[at].trouble, table.links[at].retryAt) = (nil, trouble, now + pause)
  }

  // MARK: steps

  /// Collects the addresses, connects to them, and determines who is present.
  mutating func findPeers() {
    if !discovers { table.discovered = [] }
    if discovers, let latest = table.discoveredAt, now - latest >= (state.isWorking ? 3000 : 300) {
      table.discoveredAt = nil
      actions.append(.discover)
    }
    // In a fixed list, the names are addresses.
    let listed: [MemberName] = discovers ? [] : (state.report.membership.version > .configured ? [] : settings.listed) + state.voters
    var named: [ServerAddress] = (table.discovered ?? []) + listed.filter { $0 != state.name }.compactMap { ServerAddress($0) }
    let reached: [String] = present.map(\.status.run) + [own.run]
    for peer in present { named += peer.status.sightings.filter { !reached.contains($0.run) }.map(\.address) }
    for address in named { table.name(address, now: now) }
    for at in table.links.indices.reversed() { maintain(at) }
    sortPeers()
  }

  private mutating func maintain(_ at: Int) {
    let link: PeerLink = table.links[at]
    // The address of a voter is kept, since discovery may have failed together with it.
    let isVoter: Bool =
      link.status.map { status in state.voters.contains(status.state.name) && !present.contains { $0.name == status.state.name } } ?? false
    let isUseful: Bool = isVoter || present.contains { $0.address == link.address }
    if !isUseful, now - link.namedAt > Self.memoryMilliseconds {
      if let id = link.connection?.id { actions.append(.close(link: id)) }
      table.links.remove(at: at)
    } else if let connection = link.connection {
      // TCP doubles its pauses, so a new connection notices a healed network much sooner.
      let limit: Int64 = connection.isOpen ? max(timeout, 500) : max(timeout * 3 / 4, 1100)
      if !connection.isOpen || connection.unanswered > 0, now - connection.movedAt > limit { drop(at, .silent, retryIn: 0) }
    } else if now >= link.retryAt {
      table.links[at].connection = PeerLink.Connection(id: table.nextID, movedAt: now)
      actions.append(.open(link: table.nextID, link.address))
      table.nextID += 1
    }
  }

  /// Sends the status where it is due, and tells the sentinel of changes.
  mutating func publish() {
    own.sightings = present.map { Sighting(name: $0.name, run: $0.status.run, address: $0.address) }
    let news: PeerStatus = own.news
    let isNews: Bool = news != published.status
    published.status = news
    var request: [UInt8] = []
    for at in table.links.indices {
      if isNews { table.links[at].isOwedNews = true }
      guard let connection = table.links[at].connection, connection.isOpen, connection.unanswered < 16,
        table.links[at].isOwedNews || connection.unanswered == 0 && now - connection.sentAt >= period(of: table.links[at])
      else { continue }
      if request.isEmpty { request = RESPCommand.encode(words: ["REPLCONF", "TERN-PEER"] + reply()) }
      if connection.unanswered == 0 { table.links[at].connection?.movedAt = clock.now }
      table.links[at].connection?.unanswered += 1
      table.links[at].connection?.sentAt = clock.now
      table.links[at].isOwedNews = false
      actions.append(.send(link: connection.id, request))
    }
    let view: GroupView = groupView
    if view != published.view { actions.append(.announce(view)) }
    published.view = view
  }

  /// Stand-bys have little to tell each other.
  private func period(of link: PeerLink) -> Int64 {
    let isIdle: Bool = link.status.map { $0.run == own.run || $0.state.isLearner && state.isLearner } ?? false
    return isIdle ? timeout / 2 : min(timeout / 5, 250)
  }
}
