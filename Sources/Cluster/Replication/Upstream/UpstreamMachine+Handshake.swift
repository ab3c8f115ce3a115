internal import TernWire

// The replica's side of the handshake with its primary, from PING to the answer to PSYNC.
//
// A replica connects to its primary in five steps.
//
// 1. The replica sends PING, AUTH, REPLCONF and `PSYNC id offset` (this file). The id names the history of the
//    replica's data, and the offset says where its log ends.
// 2. The primary answers REPLCONF and PSYNC (`DownstreamMachine+Handshake.swift`).
// 3. To answer PSYNC, the primary decides whether the replica can continue from its offset
//    (`ReplicationHistory.swift`).
// 4. If the replica cannot continue, it needs a full sync. The primary takes a snapshot (`NodeCore+Downstream.swift`)
//    and streams it to the replica (`ReplicaTransfer.swift`), which loads it (`NodeCore+FullSync.swift`).
// 5. In both cases, the replica then applies the primary's stream of writes (`NodeCore+Upstream.swift`).
//
// If the replica is a member of a quorum, `LinkProgress.swift` decides how long the link may be silent during each of
// these steps.
extension UpstreamMachine {
  /// Bytes from the primary. `loadBytes` and `stream` among the actions name ranges of `bytes`, in order.
  package mutating func received(
    _ bytes: UnsafeRawBufferPointer, link: Int, now: Int64, into actions: inout [UpstreamAction]
  ) {
    guard link == self.link else { return }
    var index = 0
    while index < bytes.count, link == self.link {
      let start: Int = index
      switch state {
      case .none, .waiting, .connecting: return
      case .handshake(let handshake): receive(bytes, &index, handshake, now: now, into: &actions)
      case .transfer(let transfer): receive(bytes, &index, transfer, now: now, into: &actions)
      case .connected(var live):
        live.movedAt = now
        live.readOffset += Int64(bytes.count - index)
        state = .connected(live)
        actions.append(.stream(index..<bytes.count))
        return
      }
      setupBytes += Int64(index - start)
    }
  }

  private mutating func receive(
    _ bytes: UnsafeRawBufferPointer, _ index: inout Int, _ handshake: Handshake, now: Int64,
    into actions: inout [UpstreamAction]
  ) {
    var handshake = handshake
    handshake.movedAt = now
    switch handshake.line.take(bytes, &index) {
    case .incomplete: state = .handshake(handshake)
    case .tooLong:
      actions += lose(
        """
        A line longer than \(ReplyLine.bytesMax) bytes from MASTER during SYNC handshake, are you sure the host \
        and port are right?
        """,
        isClosed: false, now: now)
    case .line(let line): answer(line, handshake, now: now, into: &actions)
    }
  }

  private mutating func answer(
    _ line: [UInt8], _ handshake: Handshake, now: Int64, into actions: inout [UpstreamAction]
  ) {
    var handshake = handshake
    guard let step = handshake.expected.first else { return }
    if step == .psync {
      answerToPSYNC(line, handshake, now: now, into: &actions)
      return
    }
    if step == .member {
      answerToMember(line, handshake, now: now, into: &actions)
      return
    }
    // The second reply to the release probe can arrive before the owner has turned an outdated leader away.
    if step == .admission, handshake.welcome != nil {
      state = .handshake(handshake)
      return
    }
    if step == .release {
      answerToReleaseProbe(line, handshake: handshake, now: now, into: &actions)
      return
    }
    handshake.expected.removeFirst()
    let text = printable(line)
    let isError = line.first == UInt8(ascii: "-")
    if step == .pong {
      // A primary may ask for a password. One that has lost data must learn which replica has the most. After any
      // other error it is not ready, or not a Redis.
      let harmless: [String] = [
        "-NOAUTH", "-NOPERM", "-ERR operation not permitted", "-LOADING this primary has started",
      ]
      // A full leader has room for members.
      let isFull: Bool = configuration.isMember && text.hasPrefix("-ERR max number")
      guard line.first == UInt8(ascii: "+") || isFull || harmless.contains(where: text.hasPrefix) else {
        actions += refused("Error reply to PING from master: '\(Self.reason(line))'", now: now)
        return
      }
      actions.append(.log(.notice, "Master replied to PING, replication can continue..."))
      introduce(handshake, into: &actions)
      return
    }
    guard isError || line.first == UInt8(ascii: "+") else {
      actions += lose("Unexpected reply from master during SYNC handshake: '\(text)'", isClosed: false, now: now)
      return
    }
    switch step {
    case .auth where isError:
      actions += refused("Unable to AUTH to MASTER: \(Self.reason(line))", now: now)
      return
    case .listeningPort where text.hasPrefix("-NOAUTH") && configuration.masterAuth == nil && handover == .none:
      // The rest of the handshake would fail with errors that do not mention the password.
      let cause: String = "it asks for a password, but masterauth is not set. Set masterauth to the primary's password"
      actions += refused("Unable to AUTH to MASTER: \(cause) (reply: \(text))", now: now)
      return
    case .listeningPort where isError:
      actions.append(.log(.notice, "(Non critical) Master does not understand REPLCONF listening-port: \(text)"))
    case .address where isError:
      actions.append(.log(.notice, "(Non critical) Master does not understand REPLCONF ip-address: \(text)"))
    case .capabilities where isError:
      actions.append(.log(.notice, "(Non critical) Master does not understand REPLCONF capa: \(text)"))
    case .capabilities where configuration.usersDigest != nil:
      actions.append(.primarySharesUsers(text == DownstreamMachine.usersReply))
    default: break
    }
    guard handshake.expected.isEmpty else {
      state = .handshake(handshake)
      return
    }
    if handover == .preparing {
      state = .handshake(handshake)
      handover = .ready
    } else if configuration.isMember {
      introduceMember(handshake, into: &actions)
    } else if configuration.offersToJoin, text == DownstreamMachine.invitation {
      awaitAdmission(handshake)
      actions.append(.invited(link: link))
    } else {
      askForSync(handshake, into: &actions)
    }
  }

