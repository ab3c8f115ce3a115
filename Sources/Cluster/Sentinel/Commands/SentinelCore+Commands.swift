import TernWire

extension SentinelCore {
  /// Executes a command from a client of this sentinel's port: SENTINEL, PUBLISH, ROLE, TERN DOCTOR, or INFO (only its
  /// Sentinel section). The reply arrives as `.reply`, after the state that it depends on is saved. The host handles
  /// all other commands.
  package mutating func command(_ arguments: [[UInt8]], from client: SentinelClientID, now: Int64) {
    begin(now)
    let name = awaitedName(in: arguments)
    if name.map({ !context.names.wait(for: $0, .command(arguments, from: client)) }) ?? true {
      let reply = execute(arguments)
      context.emit(.reply(client, reply))
    }
    finish()
  }

  static func error(_ text: String) -> RESPValue { .error(Array("ERR \(text)".utf8)) }
  static var ok: RESPValue { .simpleString(Array("OK".utf8)) }
  static func bulk(_ text: String) -> RESPValue { .bulkString(Array(text.utf8)) }

  mutating func execute(_ arguments: [[UInt8]]) -> RESPValue {
    let words = arguments.map { String(decoding: $0, as: UTF8.self) }
    switch words.first?.lowercased() {
    case "sentinel": return sentinel(words, arguments)
    case "publish":
      guard words.count == 3 else { return Self.error("wrong number of arguments for 'publish' command") }
      guard words[1] == HelloMessage.channel else {
        return Self.error("Only HELLO messages are accepted by Sentinel instances.")
      }
      takeHello(arguments[2], isFromChannel: false)
      return .integer(1)
    case "role":
      guard words.count == 1 else { return Self.error("wrong number of arguments for 'role' command") }
      return .array([Self.bulk("sentinel"), .array(groups.map { Self.bulk($0.name) })])
    case "info": return Self.bulk(informationSection())
    // The host's table of commands admits no other subcommand.
    case "tern": return .array(diagnosis.map(Self.bulk))
    default: return Self.error("unknown command '\(printable((words.first ?? "").utf8))'")
    }
  }

  /// The doctor's lines about all groups. The worst group is first, because scripts read only the first verdict.
  private var diagnosis: [String] {
    guard !groups.isEmpty else { return ["UNKNOWN: this sentinel watches no group."] }
    let diagnoses: [GroupDiagnosis] = groups.map { $0.guardian.diagnosis(context) }
    return diagnoses.sorted { $0.verdict.rawValue > $1.verdict.rawValue }.flatMap(\.lines)
  }

  /// The arity as in COMMAND INFO: the exact number of words, or the minimum if negative.
  private static let arities: [String: Int] = [
    "help": 2, "debug": -2, "reset": 3, "replicas": 3, "myid": 2, "failover": -3, "config": -4, "remove": 3,
    "monitor": 6, "flushconfig": 2,
    "slaves": 3, "ckquorum": 3, "info-cache": -3, "master": 3, "set": -5, "masters": 2, "pending-scripts": 2,
    "simulate-failure": -3,
    "is-master-down-by-addr": -6, "sentinels": 3, "get-master-addr-by-name": 3, "primary": 3, "primaries": 2,
    "is-primary-down-by-addr": -6, "get-primary-addr-by-name": 3, "tern-record": 6,
  ]

  private mutating func sentinel(_ words: [String], _ arguments: [[UInt8]]) -> RESPValue {
    guard words.count > 1 else { return Self.error("wrong number of arguments for 'sentinel' command") }
    let name = words[1].lowercased()
    guard let arity = Self.arities[name] else {
      return Self.error("unknown subcommand '\(printable(words[1].prefix(128).utf8))'. Try SENTINEL HELP.")
    }
    guard arity > 0 ? words.count == arity : words.count >= -arity, Self.isKnownForm(name, words) else {
      return Self.error("wrong number of arguments for 'sentinel|\(name)' command")
    }
    switch name {
    case "help": return Self.help
    case "myid": return Self.bulk(context.settings.myID)
    case "masters", "primaries": return .array(groups.map { report($0, .primary) })
    case "is-master-down-by-addr", "is-primary-down-by-addr": return isPrimaryDown(words)
    case "get-master-addr-by-name", "get-primary-addr-by-name":
      guard let g = groupIndex(words[2]) else { return .null }
      let address: ServerAddress = primaryForClients(of: groups[g])
      return .array([Self.bulk(address.host), Self.bulk("\(address.port)")])
    case "reset":
      let matching = groups.indices.filter { Glob.matches(words[2], groups[$0].name) }
      for g in matching {
        groups[g].resetOnRequest(&context)
        groups[g].event(.warning, "+reset-master", .primary, &context)
      }
      if !matching.isEmpty { context.saveState() }
      return .integer(Int64(matching.count))
    case "monitor": return monitor(words)
    case "config": return config(Array(words[2...]), Array(arguments[2...]))
    case "pending-scripts": return .array(context.scripts.jobs.map { report($0) })
    case "flushconfig":
      context.saveState()
      return Self.ok
    case "info-cache": return infoCache(Array(words[2...]))
    case "simulate-failure": return simulateFailure(Array(words[2...]))
    case "debug": return debug(Array(words[2...]))
    default: return sentinelAboutGroup(name, words, arguments)
    }
  }

