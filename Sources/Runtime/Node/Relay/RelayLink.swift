internal import TernEngine

/// A follower's connection to one leader, with the requests that are in flight on it. The node's lock guards it.
///
/// `Relay` describes the protocol and defines the terms *link*, *stream*, *run* and *receipt*.
final class RelayLink {
  /// A batch of one client's commands that was sent to the leader and has not been answered completely.
  struct Run {
    let session: Session
    /// The sequence number of this run on its link, starting at 1.
    let number: Int64
    /// The number of upcoming replies that must not reach the client. They answer MULTI and the queued commands, which
    /// the follower has already answered itself.
    var repliesToSkip: Int
    /// The number of replies that the client is still waiting for.
    var missingReplies: Int
    var receipt: ExpectedReceipt?
    var transaction: ForwardedTransaction?
    /// Whether the leader was asked to track the keys that these commands read, for client-side caching.
    let tracksKeys: Bool
    /// The leader's epoch if the run has a write that the leader may answer before it is committed; otherwise nil.
    let unawaitedEpoch: UInt64?

    /// Copies the leader's replies to the client's output. The reply to EXEC is not copied, because
    /// `ForwardedTransaction` must complete it first.
    ///
    /// - Returns: The range of the run's last reply in `bytes`, or nil if more replies are expected.
    mutating func take(_ bytes: UnsafeRawBufferPointer, isMuted: Bool, engine: Engine) -> Range<Int>? {
      var start: Int = 0
      while let end: Int = ReplyScan.end(of: bytes, from: start) {
        let reply: UnsafeRawBufferPointer = UnsafeRawBufferPointer(rebasing: bytes[start..<end])
        if bytes[start] == UInt8(ascii: ">"), !session.gates.contains(.program) {
          engine.tracking.relay(reply, to: session)
        } else if repliesToSkip > 0 {
          repliesToSkip -= 1
          transaction?.noteQueuing(reply)
        } else {
          if transaction == nil, !isMuted { session.reply.raw(reply) }
          missingReplies -= 1
          if missingReplies <= 0 { return start..<end }
        }
        start = end
      }
      return nil
    }
  }

  enum Phase: Equatable {
    case connecting
    /// The handshake was sent, and some of its replies have not arrived yet.
    case greeting(missingReplies: Int)
    case ready
    /// The link accepts no new requests. It is closed once its last reply has arrived.
    case retired
  }

  /// Counts the ticks since the leader last showed that it receives requests on this link.
  struct Silence {
    var ticks: Int = 0
    /// The number of silent ticks during which the replication stream made progress. The leader was alive during these
    /// ticks, so only this connection can be at fault.
    var ticksWithLiveStream: Int = 0
  }

  let id: Int
  /// The ID (`UpstreamMachine.link`) of the replication stream that this link belongs to. The link is retired when that
  /// stream ends.
  let stream: Int
  var phase: Phase = .connecting
  /// The digest of the scripts that the leader had at the handshake.
  var scriptsDigest: String = ""
  /// The record versions, by collection, that were last reported to the leader with TERN-VERSIONS.
  var versions: [String: Int] = [:]
  /// The rules that were last reported with `versions`.
  var rules: Set<String> = []
  /// Whether the leader understands a report of rules. One of 0.7.0 would take them for newer versions, and hand over.
  var takesRules: Bool = false
  var silence: Silence = Silence()
  var parser: RESPReplyParser = RESPReplyParser(limits: .trusted)
  var output: [UInt8] = []
  var questions: ReadQuestions = ReadQuestions()
  /// Groups of readers whose question the leader has answered. Each group waits until the follower's log has reached
  /// `offset`.
  var catchingUp: [(offset: Int64, readers: [Session], askedAt: Int64, answer: ReadQuestions.Answer)] = []
  /// The runs that are in flight, by client ID. A client has at most one.
  var runs: [Int64: Run] = [:]
  /// The IDs of the clients for which the leader keeps a session, each with the access rules (`User.limits`) that were
  /// last reported to the leader.
  var clients: [Int64: [UInt8]] = [:]
  /// The sequence number of the latest ping that was sent.
  private(set) var pings: Int64 = 0
  private var runCount: Int64 = 0

  init(id: Int, stream: Int) {
    self.id = id
    self.stream = stream
  }

  /// Long payloads are split into arguments of this many bytes, which is below the lowest possible
  /// `proto-max-bulk-len`.
  private static let pieceBytes: Int = 512 << 10

  func ping(at time: Int64) {
    pings += 1
    output += RESPCommand.encode("REPLCONF", "TERN-PING", String(pings), String(time))
  }

