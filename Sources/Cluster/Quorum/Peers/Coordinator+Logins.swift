import TernWire

/// The trials of a new connection to one voter.
struct LoginTrial: Sendable {
  struct Attempt: Sendable {
    let link: Int
    var missingReplies: Int = 0
    var parser: RESPReplyParser = RESPReplyParser(limits: PeerLink.limits)
  }

  let run: String
  /// When the next attempt begins, or the present one has failed.
  var dueAt: Int64
  var attempt: Attempt?
  /// The `masteruser` of the latest attempt.
  var user: [UInt8]?
  /// Attempts in a row that have failed.
  var failures: Int = 0
  /// Why the latest one has failed, from the second on: a single connection may break by chance.
  var problem: String?
}

/// Tries what following a new leader will need: to connect to it, log in, speak as a member and ask for its log.
///
/// Open connections prove none of that. They outlive a changed password, an expired certificate, a closed port and a
/// new firewall rule.
extension Coordinator {
  private static let trialPeriodMilliseconds: Int64 = 5000
  /// Before the first attempt, and before the one that confirms a failure.
  private static let trialDelayMilliseconds: Int64 = 250
  private static let trialRequest: [UInt8] = RESPCommand.encode("REPLCONF", "TERN-PEER", "TRY", "PSYNC", "?", "-1")

  private var loginUser: [UInt8]? { settings.login?.dropLast().first }

  mutating func tryLogins() {
    let voters: [Peer] = present.filter { state.voters.contains($0.name) }
    for peer in voters where !table.trials.contains(where: { $0.run == peer.status.run }) {
      table.trials.append(LoginTrial(run: peer.status.run, dueAt: now + Self.trialDelayMilliseconds, user: loginUser))
    }
    for at in table.trials.indices.reversed() {
      let trial: LoginTrial = table.trials[at]
      guard let peer = voters.first(where: { $0.status.run == trial.run }) else {
        if let link = table.trials.remove(at: at).attempt?.link { actions.append(.close(link: link)) }
        continue
      }
      // The leader learns of a new `masteruser` from this login, and then keeps that user from being removed.
      let hasNewUser: Bool = trial.attempt == nil && trial.user != loginUser
      guard now >= trial.dueAt || hasNewUser, now - peer.busyAt > peerResponseTimeout else { continue }
      if trial.attempt == nil { beginTrial(at, to: peer.address) } else { endTrial(at, problem: "there is no answer") }
    }
    let failed: [LoginTrial] = table.trials.filter { $0.problem != nil }
    own.lockout = failed.first?.problem.map { Lockout(runs: failed.map(\.run), reason: $0) }
  }

  private mutating func beginTrial(_ at: Int, to address: ServerAddress) {
    let deadline: Int64 = now + max(peerResponseTimeout, 2000) + 8 * roundTrip
    let link: Int = table.takeID()
    table.trials[at].attempt = LoginTrial.Attempt(link: link)
    table.trials[at].dueAt = deadline
    table.trials[at].user = loginUser
    actions.append(.open(link: link, address))
  }

  mutating func trialOpened(_ at: Int, link: Int) {
    let login: [UInt8]? = loginRequest
    table.trials[at].attempt?.missingReplies = login == nil ? 1 : 2
    actions.append(.send(link: link, (login ?? []) + Self.trialRequest))
  }

  mutating func trialReceived(_ at: Int, _ bytes: UnsafeRawBufferPointer) {
    table.trials[at].attempt?.parser.append(bytes)
    do throws(RESPReplyParser.Malformed) {
      while let reply = try table.trials[at].attempt?.parser.next() {
        let text: String = printable((reply.text ?? "").utf8, count: 120)
        if reply.isError, !Self.meansBusy(text) { return endTrial(at, problem: text) }
        table.trials[at].attempt?.missingReplies -= 1
        if table.trials[at].attempt?.missingReplies == 0 { endTrial(at, problem: nil) }
      }
    } catch {
      endTrial(at, problem: "it does not speak RESP")
    }
  }

  mutating func endTrial(_ at: Int, problem: String?) {
    var trial: LoginTrial = table.trials[at]
    if let link = trial.attempt.take()?.link { actions.append(.close(link: link)) }
    trial.failures = problem == nil ? 0 : trial.failures + 1
    trial.problem = trial.failures > 1 ? problem : nil
    trial.dueAt = now + (trial.failures == 1 ? Self.trialDelayMilliseconds : Self.trialPeriodMilliseconds)
    table.trials[at] = trial
  }
}