  /// Tern adds options to these. An unknown one gives Redis's error.
  private static func isKnownForm(_ name: String, _ words: [String]) -> Bool {
    switch name {
    case "failover":
      switch words.dropFirst(3).first?.lowercased() {
      case nil: true
      case "coordinated": words.count == 4 || (words.count == 6 && words[4].lowercased() == "timeout")
      case "force": words.count == 4
      default: false
      }
    case "is-master-down-by-addr", "is-primary-down-by-addr":
      words.count == 6 || (words.count == 7 && words[6] == "PLANNED")
    default: true
    }
  }

  private mutating func sentinelAboutGroup(_ name: String, _ words: [String], _ arguments: [[UInt8]]) -> RESPValue {
    guard let g = groupIndex(words[2]) else { return Self.error("No such master with that name") }
    switch name {
    case "master", "primary": return report(groups[g], .primary)
    case "replicas", "slaves":
      let group = groups[g]
      return .array(
        group.replicas.indices.filter { group.replicas[$0].replication.isAnnounced }.map { report(group, .replica($0)) }
      )
    case "sentinels":
      let group = groups[g]
      return .array(group.sentinels.indices.map { report(group, .sentinel($0)) })
    case "failover":
      return groups[g].requestFailover(
        words.count > 3 ? words[3].lowercased() : nil, timeout: words.count > 5 ? words[5] : nil, &context)
    case "ckquorum": return checkQuorum(groups[g])
    case "tern-record": return groups[g].guardian.answerRecordRequest(Array(words[3...]), &context)
    case "remove":
      groups[g].guardian.tellRemoval(&context)
      groups[g].event(.warning, "-monitor", .primary, &context)
      groups[g].release(&context)
      groups.remove(at: g)
      context.saveState()
      return Self.ok
    default: return set(g, words, arguments)
    }
  }

  // MARK: SENTINEL IS-MASTER-DOWN-BY-ADDR <ip> <port> <current-epoch> <runid>

  private mutating func isPrimaryDown(_ words: [String]) -> RESPValue {
    guard let port = Int(words[3]), let epoch = Int64(words[4]) else {
      return Self.error("value is not an integer or out of range")
    }
    let address = context.comparable(words[2], port)
    let g = groups.firstIndex { $0.primary.address.isSame(as: address) }
    // In TILT this sentinel's own view of the primary is unreliable.
    let isDown = g.map { !context.isTilted && groups[$0].primary.isSubjectivelyDown } ?? false
    var given: (leader: String, epoch: UInt64)?
    if let g, words[5] != "*", epoch >= 0, UInt64(epoch) <= SentinelEpoch.max, Self.isIdentifier(words[5]) {
      let isWanted = words.count == 7 || groups[g].succession.resignation != nil
      let isRefused = groups[g].isHealthySinceSwitch(context) && !isWanted
      given =
        isRefused
        ? groups[g].refuseVote(in: UInt64(epoch), &context) : groups[g].vote(in: UInt64(epoch), for: words[5], &context)
      // A vote for another sentinel may have postponed this one's own candidacy.
      groups[g].touch()
    }
    return .array([.integer(isDown ? 1 : 0), Self.bulk(given?.leader ?? "*"), .integer(Int64(given?.epoch ?? 0))])
  }

