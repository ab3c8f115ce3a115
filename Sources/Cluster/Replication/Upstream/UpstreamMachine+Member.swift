internal import TernWire

// The part of the handshake that members of a quorum have with their leader, between REPLCONF capa and PSYNC: nothing
// of a leader's data may come, nor be acknowledged, before its epoch was compared with the promise, and the promise is
// on disk.
extension UpstreamMachine {
  /// Distinguishes a leader of 0.7.0 from an older one, since neither states its release in its welcome. Release 0.7.0
  /// drops the malformed comparison message without a reply, so its first reply is the OK to the repeated capability. A
  /// leader before 0.7.0 does not know the option, and first replies with an error.
  private static let releaseProbe: [UInt8] =
    command(["REPLCONF", "TERN-COMPARE", "?"]) + command(["REPLCONF", "capa", "psync2"])

  mutating func introduceMember(_ handshake: Handshake, into actions: inout [UpstreamAction]) {
    var handshake = handshake
    handshake.expected = [.member]
    state = .handshake(handshake)
    actions.append(.introduceMember(link: link))
  }

  mutating func answerToMember(
    _ line: [UInt8], _ handshake: Handshake, now: Int64, into actions: inout [UpstreamAction]
  ) {
    let words = line.split(separator: 32).map { String(decoding: $0, as: UTF8.self) }
    let text = printable(line)
    switch words.first {
    case "+TERN":
      guard words.count >= 4, let epoch = UInt64(words[1]), let end = Int64(words[2]), let lease = Int64(words[3]),
        (0...Self.offsetMax).contains(end), lease >= 0
      else {
        actions += lose("Master replied with wrong +TERN syntax. (reply: \(text))", isClosed: false, now: now)
        return
      }
      let welcome: UpstreamAction = .welcomed(
        link: link, epoch: epoch, leaderEnd: end, leaseMilliseconds: lease,
        isLearner: words.dropFirst(4).contains("learner"),
        lineage: words.first { $0.hasPrefix("lineage=") }.map { String($0.dropFirst(8)) } ?? "")
      guard words.contains(where: { $0.hasPrefix("release=") }) else {
        return probeRelease(handshake, holding: welcome, into: &actions)
      }
      awaitAdmission(handshake)
      actions.append(welcome)
    case "-STALEEPOCH", "-UNFENCED", "-NOLEADER", "-NOMEMBER", "-LOADING", "-NOAUTH", "-NOPERM", "-BUSY":
      actions += refused("The primary takes no follower now: \(Self.reason(line.dropFirst()))", now: now)
    case let word? where word.hasPrefix("-"):
      // A real Redis, or a node whose replies promise no more than Redis's: it knows no such option.
      awaitAdmission(handshake)
      actions.append(.metStranger(link: link, reply: text))
    default:
      actions += lose("Unexpected reply from master during SYNC handshake: '\(text)'", isClosed: false, now: now)
    }
  }

  private mutating func probeRelease(
    _ handshake: Handshake, holding welcome: UpstreamAction, into actions: inout [UpstreamAction]
  ) {
    var handshake: Handshake = handshake
    handshake.expected = [.release]
    handshake.welcome = welcome
    state = .handshake(handshake)
    actions.append(.send(link: link, Self.releaseProbe))
  }

  mutating func answerToReleaseProbe(
    _ line: [UInt8], handshake: Handshake, now: Int64, into actions: inout [UpstreamAction]
  ) {
    if line.starts(with: "+OK".utf8), let welcome: UpstreamAction = handshake.welcome {
      awaitAdmission(handshake)
      actions.append(welcome)
    } else if line.starts(with: "-ERR Unrecognized REPLCONF option".utf8) {
      awaitAdmission(handshake)
      actions.append(.metOutdatedLeader(link: link))
    } else {
      actions += refused("The primary takes no follower now: \(Self.reason(line.dropFirst()))", now: now)
    }
  }

  mutating func awaitAdmission(_ handshake: Handshake) {
    var handshake = handshake
    handshake.expected = [.admission]
    state = .handshake(handshake)
  }

  /// The host agrees with the primary: PSYNC may be sent.
  package mutating func admitted(link: Int, now: Int64) -> [UpstreamAction] {
    guard link == self.link, case .handshake(var handshake) = state, handshake.expected == [.admission] else {
      return []
    }
    handshake.movedAt = now
    var actions: [UpstreamAction] = []
    askForSync(handshake, into: &actions)
    return actions
  }

  /// The host does not agree; another attempt is made later.
  package mutating func turnedAway(link: Int, reason: String, now: Int64) -> [UpstreamAction] {
    guard link == self.link, case .handshake(let handshake) = state, handshake.expected == [.admission] else {
      return []
    }
    return lose("The primary is not followed: \(reason)", isClosed: false, now: now)
  }

  /// Stops following without becoming a primary. The data stay, and the next `replicate` gets their end.
  package mutating func stopFollowing(now: Int64) -> [UpstreamAction] {
    guard primary != nil else { return [] }
    let actions = tearDown(now: now)
    primary = nil
    resume = nil
    failures = 0
    state = .none
    return actions
  }

  /// Gives up the present connection, or the pause before the next one, and connects at once.
  package mutating func relink(now: Int64) -> [UpstreamAction] {
    guard primary != nil, !isLoading else { return [] }
    failures = 0
    return tearDown(now: now) + connect("Reconnecting to MASTER", now: now)
  }

  /// The primary has been asked for its data, or waits for this node's disk.
  package var awaitsData: Bool {
    if case .handshake(let handshake) = state {
      handshake.expected == [.psync] || handshake.expected == [.admission]
    } else {
      isSyncing
    }
  }

  /// The next step is this node's own, so the primary has nothing to send.
  package var awaitsAdmission: Bool {
    if case .handshake(let handshake) = state { handshake.expected == [.admission] } else { false }
  }

  /// The previous link was refused or broke before its stream began.
  package var isRetrying: Bool { failures > 0 }

  /// The next PSYNC asks to continue from here.
  package mutating func resume(at point: ResumePoint) { resume = point }

  /// The data are of no history that could be continued.
  package mutating func forgetResumePoint() { resume = nil }

  /// The host has more to acknowledge than at the last time.
  package mutating func acknowledgeNow(now: Int64) -> [UpstreamAction] { acknowledge(now: now) }
}
