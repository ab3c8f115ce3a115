internal import TernEngine
internal import TernNode
internal import TernSharding

/// Finds the target, checks what it can hold, and decides where to begin.
final class MirrorStart: @unchecked Sendable {
  enum Outcome {
    case retry(String)
    /// The target cannot take the data as they are.
    case refused(String)
    /// Clients are sent to the target already.
    case switched
    /// With a cursor, an earlier mirror is continued. Otherwise all keys must be copied.
    case ready(Target, LogCursor?)
  }

  struct Target: Sendable {
    var map: SlotMap
    /// Such as `Redis 7.0.15`.
    var name: String = ""
    var keys = 0
    var runIDs: [ServerAddress: String] = [:]
    /// The value that an earlier mirror has left.
    var checkpoint: String?
    var takesPayloads = false
    /// The commands of `featureProbes` that it does not know.
    var unknown: Set<String> = []

    /// Values as Redis 7.0 writes them.
    var knowsPayloads: Bool { !unknown.contains("PEXPIRETIME") }
  }

  private let context: MirrorContext
  /// Nil after `cancel`.
  private var completion: ((Outcome) -> Void)?

  init(_ context: MirrorContext, _ completion: @escaping (Outcome) -> Void) {
    self.context = context
    self.completion = completion
  }

  func cancel() { completion = nil }

  private func finish(_ outcome: Outcome) { completion.take()?(outcome) }

  /// Calls `next` only if the server answers and the start is still wanted.
  private func ask(_ server: ServerAddress, _ commands: [[String]], _ next: @escaping @Sendable ([RESPValue]) -> Void) {
    guard completion != nil else { return }
    context.pool.link(to: server).ask(commands, withinMilliseconds: 5000) { [self] in
      switch $0 {
      case .failure(.refused(let line)): finish(.refused("\(server) refuses the connection: \(line)"))
      case .failure(.notSent(let reason)), .failure(.lost(let reason)): finish(.retry(reason))
      case .success(let replies): if completion != nil { next(replies) }
      }
    }
  }

  func run() {
    context.pool.refresh { [self] in
      switch $0 {
      case .failure(let failure): finish(failure.isFinal ? .refused(failure.description) : .retry(failure.description))
      case .success(let map):
        if let gap = map.gap { return finish(.retry("no server has the slots \(gap.lowerBound) to \(gap.upperBound)")) }
        examine(Target(map: map), map.shards.map(\.primary))
      }
    }
  }

  /// Asks one server after the other.
  private func examine(_ target: Target, _ servers: [ServerAddress]) {
    guard let server = servers.first else { return probe(target) }
    ask(server, [["INFO"]]) { [self] replies in
      if let error = replies.first(where: \.isError)?.text { return finish(.refused("\(server): \(error)")) }
      let facts = InfoText(replies.first ?? .null)
      var target = target
      target.name = facts["valkey_version"].map { "Valkey \($0)" } ?? "Redis \(facts["redis_version"] ?? "")"
      target.keys += facts.keyCount
      let id = facts["run_id"] ?? ""
      if id == context.withCore({ $0.process.identity.runID }) {
        return finish(.refused("\(server) is this node itself"))
      }
      target.runIDs[server] = id
      context.notePolicy(of: server, in: facts)
      examine(target, Array(servers.dropFirst()))
    }
  }

  /// Commands that managed services remove or forbid, each in a form that changes nothing.
  private static let probes: [(name: String, words: [String])] = [
    ("RESTORE", ["RESTORE", key, "0", ""]), ("DUMP", ["DUMP", key]), ("SCAN", ["SCAN", "0", "COUNT", "1"]),
    ("CLIENT PAUSE", ["CLIENT", "PAUSE", "0", "WRITE"]), ("CLIENT TRACKING", ["CLIENT", "TRACKING", "OFF"]),
    ("EVAL", ["EVAL", "return 0", "0"]),
  ]
  private static let key: String = String(decoding: Checkpoint.key, as: UTF8.self)

  /// A command of Redis 7.0, one of 7.4, and one of each module. Managed services hide MODULE LIST, and Valkey has
  /// other names and versions.
  private var featureProbes: [[String]] {
    [["PEXPIRETIME", Self.key], ["HPEXPIRETIME", Self.key, "FIELDS", "1", "f"]]
      + context.withCore { $0.modules.all }.map(Self.command)
  }

  private static func command(of module: Module) -> [String] {
    module.types.first.map { [$0.summaryCommand, key] } ?? ["FT._LIST"]
  }

  /// Also reads the checkpoint.
  private func probe(_ target: Target) {
    guard let server = target.map.primary(of: Checkpoint.slot) else {
      return finish(.retry("the cluster has no slots"))
    }
    let features: [[String]] = featureProbes
    ask(server, [["GET", Self.key]] + Self.probes.map(\.words) + features) { [self] replies in
      if let first: RESPValue = replies.first, first.isError { return finish(.retry("\(server): \(first.text ?? "")")) }
      let refused = zip(Self.probes, replies.dropFirst()).filter(\.1.isError)
      let errors: [(name: String, line: String)] = refused.map { ($0.name, $1.text ?? "") }
      if let passing = errors.first(where: {
        Redirection(error: $0.line, from: server) != nil || $0.line.hasPrefix("OOM")
      }) {
        return finish(.retry("\(server): \(passing.line)"))
      }
      // RESTORE that is allowed complains about its arguments.
      context.status.forbidden = errors.filter { !$0.line.hasPrefix("BUSYKEY") && !$0.line.contains("payload") }.map(
        \.name)
      if let needed = context.status.forbidden.first(where: { $0 == "DUMP" || $0 == "SCAN" }) {
        return finish(.refused("\(server) forbids \(needed), without which the two sides cannot be compared"))
      }
      if let obstacle = context.returnObstacle { context.log(.warning, "\(obstacle).") }
      var target = target
      target.checkpoint = replies.first?.text
      for (words, reply) in zip(features, replies.suffix(features.count))
      where reply.text?.hasPrefix("ERR unknown command") == true {
        target.unknown.insert(words[0])
      }
      target.takesPayloads = target.knowsPayloads && !context.status.forbidden.contains("RESTORE")
      context.putsRecordsInBuckets = target.knowsPayloads && !context.status.forbidden.contains("EVAL")
      context.reviewCollections()
      begin(target, checkpointAt: server)
    }
  }

