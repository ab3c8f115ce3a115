internal import TernEngine
internal import TernNode
internal import TernSharding

/// How the values of changed keys are read: in rounds, so that several changes of a key become one.
struct ReturnReading {
  /// Keys in a round; fewer if their values are large.
  var keysMax = 64
  /// Requests without an answer.
  var open = 0
  var bytes = 0
  var hasFailed = false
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

  private static let roundKeysMax = 1000
  private static let roundBytesMax = 8 << 20
  private static let retryNanoseconds: Int64 = 200_000_000

  func read() {
    let now = context.now
    guard reading.open == 0, !changed.isEmpty, now >= reading.next else { return }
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
    reading.hasFailed = false
    reading.began = now
    for (destination, keys) in groups { request(keys, from: destination) }
  }

  /// Nil while the key's server does not report changes.
  private func destination(of key: MirrorKey) -> Destination? {
    if let server = reading.asked[key] { return Destination(address: server, isAsking: true) }
    guard let server = context.pool.map?.primary(of: key.slot), watches[server]?.isOn == true else { return nil }
    return Destination(address: server, isAsking: false)
  }

  private func request(_ keys: [MirrorKey], from destination: Destination) {
    let isRedisCluster = context.isRedisCluster
    let expiryCommand = Array((reading.usesRemainingTime ? "PTTL" : "PEXPIRETIME").utf8)
    var commands = KeyCopier.Commands(isAsking: destination.isAsking)
    var places: [(key: MirrorKey, expiry: Int, payload: Int)] = []
    var selected = -1
    for key in isRedisCluster ? keys : keys.sorted() {
      if !isRedisCluster, key.database != selected {
        selected = key.database
        commands.add([Array("SELECT".utf8), Array("\(selected)".utf8)])
      }
      commands.add([expiryCommand, key.name])
      let expiry = commands.count - 1
      commands.add([Array("DUMP".utf8), key.name])
      places.append((key, expiry, commands.count - 1))
    }
    let completion: @Sendable (Result<[RESPValue], ServerFailure>) -> Void = { [self, places] in
      guard !isOver else { return }
      switch $0 {
      case .success(let replies):
        for (key, expiry, payload) in places { take(key, expiry: replies[expiry], replies[payload], from: destination.address) }
      case .failure(let failure):
        for key in keys {
          changed.insert(key)
          // The server that `ASK` has named may be gone for good.
          reading.asked[key] = nil
        }
        fail(failure.description)
      }
      endRequest()
    }
    if let watch = watches[destination.address] {
      watch.send(commands.bytes, replies: commands.count, completion)
    } else {
      // A server that takes its first slots.
      context.pool.link(to: destination.address).send(commands.bytes, replies: commands.count, withinMilliseconds: 60_000) {
        completion($0.mapError { ServerFailure(description: "\($0)") })
      }
    }
  }

  private func take(_ key: MirrorKey, expiry: RESPValue, _ payload: RESPValue, from server: ServerAddress) {
    reading.asked[key] = nil
    if let error = [expiry, payload].first(where: \.isError)?.text {
      changed.insert(key)
      return handle(error, of: key, from: server)
    }
    let now = context.wallMilliseconds
    var time = max(0, min(expiry.integerValue ?? 0, 1 << 60))
    if reading.usesRemainingTime, time > 0 { time += now }
    reading.bytes += payload.bytes?.count ?? 0
    do {
      try context.withCore { try $0.restore(key.name, in: key.database, payload.bytes, expiry: time, now: now) }
    } catch {
      changed.insert(key)
      fail("\(key) cannot be taken from \(server): \(error)")
    }
  }

  private func handle(_ error: String, of key: MirrorKey, from server: ServerAddress) {
    switch Redirection(error: error, from: server) {
    case .moved(let slot, let address)?:
      context.pool.note(slot, movedTo: address)
      movedSlots.insert(slot)
      lookSoon()
    case .ask(_, let address)?: reading.asked[key] = address
    case nil where error.hasPrefix("ERR unknown command") && !reading.usesRemainingTime: reading.usesRemainingTime = true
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
    reading.keysMax = reading.bytes > Self.roundBytesMax ? max(1, reading.keysMax / 4) : min(Self.roundKeysMax, reading.keysMax * 2)
    let now = context.now
    let isHurried = attempt != nil || changed.count > Self.roundKeysMax || watches.values.contains { $0.search != nil }
    reading.next = reading.hasFailed ? now + Self.retryNanoseconds : isHurried ? 0 : now + 4 * (now - reading.began)
    context.environment.soon { self.advance() }
  }
}
