internal import TernEngine
internal import TernNode
internal import TernSharding

/// Brings here what clients write to the target after a switch, so that they can return at any time.
///
/// Each server of the target reports the names of changed keys (`CLIENT TRACKING`), and their present values are read.
/// A value replaces the one here, so a report may be late, repeated, or come from the former server of a slot. If a
/// connection ends, reports are missing, and all keys of that server are read again.
///
/// `ReturnPath+Values.swift` reads the values. Before the switch an `Audit` compares them, and afterwards an `Adoption`
/// stores them. A `ReturnAttempt` takes the clients back.
final class ReturnPath: @unchecked Sendable {
  /// Names are searched for while fewer keys than this wait.
  private static let waitingMax = 5000
  private static let lookNanoseconds: Int64 = 1_000_000_000

  let context: MirrorContext
  private(set) var subscriptions: [ServerAddress: TargetSubscription] = [:]
  /// Their values over there are to be read.
  var changed: KeyQueue = KeyQueue()
  /// Databases with keys on either side. A cluster has one.
  private(set) var databases: Set<Int> = [0]
  var reading = ReturnReading()
  var attempt: ReturnAttempt?
  /// nil after the switch.
  var audit: Audit?
  /// nil before the switch.
  private(set) var adoption: Adoption?
  /// The slots as of the last look, and those that `MOVED` has named since.
  private var knownMap: SlotMap?
  var movedSlots: Set<Int> = []
  private var nextLook: Int64 = 0
  private(set) var searches = 0
  private(set) var isOver = false

  init(_ context: MirrorContext) {
    self.context = context
    knownMap = context.pool.map
    databases.formUnion(
      context.withCore { core in (0..<core.engine.databaseCount).filter { core.engine.database($0).count > 0 } })
  }

  /// The switch is made: from now on the target's values are stored.
  func beginAdoption() {
    audit = nil
    adoption = Adoption(context)
    for subscription in allSubscriptions { adoption?.record.check(subscription) }
    tendAdoption()
    if context.status.forbidden.contains("CLIENT TRACKING") { closeSubscriptions() }
  }

  func close() {
    isOver = true
    audit = nil
    adoption = nil
    closeSubscriptions()
    attempt?.abandon("the mirror has ended")
    context.status.handover = MirrorStatus.Handover()
    context.status.keysWaiting = 0
  }

  private func closeSubscriptions() {
    for (_, subscription) in exchange(&subscriptions, with: [:]).byAddress { subscription.close() }
  }

  /// Called often.
  func tick() {
    for subscription in allSubscriptions { subscription.link.checkTime(context.now) }
    if context.now >= nextLook { look { _ in } }
    advance()
    tendAdoption()
  }

  private func tendAdoption() {
    guard let adoption else { return }
    adoption.saveIfDue()
    let objection: String? = adoption.objection
    context.forgetOldProblem()
    context.status.problem = context.status.problem ?? objection
    context.status.handover.canReturn = isComplete && objection == nil && context.returnObstacle == nil
    context.status.handover.dataLoss = adoption.record.loss
    context.status.handover.snapshot = adoption.record.snapshot.flatMap { $0.isEmpty ? nil : $0 }
    context.status.keysWaiting = changed.count
  }

  func advance() {
    guard !isOver else { return }
    for subscription in allSubscriptions { search(subscription) }
    read()
    attempt?.advance()
  }

  /// All keys were read, but for those of the last moments.
  var isComplete: Bool {
    guard let map = context.pool.map, !map.shards.isEmpty, changed.count < Self.waitingMax / 2 else { return false }
    return map.shards.allSatisfy { shard in subscriptions[shard.primary].map { $0.isOn && $0.search == nil } ?? false }
  }

  /// An adoption waits for its snapshot. A return that accepts a loss does not wait for one that fails.
  var mayRead: Bool {
    adoption.map { $0.record.snapshot != nil || $0.saveFailure != nil && attempt?.acceptsLoss == true } ?? true
  }

  // MARK: servers

  var allSubscriptions: [TargetSubscription] { subscriptions.byAddress.map(\.value) }

  /// Stores the mark of the switch again.
  func markSwitched() {
    guard let server = context.pool.map?.primary(of: Checkpoint.slot) else { return }
    context.pool.link(to: server).ask(
      [Checkpoint.command(context.withCore { $0.switchMark })], withinMilliseconds: 10_000)
  }

  func lookSoon() { nextLook = 0 }

  /// Finds servers that have come or gone, and asks each for its INFO. That also shows whether its connection works.
  ///
  /// - Parameter completion: called when all earlier changes are reported, or with the reason why a server did not
  ///   answer
  func look(_ completion: @escaping @Sendable (String?) -> Void) {
    nextLook = context.now + Self.lookNanoseconds
    context.pool.refresh { [self] in
      guard !isOver else { return }
      switch $0 {
      case .failure(let failure): context.note(failure.description)
      case .success(let map): adopt(map)
      }
      askAll(
        TargetSubscription.info, each: { [self] subscription, reply in note(subscription, InfoText(reply)) },
        then: completion)
    }
  }