  func report(_ change: PubSub.Change) {
    let words: [String] = ["REPLCONF", "TERN-LISTEN", String(change.sessionID), String(change.kind.rawValue)]
    RESPCommand.encode(
      words.map { Array($0.utf8) } + [change.name, Array((change.isSubscribed ? "1" : "0").utf8)], into: &output)
  }

  /// Sends the access rules of the client's user to the leader, unless the leader already has the current rules.
  func reportLimits(of session: Session) {
    let limits: [UInt8] = session.user?.limits ?? []
    let reportedLimits: [UInt8] = clients.updateValue(limits, forKey: session.id) ?? []
    guard limits != reportedLimits else { return }
    RESPCommand.encode(
      ["REPLCONF", "TERN-LIMITS", String(session.id)].map { Array($0.utf8) } + [limits], into: &output)
  }

  /// Sends a script to the leader.
  func offer(_ script: ScriptChange) {
    let words: [[UInt8]] = ["REPLCONF", "TERN-SCRIPT", String(script.kind.rawValue)].map { Array($0.utf8) }
    let pieces: [[UInt8]] = stride(from: 0, to: script.source.count, by: Self.pieceBytes).map {
      Array(script.source[$0...].prefix(Self.pieceBytes))
    }
    RESPCommand.encode(words + [script.sha1] + pieces, into: &output)
  }

  /// Appends a TERN-RUN request with the session's deferred commands to `output`, and records the run.
  ///
  /// - Parameter epoch: The epoch of the leader at the other end of this link.
  func forward(_ session: Session, deferral: Deferral, engine: Engine, epoch: @autoclosure () -> UInt64) {
    let isTransaction: Bool = deferral.kind == .transaction
    var bytes: [UInt8] = isTransaction ? [] : deferral.run
    let transaction: ForwardedTransaction? =
      isTransaction ? ForwardedTransaction(of: session, engine, into: &bytes) : nil
    let tracksKeys: Bool =
      deferral.readsKeys && (session.tracking?.remembers == true || transaction?.changesTracking == true)
    var flags: [UInt8] = [session.reply.isRESP3 ? UInt8(ascii: "3") : UInt8(ascii: "2")]
    if session.isAsynchronous { flags.append(Relay.Flag.isAsynchronous) }
    if session.gates.contains(.program) { flags.append(Relay.Flag.isProgram) }
    if deferral.needsDisk { flags.append(Relay.Flag.needsDisk) }
    if deferral.ties.watchesKeys { flags.append(Relay.Flag.hasWatches) }
    if session.gates.contains(.forcesRecords) { flags.append(Relay.Flag.forcesRecords) }
    if session.gates.contains(.noTouch) { flags.append(Relay.Flag.isNoTouch) }
    if session.gates.contains(.tracking), session.tracking?.isNoLoop == true { flags.append(Relay.Flag.isNoLoop) }
    if tracksKeys { flags.append(Relay.Flag.tracksKeys) }
    let receipt: ExpectedReceipt? =
      deferral.claimReceipt(for: session, engine.table) ? ExpectedReceipt(link: id, run: runCount + 1) : nil
    if let receipt { flags += receipt.flags }
    let isNewClient: Bool = clients[session.id] == nil
    reportLimits(of: session)
    let pieceCount: Int = (bytes.count + Self.pieceBytes - 1) / Self.pieceBytes
    RESPCommand.header("*", 7 + pieceCount, into: &output)
    for var word in ["REPLCONF", "TERN-RUN", String(session.id), String(session.databaseIndex)] {
      word.withUTF8 { RESPCommand.bulk(UnsafeRawBufferPointer($0), into: &output) }
    }
    let address: [UInt8] = isNewClient ? Array(session.address.utf8) : []
    for word in [flags, session.user?.name ?? [], address] {
      word.withUnsafeBytes { RESPCommand.bulk($0, into: &output) }
    }
    for start in stride(from: 0, to: bytes.count, by: Self.pieceBytes) {
      bytes[start...].prefix(Self.pieceBytes).withUnsafeBytes { RESPCommand.bulk($0, into: &output) }
    }
    runCount += 1
    let mayPrecedeCommit: Bool = (session.isAsynchronous || isTransaction) && deferral.writes
    runs[session.id] = Run(
      session: session, number: runCount, repliesToSkip: transaction?.skips ?? 0, missingReplies: deferral.count,
      receipt: receipt, transaction: transaction, tracksKeys: tracksKeys,
      unawaitedEpoch: mayPrecedeCommit ? epoch() : nil)
  }
}
