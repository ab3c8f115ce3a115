internal import TernEngine
internal import TernNode
internal import TernSharding

/// Finds the target, checks what it can hold, and decides where to begin.
extension Mirror {
  struct Target: Sendable {
    var map: SlotMap
    var version = ""
    var isValkey = false
    var keys = 0
    /// Where an earlier mirror was.
    var place: String?

    /// Values as Redis 7.0 writes them.
    var knowsPayloads: Bool { version.compareVersion(with: [7, 0]) }
    var knowsFieldExpiries: Bool { isValkey ? version.compareVersion(with: [9, 0]) : version.compareVersion(with: [7, 4]) }
  }

  func connect() {
    pool.refresh { [self] in
      switch $0 {
      case .failure(let failure):
        if failure.isFinal { refuse(failure.description) } else { tryLater(failure.description) }
      case .success(let map):
        if let gap = map.gap { return tryLater("no server has the slots \(gap.lowerBound) to \(gap.upperBound)") }
        examine(Target(map: map), map.shards.map(\.primary))
      }
    }
  }

  /// Asks one server after the other.
  private func examine(_ target: Target, _ servers: [ServerAddress]) {
    guard let server = servers.first else { return askForPlace(target) }
    let request = RESPCommand.encode("INFO", "server") + RESPCommand.encode("INFO", "keyspace") + RESPCommand.encode("INFO", "stats")
    pool.link(to: server).send(request, replies: 3, withinMilliseconds: 5000) { [self] in
      switch $0 {
      case .failure(.refused(let line)): refuse("\(server) refuses the connection: \(line)")
      case .failure(.notSent(let reason)), .failure(.lost(let reason)): tryLater(reason)
      case .success(let replies):
        if let error = replies.first(where: \.isError)?.text { return refuse("\(server): \(error)") }
        let facts = Self.fields(replies[0].text ?? "")
        var target = target
        // The oldest decides.
        let version = facts["valkey_version"] ?? facts["redis_version"] ?? ""
        target.isValkey = facts["valkey_version"] != nil
        if target.version.isEmpty || !version.compareVersion(with: target.version.versionNumbers) { target.version = version }
        for (name, value) in Self.fields(replies[1].text ?? "") where name.hasPrefix("db") { target.keys += Self.keyCount(value) }
        // Evictions from a server that has keys of an earlier mirror may have hit those.
        if target.keys == 0 { evictions[server] = Self.fields(replies[2].text ?? "")["evicted_keys"].flatMap { Int($0) } }
        let id = facts["run_id"] ?? ""
        if id == host.options.identity.runID { return refuse("\(server) is this node itself") }
        runIDs[server] = id
        examine(target, Array(servers.dropFirst()))
      }
    }
  }

  static func fields(_ text: String) -> [String: String] {
    var fields: [String: String] = [:]
    for line in text.split(whereSeparator: \.isNewline) {
      let parts = line.split(separator: ":", maxSplits: 1)
      if parts.count == 2 { fields[String(parts[0])] = String(parts[1]) }
    }
    return fields
  }

  /// Of `keys=3,expires=0,avg_ttl=0`.
  static func keyCount(_ value: String) -> Int {
    let count = value.split(separator: ",").first { $0.hasPrefix("keys=") }.flatMap { Int($0.dropFirst(5)) } ?? 0
    // Sums of what a server claims do not overflow.
    return max(0, min(count, 1 << 40))
  }

  private func askForPlace(_ target: Target) {
    guard let server = target.map.primary(of: HashSlot.of(Self.placeKey)) else { return tryLater("the cluster has no slots") }
    pool.link(to: server).send(RESPCommand.encode([Array("GET".utf8), Self.placeKey]), replies: 1, withinMilliseconds: 5000) { [self] in
      guard case .success(let replies) = $0, let reply = replies.first else { return tryLater("\(server) has closed the connection") }
      if reply.isError { return tryLater("\(server): \(reply.text ?? "")") }
      var target = target
      target.place = reply.text
      probe(target, at: server)
    }
  }

