internal import TernEngine

/// A follower's connection to one leader, and the requests on it.
final class RelayLink {
  /// Commands of a client that the leader has, without all of their replies.
  struct Run {
    let session: Session
    /// Counts the runs of this link, from 1.
    let number: Int64
    /// Replies that the client does not expect: those to MULTI and the queued commands.
    var skips: Int
    var missing: Int
    var receipt: ExpectedReceipt?
    var transaction: ForwardedTransaction?
    /// See `Relay.Flag.tracksKeys`.
    let tracksKeys: Bool
    /// The leader's epoch, if it may answer a write before the commit.
    let unawaitedEpoch: UInt64?

    /// Passes replies on to the client, except those of a transaction. Returns the place of the last one, once it has
    /// arrived.
    mutating func take(_ bytes: UnsafeRawBufferPointer, isMuted: Bool, _ engine: Engine) -> Range<Int>? {
      var start: Int = 0
      while let end: Int = ReplyScan.end(of: bytes, from: start) {
        let reply: UnsafeRawBufferPointer = UnsafeRawBufferPointer(rebasing: bytes[start..<end])
        if bytes[start] == UInt8(ascii: ">"), !session.gates.contains(.program) {
          engine.tracking.relay(reply, to: session)
        } else if skips > 0 {
          skips -= 1
          transaction?.noteQueuing(reply)
        } else {
          if transaction == nil, !isMuted { session.reply.raw(reply) }
          missing -= 1
          if missing <= 0 { return start..<end }
        }
        start = end
      }
      return nil
    }
  }

  enum Phase: Equatable {
    case connecting
    /// This many replies are still to come.
    case greeting(Int)
    case ready
    /// It takes no more requests, and ends after the last reply.
    case retired
  }

  /// The leader's release, by its reply to TERN-FROM.
  enum Release: Equatable {
    /// It refuses the request.
    case first
    case namingOrigins
    /// It also knows TERN-COMMITTED.
    case namingCommits
    /// It also knows TERN-SCRIPTS, and had these.
    case sharingScripts(digest: String)

    init(reply: String) {
      if reply.hasPrefix(Relay.originReply) {
        self = .sharingScripts(digest: String(reply.dropFirst(Relay.originReply.count)))
      } else {
        self = reply == "OK commits" ? .namingCommits : .namingOrigins
      }
    }
  }

  /// Ticks since the leader has last shown that it hears this link.
  struct Silence {
    var ticks: Int = 0
    /// Those in which its stream has moved, so that only this connection can be at fault.
    var besideStream: Int = 0
  }

  let id: Int
  /// `UpstreamMachine.link`. The relay lasts as long as the stream.
  let stream: Int
  var phase: Phase = .connecting
  var release: Release = .namingOrigins
  /// The leader knows `Relay.Flag.isProgram` and TERN-VERSIONS.
  var takesPrograms: Bool = false
  var offersLeases: Bool = false
  /// Those that the leader has been told.
  var versions: [String: Int] = [:]
  var silence: Silence = Silence()
  var parser: RESPReplyParser = RESPReplyParser(limits: .trusted)
  var output: [UInt8] = []
  var questions: ReadQuestions = ReadQuestions()
  /// Readers that wait until the log has reached the position.
  var catchingUp: [(offset: Int64, readers: [Session], askedAt: Int64, answer: ReadQuestions.Answer)] = []
  var runs: [Int64: Run] = [:]
  /// The clients for which the leader keeps a session, with the `User.limits` that it knows.
  var clients: [Int64: [UInt8]] = [:]
  /// The number of the latest ping.
  private(set) var pings: Int64 = 0
  private var runCount: Int64 = 0

  init(id: Int, stream: Int) { (self.id, self.stream) = (id, stream) }

  var isLegacy: Bool { if case .first = release { true } else { false } }
  var sharesScripts: Bool { if case .sharingScripts = release { true } else { false } }
  var namesCommits: Bool { sharesScripts || release == .namingCommits }

  /// Below the lowest `proto-max-bulk-len`.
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

  /// Does nothing if the leader knows the present rights of the client's user.
  func reportLimits(of session: Session) {
    let limits: [UInt8] = session.user?.limits ?? []
    guard limits != clients.updateValue(limits, forKey: session.id) ?? [], !isLegacy else { return }
    RESPCommand.encode(
      ["REPLCONF", "TERN-LIMITS", String(session.id)].map { Array($0.utf8) } + [limits], into: &output)
  }

  /// A leader of an earlier release gets SCRIPT LOAD, from a client that does not exist and whose reply is therefore
  /// dropped.
  func offer(_ script: ScriptChange) {
    func send(_ words: [String], _ bytes: [UInt8]) {
      let pieces: [[UInt8]] = stride(from: 0, to: bytes.count, by: Self.pieceBytes).map {
        Array(bytes[$0...].prefix(Self.pieceBytes))
      }
      RESPCommand.encode((["REPLCONF"] + words).map { Array($0.utf8) } + pieces, into: &output)
    }
    guard !sharesScripts else {
      return send(
        ["TERN-SCRIPT", String(script.kind.rawValue), String(decoding: script.sha1, as: UTF8.self)], script.source)
    }
    let flags: String = "2" + String(UnicodeScalar(Relay.Flag.isProgram))
    send(
      ["TERN-RUN", "0", "0", flags, "", ""],
      RESPCommand.encode([Array("SCRIPT".utf8), Array("LOAD".utf8), script.source]))
    runCount += 1
  }

  /// - Parameter epoch: the leader's
  func forward(_ session: Session, _ deferral: Deferral, _ engine: Engine, epoch: @autoclosure () -> UInt64) {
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
    let isNew: Bool = clients[session.id] == nil
    reportLimits(of: session)
    let pieces: Int = (bytes.count + Self.pieceBytes - 1) / Self.pieceBytes
    RESPCommand.header("*", 7 + pieces, into: &output)
    for var word in ["REPLCONF", "TERN-RUN", String(session.id), String(session.databaseIndex)] {
      word.withUTF8 { RESPCommand.bulk(UnsafeRawBufferPointer($0), into: &output) }
    }
    let address: [UInt8] = isNew ? Array(session.address.utf8) : []
    for word in [flags, session.user?.name ?? [], address] {
      word.withUnsafeBytes { RESPCommand.bulk($0, into: &output) }
    }
    for start in stride(from: 0, to: bytes.count, by: Self.pieceBytes) {
      bytes[start...].prefix(Self.pieceBytes).withUnsafeBytes { RESPCommand.bulk($0, into: &output) }
    }
    runCount += 1
    let isUnawaited: Bool = (session.isAsynchronous || isTransaction) && deferral.writes
    runs[session.id] = Run(
      session: session, number: runCount, skips: transaction?.skips ?? 0, missing: deferral.count, receipt: receipt,
      transaction: transaction, tracksKeys: tracksKeys, unawaitedEpoch: isUnawaited ? epoch() : nil)
  }
}
