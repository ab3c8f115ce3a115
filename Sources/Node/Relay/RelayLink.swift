internal import TernEngine

/// A follower's connection to one leader.
final class RelayLink {
  /// Commands of a client that the leader has, without all of their replies.
  struct Run {
    let session: Session
    /// Replies that the client does not expect: those to MULTI and the queued commands.
    var skips: Int
    var missing: Int
  }

  let id: Int
  /// `UpstreamMachine.link`. The relay lasts as long as the stream.
  let stream: Int
  var parser: RESPReplyParser = RESPReplyParser(limits: .trusted)
  /// Replies to the greeting that are still to come; nil before the connection is open.
  var greetings: Int?
  /// Set when the link takes no more requests.
  var closesAt: Int64?
  var output: [UInt8] = []
  /// The readers for which the position was asked, and when; nil if no question is open.
  var question: (readers: [Session], at: Int64)?
  /// Readers that wait until the log has reached the position.
  var catchingUp: [(offset: Int64, readers: [Session])] = []
  var runs: [Int64: Run] = [:]
  /// The clients for which the leader keeps a session.
  var clients: Set<Int64> = []

  init(id: Int, stream: Int) { (self.id, self.stream) = (id, stream) }

  var isReady: Bool { greetings == 0 && closesAt == nil }

  /// Below the lowest `proto-max-bulk-len`.
  private static let pieceBytes: Int = 512 << 10

  func forward(_ session: Session, _ deferral: Deferral, _ engine: Engine) {
    let isTransaction: Bool = deferral.kind == .transaction
    let bytes: [UInt8] = isTransaction ? engine.routing.encodedTransaction(of: session) : deferral.run
    var flags: [UInt8] = [session.reply.isRESP3 ? UInt8(ascii: "3") : UInt8(ascii: "2")]
    if session.isAsynchronous { flags.append(UInt8(ascii: "a")) }
    if deferral.watchesAtLeader { flags.append(UInt8(ascii: "w")) }
    let pieces: Int = (bytes.count + Self.pieceBytes - 1) / Self.pieceBytes
    RESPCommand.header("*", 7 + pieces, into: &output)
    for var word in ["REPLCONF", "TERN-RUN", String(session.id), String(session.databaseIndex)] {
      word.withUTF8 { RESPCommand.bulk(UnsafeRawBufferPointer($0), into: &output) }
    }
    let address: [UInt8] = clients.insert(session.id).inserted ? Array(session.address.utf8) : []
    for word in [flags, session.user?.name ?? [], address] { word.withUnsafeBytes { RESPCommand.bulk($0, into: &output) } }
    for start in stride(from: 0, to: bytes.count, by: Self.pieceBytes) {
      bytes[start...].prefix(Self.pieceBytes).withUnsafeBytes { RESPCommand.bulk($0, into: &output) }
    }
    runs[session.id] = .init(session: session, skips: isTransaction ? 1 + session.transaction.count : 0, missing: deferral.count)
  }
}