  private mutating func introduce(_ handshake: Handshake, into actions: inout [UpstreamAction]) {
    var handshake = handshake
    var bytes: [UInt8] = []
    if let password = configuration.masterAuth {
      RESPCommand.encode(
        [Array("AUTH".utf8)] + (configuration.masterUser.map { [$0] } ?? []) + [password], into: &bytes)
      handshake.expected.append(.auth)
    }
    bytes += Self.command(["REPLCONF", "listening-port", String(configuration.announcedPort)])
    handshake.expected.append(.listeningPort)
    if let address = configuration.announcedAddress, !address.isEmpty {
      bytes += Self.command(["REPLCONF", "ip-address", address])
      handshake.expected.append(.address)
    }
    // Other servers reject this, which is harmless. It comes before the capabilities, by which a Tern primary
    // distinguishes Tern from Valkey.
    bytes += Self.command(["REPLCONF", "version", Self.valkeyVersion])
    handshake.expected.append(.version)
    let modules: [String] = configuration.modules.map { DownstreamMachine.moduleCapability + $0 }
    var capabilities: [String] = ["eof", "psync2", DownstreamMachine.fieldExpiryCapability]
    if configuration.understandsLZ4 { capabilities.append("lz4") }
    if holdsNothing { capabilities.append(DownstreamMachine.emptyCapability) }
    if configuration.offersToJoin { capabilities.append(DownstreamMachine.joinCapability) }
    if !configuration.needsRedisRules { capabilities.append(DownstreamMachine.redisRulesDeclinedCapability) }
    if reclaims { capabilities.append(DownstreamMachine.reclaimCapability) }
    if hasFollowedPrimary, !configuration.isMember { capabilities.append(DownstreamMachine.returningCapability) }
    let ofMember: [String] =
      configuration.isMember ? [DownstreamMachine.heartbeatCapability, DownstreamMachine.comparisonCapability] : []
    let users: [String] = configuration.usersDigest.map { [DownstreamMachine.usersCapability + String($0)] } ?? []
    let ofData: [String] = past.map { [$0.capability] } ?? []
    let all: [[String]] = [capabilities, ofMember, modules, users, ofData]
    bytes += Self.command(["REPLCONF"] + all.joined().flatMap { ["capa", $0] })
    handshake.expected.append(.capabilities)
    state = .handshake(handshake)
    actions.append(.send(link: link, bytes))
  }

  mutating func askForSync(_ handshake: Handshake, into actions: inout [UpstreamAction]) {
    var handshake = handshake
    handshake.expected = [.psync]
    handshake.requested = resume
    state = .handshake(handshake)
    if let resume {
      actions.append(
        .log(.notice, "Trying a partial resynchronization (request \(resume.replid):\(resume.offset + 1))."))
      let request = ["PSYNC", "\(resume.replid)", "\(resume.offset + 1)"] + (asksToTakeOver() ? ["FAILOVER"] : [])
      actions.append(.send(link: link, Self.command(request)))
    } else {
      actions.append(.log(.notice, "Partial resynchronization not possible (no cached master)"))
      actions.append(.send(link: link, Self.command(["PSYNC", "?", "-1"])))
    }
  }

