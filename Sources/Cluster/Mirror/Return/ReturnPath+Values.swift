internal import TernEngine
internal import TernNode
internal import TernSharding

/// How the values of changed keys are read: in rounds, so that several changes of a key become one.
struct ReturnReading {
  /// Keys in a round; fewer if their values are large.
  var keysMax = 64
  /// Requests without an answer.
  var open = 0
  /// The keys of the requests without an answer.
  var keys: Set<MirrorKey> = []
  var bytes = 0
  var hasFailed = false
  /// Some keys differ, or their slot is moving. That takes a moment to pass.
  var differs: Bool = false
  var began: Int64 = 0
  /// The next round begins then, so that the target has time for its clients.
  var next: Int64 = 0
  /// Keys of slots on their way, with the servers that take them.
  var asked: [MirrorKey: ServerAddress] = [:]
  /// The target does not know `PEXPIRETIME`, which came with Redis 7.0.
  var usesRemainingTime = false
}

extension ReturnPath {
  private struct Destination: Equatable {
    let address: ServerAddress
    let isAsking: Bool
  }

  /// The positions of a key's replies.
  private struct Question {
    let key: MirrorKey
    var script: Int?
    var expiry: Int?
    var payload: Int?
  }

  private static let roundKeysMax = 1000
  private static let roundBytesMax = 8 << 20
  private static let retryNanoseconds: Int64 = 200_000_000

  func read() {
    let now = context.now
    guard mayRead, reading.open == 0, !changed.isEmpty, now >= reading.next else { return }
    var groups: [(destination: Destination, keys: [MirrorKey])] = []
    var count = 0
    // A key that changes after it has left the queue is reported again, and read again.
    for _ in 0..<changed.count {
      guard count < reading.keysMax, let key = changed.popFirst() else { break }
      guard let destination = destination(of: key) else {
        changed.insert(key)
        continue
      }
      if let i = groups.firstIndex(where: { $0.destination == destination }) {
        groups[i].keys.append(key)
      } else {
        groups.append((destination, [key]))
      }
      count += 1
    }
    guard count > 0 else { return }
    reading.open = groups.count
    reading.bytes = 0
    reading.keys = Set(groups.flatMap(\.keys))
    reading.hasFailed = false
    reading.differs = false
    reading.began = now
    for (destination, keys) in groups { request(keys, from: destination) }
  }

  /// Nil while the key's server does not report changes.
  private func destination(of key: MirrorKey) -> Destination? {
    if let server = reading.asked[key] { return Destination(address: server, isAsking: true) }
    guard let server = context.pool.map?.primary(of: key.slot), subscriptions[server]?.isOn == true else { return nil }
    return Destination(address: server, isAsking: false)
  }

  private func request(_ keys: [MirrorKey], from destination: Destination) {
    var commands = KeyCopier.Commands(isAsking: destination.isAsking)
    var selected: Int = context.isRedisCluster ? 0 : -1
    func add(_ words: [[UInt8]], in database: Int) -> Int {
      if database != selected { commands.add([Array("SELECT".utf8), Array("\(database)".utf8)]) }
      selected = database
      commands.add(words)
      return commands.count - 1
    }
    if audit != nil, !context.targetKeys.placements.isEmpty { commands.add(BucketScript.loading) }
    let questions: [Question] = (context.isRedisCluster ? keys : keys.sorted()).map { key in
      var question: Question = Question(key: key)
      let role: TargetKeys.Role = context.targetKeys.role(of: key)
      question.script = audit?.question(about: key, role).map { add($0.words(), in: 0) }
      if case .index = role { return question }
      question.expiry = add(
        [Array((reading.usesRemainingTime ? "PTTL" : "PEXPIRETIME").utf8), key.name], in: key.database)
      question.payload = add([Array("DUMP".utf8), key.name], in: key.database)
      return question
    }
    let isAudited: Bool = audit != nil
    // A server that takes its first slots has no subscription yet.
    let link: any ServerChannel = subscriptions[destination.address]?.link ?? context.pool.link(to: destination.address)
    link.send(commands.bytes, replies: commands.count, withinMilliseconds: 60_000) { [self] in
      guard !isOver else { return }
      reading.keys.subtract(keys)
      // The server that `ASK` has named may be gone for good.
      for key in keys { reading.asked[key] = nil }
      if case .failure(let failure) = $0 { fail(failure.reason) }
      // After a switch, nothing is stored before the snapshot.
      if case .success(let replies) = $0, isAudited == (audit != nil) {
        take(replies, to: questions, from: destination.address)
      } else {
        for key in keys { changed.insert(key) }
      }
      endRequest()
    }
  }

  private func take(_ replies: [RESPValue], to questions: [Question], from server: ServerAddress) {
    var values: [TargetValue] = []
    for question in questions {
      let key: MirrorKey = question.key
      if let error = [question.expiry, question.payload, question.script].compactMap({ $0.map { replies[$0] } }).first(
        where: \.isError)
      {
        changed.insert(key)
        handle(error.text ?? "", of: key, from: server)
        continue
      }
      let value: TargetValue = value(of: question, in: replies)
      reading.bytes += value.payload?.count ?? 0
      values.append(value)
      do {
        for next in try adoption?.take(value) ?? [] { changed.insert(next) }
      } catch {
        changed.insert(key)
        fail("\(key) cannot be taken from \(server): \(error)")
      }
    }
    if audit?.compare(values) == false { reading.differs = true }
  }

  private func value(of question: Question, in replies: [RESPValue]) -> TargetValue {
    var value: TargetValue = TargetValue(key: question.key, payload: question.payload.flatMap { replies[$0].bytes })
    value.expiry = max(0, min(question.expiry.flatMap { replies[$0].integerValue } ?? 0, 1 << 60))
    if reading.usesRemainingTime, value.expiry > 0 { value.expiry += context.wallMilliseconds }
    value.answer = Array(question.script.flatMap { replies[$0].elements }?.dropFirst(3) ?? [])
    return value
  }

  private func handle(_ error: String, of key: MirrorKey, from server: ServerAddress) {
    switch Redirection(error: error, from: server) {
    case .moved(let slot, let address)?:
      context.pool.note(slot, movedTo: address)
      movedSlots.insert(slot)
      lookSoon()
    case .ask(_, let address)?: reading.asked[key] = address
    case .later?: reading.differs = true
    case nil where error.hasPrefix("ERR unknown command") && !reading.usesRemainingTime:
      reading.usesRemainingTime = true
    default: fail("\(server): \(error)")
    }
  }

  private func fail(_ reason: String) {
    reading.hasFailed = true
    context.note(reason)
  }

  private func endRequest() {
    reading.open -= 1
    guard reading.open == 0 else { return }
    reading.keysMax =
      reading.bytes > Self.roundBytesMax ? max(1, reading.keysMax / 4) : min(Self.roundKeysMax, reading.keysMax * 2)
    let now = context.now
    let isHurried =
      attempt != nil || audit != nil || changed.count > Self.roundKeysMax
      || subscriptions.values.contains { $0.search != nil }
    reading.next = reading.hasFailed ? now + Self.retryNanoseconds : isHurried ? 0 : now + 4 * (now - reading.began)
    if reading.differs, changed.count < Self.roundKeysMax { reading.next = max(reading.next, now + 2_000_000) }
    context.environment.soon { self.advance() }
    if reading.differs { context.pool.network.schedule(inMilliseconds: 3) { self.advance() } }
  }
}
