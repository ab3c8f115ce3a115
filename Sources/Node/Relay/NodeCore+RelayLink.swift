internal import TernEngine
internal import TernQuorum
internal import TernReplication

/// The follower's end of the relay: its connection, and forwarded commands.
extension NodeCore {
  /// How long a former leader may take to answer what it has got. After a handover it answers at once.
  private static let relayPatience: Int64 = 400
  /// Below the lowest `proto-max-bulk-len`.
  private static let relayPieceBytes: Int = 512 << 10

  func openLink(_ relay: Relay) {
    guard upstream.isConnected, !isMixed, let leader = upstream.primary, steadyTime >= relay.opensAt, relay.refusedStream != upstream.link
    else { return }
    relay.links.append(RelayLink(id: relay.nextLink, stream: upstream.link))
    effects.append(.peer(.open(link: relay.nextLink, ServerAddress(host: leader.host, port: leader.port))))
    relay.nextLink -= 1
  }

  /// Gives up links to former leaders, and one that has gone silent.
  func reviewLinks(_ relay: Relay) {
    let clock: Int64 = steadyTime
    let timeout: Int64 = quorum?.configuration.timeoutMilliseconds ?? 0
    if let link = relay.current, !upstream.isConnected || link.stream != upstream.link || clock - (link.question?.at ?? clock) > timeout {
      retire(link, relay)
    }
    for link in relay.links where link.closesAt.map({ clock >= $0 || link.runs.isEmpty }) == true {
      effects.append(.peer(.close(link: link.id)))
      relayEnded(link.id)
    }
    expireReads(relay, since: clock - timeout)
  }

  /// The leader has been silent for long, so its replies are not worth any more waiting.
  func abandonRelay() {
    guard let relay, let link = relay.current else { return }
    retire(link, relay)
    link.closesAt = steadyTime
  }

  private func retire(_ link: RelayLink, _ relay: Relay) {
    guard link.closesAt == nil else { return }
    (link.closesAt, relay.opensAt, relay.confirmed) = (steadyTime + Self.relayPatience, steadyTime + 10, -1)
    relay.waiting += (link.question?.readers ?? []) + link.catchingUp.flatMap(\.readers)
    (link.question, link.catchingUp) = (nil, [])
    for id in link.clients { if let session = engine.sessions[id] { loseWatches(of: session) } }
  }

  private func loseWatches(of session: Session) {
    if session.deferral?.watchesAtLeader == true { session.gates.insert(.watchBroken) }
  }

  func flush(_ link: RelayLink, _ relay: Relay) {
    askPosition(link, relay)
    guard !link.output.isEmpty else { return }
    effects.append(.peer(.send(link: link.id, link.output)))
    link.output = []
  }

  // MARK: events

  func relayOpened(_ id: Int) {
    guard let link = relay?.links.first(where: { $0.id == id }) else { return }
    let login: [UInt8] = configuration.memberLogin.map { RESPCommand.encode([Array("AUTH".utf8)] + $0) } ?? []
    link.greetings = login.isEmpty ? 1 : 2
    effects.append(.peer(.send(link: id, login + RESPCommand.encode("REPLCONF", "TERN-RELAY"))))
  }

  func relayEnded(_ id: Int) {
    guard let relay, let link = relay.links.first(where: { $0.id == id }) else { return }
    retire(link, relay)
    relay.links.removeAll { $0 === link }
    for client in link.runs.keys.sorted() { lose(client, on: link, relay) }
  }

  func relayReceived(_ id: Int, _ bytes: UnsafeRawBufferPointer) {
    guard let relay, let link = relay.links.first(where: { $0.id == id }) else { return }
    link.parser.append(bytes)
    do throws(RESPReplyParser.Malformed) {
      while let frame = try link.parser.next() { try take(frame, link, relay) }
    } catch {
      log(.notice, "The leader does not relay the commands of this member's clients: \(error)")
      effects.append(.peer(.close(link: id)))
      relayEnded(id)
      relay.opensAt = steadyTime + 50
    }
  }

