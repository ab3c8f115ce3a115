internal import NIOPosix
internal import Synchronization
internal import TernDrivers
internal import TernEngine
internal import TernNode
internal import TernQuorum
internal import TernSentinel

/// Where the feed's data come from: connections to the node, and to the sentinel in its process, that stay open.
final class FeedSources: Sendable {
  /// One sample of the node's state.
  struct Look: Sendable {
    var time: Int64
    var info: InfoText
    var clusters: [Cluster] = []
    var warnings: [Warning] = []
    var slow: [SlowCommand] = []
    /// Nil if the program has no jobs.
    var jobs: [JobFigures]?
  }

  struct SlowCommand: Sendable {
    var id: Int64
    /// Seconds since 1970.
    var time: Int64
    var microseconds: Int64
    var name: String
  }

  /// A message of a sentinel.
  struct Report: Sendable {
    var event: Journal.Event
    var failover: (group: String, event: Journal.Failover)?
  }

  private let host: NodeHost
  private let group: MultiThreadedEventLoopGroup
  private let connections = Mutex<[ObjectIdentifier: NodeConnection]>([:])
  /// Where the consoles of other nodes listen, by run id, and how many looks ago a sentinel was asked for them.
  private let consoles = Mutex<(addresses: [String: ServerAddress], age: Int)>(([:], 0))
  private let greetings = Mutex<[String: Cluster.Greeting]>([:])
  private let queues: (@Sendable () -> [MonitoredQueue])?

  init(_ host: NodeHost, _ group: MultiThreadedEventLoopGroup, queues: (@Sendable () -> [MonitoredQueue])?) {
    self.host = host
    self.group = group
    self.queues = queues
  }

  // MARK: asking

  /// Replies of the node; nil if it does not answer.
  func ask(_ commands: [[String]]) async -> [RESPValue]? { await ask(host, commands) }

  private func ask(_ node: NodeHost, _ commands: [[String]]) async -> [RESPValue]? {
    await ask(node, commands.map { $0.map { Array($0.utf8) } })
  }

  func ask(_ node: NodeHost, _ commands: [[[UInt8]]]) async -> [RESPValue]? {
    let id = ObjectIdentifier(node)
    do {
      // Whoever uses a connection takes it out.
      let open = connections.withLock { $0.removeValue(forKey: id) }
      let connection: NodeConnection
      if let open {
        connection = open
      } else {
        connection = try await NodeConnection.open(to: node, from: "console:0", as: .server, on: group)
      }
      let replies = try await connection.ask(commands)
      let surplus = connections.withLock { connections in
        defer { connections[id] = connection }
        return connections[id]
      }
      surplus?.close()
      return replies
    } catch {
      return nil
    }
  }

  /// - Parameter hasViewers: Whether a browser is subscribed to the feed. Otherwise only the figures for charts are
  ///   wanted.
  func look(hasViewers: Bool) async -> Look? {
    guard hasViewers else {
      let sections = ["stats", "clients", "memory", "cpu", "replication", "keyspace", "commandstats"]
      guard let info = await ask([["INFO"] + sections])?.first?.bytes else { return nil }
      return Look(time: host.clock.wallMilliseconds(), info: InfoText(info))
    }
    let isSentinel = host.isSentinel
    var commands = [["INFO", "everything"]]
    if !isSentinel { commands.append(["SLOWLOG", "GET", "16"]) }
    guard let replies = await ask(commands), let text = replies.first?.bytes else { return nil }
    let now = host.clock.wallMilliseconds()
    var look = Look(time: now, info: InfoText(text))
    if replies.count > 1 { look.slow = (replies[1].elements ?? []).compactMap(SlowCommand.init) }
    if let sentinel = isSentinel ? host : host.sentinelInProcess {
      look.clusters = await clusters(of: sentinel, isSentinel ? nil : look.info)
    }
    if look.clusters.isEmpty, !isSentinel {
      let greetings = greetings.withLock { greetings in
        greetings = greetings.filter { now - $0.value.time < 600_000 }
        return greetings.values.sorted { $0.address < $1.address }
      }
      look.clusters = [Cluster(node: look.info, own: host.shownAddress, greetings: greetings, now: now)]
    }
    if let members: [ClusterReport.Member] = host.withCore({ $0.clusterReport?.members }),
      let own: Int = look.clusters.firstIndex(where: { $0.nodes.contains(where: \.isSelf) || look.clusters.count == 1 })
    {
      look.clusters[own].show(members, ownName: look.info["tern_member"])
    }
    look.warnings = Warning.all(host, look.info, look.clusters)
    if let queues { look.jobs = await JobsProbe.look(queues(), now: now) { await self.ask(self.host, $0) } }
    return look
  }

  private func clusters(of sentinel: NodeHost, _ info: InfoText?) async -> [Cluster] {
    guard let masters = await ask(sentinel, [["SENTINEL", "MASTERS"]])?.first?.elements?.map(Self.report) else {
      return []
    }
    let names = masters.prefix(20).compactMap { $0["name"] }
    guard !names.isEmpty,
      let replies = await ask(
        sentinel, names.flatMap { [["SENTINEL", "REPLICAS", $0], ["SENTINEL", "SENTINELS", $0]] })
    else { return [] }
    let own = sentinel.shownAddress
    let consoles = await consoles(known: sentinel, names)
    return names.indices.map { i in
      Cluster(
        master: masters[i], replicas: replies[2 * i].elements?.map(Self.report) ?? [],
        sentinels: replies[2 * i + 1].elements?.map(Self.report) ?? [], ownSentinel: own, info: info, consoles: consoles
      )
    }
  }