  /// Votes go to the log and to other sentinels, so a candidate must look like an id.
  static func isIdentifier(_ text: String) -> Bool {
    !text.isEmpty && text.utf8.count <= 64 && text.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7f }
  }

  // MARK: SENTINEL MONITOR, FAILOVER, CKQUORUM

  private mutating func monitor(_ words: [String]) -> RESPValue {
    guard let quorum = Int64(words[5]) else { return Self.error("Invalid quorum") }
    guard let port = Int64(words[4]) else { return Self.error("Invalid port") }
    guard quorum > 0, quorum <= Int64(Int32.max) else { return Self.error("Quorum must be 1 or greater.") }
    guard Self.isWord(words[3]), canResolve(words[3]) else {
      return Self.error("Invalid IP address or hostname specified")
    }
    guard (0...65535).contains(port) else { return Self.error("Invalid port number.") }
    guard Self.isWord(words[2]) else {
      return Self.error("Invalid master name: it must be printable and without spaces or commas")
    }
    guard groupIndex(words[2]) == nil else { return Self.error("Duplicate master name.") }
    let group = MonitoredGroup(
      name: words[2], address: context.address(host: words[3], port: Int(port)),
      settings: GroupSettings(quorum: Int(quorum), timing: context.timing), &context)
    groups.append(group)
    context.saveState()
    group.event(.warning, "+monitor", .primary, " quorum \(quorum)", &context)
    return Self.ok
  }

  private func canResolve(_ host: String) -> Bool {
    IPLiteral.canonical(host) != nil || context.settings.resolveHostnames && context.names.ip(of: host) != nil
  }

  /// Names and hosts become words in configuration lines and fields in hello messages.
  static func isWord(_ text: String) -> Bool {
    !text.isEmpty && text.utf8.count <= 255
      && text.utf8.allSatisfy { $0 > 0x20 && $0 != 0x7f && $0 != UInt8(ascii: ",") }
  }

  private func checkQuorum(_ group: MonitoredGroup) -> RESPValue {
    let usable = 1 + group.sentinels.filter { !$0.isSubjectivelyDown }.count
    let hasQuorum = usable >= group.settings.quorum
    let hasMajority = usable >= (group.sentinels.count + 1) / 2 + 1
    if hasQuorum, hasMajority {
      return .simpleString(
        Array("OK \(usable) usable Sentinels. Quorum and failover authorization can be reached".utf8))
    }
    var reasons: [String] = []
    if !hasQuorum { reasons.append("Not enough available Sentinels to reach the specified quorum for this master") }
    if !hasMajority { reasons.append("Not enough available Sentinels to reach the majority and authorize a failover") }
    return .error(Array("NOQUORUM \(usable) usable Sentinels. \(reasons.joined(separator: ". "))".utf8))
  }

  // MARK: SENTINEL INFO-CACHE, SIMULATE-FAILURE, DEBUG

  private func infoCache(_ wanted: [String]) -> RESPValue {
    let matching = groups.filter { wanted.contains($0.name) }
    return .array(
      matching.flatMap { group -> [RESPValue] in
        let entries = ([group.primary] + group.replicas).map { instance -> RESPValue in
          let age = instance.info.received.map { context.now - $0 } ?? 0
          return .array([.integer(age), instance.info.text.map { .bulkString($0) } ?? .null])
        }
        return [Self.bulk(group.name), .array(entries)]
      })
  }

  private mutating func simulateFailure(_ options: [String]) -> RESPValue {
    context.simulatedFailures = SimulatedFailures()
    for option in options {
      switch option.lowercased() {
      case "crash-after-election":
        context.simulatedFailures.crashesAfterElection = true
        context.log(
          .warning, "Failure simulation: this Sentinel will crash after being successfully elected as failover leader")
      case "crash-after-promotion":
        context.simulatedFailures.crashesAfterPromotion = true
        context.log(
          .warning, "Failure simulation: this Sentinel will crash after promoting the selected replica to master")
      case "help": return .array([Self.bulk("crash-after-election"), Self.bulk("crash-after-promotion")])
      default: return Self.error("Unknown failure simulation specified")
      }
    }
    return Self.ok
  }

  private mutating func debug(_ words: [String]) -> RESPValue {
    if words.isEmpty {
      return .map(
        SentinelTiming.names.map {
          .init(key: Self.bulk($0.name), value: Self.bulk("\(context.timing[keyPath: $0.path])"))
        })
    }
    var at = 0
    while at < words.count {
      let option = words[at]
      guard at + 1 < words.count,
        let entry = SentinelTiming.names.first(where: { $0.name.lowercased() == option.lowercased() })
      else {
        return Self.error("Unknown option or number of arguments for SENTINEL DEBUG '\(option)'")
      }
      guard let value = SentinelConfiguration.milliseconds(words[at + 1]), value > 0 else {
        return Self.error("Invalid argument '\(words[at + 1])' for SENTINEL DEBUG '\(option)'")
      }
      context.timing[keyPath: entry.path] = value
      at += 2
    }
    touchAll()
    return Self.ok
  }
}
