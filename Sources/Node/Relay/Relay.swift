internal import TernEngine

/// Lets a follower answer every client (rule 14). It has one connection to its leader besides the stream, for all of its clients:
///
///     REPLCONF TERN-RELAY                                        ◀─ +OK
///     REPLCONF TERN-READ                                         ◀─ [position, epoch, end of the data, end of the log] or [noPosition]
///     REPLCONF TERN-RUN client database flags user address bytes… ◀─ [output, client, database, bytes] …, [retry, client] or [lost, client]
///     REPLCONF TERN-END client
///
/// The leader keeps a session for each client, so transactions, WATCH and blocking commands are those of the engine.
final class Relay {
  enum Frame: Int64 {
    case position = 1, noPosition, output
    /// Nothing was executed.
    case retry
    /// The leader has closed the client's session.
    case lost
  }

  // On a follower.
  /// The present one comes last, if there is one. The others only wait for their last replies.
  var links: [RelayLink] = []
  var nextLink: Int = -1
  var opensAt: Int64 = .min
  /// The link of the stream whose leader does not relay: it is of an earlier release, or refuses this member.
  var refusedStream: Int?
  /// Blocked sessions for which nothing has been sent.
  var waiting: [Session] = []
  /// Replies that have seen more of the log than `confirmed`.
  var held: HoldQueue = HoldQueue()
  /// The present leader has committed all data up to here.
  var confirmed: Int64 = -1
  var counts: (reads: Int, forwards: Int) = (0, 0)

  // On a leader.
  var requests: [RelayRequest] = []
  /// By the ids of their sessions, and by the ids of the relay's session and the follower's client.
  var proxies: [Int64: Proxy] = [:]
  var proxyIDs: [Int64: [Int64: Int64]] = [:]

  var isSettling: Bool = false
  var current: RelayLink? { links.last.flatMap { $0.closesAt == nil ? $0 : nil } }
}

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
}

/// A request of a follower. It runs after the batch in which it has arrived.
struct RelayRequest {
  enum Kind {
    case read
    case run(client: Int64, database: Int, flags: [UInt8], user: [UInt8]?, address: String, bytes: [UInt8])
    case end(client: Int64)
  }

  let carrier: Session
  let kind: Kind
}

/// The session on the leader for a client of a follower.
final class Proxy {
  let session: Session
  let carrier: Session
  let client: Int64
  /// Commands behind one that waits.
  var rest: [UInt8] = []

  init(_ session: Session, carrier: Session, client: Int64) { (self.session, self.carrier, self.client) = (session, carrier, client) }
}
