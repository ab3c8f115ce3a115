internal import TernEngine
internal import TernNode
internal import TernSharding

/// The servers of the target: which pipeline a key takes, and what follows from redirections, errors and lost
/// connections.
final class TargetServers: @unchecked Sendable {
  private let context: MirrorContext
  private let ledger: MirrorLedger
  private var pipelines: [ServerAddress: Pipeline] = [:]
  /// Slots that have moved, until their former server has answered this many batches.
  private var moved: [Int: (pipeline: Pipeline, batch: Int)] = [:]
  /// Keys of slots that are being moved, with the servers that `ASK` has named.
  private var asked: [MirrorKey: ServerAddress] = [:]
  /// Servers whose connections have ended, with the ids of these connections. They get nothing until the owners of
  /// their slots are known.
  private var lost: [ServerAddress: Int64] = [:]
  private var isRefreshing: Bool = false
  private var isClosed: Bool = false
  /// Grows when the node's functions or indexes change. A pipeline begins at 0, since a server without keys may still
  /// have functions.
  private var functionsVersion: Int = 1
  private let indexes: IndexSender
  private var next: (confirmation: Int64, refresh: Int64, retry: Int64) = (0, 0, 0)
  /// Why all keys must be copied again.
  var dataLoss: String?
  /// Called when more can be sent.
  var onProgress: () -> Void = {}

  init(_ context: MirrorContext, _ ledger: MirrorLedger, runIDs: [ServerAddress: String], isEmpty: Bool) {
    self.context = context
    self.ledger = ledger
    // Nothing is known about the replicas until they have confirmed a write.
    context.knownServers = KnownServers(runIDs: runIDs, unreplicated: isEmpty ? [] : Set(runIDs.keys))
    indexes = IndexSender(context)
  }

  private var all: [Pipeline] { pipelines.byAddress.map(\.value) }
  var areConnected: Bool { lost.isEmpty }
  var haveRoom: Bool { pipelines.values.allSatisfy(\.hasRoom) }
  var areReady: Bool { context.primaries.allSatisfy { lost[$0] == nil && pipelines[$0]?.isReady != false } }

  func flush() { for pipeline in all { pipeline.flush() } }

  func confirm(isUrgent: Bool) { for pipeline in all { pipeline.confirm(isUrgent: isUrgent) } }

  func tick(isUrgent: Bool) {
    let now: Int64 = context.now
    // Each question delays the server's next commands a little.
    if now >= next.confirmation || isUrgent {
      next.confirmation = now + 200_000_000
      confirm(isUrgent: isUrgent)
    }
    // Only writes are redirected. A slot may move without any, and replicas come and go.
    if now >= next.refresh {
      next.refresh = now + 1_000_000_000
      if context.isRedisCluster { refreshSoon() }
      examine {}
    }
    if now >= next.retry {
      next.retry = now + 5_000_000_000
      ledger.retryRefused()
      for pipeline in all where pipeline.functions.problem != nil { pipeline.functions.version = -1 }
    }
    spreadFunctions()
  }

  func close() {
    isClosed = true
    for pipeline in all { pipeline.connection.close("the mirror begins anew") }
    (pipelines, moved) = ([:], [:])
  }

  // MARK: routes

  /// Nil while the server is lost: commands of its former connection could overtake new ones.
  private func openPipeline(to address: ServerAddress) -> Pipeline? {
    pipelines[address]?.endIfClosed()
    guard !isClosed, lost[address] == nil else { return nil }
    if let pipeline: Pipeline = pipelines[address] { return pipeline }
    let pipeline: Pipeline = Pipeline(context.pool.link(to: address), context) { [weak self] in self?.handle($1, of: $0)
    }
    pipeline.replicas = context.pool.map?.shards.first { $0.primary == address }?.replicas.count ?? 0
    pipelines[address] = pipeline
    // A server that has restarted empty needs the mark before any key, or a successor would take the keys for foreign
    // data.
    let mark: [[UInt8]] = (Checkpoint.command(Checkpoint.none) + ["NX"]).map { Array($0.utf8) }
    if context.pool.map?.primary(of: Checkpoint.slot) == address { pipeline.ask(mark) { _ in } }
    sendFunctions(pipeline)
    return pipeline
  }

  func pipeline(for slot: Int) -> Pipeline? { context.pool.map?.primary(of: slot).flatMap(openPipeline) }

  /// The pipelines to all primaries that are not lost.
  func connectAll() -> [Pipeline] { context.primaries.compactMap(openPipeline) }

  /// Nil while the slot's server can take nothing, or while its former server still has commands to answer: they must
  /// not be overtaken.
  func readyPipeline(for slot: Int) -> Pipeline? {
    guard let pipeline = pipeline(for: slot), pipeline.isReady else { return nil }
    if let (former, batch) = moved[slot] {
      guard former.connection.isOver || former.batches.answered >= batch || former === pipeline else { return nil }
      moved[slot] = nil
    }
    return pipeline
  }