  /// Commands that managed services remove or forbid, each in a form that changes nothing.
  private static let probes: [(name: String, words: [String])] = [
    ("RESTORE", ["RESTORE", String(decoding: placeKey, as: UTF8.self), "0", ""]),
    ("DUMP", ["DUMP", String(decoding: placeKey, as: UTF8.self)]),
    ("SCAN", ["SCAN", "0", "COUNT", "1"]), ("CLIENT PAUSE", ["CLIENT", "PAUSE", "0", "WRITE"]),
    ("CLIENT TRACKING", ["CLIENT", "TRACKING", "OFF"]),
  ]

  private func probe(_ target: Target, at server: ServerAddress) {
    let request: [UInt8] = Self.probes.flatMap { RESPCommand.encode($0.words.map { Array($0.utf8) }) }
    pool.link(to: server).send(request, replies: Self.probes.count, withinMilliseconds: 5000) { [self] in
      guard case .success(let replies) = $0 else { return tryLater("\(server) has closed the connection") }
      let errors: [(name: String, line: String)] = zip(Self.probes, replies).filter(\.1.isError).map { ($0.name, $1.text ?? "") }
      if let passing = errors.first(where: { Redirection(error: $0.line, from: server) != nil || $0.line.hasPrefix("OOM") }) {
        return tryLater("\(server): \(passing.line)")
      }
      // RESTORE that is allowed complains about its arguments.
      status.forbidden = errors.filter { !$0.line.hasPrefix("BUSYKEY") && !$0.line.contains("payload") }.map(\.name)
      if let needed = status.forbidden.first(where: { $0 == "DUMP" || $0 == "SCAN" }) {
        return refuse("\(server) forbids \(needed), without which the two sides cannot be compared")
      }
      if let obstacle = returnObstacle { host.log(.warning, "Mirror to \(status.target): \(obstacle).") }
      begin(target)
    }
  }

  /// Why clients could not come back after a switch.
  var returnObstacle: String? {
    status.forbidden.first { $0.hasPrefix("CLIENT") }.map { "the target forbids \($0), so after a switch only RETURN FORCE leads back" }
  }

  private func begin(_ target: Target) {
    // The next tick sees to the way back.
    if host.withCore({ $0.engine.relocation }) != nil { return nextAttempt = 0 }
    if let place = target.place, place.hasPrefix("2 ") { return resumeSwitch(target, place) }
    if let problem = refusal(target) { return refuse(problem) }
    status.problem = nil
    storedPlace = target.place
    copier.avoidsRestore = !takesPayloads(target)
    functionsVersion += 1
    if let place = target.place, resume(place) { return }
    let hadPlace = target.place != nil
    guard let server = target.map.primary(of: HashSlot.of(Self.placeKey)) else { return tryLater("the cluster has no slots") }
    // First of all, so that the keys which follow are known as those of a mirror.
    pool.link(to: server).send(Self.noPlace, replies: 1, withinMilliseconds: 5000) { [self] in
      guard case .success(let replies) = $0, let reply = replies.first else { return tryLater("\(server) has closed the connection") }
      if reply.isError { return tryLater("\(server): \(reply.text ?? "")") }
      host.withCore { if $0.hasAbandonedTarget { $0.relocate(to: nil, now: host.clock.wallMilliseconds()) } }
      beginPass(sweeps: hadPlace)
    }
  }

  /// The target has the clients of a node already. If it was this one and nothing was written here since, a crash has come before the disk
  /// knew of the switch.
  private func resumeSwitch(_ target: Target, _ mark: String) {
    guard host.withCore({ $0.hasJustMade(switchMark: mark) && !$0.hasAbandonedTarget }) else {
      return refuse("clients were sent to this target, which may have newer data: empty it with FLUSHALL, or choose another")
    }
    host.log(.warning, "Clients had been sent to \(status.target) before this node restarted, and are sent there again.")
    host.withCore { $0.relocate(to: target.map.relocation, now: host.clock.wallMilliseconds()) }
    nextAttempt = 0
  }

  /// There is a mirror that cannot be continued.
  static var noPlace: [UInt8] { RESPCommand.encode([Array("SET".utf8), placeKey, Array("0".utf8)]) }

  private func takesPayloads(_ target: Target) -> Bool { target.knowsPayloads && !status.forbidden.contains("RESTORE") }

