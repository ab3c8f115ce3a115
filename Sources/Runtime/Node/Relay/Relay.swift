package import TernEngine

/// Lets a follower answer every client (rule 14). It has one connection to its leader besides the stream, for all of
/// its clients:
///
///     REPLCONF TERN-FROM run number                      ◀─ +OK scripts digest: see `Origin` and `ScriptSharing`
///     REPLCONF TERN-RELAY                                ◀─ +OK programs
///     REPLCONF TERN-READ                                 ◀─ [position, epoch, end of the data, end of the log, time] or [noPosition]
///     REPLCONF TERN-COMMITTED                            ◀─ [committed, epoch, commit offset, required offset, time, end of the data]
///     REPLCONF TERN-RUN client database flags user address bytes…
///                                                        ◀─ [output, client, database, bytes] …, [retry, client] or [lost, client]
///     REPLCONF TERN-POSITION                             ◀─ [history, offset]: within the bytes of a program's TERN-RUN
///     REPLCONF TERN-END client
///     REPLCONF TERN-HANGUP client                        ◀─ [lost, client] if its command waits: see `HangUps`
///     REPLCONF TERN-LIMITS client rules                  the rights of its user on the follower
///     REPLCONF TERN-LISTEN client kind name 0|1          a subscription ends or begins
///     REPLCONF TERN-VERSIONS member (collection version)…  see `Takeover`
///     REPLCONF TERN-SCRIPT kind sha1 text…               a script that the leader may lack
///     REPLCONF TERN-SCRIPTS digest                       ◀─ [script, kind, sha1, text] …, for all scripts and each later change
///     REPLCONF TERN-PING number time                     ◀─ [pong, number, that time, the leader's time]
///                                                        ◀─ [beat] or [superseded, runs], unasked
///
/// The leader keeps a session for each client, so transactions, WATCH and blocking commands are those of the engine.
/// Each call of the follower's program is such a client (`ProgramCall`).
///
/// Both ends send a sign of life at every tick, and count the ticks without one. The leader stops serving a silent link
/// before the follower gives it up, so a client that has got UNCERTAIN for BLPOP takes no later element. A pause of a
/// process does not count as silence.
///
/// Releases that answer TERN-FROM with `OK commits` neither share scripts nor track keys. With a plain OK, they lack
/// TERN-COMMITTED, too. Earlier ones answer TERN-RELAY with a plain OK, and know neither programs nor TERN-VERSIONS.
/// The first ones also refuse TERN-FROM, and know neither the last four requests nor signs of life.
package final class Relay: NodePart {
  enum Frame: Int64 {
    case position = 1
    /// The follower needs a new link.
    case noPosition
    /// For an asynchronous client, the end of the log precedes the bytes. Pushes among the replies are invalidations.
    case output
    /// Nothing was executed.
    case retry
    /// The leader has closed the client's session. With a further number, it has refused to open one because of
    /// `maxclients`.
    case lost
    case pong
    /// The leader receives something on this link. Pings can be delayed by a long request. One with a further number
    /// follows the greeting, if the leader writes receipts (`LostReplies`) and knows TERN-HANGUP. A second number
    /// offers read leases.
    case beat
    /// The link takes no more commands. Only so many TERN-RUN have arrived, and later ones will never be executed.
    case superseded
    /// A program's call has not run, for the reason that follows.
    case refused
    /// It has no further fields if the leader lacks its lease. Earlier releases omit the end of the data.
    case committed
    /// A `ScriptChange`.
    case script
  }

  /// The letters in the flags of TERN-RUN, after the version of the protocol.
  enum Flag {
    static let isAsynchronous: UInt8 = UInt8(ascii: "a")
    static let hasWatches: UInt8 = UInt8(ascii: "w")
    static let isNoTouch: UInt8 = UInt8(ascii: "t")
    static let forcesRecords: UInt8 = UInt8(ascii: "f")
    static let isNoLoop: UInt8 = UInt8(ascii: "n")
    /// The leader tracks the keys that these commands read.
    static let tracksKeys: UInt8 = UInt8(ascii: "k")
    /// It runs with the rights of the link's own user.
    static let isProgram: UInt8 = UInt8(ascii: "p")
    static let needsDisk: UInt8 = UInt8(ascii: "d")
  }

  static let greeting: String = "OK programs"
  /// The digest follows.
  static let originReply: String = "OK scripts "
  static let commitQuestion: [UInt8] = RESPCommand.encode("REPLCONF", "TERN-COMMITTED")
  static let endlessWait: String = "relay-blocking"
  /// The message on this channel is `run client`: see `Session.signature`.
  static let writerChannel: String = "__tern:writer"
  static let tickMilliseconds: Int64 = 100

  let follower: RelayFollower<NodeCore>
  let leader: RelayLeader<NodeCore>
  let scripts: ScriptSharing
  let lostReplies: LostReplies
  let hangUps: HangUps
  private(set) var isSettling: Bool = false
  /// The follower gives up a link after this many silent ticks, and the leader after three quarters of them.
  private var silentTicksMax: Int = 0
  /// The follower gives up the link to a leader whose successor already works after this many silent ticks.
  private var replacedTicksMax: Int = 0
  /// `NodeCore.quorumProgress` at the last tick, and the number of ticks since it has changed.
  private var progress: (value: Int64, stillTicks: Int) = (-1, 0)

  init(_ node: NodeCore) {
    scripts = ScriptSharing(node.engine, node.effects)
    (follower, leader) = (RelayFollower(node, node.holding), RelayLeader(node, node.holding, node.clientLimit, scripts))
    lostReplies = LostReplies(follower)
    hangUps = HangUps(follower, lostReplies, node.holding)
    super.init(node.engine, node.effects)
  }

  func adopt(_ configuration: Configuration) {
    follower.memberLogin = configuration.memberLogin
    follower.forwardsWrites = configuration.membership.forwards
    silentTicksMax = max(configuration.electionTimeout, configuration.ternLease, 600) / Int(Self.tickMilliseconds)
    let isTimeoutGiven: Bool = configuration.membership.electionTimeout > 0
    replacedTicksMax = isTimeoutGiven ? silentTicksMax : 600 / Int(Self.tickMilliseconds)
  }

  // MARK: the embedding program

  /// Whether the program's calls go through the relay while this node follows.
  package var carriesProgram: Bool { follower.carriesProgram }

  /// The driver must take the node's effects afterwards.
  package func begin(_ call: ProgramCall) { follower.begin(call) }
  /// Likewise. `completion` gets a snapshot for a linearizable read, or nil if none is published.
  package func askForSnapshot(_ completion: @escaping SnapshotPublisher.Completion) {
    follower.askForSnapshot(completion)
  }
  package func giveUp(_ call: ProgramCall, _ reason: String) { follower.giveUp(call, reason) }

  // MARK: events

  /// The client of a session that waits in `endlessWait` has closed its sending side. The driver must take the node's
  /// effects afterwards.
  package func inputEnded(of session: Session) { hangUps.note(session) }

  /// Called after each event.
  ///
  /// - Parameter holdOutput: holds the replies that wait for a commit
  func settle(holdOutput: () -> Void) {
    guard !isSettling else { return }
    scripts.publish()
    let isFollowerBusy: Bool = follower.isBusy || !lostReplies.isEmpty
    guard isFollowerBusy || leader.isBusy else { return }
    isSettling = true
    defer { isSettling = false }
    if follower.forwardsWrites, let link: RelayLink = follower.links.last { scripts.begin(on: link) }
    if isFollowerBusy { repeat { follower.serveDeferred() } while lostReplies.advance() }
    leader.serveRequests()
    follower.holdReads()
    holdOutput()
    leader.collectOutput()
    follower.flush()
  }

  /// - Parameters:
  ///   - value: `NodeCore.quorumProgress`
  ///   - roundTrip: to the other members, in milliseconds
  func tick(progress value: Int64?, awaitsLargeWrite: Bool, roundTrip: Int64) {
    let delayTicks: Int = Int(2 * roundTrip / Self.tickMilliseconds)
    let hasMoved: Bool = value != progress.value
    progress = (value ?? -1, hasMoved ? 0 : progress.stillTicks + 1)
    if awaitsLargeWrite { for link in follower.links { link.silence = RelayLink.Silence() } }
    follower.tick(
      hasStreamMoved: hasMoved, silentTicksMax: silentTicksMax + delayTicks,
      replacedTicksMax: replacedTicksMax + delayTicks)
    leader.tick(silentTicksMax: silentTicksMax * 3 / 4)
    guard progress.stillTicks >= silentTicksMax else { return }
    progress.stillTicks = 0
    disconnectCaches()
  }

  /// A full sync has replaced the log. Subscribers may have missed messages, and learn that as they would from one
  /// server.
  func dataReplaced(hasFollowed: Bool) {
    follower.failReads()
    lostReplies.logWasReplaced()
    guard hasFollowed else { return }
    for session in engine.sessions.inOrder where !session.subscriptions.isEmpty {
      if !session.subscriptions.channels.contains(ProgramSubscriptions.sentinelChannel) { engine.kill(session) }
    }
  }

  /// The others may go on without this member. A client must then not trust its cache, and learns that by the end of
  /// its connection.
  private func disconnectCaches() {
    guard engine.tracking.sessionCount > 0 else { return }
    for session in engine.sessions.inOrder where !session.gates.isDisjoint(with: [.tracking, .hearsInvalidations]) {
      engine.kill(session)
    }
  }
}