  private func take(_ frame: RESPValue, _ link: RelayLink, _ relay: Relay) throws(RESPReplyParser.Malformed) {
    if frame.isError {
      let text: String = printable((frame.text ?? "").utf8, count: 120)
      // Other errors will not end before the stream does.
      if link.greetings != 0, !["NOLEADER", "LOADING", "BUSY", "ERR max number"].contains(where: { text.hasPrefix($0) }) {
        relay.refusedStream = link.stream
        updateDeferralRules()
      }
      throw .init(text)
    }
    if let greetings = link.greetings, greetings > 0 { return link.greetings = greetings - 1 }
    guard let fields = frame.elements, let kind = fields.first?.integerValue.flatMap({ Relay.Frame(rawValue: $0) }) else {
      throw .init("a malformed reply")
    }
    func number(_ index: Int) throws(RESPReplyParser.Malformed) -> Int64 {
      guard index < fields.count, case .integer(let value) = fields[index], value >= 0 else { throw .init("a malformed reply") }
      return value
    }
    switch kind {
    case .position: takePosition(epoch: UInt64(try number(1)), dataEnd: try number(2), logEnd: try number(3), link, relay)
    case .noPosition: retire(link, relay)
    case .output: takeOutput(fields.last?.bytes ?? [], of: try number(1), database: Int(try number(2)), link, relay)
    case .lost: lose(try number(1), on: link, relay)
    case .retry:
      retire(link, relay)
      guard let session = link.runs.removeValue(forKey: try number(1))?.session else { return }
      session.deferral?.since = nil
      relay.waiting.append(session)
    }
  }

  // MARK: forwarded commands

  func forward(_ session: Session, _ deferral: Deferral, on link: RelayLink) {
    let isTransaction: Bool = deferral.kind == .transaction
    let bytes: [UInt8] = isTransaction ? engine.encodedTransaction(of: session) : deferral.run
    var flags: [UInt8] = [session.reply.isRESP3 ? UInt8(ascii: "3") : UInt8(ascii: "2")]
    if session.isAsynchronous { flags.append(UInt8(ascii: "a")) }
    if deferral.watchesAtLeader { flags.append(UInt8(ascii: "w")) }
    let pieces: Int = (bytes.count + Self.relayPieceBytes - 1) / Self.relayPieceBytes
    RESPCommand.header("*", 7 + pieces, into: &link.output)
    for var word in ["REPLCONF", "TERN-RUN", String(session.id), String(session.databaseIndex)] {
      word.withUTF8 { RESPCommand.bulk(UnsafeRawBufferPointer($0), into: &link.output) }
    }
    let address: [UInt8] = link.clients.insert(session.id).inserted ? Array(session.address.utf8) : []
    for word in [flags, session.user?.name ?? [], address] { word.withUnsafeBytes { RESPCommand.bulk($0, into: &link.output) } }
    for start in stride(from: 0, to: bytes.count, by: Self.relayPieceBytes) {
      bytes[start...].prefix(Self.relayPieceBytes).withUnsafeBytes { RESPCommand.bulk($0, into: &link.output) }
    }
    link.runs[session.id] = .init(session: session, skips: isTransaction ? 1 + session.transaction.count : 0, missing: deferral.count)
  }

  private func takeOutput(_ bytes: [UInt8], of client: Int64, database: Int, _ link: RelayLink, _ relay: Relay) {
    guard var run = link.runs[client], let deferral = run.session.deferral else { return }
    bytes.withUnsafeBytes { bytes in
      var at: Int = 0
      while run.missing > 0, let end = ReplyScan.end(of: bytes, from: at) {
        if run.skips == 0, !deferral.isMuted { run.session.reply.raw(UnsafeRawBufferPointer(rebasing: bytes[at..<end])) }
        if run.skips > 0 { run.skips -= 1 } else { run.missing -= 1 }
        at = end
      }
    }
    engine.touch(run.session)
    guard run.missing == 0 else { return link.runs[client] = run }
    link.runs[client] = nil
    // The transaction may have had a SELECT.
    if database < engine.databaseCount { run.session.databaseIndex = database }
    if deferral.kind == .forward, deferral.watches, bytes.first == UInt8(ascii: "+") {
      deferral.watchesAtLeader = true
      if link.closesAt != nil { loseWatches(of: run.session) }
    }
    endRun(of: run.session, deferral, relay)
  }

  /// The outcome of the client's commands will not become known. Writes are never sent again.
  private func lose(_ client: Int64, on link: RelayLink, _ relay: Relay) {
    link.clients.remove(client)
    if let session = engine.sessions[client] { loseWatches(of: session) }
    guard let run = link.runs.removeValue(forKey: client), let deferral = run.session.deferral else { return }
    guard deferral.writes || run.missing < deferral.count, !plants(.repeatsForwarded) else { return relay.waiting.append(run.session) }
    for _ in 0..<run.missing where !deferral.isMuted {
      run.session.reply.error("UNCERTAIN the leader did not answer; the command may or may not have been applied")
      engine.statistics.noteError("UNCERTAIN")
    }
    endRun(of: run.session, deferral, relay)
  }

  private func endRun(of session: Session, _ deferral: Deferral, _ relay: Relay) {
    if deferral.kind == .transaction { engine.abandonTransaction(session) }
    (deferral.run, deferral.isMuted, deferral.since) = ([], false, nil)
    replay(session, with: [])
  }
}