  /// Where the next copy of the key goes.
  func route(_ key: MirrorKey) -> (pipeline: Pipeline, isAsking: Bool)? {
    if let other = asked.removeValue(forKey: key) { return openPipeline(to: other).map { ($0, true) } }
    return pipeline(for: key.slot).map { ($0, false) }
  }

  // MARK: replies

  private func handle(_ event: Pipeline.Event, of pipeline: Pipeline) {
    guard !isClosed else { return }
    switch event {
    case .settled(let write):
      ledger.settle(write.generation)
      if pipeline.replicas == 0 {
        context.knownServers.unreplicated.insert(pipeline.address)
      } else {
        context.knownServers.unreplicated.remove(pipeline.address)
      }
    case .answered(let write, let reply):
      for key in write.keys.flatMap({ context.targetKeys.outdated(after: reply, to: $0) }) {
        ledger.doubt(key, write.generation)
      }
    case .failed(let write): ledger.fail(write.keys, write.generation)
    case .refused(let write, let error): handle(error, of: write, from: pipeline)
    case .unconfirmed: refreshSoon()
    case .ended(let reason):
      if pipelines[pipeline.address] === pipeline { pipelines[pipeline.address] = nil }
      context.note(reason)
      lost[pipeline.address] = pipeline.connection.clientID ?? lost[pipeline.address] ?? 0
      refreshSoon()
    }
    onProgress()
  }

  private func handle(_ error: String, of write: PendingWrite, from pipeline: Pipeline) {
    func backOff(milliseconds: Int64) {
      pipeline.backoffEnd = max(pipeline.backoffEnd, context.now + milliseconds * 1_000_000)
    }
    switch Redirection(error: error, from: pipeline.address) {
    case .moved(let slot, let address)?:
      guard context.pool.map?.primary(of: slot) != address else { break }
      pipeline.flush()
      moved[slot] = (pipeline, pipeline.batches.sent)
      context.pool.note(slot, movedTo: address)
      refreshSoon()
    case .ask(_, let address)?: for key in write.keys { asked[key] = address }
    case .later?: backOff(milliseconds: 50)
    case .elsewhere(let reason)?:
      context.note("\(pipeline.address): \(reason)")
      backOff(milliseconds: 200)
      refreshSoon()
    case nil where error.hasPrefix("NOSCRIPT"): pipeline.hasScript = false
    case nil where error.hasPrefix("OOM"):
      context.note("\(pipeline.address) is out of memory")
      backOff(milliseconds: 1000)
    case nil:
      // An effect that this server does not know or cannot run, such as SORT with a pattern in a cluster: the copy has
      // its result.
      guard write.isCopy, let key = write.keys.first else { break }
      context.note("\(pipeline.address) refuses \(key): \(error)")
      return ledger.refuse(key, write.generation)
    }
    ledger.fail(write.keys, write.generation)
  }

  // MARK: topology

  /// Asks for the owners of the slots, and again as long as servers are lost.
  private func refreshSoon() {
    guard !isRefreshing else { return }
    isRefreshing = true
    context.pool.network.schedule(inMilliseconds: lost.isEmpty ? 20 : 100) { [self] in
      refresh { [self] in
        isRefreshing = false
        if !lost.isEmpty { refreshSoon() }
      }
    }
  }

  /// - Parameter completion: also called if no server answers, but not after `close`
  func refresh(_ completion: @escaping @Sendable () -> Void) {
    guard !isClosed else { return }
    let former: SlotMap? = context.pool.map
    context.pool.refresh { [self] in
      guard !isClosed else { return }
      switch $0 {
      case .failure(let failure): if !lost.isEmpty { context.note(failure.description) }
      case .success(let map): adopt(map, former)
      }
      completion()
    }
  }

  private func adopt(_ map: SlotMap, _ former: SlotMap?) {
    flush()
    for slot in 0..<(map == former ? 0 : HashSlot.count) {
      guard let before = former?.primary(of: slot), before != map.primary(of: slot), let pipeline = pipelines[before],
        moved[slot] == nil
      else { continue }
      moved[slot] = (pipeline, pipeline.batches.sent)
    }
    for shard in map.shards {
      guard let pipeline = pipelines[shard.primary] else { continue }
      pipeline.replicas = shard.replicas.count
      if pipeline.replicas > 0, context.knownServers.unreplicated.contains(shard.primary) {
        awaitReplicas(of: pipeline)
      }
    }
    let primaries: [ServerAddress] = map.shards.map(\.primary)
    // One that comes back as a primary later has had the data of another in between.
    context.knownServers.runIDs = context.knownServers.runIDs.filter { primaries.contains($0.key) }
    for (server, id) in lost.byAddress {
      if primaries.contains(server) { reconnect(server, formerID: id) } else { retire(server) }
    }
  }

