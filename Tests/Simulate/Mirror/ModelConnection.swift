import TernEngine
import TernMirror
import TernNode
import TernSharding

/// Both ends of a connection from the mirror to a shard, with delays in both directions.
final class ModelConnection: ServerChannel, @unchecked Sendable {
  private struct Request {
    let replyCount: Int
    let byteCount: Int
    let deadline: Int64
    /// Nil after the deadline.
    var completion: (@Sendable (Result<[RESPValue], LeaderLinkFailure>) -> Void)?
    var replies: [RESPValue] = []
  }

  private struct ServerEnd {
    let shard: ModelShard
    let session: Session
    var commands: ArraySlice<[[UInt8]]> = []
    var isAsking: Bool = false
    /// A timer will go on with the commands.
    var isWaiting: Bool = false
  }

  private static let clusterWord: [UInt8] = Array("CLUSTER".utf8)

  let address: ServerAddress
  private(set) var clientID: Int64?
  private(set) var isOver: Bool = false
  private(set) var openBytes: Int = 0
  var onPush: (([RESPValue]) -> Void)?
  var onEnd: ((String) -> Void)?
  private let cluster: ModelCluster
  private let isToReplica: Bool
  private var requests: [Request] = []
  private var server: ServerEnd?
  /// When the last bytes arrive in each direction. Later ones cannot overtake them.
  private var arrivals: (request: Int64, reply: Int64) = (0, 0)

  private var time: Timeline { cluster.time }
  var session: Session? { server?.session }

  init(_ cluster: ModelCluster, to address: ServerAddress) {
    self.cluster = cluster
    self.address = address
    isToReplica = cluster.isRedisCluster && cluster.shards.contains { $0.replica == address }
    guard !isToReplica else { return }
    guard let shard = cluster.shards.first(where: { $0.address == address }), let core = shard.core else {
      time.after(time.pick(1...3)) { [self] in close("\(address) cannot be reached") }
      return
    }
    let session: Session = core.engine.openSession(address: "mirror", localAddress: "")
    session.reply.isRESP3 = true
    _ = RESPCommand.encode("CLIENT", "SETNAME", MirrorMachine.clientName).withUnsafeBytes {
      core.receive(session, $0, now: time.now)
    }
    _ = session.takeReplies()
    (server, clientID) = (ServerEnd(shard: shard, session: session), session.id)
    shard.connections.append(self)
  }

  private func transmit(_ arrival: inout Int64, _ body: @escaping () -> Void) {
    arrival = max(arrival, time.now + time.pick(1...3))
    time.after(arrival - time.now, body)
  }

  func stall(milliseconds: Int64) {
    if time.oneIn(2) {
      delayRequests(milliseconds: milliseconds)
    } else {
      arrivals.reply = max(arrivals.reply, time.now + milliseconds)
    }
  }

  func delayRequests(milliseconds: Int64) { arrivals.request = max(arrivals.request, time.now + milliseconds) }

  // MARK: the mirror's end

  func send(
    _ bytes: [UInt8], replies count: Int, withinMilliseconds limit: Int64,
    _ completion: @escaping @Sendable (Result<[RESPValue], LeaderLinkFailure>) -> Void
  ) {
    guard !isOver else { return completion(.failure(.notSent("the connection to \(address) is closed"))) }
    time.record(bytes)
    openBytes += bytes.count
    requests.append(
      Request(replyCount: count, byteCount: bytes.count, deadline: time.now + limit, completion: completion))
    transmit(&arrivals.request) { [self] in
      let commands: [[[UInt8]]] = RESPValue.all(in: bytes).map { $0.elements?.compactMap(\.bytes) ?? [] }
      guard !isToReplica else { return answerAsReplica(commands) }
      server?.commands += commands
      execute()
    }
  }