  /// Sentinels keep the INFO text of each node, and refresh it every ten seconds.
  private func consoles(known sentinel: NodeHost, _ names: [String]) async -> [String: ServerAddress] {
    let (known, isOld) = consoles.withLock { consoles in
      defer { consoles.age = (consoles.age + 1) % 10 }
      return (consoles.addresses, consoles.age == 0)
    }
    guard isOld, let groups = await ask(sentinel, [["SENTINEL", "INFO-CACHE"] + names])?.first?.elements else {
      return known
    }
    var addresses: [String: ServerAddress] = [:]
    for entry in groups.flatMap({ $0.elements ?? [] }) {
      guard let parts = entry.elements, parts.count == 2, let text = parts[1].bytes else { continue }
      let info = InfoText(text)
      if let runID = info["run_id"], let console = info["tern_console"].flatMap({ ServerAddress(console: $0) }) {
        addresses[runID] = console
      }
    }
    consoles.withLock { $0.addresses = addresses }
    return addresses
  }

  private static func report(_ value: RESPValue) -> Cluster.Report {
    let fields = value.elements ?? []
    var report: Cluster.Report = [:]
    for i in stride(from: 0, to: fields.count - 1, by: 2) { report[fields[i].text ?? ""] = fields[i + 1].text }
    return report
  }

  // MARK: listening

  /// Passes on what sentinels publish, as long as the task runs: the one in this process or, to a node, those that
  /// monitor the node.
  func listen(_ receive: @escaping @Sendable (Report) -> Void) async {
    let downSince = Mutex<[String: Int64]>([:])
    while !Task.isCancelled {
      let sentinel = host.isSentinel ? host : host.sentinelInProcess
      // All events. In a pattern, `+-]` is a range.
      let command =
        sentinel == nil
        ? RESPCommand.encode("SUBSCRIBE", HelloMessage.channel) : RESPCommand.encode("PSUBSCRIBE", "[-+]*")
      let downAfter = await downAfter(of: sentinel)
      if let connection = try? await NodeConnection.open(
        to: sentinel ?? host, from: "console:0", as: .server, on: group)
      {
        let messages = PublishedMessages { [self] channel, message in
          let now = host.clock.wallMilliseconds()
          if channel == HelloMessage.channel { return greet(message, now: now) }
          receive(Self.report(channel, String(decoding: message, as: UTF8.self), now: now, downAfter, downSince))
        }
        await withTaskCancellationHandler {
          _ = try? await connection.exchange(command, messages, within: nil)
        } onCancel: {
          connection.close()
        }
      }
      // The node is stopping, or a sentinel has just begun.
      _ = try? await Task.sleep(for: .seconds(2))
    }
  }

  /// How many milliseconds a sentinel waits for a silent primary before it reports it as down, by the primary's name.
  private func downAfter(of sentinel: NodeHost?) async -> [String: Int64] {
    guard let sentinel, let masters = await ask(sentinel, [["SENTINEL", "MASTERS"]])?.first?.elements?.map(Self.report)
    else { return [:] }
    return Dictionary(
      masters.map { ($0["name"] ?? "", $0["down-after-milliseconds"].flatMap { Int64($0) } ?? 0) },
      uniquingKeysWith: { first, _ in first })
  }

  private func greet(_ message: [UInt8], now: Int64) {
    guard let hello = HelloMessage(message) else { return }
    let address = "\(hello.host):\(hello.port)"
    let greeting = Cluster.Greeting(
      address: address, group: hello.group, epoch: Int64(clamping: hello.configEpoch), time: now)
    greetings.withLock { greetings in
      if greetings.count < 100 || greetings[address] != nil { greetings[address] = greeting }
    }
  }

  /// `+switch-master name old-ip old-port new-ip new-port`, `+sdown master name ip port` …
  private static func report(
    _ type: String, _ text: String, now: Int64, _ downAfter: [String: Int64],
    _ downSince: borrowing Mutex<[String: Int64]>
  ) -> Report {
    let words = text.split(separator: " ").map(String.init)
    var report = Report(
      event: .init(time: now, kind: .sentinel, isWarning: type.contains("down"), text: "\(type) \(text)"))
    if words.count >= 2, words[0] == "master" {
      downSince.withLock { times in
        if type == "+sdown" {
          times[words[1]] = now - downAfter[words[1], default: 0]
        } else if type == "-sdown" {
          times[words[1]] = nil
        }
      }
    }
    guard type == "+switch-master", words.count == 5 else { return report }
    let since = downSince.withLock { $0.removeValue(forKey: words[0]) }
    let (from, to) = ("\(words[1]):\(words[2])", "\(words[3]):\(words[4])")
    report.event.kind = .failover
    report.event.text = "\(words[0]): \(to) has taken over from \(from)."
    report.failover = (words[0], .init(time: now, from: from, to: to, milliseconds: since.map { now - $0 }))
    return report
  }
}

extension FeedSources.SlowCommand {
  /// An entry of SLOWLOG GET. Its arguments may be secret to some viewers, so only the command's name is used.
  fileprivate init?(_ entry: RESPValue) {
    guard let parts = entry.elements, parts.count >= 4, let id = parts[0].integerValue,
      let time = parts[1].integerValue,
      let microseconds = parts[2].integerValue, let name = parts[3].elements?.first?.text
    else { return nil }
    self.init(id: id, time: time, microseconds: microseconds, name: name.uppercased())
  }
}