  /// - Parameter completion: takes nil, or why a server did not answer
  func askAll(
    _ command: [String], each: @escaping @Sendable (TargetSubscription, RESPValue) -> Void,
    then completion: @escaping @Sendable (String?) -> Void
  ) {
    let open: Countdown = Countdown(subscriptions.count, completion)
    for subscription in allSubscriptions {
      subscription.ask([command]) {
        if case .failure(let failure) = $0 { return open.step(problem: "\(subscription.address): \(failure)") }
        each(subscription, (try? $0.get().first) ?? .null)
        open.step()
      }
    }
  }

  private func adopt(_ map: SlotMap) {
    if audit == nil, context.reviewCollections() { allSubscriptions.forEach(begin) }
    let primaries: [ServerAddress] = map.shards.map(\.primary)
    let new: [ServerAddress] = primaries.filter { subscriptions[$0] == nil }
    for address in new { adoption?.record.add(address, wasMonitored: !subscriptions.isEmpty) }
    for (address, subscription) in subscriptions.byAddress where !primaries.contains(address) {
      subscriptions[address] = nil
      subscription.close()
    }
    rereadMovedSlots(map, searched: new)
    for address in new { subscribe(to: address) }
    // The one that had the mark may be gone.
    if !new.isEmpty, audit == nil { markSwitched() }
  }

  /// A search finds the removed keys only of slots that its server has at that moment. So a removal that was not
  /// reported would be lost with a slot that moves.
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

  /// Takes a server's INFO. The first one begins its search.
  private func note(_ subscription: TargetSubscription, _ facts: InfoText) {
    context.notePolicy(of: subscription.address, in: facts)
    let former: [String] = exchange(&subscription.signs, with: SwitchRecord.signs(in: facts))
    adoption?.record.check(subscription)
    // An evicted key may be an index, whose changes the audit does not follow. And a report does not say which database
    // has changed.
    let isOutdated: Bool =
      former.isEmpty || audit != nil && former != subscription.signs || !databases.isSuperset(of: facts.databases)
    databases.formUnion(facts.databases)
    if isOutdated { begin(subscription) }
  }

  private func subscribe(to address: ServerAddress) {
    let subscription = TargetSubscription(address, context.pool.network) { [weak self] in
      self?.noteChange(of: $0, at: address)
    } ended: { [weak self] reason in
      guard let self, !isOver else { return }
      subscriptions[address] = nil
      context.note(reason)
      nextLook = min(nextLook, context.now + Self.lookNanoseconds / 10)
      if attempt?.isPaused == true { attempt?.abandon(reason) }
    }
    subscriptions[address] = subscription
    subscription.start(tracks: audit == nil || !context.status.forbidden.contains("CLIENT TRACKING")) {
      [weak self, weak subscription] outcome in
      guard let self, let subscription, !isOver else { return }
      switch outcome {
      case .success(let facts):
        audit?.noteClock(facts)
        note(subscription, facts)
        advance()
      case .failure(let problem):
        context.note("\(address) does not report changes, so that clients cannot return: \(problem)")
        if subscriptions[address] === subscription { subscriptions[address] = nil }
        subscription.close()
      }
    }
  }

  private func noteChange(of name: [UInt8]?, at address: ServerAddress) {
    guard let name else {
      adoption?.record.noteLoss("\(address) was flushed")
      return subscriptions[address].map(begin) ?? ()
    }
    for key in databases.sorted().map({ MirrorKey(name, database: $0) }) where isRead(key, isFound: false) {
      if let audit { audit.noteChange(of: key) } else { changed.insert(key) }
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

  /// All keys of the server are looked at again.
  private func begin(_ subscription: TargetSubscription) {
    searches += 1
    subscription.search = TargetSubscription.Search(number: searches, databases: databases.sorted(by: >))
  }

  private func search(_ subscription: TargetSubscription) {
    guard let search = subscription.search, !search.isAsking, changed.count < Self.waitingMax else { return }
    guard let database = search.databases.last else { return endSearch(subscription, search) }
    subscription.search?.isAsking = true
    subscription.ask(context.select(database) + [["SCAN", search.cursor, "COUNT", "1000"]]) { [self] in
      guard !isOver, subscription.search?.number == search.number else { return }
      subscription.search?.isAsking = false
      guard case .success(let replies) = $0, let parts = replies.last?.elements, parts.count == 2,
        let next = parts[0].text
      else {
        return context.note("\(subscription.address) does not list its keys")
      }
      for key in (parts[1].elements ?? []).compactMap(\.bytes).map({ MirrorKey($0, database: database) })
      where isRead(key, isFound: true) {
        subscription.search?.seen.insert(TargetSubscription.Search.hash(key))
        changed.insert(key)
      }
      subscription.search?.cursor = next
      if next == "0" { subscription.search?.databases.removeLast() }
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
  private func endSearch(_ subscription: TargetSubscription, _ search: TargetSubscription.Search) {
    subscription.search = nil
    forEachLocation { key in
      guard context.pool.map?.primary(of: key.slot) == subscription.address,
        !search.seen.contains(TargetSubscription.Search.hash(key))
      else { return }
      changed.insert(key)
    }
  }
}