  /// A replica names the primaries and its eviction policy, which is all that a client needs of it. Any other command
  /// ends the connection.
  private func answerAsReplica(_ commands: [[[UInt8]]]) {
    if commands == [[Array("INFO".utf8), Array("memory".utf8)]],
      let shard = cluster.shards.first(where: { $0.replica == address })
    {
      return reply([.bulkString(Array("maxmemory_policy:\(shard.replicaPolicy)\r\n".utf8))])
    }
    guard commands.allSatisfy({ $0 == [Self.clusterWord, Array("SLOTS".utf8)] }) else {
      return cut("\(address) is a replica")
    }
    reply(commands.map { _ in cluster.slots })
  }

  func checkTime(_ now: Int64) {
    let late = requests.indices.filter { time.now >= requests[$0].deadline }.compactMap {
      requests[$0].completion.take()
    }
    for completion in late { completion(.failure(.lost("\(address) did not answer in time"))) }
  }

  func close(_ reason: String) {
    guard !isOver else { return }
    cut(reason)
    transmit(&arrivals.request) { [self] in endAtServer() }
  }

  /// Ends the connection without the server noticing. It still executes the commands that are on their way.
  func cut(_ reason: String) {
    guard !isOver else { return }
    isOver = true
    let open: [Request] = requests
    (requests, onPush) = ([], nil)
    openBytes = 0
    for request in open { request.completion?(.failure(.lost(reason))) }
    onEnd.take()?(reason)
  }

  private func reply(_ values: [RESPValue]) {
    transmit(&arrivals.reply) { [self] in
      for value in values where !isOver {
        if case .push(let parts) = value {
          onPush?(parts)
          continue
        }
        requests[0].replies.append(value)
        guard requests[0].replies.count == requests[0].replyCount else { continue }
        let request: Request = requests.removeFirst()
        openBytes -= request.byteCount
        request.completion?(.success(request.replies))
      }
    }
  }

  // MARK: the server's end

  func endAtServer() {
    guard let server = server.take() else { return }
    server.shard.connections.removeAll { $0 === self }
    server.shard.core?.closeSession(server.session, now: time.now)
    time.after(time.pick(1...3)) { [self] in cut("\(address) has closed the connection") }
  }

  func sendOutput() { if let session, session.reply.count > 0 { reply(session.takeReplies()) } }

  private func execute() {
    while let end = server, !end.isWaiting, let command = end.commands.first {
      let name: String = command.prefix(command[0] == Self.clusterWord ? 2 : 1).map {
        String(decoding: $0, as: UTF8.self)
      }.joined(
        separator: " ")
      if name == "WAIT" {
        let delay: Int64 = end.shard.replicaDelay ?? .max
        if delay <= 100 { end.shard.replicateAll() }
        server?.commands.removeFirst()
        return wait(milliseconds: min(delay, 100)) { [self] in reply([.integer(delay <= 100 ? 1 : 0)]) }
      } else if let answer = answer(name, command, end) {
        reply([answer])
      } else if end.session.gates.contains(.blocked)
        || RESPCommand.encode(cluster.refusing(command, at: end.shard)).withUnsafeBytes({
          end.shard.core?.receive(end.session, $0, now: time.now)
        }) == 0
      {
        // Writes are paused.
        return wait(milliseconds: 10) {}
      }
      server?.commands.removeFirst()
      server?.isAsking = name == "ASKING"
      end.shard.settle()
    }
  }

  /// The replies that the cluster gives in place of the engine.
  private func answer(_ name: String, _ command: [[UInt8]], _ end: ServerEnd) -> RESPValue? {
    guard cluster.isRedisCluster else { return nil }
    switch name {
    case "ASKING": return .simpleString(Array("OK".utf8))
    case "CLUSTER SLOTS": return cluster.slots
    case "CLUSTER NODES": return .bulkString(Array(cluster.nodes(at: end.shard).utf8))
    default:
      return cluster.redirection(of: [command], at: end.shard, isAsking: end.isAsking).map { .error(Array($0.utf8)) }
    }
  }

  private func wait(milliseconds: Int64, then body: @escaping () -> Void) {
    server?.isWaiting = true
    time.after(milliseconds) { [self] in
      guard server != nil else { return }
      server?.isWaiting = false
      body()
      execute()
    }
  }
}