  private mutating func answerToPSYNC(
    _ line: [UInt8], _ handshake: Handshake, now: Int64, into actions: inout [UpstreamAction]
  ) {
    // An empty line is a sign of life while the primary prepares a snapshot.
    guard !line.isEmpty else {
      state = .handshake(handshake)
      return
    }
    let words = line.split(separator: 32, omittingEmptySubsequences: false)
    let text = printable(line)
    if case .asked(let isRepeated) = handover {
      if isRepeated, text.contains(DownstreamMachine.isPrimaryAlready) {
        // It took over at the first request.
        handover = .accepted
        askForSync(handshake, into: &actions)
        return
      }
      guard ["+CONTINUE", "+FULLRESYNC"].contains(String(decoding: words[0], as: UTF8.self)) else {
        // There is no second attempt, and no SYNC, since this node stays the primary.
        handover = .refused(text)
        actions += lose("Failover target rejected psync request: \(text)", isClosed: false, now: now)
        return
      }
      handover = .accepted
    }
    switch String(decoding: words[0], as: UTF8.self) {
    case "+FULLRESYNC":
      guard words.count == 3, let id = ReplicationID(words[1]),
        let offset = Int64(String(decoding: words[2], as: UTF8.self)),
        (0...Self.offsetMax).contains(offset)
      else {
        actions += lose("Master replied with wrong +FULLRESYNC syntax. (reply: \(text))", isClosed: false, now: now)
        return
      }
      actions.append(.log(.notice, "Full resync from master: \(id):\(offset)"))
      beginTransfer(id, offset: offset, now: now)
    case "+CONTINUE":
      guard let requested = handshake.requested else {
        actions += lose(
          "Master replied with +CONTINUE, but nothing was asked to be continued (reply: \(text))", isClosed: false,
          now: now)
        return
      }
      guard words.count == 1 || (words.count == 2 && ReplicationID(words[1]) != nil) else {
        actions += lose("Master replied with wrong +CONTINUE syntax. (reply: \(text))", isClosed: false, now: now)
        return
      }
      let id = words.count == 2 ? ReplicationID(words[1]) ?? requested.replid : requested.replid
      actions.append(.log(.notice, "Successful partial resynchronization with master."))
      if id != requested.replid { actions.append(.log(.notice, "Master replication ID changed to \(id)")) }
      actions.append(.continued(replid: id))
      resume = ResumePoint(replid: id, offset: requested.offset)
      goLive(offset: requested.offset, isPrePSYNC: false, now: now)
      actions.append(.log(.notice, "MASTER <-> REPLICA sync: Master accepted a Partial Resynchronization."))
    case "-NOMASTERLINK", "-LOADING":
      actions += refused(
        "Master is currently unable to PSYNC but should be in the future: \(Self.reason(line))", .notice, now: now)
    case let word where word.hasPrefix("-"):
      actions.append(.log(.notice, "Master does not support PSYNC or is in error state (reply: \(text))"))
      actions.append(.log(.notice, "Retrying with SYNC..."))
      actions.append(.send(link: link, Self.command(["SYNC"])))
      beginTransfer(nil, offset: 0, now: now)
    default:
      actions += lose("Unexpected reply to PSYNC from master: \(text)", isClosed: false, now: now)
    }
  }

  /// Closes the connection because of the primary's reply, and tries again later. Each reason is logged once.
  mutating func refused(_ line: String, _ level: LogLevel = .warning, now: Int64) -> [UpstreamAction] {
    // If the other node is about to become the primary, the client that requested the failover gets the reason.
    guard primary != nil else { return lose(line, isClosed: false, now: now) }
    let isNew = refusal != line
    refusal = line
    return (isNew ? [.log(level, line)] : []) + lose(nil, isClosed: false, now: now)
  }

  /// All of an error's line: the end may say what to do.
  static func reason(_ line: some Collection<UInt8>) -> String { printable(line, count: ReplyLine.bytesMax) }

  private mutating func beginTransfer(_ id: ReplicationID?, offset: Int64, now: Int64) {
    state = .transfer(Transfer(phase: .header(ReplyLine()), replid: id, offset: offset, movedAt: now, newlineAt: now))
  }

  mutating func goLive(offset: Int64, isPrePSYNC: Bool, now: Int64) {
    failures = 0
    refusal = nil
    downSince = nil
    hasFollowedPrimary = true
    state = .connected(
      Live(movedAt: now, readOffset: offset, appliedOffset: offset, acknowledgedAt: now, isPrePSYNC: isPrePSYNC))
  }

  /// Valkey 9 sends hashes with expiring fields only to replicas that report this version; for others the sync fails.
  /// It also determines the format of the RDB.
  static let valkeyVersion = "9.0.0"

  /// Room above every offset that a stream can reach, so that counting on never overflows.
  static let offsetMax = Int64.max / 4

  static func command(_ words: [String]) -> [UInt8] { RESPCommand.encode(words: words) }
}
