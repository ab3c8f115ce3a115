internal import TernEngine
internal import TernNode
internal import TernSharding

/// Brings here what clients write to the target after a switch, so that they can return at any time.
///
/// Each server of the target reports the names of changed keys (`CLIENT TRACKING`), and their present values are read. A value replaces the
/// one here, so a report may be late, repeated, or come from the former server of a slot. If a connection ends, reports are missing, and
/// all keys of that server are read again.
///
/// `ReturnPath+Values.swift` reads the values, and a `ReturnAttempt` takes the clients back.
final class ReturnPath: @unchecked Sendable {
  /// Names are searched for while fewer keys than this wait.
  private static let waitingMax = 5000
  private static let lookNanoseconds: Int64 = 1_000_000_000

  let context: MirrorContext
  private(set) var watches: [ServerAddress: TargetWatch] = [:]
  /// Their values over there are to be read.
  var changed: KeyQueue = KeyQueue()
  /// Databases with keys on either side. A cluster has one.
  private(set) var databases: Set<Int> = [0]
  var reading = ReturnReading()
  var attempt: ReturnAttempt?
  /// The slots as of the last look, and those that `MOVED` has named since.
  private var knownMap: SlotMap?
  var movedSlots: Set<Int> = []
  private var nextLook: Int64 = 0
  private var searches = 0
  private(set) var isOver = false

  init(_ context: MirrorContext) {
    self.context = context
    knownMap = context.pool.map
    databases.formUnion(context.withCore { core in (0..<core.engine.databaseCount).filter { core.engine.database($0).count > 0 } })
  }

  /// Begins while both sides are equal and nothing is written.
  ///
  /// - Parameter completion: called when all servers report changes, or one does not
  func open(_ completion: @escaping @Sendable () -> Void) {
    let servers = context.primaries
    let open = Countdown(servers.count, completion)
    for server in servers { watch(server, searches: false) { open.step() } }
  }

  func close() {
    isOver = true
    for watch in allWatches { watch.close() }
    watches = [:]
    attempt?.abandon("the mirror has ended")
    (context.status.canReturn, context.status.keysWaiting) = (false, 0)
  }

  /// Called often.
  func tick() {
    let now: Int64 = context.now
    for watch in allWatches { watch.checkTime(now) }
    if now >= nextLook { look {} }
    advance()
    guard !isOver else { return }
    context.forgetOldProblem()
    context.status.canReturn = isComplete
    context.status.keysWaiting = changed.count
  }

  func advance() {
    guard !isOver else { return }
    for watch in allWatches { search(watch) }
    read()
    attempt?.advance()
  }

  /// All writes to the target are here, but for the last moments.
  var isComplete: Bool {
    guard let map = context.pool.map, !map.shards.isEmpty, context.returnObstacle == nil else { return false }
    return changed.count < 1000
      && map.shards.allSatisfy { shard in
        watches[shard.primary].map { $0.isOn && $0.search == nil && !$0.hasLostData } ?? false
      }
  }

  // MARK: servers

  var allWatches: [TargetWatch] { watches.byAddress.map(\.value) }

  /// Stores the mark of the switch again.
  func markSwitched() {
    guard let server = context.pool.map?.primary(of: Checkpoint.slot) else { return }
    let request: [UInt8] = RESPCommand.encode(Checkpoint.command(context.withCore { $0.switchMark }))
    context.pool.link(to: server).send(request, replies: 1, withinMilliseconds: 10_000) { _ in }
  }

  func lookSoon() { nextLook = 0 }

  /// Finds servers that have come or gone, and databases that are new.
  func look(_ completion: @escaping @Sendable () -> Void) {
    nextLook = context.now + Self.lookNanoseconds
    context.pool.refresh { [self] in
      guard !isOver else { return }
      defer { completion() }
      switch $0 {
      case .failure(let failure): context.note(failure.description)
      case .success(let map):
        let primaries = map.shards.map(\.primary)
        for (address, watch) in watches.byAddress where !primaries.contains(address) {
          watches[address] = nil
          watch.close()
        }
        let new = primaries.filter { watches[$0] == nil }
        rereadMovedSlots(map, searched: new)
        for address in new { watch(address, searches: true) {} }
        // The one that had the mark may be gone.
        if !new.isEmpty { markSwitched() }
        for watch in allWatches where watch.isOn {
          // Also shows that the connection works, over which nothing may have come for long.
          watch.ask([["INFO", "keyspace"]]) { [self] in if !map.isRedisCluster { note(watch, $0) } }
          if watch.hasLostData { context.note("\(watch.address) came back without its keys; they stay here") }
        }
      }
    }
  }

