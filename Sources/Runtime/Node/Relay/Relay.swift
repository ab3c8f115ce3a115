package import TernEngine

/// Lets a follower answer every client, by passing writes and questions on to its leader (rule 14).
///
/// Every member has both ends of the relay, a `RelayFollower` and a `RelayLeader`, because its role can change. The
/// node's lock guards all of their state.
///
/// ## Terms
///
/// - The *stream* is the replication connection on which a follower receives the leader's log.
/// - The *link* is a second connection from the follower to the leader. All of the follower's clients share it.
/// - A *run* is a batch of one client's commands, sent in one TERN-RUN request. A *run ID* is unrelated: as in Redis,
///   it identifies one start of a process.
/// - A *frame* is an array that the leader sends on the link. Its first element is a `Frame`.
/// - The *program* is the Swift program that embeds the node.
/// - The *end of the data* is the end of the log without trailing entries that change no data.
/// - A *receipt* is a log entry that contains the reply to a run (see `LostReplies`).
///
/// The leader keeps a session for each of the follower's clients, so transactions, WATCH and blocking commands behave
/// as they do for the leader's own clients. Each call of the follower's program counts as a client, too
/// (`ProgramCall`).
///
/// ## The protocol
///
/// Each request is an option of REPLCONF. An arrow marks the leader's reply.
///
///     TERN-FROM runID linkNumber                  identifies the follower's process and the link (`Origin`)
///       ◀─ +OK scripts digest                     the digest of the leader's scripts (`ScriptSharing`)
///     TERN-RELAY                                  makes this connection a link
///       ◀─ +OK programs
///     TERN-READ                                   asks for the leader's position; answered after its commit
///       ◀─ [position, epoch, end of the data, end of the log, time] or [noPosition]
///     TERN-COMMITTED                              asks for the commit offset; answered at once
///       ◀─ [committed, epoch, commit offset, required offset, time, end of the data]
///     TERN-RUN client database flags user address bytes…
///       ◀─ [output, client, database, bytes] …, [retry, client] or [lost, client]
///     TERN-POSITION                               only among the commands in a program's TERN-RUN
///       ◀─ [history, offset]
///     TERN-END client                             the client has disconnected
///     TERN-HANGUP client                          the client has closed its sending side (`HangUps`)
///       ◀─ [lost, client]                         only if the client's command is still waiting
///     TERN-LIMITS client rules                    the rights that the client's user has on the follower
///     TERN-LISTEN client kind name 0|1            a subscription ends (0) or begins (1)
///     TERN-VERSIONS member (collection version)…  the record versions that the follower reads (`Takeover`)
///     TERN-SCRIPT kind sha1 text…                 offers a script that the leader may lack
///     TERN-SCRIPTS digest                         subscribes to the leader's scripts
///       ◀─ [script, kind, sha1, text] …           for all scripts if the digests differ, and for each later change
///     TERN-PING number time
///       ◀─ [pong, number, the ping's time, the leader's time]
///
/// The leader also sends `[beat]` and `[superseded, number of runs]` without a request.
///
/// ## Failure detection
///
/// Both ends send a keepalive at every tick, and count the ticks in which they have received nothing. The leader stops
/// serving a silent link before the follower abandons it. Otherwise a BLPOP could still take an element after its
/// client has received UNCERTAIN. Silence is measured in ticks rather than by the clock, so the time for which a
/// process is suspended does not count.
package final class Relay: NodePart {
  /// The kind of a message from the leader to the follower. The raw value is the first element of the message.
  enum Frame: Int64 {
    /// The answer to TERN-READ.
    case position = 1
    /// The leader cannot name a committed position, so the follower must open a new link.
    case noPosition
    /// Replies to a client's forwarded commands. For an asynchronous client, the end offset of the leader's log
    /// precedes the reply bytes. Any push messages among the replies are cache invalidations.
    case output
    /// The leader has executed none of the client's commands, so the follower may send them again.
    case retry
    /// The leader has closed the client's session. If the frame has an extra number, the leader has instead refused to
    /// open a session, because `maxclients` was reached.
    case lost
    /// The answer to TERN-PING.
    case pong
    /// A keepalive which shows that the leader is receiving bytes on this link. Pongs alone are not enough, because a
    /// ping can be stuck behind a long request.
    ///
    /// The first such frame follows the greeting, with three extra numbers. A follower of 0.7.0 needs two before it
    /// uses receipts (`LostReplies`), TERN-HANGUP and read leases.
    case beat
    /// The leader accepts no more commands on this link. The frame says how many TERN-RUN requests have arrived; any
    /// later requests will never be executed.
    case superseded
    /// The leader has not run a call of the follower's program. The frame ends with the error text.
    case refused
    /// The answer to TERN-COMMITTED. It has no further fields if the leader does not hold its lease.
    case committed
    /// Announces that the leader has added or removed scripts. The fields are those of a `ScriptChange`.
    case script
  }

  /// The letters in the `flags` argument of TERN-RUN. They follow a digit that gives the client's RESP version.
  enum Flag {
    static let isAsynchronous: UInt8 = UInt8(ascii: "a")
    static let hasWatches: UInt8 = UInt8(ascii: "w")
    static let isNoTouch: UInt8 = UInt8(ascii: "t")
    static let forcesRecords: UInt8 = UInt8(ascii: "f")
    static let isNoLoop: UInt8 = UInt8(ascii: "n")
    /// Asks the leader to track the keys that these commands read, for client-side caching.
    static let tracksKeys: UInt8 = UInt8(ascii: "k")
    /// Marks a call of the follower's program. It runs with the rights of the user that the link has logged in as.
    static let isProgram: UInt8 = UInt8(ascii: "p")
    static let needsDisk: UInt8 = UInt8(ascii: "d")
  }

  /// The leader's reply to TERN-RELAY.
  static let greeting: String = "OK programs"
  /// The beginning of the leader's reply to TERN-FROM. The digest of the leader's scripts follows it.
  static let originReply: String = "OK scripts "
  static let commitQuestion: [UInt8] = RESPCommand.encode("REPLCONF", "TERN-COMMITTED")
  /// The name of the blocked state of a session whose forwarded command, such as BLPOP, may wait forever.
  static let endlessWait: String = "relay-blocking"
  /// The channel on which the leader's log names the forwarded client that caused the next write, for CLIENT TRACKING
  /// NOLOOP. A message has the follower's run ID and the client's ID. See `Session.signature`.
  static let writerChannel: String = "__tern:writer"
  static let tickMilliseconds: Int64 = 100

  let follower: RelayFollower<NodeCore>
  let leader: RelayLeader<NodeCore>
  let scripts: ScriptSharing
  let lostReplies: LostReplies
  let hangUps: HangUps
  private(set) var isSettling: Bool = false
  /// The number of silent ticks after which the follower abandons a link. The leader stops serving the link after three
  /// quarters of this number.
  private var silentTicksMax: Int = 0
  /// The number of silent ticks after which the follower closes the link to a former leader, if a new leader is already
  /// working.
  private var replacedTicksMax: Int = 0
  /// The value of `NodeCore.quorumProgress` at the last tick, and the number of ticks since it last changed.
  private var progress: (value: Int64, stillTicks: Int) = (-1, 0)

  init(_ node: NodeCore) {
    scripts = ScriptSharing(node.engine, node.effects)
    follower = RelayFollower(node, holding: node.holding)
    leader = RelayLeader(node, holding: node.holding, clientLimit: node.clientLimit, scripts: scripts)
    lostReplies = LostReplies(follower)
    hangUps = HangUps(follower, holding: node.holding)
    super.init(node.engine, node.effects)
  }

  /// - Parameter isWatched: Whether sentinels watch the group. The relay then carries only the program's calls.
  func adopt(_ configuration: Configuration, isWatched: Bool) {
    follower.memberLogin = configuration.memberLogin
    follower.forwardsWrites = configuration.membership.forwards && !isWatched
    silentTicksMax = max(configuration.electionTimeout, configuration.ternLease, 600) / Int(Self.tickMilliseconds)
    let isTimeoutGiven: Bool = configuration.membership.electionTimeout > 0
    replacedTicksMax = isTimeoutGiven ? silentTicksMax : 600 / Int(Self.tickMilliseconds)
  }

  // MARK: the embedding program

  /// Whether the program's calls reach the leader through the relay while this node is a follower.
  package var carriesProgram: Bool { follower.carriesProgram }

  /// Starts a call of the program. The driver must call `NodeCore.takeEffects` afterwards.
  package func begin(_ call: ProgramCall) { follower.begin(call) }

  /// Asks the leader which snapshot a linearizable read may use. `completion` gets the snapshot, or nil if none is
  /// available. The driver must call `NodeCore.takeEffects` afterwards.
  package func askForSnapshot(_ completion: @escaping SnapshotPublisher.Completion) {
    follower.askForSnapshot(completion)
  }

  /// Stops waiting for the leader, and fails the call with `reason`.
  package func giveUp(_ call: ProgramCall, reason: String) { follower.giveUp(call, reason: reason) }

  /// Closes all links and fails the program's calls, because this node leaves its quorum.
  func end(reason: String) {
    follower.end(reason: reason)
    leader.closeLinks()
    engine.deferring.leadingEpoch = nil
    engine.deferring.reads = false
  }

  // MARK: events

  /// Reports that a client has closed its sending side while its session is blocked in the state `endlessWait`. The
  /// driver must call `NodeCore.takeEffects` afterwards.
  package func inputEnded(of session: Session) { hangUps.note(session) }

  /// Does the pending work of both ends of the relay. The node calls this after each event.
  ///
  /// - Parameter holdOutput: Holds back the new replies that must wait for a commit.
  func settle(holdOutput: () -> Void) {
    guard !isSettling else { return }
    scripts.publish()
    let isFollowerBusy: Bool = follower.isBusy || !lostReplies.isEmpty
    guard isFollowerBusy || leader.isBusy else { return }
    isSettling = true
    defer { isSettling = false }
    if follower.forwardsWrites, let link: RelayLink = follower.links.last { scripts.begin(on: link) }
    if isFollowerBusy {
      repeat { follower.serveDeferred() } while lostReplies.advance()
    }
    leader.serveRequests()
    follower.holdReads()
    holdOutput()
    leader.collectOutput()
    follower.flush()
  }

  /// Sends keepalives and detects silent links. The node calls this every `tickMilliseconds`.
  ///
  /// - Parameters:
  ///   - value: The current `NodeCore.quorumProgress`, which keeps changing while a quorum answers the leader.
  ///   - awaitsLargeWrite: Whether a large write is being replicated. It can delay keepalives, so silence is ignored.
  ///   - roundTrip: The round-trip time to the other members, in milliseconds.
  func tick(progress value: Int64?, awaitsLargeWrite: Bool, roundTrip: Int64) {
    let delayTicks: Int = Int(2 * roundTrip / Self.tickMilliseconds)
    let hasMoved: Bool = value != progress.value
    progress.value = value ?? -1
    progress.stillTicks = hasMoved ? 0 : progress.stillTicks + 1
    if awaitsLargeWrite {
      for link in follower.links { link.silence = RelayLink.Silence() }
    }
    follower.tick(
      hasStreamMoved: hasMoved, silentTicksMax: silentTicksMax + delayTicks,
      replacedTicksMax: replacedTicksMax + delayTicks)
    leader.tick(silentTicksMax: silentTicksMax * 3 / 4)
    guard progress.stillTicks >= silentTicksMax else { return }
    progress.stillTicks = 0
    disconnectCachingClients()
  }

  /// Called when a full sync or a truncation has replaced the log. Subscribers may have missed messages, so they are
  /// disconnected, which is how they would learn of a gap from a single Redis server. Sentinels stay connected.
  ///
  /// - Parameter hasFollowed: Whether this member has had data from a leader's epoch before. If not, no subscriber is
  ///   disconnected.
  func dataReplaced(hasFollowed: Bool) {
    follower.failReads()
    lostReplies.logWasReplaced()
    guard hasFollowed else { return }
    for session in engine.sessions.inOrder where !session.subscriptions.isEmpty {
      if !session.subscriptions.channels.contains(ProgramSubscriptions.sentinelChannel) { engine.kill(session) }
    }
  }

  /// Closes the connections that use client-side caching, after this member has lost contact with the quorum. The other
  /// members may be accepting writes for which this member sends no invalidations, and a closed connection tells a
  /// client to discard its cache.
  private func disconnectCachingClients() {
    guard engine.tracking.sessionCount > 0 else { return }
    for session in engine.sessions.inOrder where !session.gates.isDisjoint(with: [.tracking, .hearsInvalidations]) {
      engine.kill(session)
    }
  }
}
