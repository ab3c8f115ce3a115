internal import TernEngine

/// One connection of an untidy client, with everything that was said on it. It stays open after errors.
final class Conversation {
  enum State { case connecting, open, closed }

  /// Unique in its world, and part of the names of its keys.
  let number: Int
  let server: SimulatedNode
  private(set) var state: State = .connecting
  private(set) var exchanges: [Exchange] = []
  /// The number of exchanges with a reply.
  private(set) var answered: Int = 0
  /// Set if the server has sent something that is not the reply to a request.
  private var streamProblem: String?
  private unowned let world: World
  private let connection: Int
  private let fragments: Bool
  private var parser: RESPReplyParser = RESPReplyParser()

  init(_ world: World, from host: Int, to server: SimulatedNode, number: Int, fragments: Bool) {
    (self.world, self.server, self.number, self.fragments) = (world, server, number, fragments)
    connection = world.connect(from: host, token: number, to: server.address, port: server.port)
  }

  var name: String { "connection \(number) to \(server.name)" }
  var outstanding: Int { exchanges.count - answered }
  /// Nothing more will arrive unless another request is sent.
  var isIdle: Bool { state == .closed || outstanding == 0 }
  private var elapsed: Int64 { world.now - World.beginning }

  func send(_ requests: [Request]) {
    exchanges += requests.map { Exchange(request: $0, sentAt: elapsed) }
    if state == .open { transmit(requests) }
  }

  /// The pauses between pieces are about as long as a follower waits for its leader, so that it resumes with half a
  /// request buffered.
  private func transmit(_ requests: [Request]) {
    var rest: ArraySlice<UInt8> = requests.flatMap(\.bytes)[...]
    while fragments, rest.count > 1, world.draws(0.5) {
      let count: Int = Int.random(in: 1..<rest.count, using: &world.random)
      world.enqueue(.bytes(Array(rest.prefix(count))), on: connection, toServer: true)
      rest = rest.dropFirst(count)
      world.connections[connection]?.lastToServer += Int64.random(
        in: 0...(4 * world.faults.latency.upperBound), using: &world.random)
    }
    if !rest.isEmpty { world.enqueue(.bytes(Array(rest)), on: connection, toServer: true) }
  }

  func close() {
    if state != .closed { world.close(connection, byClient: true) }
    state = .closed
  }

  func connected(failure: String?) {
    guard failure == nil else {
      state = .closed
      return
    }
    state = .open
    transmit(exchanges.map(\.request))
  }

  func received(_ bytes: [UInt8]) {
    parser.append(bytes)
    do {
      while let reply = try parser.next() {
        guard outstanding > 0 else { return abort("a reply without a request: \(Exchange.summary(reply))") }
        exchanges[answered].reply = reply
        exchanges[answered].repliedAt = elapsed
        if reply.isError, reply.text?.hasPrefix("READONLY") == false { world.note("\(name): \(exchanges[answered])") }
        answered += 1
      }
    } catch {
      abort("a malformed reply: \(error)")
    }
  }

  private func abort(_ problem: String) {
    streamProblem = problem
    close()
  }

  // MARK: checks

  /// A violation, with the exchanges up to the one at `index`.
  func violation(_ kind: Trial.Kind, _ text: String, at index: Int) -> Trial.Violation {
    let lines: [String] = exchanges.indices.prefix(index + 1).suffix(8).map { "\n    #\($0) \(exchanges[$0])" }
    return Trial.Violation(kind: kind, text: "\(name): \(text)" + lines.joined())
  }

  /// The first reply that does not fit its request.
  var wrongReply: Trial.Violation? {
    var queued: [Request]?
    var hasWatched: Bool = false
    for (index, exchange) in exchanges.enumerated() {
      guard let reply = exchange.reply else { break }
      let request: Request = exchange.request
      var fits: Bool = request.accepts(reply)
      switch request.meaning {
      case .watch: hasWatched = true
      case .multi: queued = []
      case .exec:
        if let results = reply.elements, let queued {
          fits = results.count == queued.count && zip(queued, results).allSatisfy { $0.accepts($1) }
        }
        if reply == .null { fits = hasWatched }
        queued = nil
      default:
        if queued != nil, !reply.isError { fits = reply.text == "QUEUED" }
        queued?.append(request)
      }
      if !fits { return violation(.reply, "#\(index) has a reply of the wrong shape", at: index) }
    }
    return streamProblem.map { violation(.reply, $0, at: answered) }
  }

  /// Call this when the cluster has been healthy for a while.
  var missingReply: Trial.Violation? {
    guard state == .open, outstanding > 0, world.connections[connection]?.isSilent == false else { return nil }
    // As in Redis, a timeout takes longer if the wall clock jumps back.
    if exchanges[answered].request.meaning == .pause, world.injected[.clockJump] != nil { return nil }
    return violation(.silence, "#\(answered) never gets a reply", at: answered)
  }
}
