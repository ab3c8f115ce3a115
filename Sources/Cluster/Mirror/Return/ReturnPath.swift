internal import TernEngine
internal import TernNode
internal import TernSharding

/// Brings here what clients write to the target after a switch, so that they can return at any time.
///
/// Each server of the target reports the names of changed keys (`CLIENT TRACKING`), and their present values are read. A value replaces the
/// one here, so a report may be late, repeated, or come from the former server of a slot. If a connection ends, reports are missing, and
/// all keys of that server are read again.
///
/// `ReturnPath+Values.swift` reads the values. Before the switch an `Audit` compares them, and afterwards an `Adoption` stores them. A
/// `ReturnAttempt` takes the clients back.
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
  /// nil after the switch.
  var audit: Audit?
  var adoption: Adoption = Adoption()
  /// A primary has restarted or was replaced since the switch.
  private(set) var hasLostPrimary: Bool = false
  /// The slots as of the last look, and those that `MOVED` has named since.
  private var knownMap: SlotMap?
  var movedSlots: Set<Int> = []
  private var nextLook: Int64 = 0
  private(set) var searches = 0
  private(set) var isOver = false

  init(_ context: MirrorContext) {
    self.context = context
    knownMap = context.pool.map
    databases.formUnion(context.withCore { core in (0..<core.engine.databaseCount).filter { core.engine.database($0).count > 0 } })
  }

  /// The switch is made: from now on the target's values are stored.
  func endAudit() {
    audit = nil
    Witness.forgetRuns(context)
    for watch in allWatches { hasLostPrimary = Witness.note(watch, context) }
    guard context.status.forbidden.contains("CLIENT TRACKING") else { return }
    for watch in allWatches { watch.close() }
    watches = [:]
  }

  func close() {
    isOver = true
    audit = nil
    for watch in allWatches { watch.close() }
    watches = [:]
    attempt?.abandon("the mirror has ended")
    (context.status.handover.canReturn, context.status.keysWaiting) = (false, 0)
  }

  /// Called often.
  func tick() {
    let now: Int64 = context.now
    for watch in allWatches { watch.checkTime(now) }
    if now >= nextLook { look {} }
    advance()
    guard !isOver, audit == nil else { return }
    context.forgetOldProblem()
    if let server: ServerAddress = adoption.lossy { context.note("\(server) came back without its keys; they stay here") }
    context.status.handover.canReturn = canReturn
    context.status.keysWaiting = changed.count
  }

  func advance() {
    guard !isOver else { return }
    for watch in allWatches { search(watch) }
    read()
    attempt?.advance()
  }

  /// All keys were read, but for those of the last moments.
  var isComplete: Bool {
    guard let map = context.pool.map, !map.shards.isEmpty, changed.count < Self.waitingMax / 2 else { return false }
    return map.shards.allSatisfy { shard in watches[shard.primary].map { $0.isOn && $0.search == nil } ?? false }
  }

  var canReturn: Bool { isComplete && context.returnObstacle == nil }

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
        if audit == nil, context.reviewCollections() { searchEverything() }
        let primaries = map.shards.map(\.primary)
        for (address, watch) in watches.byAddress where !primaries.contains(address) {
          watches[address] = nil
          watch.close()
        }
        let new = primaries.filter { watches[$0] == nil }
        rereadMovedSlots(map, searched: new)
        for address in new { watch(address) }
        // The one that had the mark may be gone.
        if !new.isEmpty, audit == nil { markSwitched() }
        for watch in allWatches where watch.isOn {
          // Also shows that the connection works, over which nothing may have come for long.
          watch.ask([["INFO", "keyspace"]]) { [self] in if let reply = try? $0.get().first { note(watch, InfoText(reply)) } }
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
    let slots: Set<Int> = movedSlots.filter { map.primary(of: $0).map(searched.contains) == false }
    (knownMap, movedSlots) = (map, [])
    guard !slots.isEmpty else { return }
    let hasBucket: Bool = (0..<Bucket.count).contains { slots.contains(HashSlot.of(Bucket.tag($0))) }
    forEachLocation(ofRecords: hasBucket) { key in if slots.contains(key.slot) { changed.insert(key) } }
  }

  /// A report does not say which database has changed. One that is new is searched as a whole.
  func note(_ watch: TargetWatch, _ facts: InfoText) {
    context.notePolicy(of: watch.address, in: facts)
    for database in facts.databases where databases.insert(database).inserted {
      if watch.search == nil {
        begin(watch, [database])
      } else {
        watch.search?.databases.insert(database, at: 0)
        watch.search?.searched.insert(database)
      }
    }
  }

  private func watch(_ address: ServerAddress) {
    let watch = TargetWatch(address, context.pool.network) { [weak self] in
      self?.noteChange(of: $0, at: address)
    } ended: { [weak self] reason in
      guard let self, !isOver else { return }
      watches[address] = nil
      context.note(reason)
      nextLook = min(nextLook, context.now + Self.lookNanoseconds / 10)
      if attempt?.isPaused == true { attempt?.abandon(reason) }
    }
    watches[address] = watch
    watch.start(tracks: audit == nil || !context.status.forbidden.contains("CLIENT TRACKING")) { [weak self, weak watch] outcome in
      guard let self, let watch, !isOver else { return }
      switch outcome {
      case .success(let facts):
        if let audit { audit.noteClock(facts) } else { hasLostPrimary = Witness.note(watch, context) }
        databases.formUnion(facts.databases)
        begin(watch, databases)
        advance()
      case .failure(let problem):
        context.note("\(address) does not report changes, so that clients cannot return: \(problem)")
        if watches[address] === watch { watches[address] = nil }
        watch.close()
      }
    }
  }

  private func noteChange(of name: [UInt8]?, at address: ServerAddress) {
    guard let name else { return watches[address].map { begin($0, databases, followsRemoval: true) } ?? () }
    for key in databases.sorted().map({ MirrorKey(name, database: $0) }) where isRead(key, isFound: false) {
      if let audit { audit.noteChange(of: key) } else { changed.insert(key) }
      watches[address]?.reported.insert(key)
    }
  }

  /// - Parameter isFound: by a search. Every record changes its index, so the audit only reads that once.
  private func isRead(_ key: MirrorKey, isFound: Bool) -> Bool {
    switch context.targetKeys.role(of: key) {
    case .plain, .source, .record: true
    case .claim, .note: audit != nil
    case .index: audit != nil && isFound
    case .ignored: false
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
      for key in (parts[1].elements ?? []).compactMap(\.bytes).map({ MirrorKey($0, database: database) }) where isRead(key, isFound: true) {
        watch.search?.seen.insert(TargetWatch.Search.hash(key))
        changed.insert(key)
      }
      watch.search?.cursor = next
      if next == "0" { watch.search?.databases.removeLast() }
      advance()
    }
  }

  /// Visits the keys that the target should have for those of the node. For the audit, they include the claims.
  ///
  /// - Parameter ofRecords: false spares the decoding of records, whose keys are then wrong
  private func forEachLocation(ofRecords: Bool = true, _ body: (MirrorKey) -> Void) {
    var walk: SnapshotWalk = SnapshotWalk(context.withCore { $0.engine.takeSnapshot() })
    defer { context.withCore { $0.engine.release(walk.snapshot) } }
    while let (entry, database) = walk.next() {
      let own: MirrorKey = MirrorKey(Array(entry.keyBytes), database: database)
      guard isRead(own, isFound: false) else { continue }
      guard ofRecords, case .source(let placement) = context.targetKeys.role(of: own) else {
        body(own)
        continue
      }
      let record: PlacedRecord? = TargetKeys.record(in: entry, placement)
      body(record.map { MirrorKey($0.storedKey) } ?? own)
      if audit != nil { for claim in record?.claims ?? [] { body(MirrorKey(claim.key)) } }
    }
  }

  /// Keys that are only here may have been removed there.
  private func endSearch(_ watch: TargetWatch, _ search: TargetWatch.Search) {
    watch.search = nil
    forEachLocation { key in
      guard search.searched.contains(key.database), context.pool.map?.primary(of: key.slot) == watch.address,
        !search.seen.contains(TargetWatch.Search.hash(key))
      else { return }
      changed.insert(key)
      if search.followsRemoval { watch.reported.insert(key) }
    }
  }
}