  /// Why the target cannot hold these data.
  private func refusal(_ target: Target) -> String? {
    guard target.place != nil || target.keys == 0 else {
      return "the target has \(target.keys) keys already: empty it with FLUSHALL, or choose another"
    }
    let (snapshot, functions) = host.withCore { ($0.engine.takeSnapshot(), $0.functions.count) }
    defer { host.withCore { $0.engine.release(snapshot) } }
    let name = "\(target.isValkey ? "Valkey" : "Redis") \(target.version)"
    if target.map.isCluster, let index = snapshot.databases.indices.dropFirst().first(where: { snapshot.databases[$0].count > 0 }) {
      return "database \(index) has \(snapshot.databases[index].count) keys, and a cluster has only database 0"
    }
    if functions > 0, !target.knowsPayloads { return "there are functions, which need Redis 7.0 or later; the target is \(name)" }
    let timed = snapshot.holdsFieldExpiries && !target.knowsFieldExpiries
    guard timed || !takesPayloads(target) else { return nil }
    for tree in snapshot.databases {
      var walk = TableWalk(tree)
      while let entry = walk.next() {
        if timed, entry.nextFieldExpiry != nil {
          return "the hash '\(printable(entry.keyBytes))' has fields that expire, which need Redis 7.4 or Valkey 9; the target is \(name)"
        }
        if !takesPayloads(target), entry.type == .stream {
          let need: String = target.knowsPayloads ? "RESTORE, which the target forbids" : "Redis 7.0 or later; the target is \(name)"
          return "the stream '\(printable(entry.keyBytes))' needs \(need)"
        }
      }
    }
    return nil
  }

  /// Continues where an earlier mirror was, of this process or of another member that has led. Returns false if the log does not reach back.
  private func resume(_ text: String) -> Bool {
    let parts = text.split(separator: " ")
    guard parts.count == 4, parts[0] == "1", let offset = Int64(parts[2]), let database = Int(parts[3]), database >= 0 else { return false }
    let position = LogPosition(replid: String(parts[1]), offset: offset, database: database)
    let opened = host.withCore { core in
      core.openFeed(from: position, now: host.clock.wallMilliseconds()).map {
        (feed: $0.id, start: $0.start, end: core.engine.log.endOffset)
      }
    }
    guard let opened else { return false }
    read(opened.feed, opened.start)
    // What came after it may or may not have been sent.
    certainFrom = opened.end
    ledger.isCertain = cursor >= certainFrom
    status.phase = .following
    status.keysCopied = 0
    status.keysTotal = 0
    host.log(.notice, "Mirror to \(status.target): continues at offset \(offset).")
    schedulePump()
    return true
  }

  func read(_ feed: Int, _ start: LogPosition) {
    self.feed = feed
    cursor = start.offset
    replid = start.replid
    reader = EffectReader(host.commandTable, from: start.offset, database: start.database)
  }

  /// Copies everything, beginning with a snapshot.
  ///
  /// - Parameter sweeps: the target may have keys that are no longer here
  func beginPass(sweeps: Bool) {
    endReading()
    if sweeps, sweepDebt == nil { sweepDebt = ledger.incur() }
    let opened = host.withCore { core -> (feed: Int, start: LogPosition, snapshot: Snapshot)? in
      core.openFeed(from: nil, now: host.clock.wallMilliseconds()).map { ($0.id, $0.start, core.engine.takeSnapshot()) }
    }
    guard let opened else { return tryLater("the log cannot be read") }
    read(opened.feed, opened.start)
    certainFrom = cursor
    ledger.isCertain = true
    ledger.beginPass()
    walk = MirrorWalk(opened.snapshot)
    status.phase = .copying
    status.keysCopied = 0
    status.keysTotal = opened.snapshot.keyCount
    host.log(.notice, "Mirror to \(status.target): copies \(status.keysTotal) keys.")
    schedulePump()
  }
}

extension String {
  /// Of `7.0.15`, or `9.0.0-rc1`.
  fileprivate var versionNumbers: [Int] {
    split(separator: ".").map { Int($0.prefix { $0.isNumber }) ?? 0 }
  }

  /// Whether this version is at least that one.
  fileprivate func compareVersion(with other: [Int]) -> Bool { !versionNumbers.lexicographicallyPrecedes(other) }
}