  /// Opens a pending write that is settled when the server and its replicas have everything that was sent before.
  private func awaitReplicas(of pipeline: Pipeline) {
    var ping: KeyCopier.Commands = KeyCopier.Commands()
    ping.add([Array("PING".utf8)])
    pipeline.add(ping, PendingWrite(keys: [], generation: ledger.open(), isCopy: false), database: 0)
    pipeline.flush()
  }

  /// Learns the eviction policies of all servers, and the run IDs of new primaries.
  func examine(_ completion: @escaping @Sendable () -> Void) {
    let open: [Pipeline] = connectAll()
    let replicas: [ServerAddress] = isClosed ? [] : context.replicas
    let answers: Countdown = Countdown(open.count + replicas.count) { _ in completion() }
    // A replica's policy applies after a failover. Managed services may not let clients reach replicas, so silence is
    // not an obstacle.
    for replica in replicas {
      context.pool.link(to: replica).ask([["INFO", "memory"]], withinMilliseconds: 500) { [self] in
        guard !isClosed else { return }
        context.notePolicy(of: replica, in: InfoText((try? $0.get().first) ?? .null))
        answers.step()
      }
    }
    for pipeline in open {
      pipeline.ask([Array("INFO".utf8)]) { [self] reply in
        guard !isClosed else { return }
        let facts: InfoText = InfoText(reply ?? .null)
        context.knownServers.runIDs[pipeline.address] = context.knownServers.runIDs[pipeline.address] ?? facts["run_id"]
        context.notePolicy(of: pipeline.address, in: facts)
        answers.step()
      }
    }
  }

  /// A lost server has no slots any more.
  private func retire(_ server: ServerAddress) {
    if context.knownServers.unreplicated.remove(server) != nil {
      dataLoss = "\(server) is gone, and no replica had confirmed its data"
    }
    found(server)
  }

  private func found(_ server: ServerAddress) {
    lost[server] = nil
    if lost.isEmpty { context.status.problem = nil }
    onProgress()
  }

  /// A server still has its slots after the connection was lost. It may have restarted, and lost what its replicas were
  /// not asked for. If not, it may still hold commands of the former connection, which must not be executed after later
  /// ones.
  private func reconnect(_ server: ServerAddress, formerID: Int64) {
    context.pool.link(to: server).ask(
      [["CLIENT", "KILL", "ID", "\(formerID)"], ["INFO", "server"]], withinMilliseconds: 2000
    ) { [self] in
      guard !isClosed, lost[server] != nil else { return }
      guard let id = InfoText((try? $0.get().last?.text) ?? "")["run_id"] else {
        return context.note("\(server) does not answer yet")
      }
      found(server)
      let before: String? = context.knownServers.runIDs.updateValue(id, forKey: server)
      if before != id { dataLoss = "\(server) \(before == nil ? "may have" : "has") restarted and may have lost data" }
    }
  }

  // MARK: functions and indexes

  /// Why a server lacks functions or indexes.
  var functionsProblem: String? { all.compactMap(\.functions.problem).first }

  func functionsChanged() { functionsVersion += 1 }

  var mayBeDeposed: Bool { context.withCore { !$0.engine.gates.isDisjoint(with: [.noLease, .notLeader]) } }

  /// Every server gets all functions, also one without keys.
  func spreadFunctions() { for pipeline in connectAll() { sendFunctions(pipeline) } }

  /// Replaces the server's libraries of functions and its indexes, if they have changed.
  private func sendFunctions(_ pipeline: Pipeline) {
    // Unlike keys, they are sent before their commit. A deposed leader must not replace those of its successor.
    guard pipeline.functions.version != functionsVersion, !mayBeDeposed else { return }
    pipeline.functions = (functionsVersion, nil)
    let libraries: [[UInt8]] = context.withCore { $0.functions }.sorted { $0.lexicographicallyPrecedes($1) }
    for command in [[Array("FLUSH".utf8)]] + libraries.map({ [Array("LOAD".utf8), Array("REPLACE".utf8), $0] }) {
      pipeline.ask([Array("FUNCTION".utf8)] + command) { [self] reply in
        // Without functions, an older server may not even know the command.
        guard let reply, reply.isError, !libraries.isEmpty else { return }
        let problem: String = "\(pipeline.address) refuses the functions: \(reply.text ?? "")"
        pipeline.functions.problem = problem
        context.note(problem)
      }
    }
    indexes.send(to: pipeline) { [weak self] in self?.awaitReplicas(of: pipeline) }
    awaitReplicas(of: pipeline)
  }
}