  /// A search finds the removed keys only of slots that its server has at that moment. So a removal that was not reported would be lost with
  /// a slot that moves.
  ///
  /// - Parameter searched: servers whose search has yet to begin
  private func rereadMovedSlots(_ map: SlotMap, searched: [ServerAddress]) {
    if let knownMap, knownMap != map {
      movedSlots.formUnion((0..<HashSlot.count).filter { knownMap.primary(of: $0) != map.primary(of: $0) })
    }
    let slots: Set<Int> = movedSlots.filter { slot in
      map.primary(of: slot).map(searched.contains) == false && knownMap?.primary(of: slot).flatMap { watches[$0] }?.hasLostData != true
    }
    (knownMap, movedSlots) = (map, [])
    guard !slots.isEmpty else { return }
    for key in localKeys(where: { name, _ in slots.contains(HashSlot.of(name)) }) { changed.insert(key) }
  }

  /// A report does not say which database has changed. One that is new is searched as a whole.
  func note(_ watch: TargetWatch, _ reply: Result<[RESPValue], ServerFailure>) {
    guard case .success(let replies) = reply else { return }
    for database in InfoText(replies.first ?? .null).databases where databases.insert(database).inserted {
      if watch.search == nil {
        begin(watch, [database])
      } else {
        watch.search?.databases.insert(database, at: 0)
        watch.search?.searched.insert(database)
      }
    }
  }

  private func watch(_ address: ServerAddress, searches: Bool, _ completion: @escaping @Sendable () -> Void) {
    let watch = TargetWatch(address, context.pool.network) { [weak self] in
      self?.noteChange(of: $0, at: address)
    } ended: { [weak self] reason in
      guard let self, !isOver else { return }
      watches[address] = nil
      context.note(reason)
      if attempt?.isPaused == true { attempt?.abandon(reason) }
    }
    watches[address] = watch
    watch.start { [weak self, weak watch] problem in
      defer { completion() }
      guard let self, let watch, !isOver else { return }
      if let problem {
        context.note("\(address) does not report changes, so that clients cannot return: \(problem)")
        if watches[address] === watch { watches[address] = nil }
        return watch.close()
      }
      if searches { begin(watch, databases) }
    }
  }

  private func noteChange(of name: [UInt8]?, at address: ServerAddress) {
    if let name {
      guard name != Checkpoint.key else { return }
      for database in databases.sorted() { changed.insert(MirrorKey(name, database: database)) }
    } else if let watch = watches[address] {
      begin(watch, databases, followsRemoval: true)
    }
  }

  // MARK: names

  /// All keys are looked at again, as both sides differ.
  func searchEverything() { for watch in allWatches { begin(watch, databases) } }

  private func begin(_ watch: TargetWatch, _ databases: some Collection<Int>, followsRemoval: Bool = false) {
    searches += 1
    watch.search = .init(searches, databases, followsRemoval: followsRemoval)
  }

  private func search(_ watch: TargetWatch) {
    guard let search = watch.search, !search.isAsking, changed.count < Self.waitingMax else { return }
    guard let database = search.databases.last else { return endSearch(watch, search) }
    watch.search?.isAsking = true
    let select = context.isRedisCluster ? [] : [["SELECT", "\(database)"]]
    watch.ask(select + [["SCAN", search.cursor, "COUNT", "1000"]]) { [self] in
      guard !isOver, watch.search?.number == search.number else { return }
      watch.search?.isAsking = false
      guard case .success(let replies) = $0, let parts = replies.last?.elements, parts.count == 2, let next = parts[0].text else {
        return context.note("\(watch.address) does not list its keys")
      }
      for name in (parts[1].elements ?? []).compactMap(\.bytes) where name != Checkpoint.key {
        watch.search?.seen.insert(name.withUnsafeBytes { TargetWatch.Search.hash($0, database) })
        changed.insert(MirrorKey(name, database: database))
      }
      watch.search?.cursor = next
      if next == "0" { watch.search?.databases.removeLast() }
      advance()
    }
  }

  private func localKeys(where isWanted: (_ name: UnsafeRawBufferPointer, _ database: Int) -> Bool) -> [MirrorKey] {
    var walk: SnapshotWalk = SnapshotWalk(context.withCore { $0.engine.takeSnapshot() })
    defer { context.withCore { $0.engine.release(walk.snapshot) } }
    var keys: [MirrorKey] = []
    while let (entry, database) = walk.next() {
      guard isWanted(entry.keyBytes, database), !entry.keyBytes.elementsEqual(NodeCore.relocationKey) else { continue }
      keys.append(MirrorKey(Array(entry.keyBytes), database: database))
    }
    return keys
  }

  /// Keys that are only here may have been removed there.
  private func endSearch(_ watch: TargetWatch, _ search: TargetWatch.Search) {
    watch.search = nil
    let missing: [MirrorKey] = localKeys { name, database in
      search.searched.contains(database) && !search.seen.contains(TargetWatch.Search.hash(name, database))
        && context.pool.map?.primary(of: HashSlot.of(name)) == watch.address
    }
    // A server that has lost its data in a restart must not take them from here, too.
    watch.hasLostData = search.seen.isEmpty && !search.followsRemoval && !missing.isEmpty
    if !watch.hasLostData { for key in missing { changed.insert(key) } }
  }
}