  private func begin(_ target: Target, checkpointAt server: ServerAddress) {
    if context.withCore({ $0.engine.relocation }) != nil { return finish(.switched) }
    if let mark = target.checkpoint, mark.hasPrefix("2 ") { return resumeSwitch(target, mark) }
    if let problem = refusal(target) { return finish(.refused(problem)) }
    context.status.problem = nil
    // Only here: a target that is refused may belong to the mirror of another node.
    Fence.raise(through: target.map.shards.map { context.pool.link(to: $0.primary) }) { [self] in
      if let problem = $0 {
        finish(.retry(problem))
      } else if completion != nil {
        continueOrCopy(target, checkpointAt: server)
      }
    }
  }

  private func continueOrCopy(_ target: Target, checkpointAt server: ServerAddress) {
    if let position = target.checkpoint.flatMap({ Checkpoint.position($0, context) }),
      context.knownServers.areIntact(in: target.runIDs),
      let cursor = context.withCore({ LogCursor($0, from: position, now: context.wallMilliseconds) })
    {
      return finish(.ready(target, cursor))
    }
    // This comes first, so that the keys which follow are known as those of a mirror.
    ask(server, [Checkpoint.command(Checkpoint.none)]) { [self] replies in
      if let error = replies.first(where: \.isError)?.text { return finish(.retry("\(server): \(error)")) }
      context.withCore { if $0.hasAbandonedTarget { $0.relocate(to: nil, now: context.wallMilliseconds) } }
      finish(.ready(target, nil))
    }
  }

  /// The target has the clients of a node already. If it was this one and nothing was written here since, a crash has
  /// come before the disk knew of the switch.
  private func resumeSwitch(_ target: Target, _ mark: String) {
    guard context.withCore({ $0.hasJustMade(switchMark: mark) && !$0.hasAbandonedTarget }) else {
      return finish(
        .refused(
          "clients were sent to this target, which may have newer data: empty it with FLUSHALL, or choose another"))
    }
    context.environment.log(
      .warning,
      "Clients had been sent to \(context.status.target) before this node restarted, and are sent there again.")
    context.withCore { $0.relocate(to: target.map.relocation, now: context.wallMilliseconds) }
    finish(.switched)
  }

  /// Why the target cannot hold these data.
  private func refusal(_ target: Target) -> String? {
    guard target.checkpoint != nil || target.keys == 0 else {
      return "the target has \(target.keys) keys already: empty it with FLUSHALL, or choose another"
    }
    let (snapshot, functions) = context.withCore { ($0.engine.takeSnapshot(), $0.functions.count) }
    defer { context.withCore { $0.engine.release(snapshot) } }
    let name: String = target.name
    let missingModules: [Module] = context.withCore { $0.modules.all }.filter {
      target.unknown.contains(Self.command(of: $0)[0])
    }
    if target.map.isRedisCluster,
      let index = snapshot.databases.indices.dropFirst().first(where: { snapshot.databases[$0].count > 0 })
    {
      return "database \(index) has \(snapshot.databases[index].count) keys, and a cluster has only database 0"
    }
    if functions > 0, !target.knowsPayloads {
      return "there are functions, which need Redis 7.0 or later; the target is \(name)"
    }
    for module in missingModules where module.definitions?.items(of: snapshot.derived.followers).isEmpty == false {
      return "there are search indexes, which need the module '\(module.name)'; the target is \(name), without it"
    }
    let missingTypes: [(type: any DataType.Type, module: String)] = missingModules.flatMap { module in
      module.types.map { ($0, module.name) }
    }
    let timed = snapshot.holdsFieldExpiries && target.unknown.contains("HPEXPIRETIME")
    guard timed || !target.takesPayloads || !missingTypes.isEmpty else { return nil }
    var walk = SnapshotWalk(snapshot)
    while let (entry, _) = walk.next() {
      if timed, entry.nextFieldExpiry != nil {
        return
          """
          the hash '\(printable(entry.keyBytes))' has fields that expire, which need Redis 7.4 or Valkey 9; the \
          target is \(name)
          """
      }
      if entry.type == .module, let missing = missingTypes.first(where: { $0.type == entry.moduleValue?.type }) {
        return
          """
          the key '\(printable(entry.keyBytes))' needs the module '\(missing.module)'; the target is \(name), \
          without it
          """
      }
      if !target.takesPayloads, entry.type == .stream {
        let need: String =
          target.knowsPayloads ? "RESTORE, which the target forbids" : "Redis 7.0 or later; the target is \(name)"
        return "the stream '\(printable(entry.keyBytes))' needs \(need)"
      }
    }
    return nil
  }
}
