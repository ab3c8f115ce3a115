internal import TernEngine
internal import TernFormats
internal import TernNode
internal import TernQuorum
internal import TernSentinel

/// Runs a sentinel in a node's process, and decides whether the node leads when it starts. Uses the node's main loop,
/// except where a method blocks.
///
/// With `tern-durability quorum` a node starts idle, and is fenced into an epoch by the members or the sentinels.
/// Otherwise the node asks the other members before it leads (`ClusterBootstrap`), and is a replica until then.
final class ClusterMember: @unchecked Sendable {
  private unowned let node: NodeHost
  private let settings: ClusterSettings
  private let sentinel: SentinelHost
  private let saved: ClusterBootstrap.View?
  private let decidesItself: Bool
  var sentinelHost: NodeHost { sentinel.node }
  // Used on the main loop only.
  private var latestReason: String?
  private var isOver = false
  /// Whether the disk held data, before anything was replicated.
  private var hasData = false

  private static let questionMilliseconds: Int64 = 500
  private static let pauseMilliseconds: Int64 = 300

  /// nil without `tern-cluster`.
  ///
  /// - Parameter node: has loaded its data
  init?(_ node: NodeHost) throws(StartError) {
    let configuration = node.withCore { $0.configuration }
    guard let settings = configuration.cluster else { return nil }
    self.node = node
    self.settings = settings
    decidesItself = configuration.ternDurability != .quorum
    let distance = settings.portDistance
    let own = settings.own
    let members = settings.members

    var port = Configuration()
    // Encrypted if other members connect to the node by TLS.
    let isEncrypted = configuration.tlsPort != 0 && configuration.linkPort == configuration.tlsPort
    port.port = isEncrypted ? 0 : settings.own.port + distance
    port.tlsPort = isEncrypted ? settings.own.port + distance : 0
    port.tls = configuration.tls
    port.bind = configuration.bind
    port.bindSourceAddress = configuration.bindSourceAddress
    port.dir = configuration.dir
    port.protectedMode = configuration.protectedMode
    port.loglevel = configuration.loglevel
    port.ternSentinelState = .own
    let file = SentinelStateFile(port, configurationFile: nil)

    var monitoring = SentinelConfiguration(
      name: settings.name, members: members, own: own, quorum: settings.quorum, downAfter: settings.downAfter,
      failoverTimeout: settings.failoverTimeout, sentinelPort: { $0 + distance })
    guard !monitoring.masters.isEmpty else { return nil }
    let declared = monitoring.masters
    do throws(StartError) {
      // With discovery, the saved addresses may be anybody's by now.
      if !configuration.discovers { try file.restore(into: &monitoring) }
      if configuration.discovers { (monitoring.resolveHostnames, monitoring.announceHostnames) = (true, true) }
    } catch {
      // The members' own promises protect the data, so their sentinel may start over, as on a new disk.
      guard !decidesItself, members.count > 1, Self.setAside(file.own, error, configuration, node) else { throw error }
    }
    monitoring.masters.removeAll { $0.name != settings.name }
    // SENTINEL REMOVE lasts until the process ends: a member without a sentinel would lead without asking.
    if monitoring.masters.isEmpty { monitoring.masters = declared }
    guard let master = monitoring.masters.first else { return nil }
    let primary = ServerAddress(host: master.host, port: master.port)
    saved =
      monitoring.myID == nil
      ? nil : members.contains(primary) ? .init(primary: primary, configEpoch: master.configEpoch) : nil
    if !members.contains(primary), let first = members.first {
      // The saved primary is no longer in the list.
      monitoring.masters[0].host = first.host
      monitoring.masters[0].port = first.port
    }
    monitoring.meet(members, own: own, sentinelPort: { $0 + distance })
    var options = NodeHost.Options(identity: ProcessIdentity.make(configurationFile: ""))
    options.log = node.options.log
    options.environment = node.options.environment
    options.clock = node.clock
    options.encryption.shared = node.security
    sentinel = SentinelHost(configuration: port, sentinel: monitoring, state: file, options: options, onExit: { _ in })
    // Members of a quorum wait for their sentinels, and report why these do not elect a leader.
    if !decidesItself {
      sentinel.onRefusal = (
        settings.name, { [unowned node] reason in node.withCore { if !$0.membersElect { $0.clusterWait = reason } } }
      )
    }
  }

  private static func setAside(_ path: String, _ error: StartError, _ configuration: Configuration, _ node: NodeHost)
    -> Bool
  {
    let aside: AsideFolder = configuration.aside(node.fileSystem)
    guard let notices = try? aside.keep([path], because: error.message, now: node.clock.wallMilliseconds()) else {
      return false
    }
    for notice in notices { node.log(.warning, notice.text) }
    return (try? node.fileSystem.remove(path)) != nil
  }

  /// Opens the sentinel's port, starts monitoring, and begins to ask which node leads. Blocks.
  func start() throws(ListenError) {
    node.mainLoop.executeAndWait { self.shareAccess() }
    let others = settings.members.filter { $0 != settings.own }
    if decidesItself, let first = others.first {
      let now = node.clock.wallMilliseconds()
      hasData = node.withCore { $0.hasData }
      // As a replica the node accepts no writes. Until the answers are there it follows any other member, which sends
      // data only if it leads.
      node.withCore { $0.replicate(first.host, first.port, requestedBy: nil, now: now) }
      node.mainLoop.execute { self.ask() }
    }
    try sentinel.start()
  }

  /// Gives the sentinel the node's present users and passwords.
  func shareAccess() {
    guard !isOver else { return }
    let admission: NodeCore.Admission = node.withCore { $0.admission }
    sentinel.node.withCore { $0.adopt(admission) }
    let (login, requirePass): ([[UInt8]]?, [UInt8]?) = (
      admission.configuration.memberLogin, admission.configuration.requirepass
    )
    sentinel.laterEvent { $0.adopt(login: login, requirePass: requirePass, now: $1) }
  }

  /// Tells the sentinel what the members have decided.
  func announce(_ view: GroupView) {
    guard !isOver else { return }
    sentinel.laterEvent { [name = settings.name] in $0.adopt(view, ofMaster: name, now: $1) }
  }

  /// Blocks until the sentinel has stopped.
  func stop() {
    node.mainLoop.executeAndWait { self.isOver = true }
    sentinel.stop()
  }

  // MARK: finding the leader

  private func ask() {
    guard !isOver else { return }
    let bootstrap = ClusterBootstrap(
      own: settings.own, members: settings.members, saved: saved, hasData: hasData)
    let others = bootstrap.others
    var answers = others.map { _ in ClusterBootstrap.Answer(view: nil, hasData: nil) }
    var left = 2 * others.count
    let answered = {
      left -= 1
      if left == 0 { self.take(bootstrap.decide(answers)) }
    }
    if others.isEmpty { return take(bootstrap.decide([])) }
    let (login, requirePass): ([[UInt8]]?, [UInt8]?) = node.withCore {
      ($0.configuration.memberLogin, $0.configuration.requirepass)
    }
    for (i, other) in others.enumerated() {
      ask(
        other, port: other.port + settings.portDistance, logins: [requirePass.map { [$0] }, login],
        [["SENTINEL", "MASTER", settings.name], ["SENTINEL", "GET-MASTER-ADDR-BY-NAME", settings.name]]
      ) {
        answers[i].view = $0.flatMap(Self.view)
        answered()
      }
      ask(other, port: other.port, logins: [login], [["INFO", "everything"]]) {
        answers[i].hasData = $0?.first.flatMap(Self.hasData)
        answered()
      }
    }
  }

  private func ask(
    _ other: ServerAddress, port: Int, logins: [[[UInt8]]?], _ commands: [[String]],
    _ completion: @escaping ([RESPValue]?) -> Void
  ) {
    PeerQuestion.ask(
      commands, logins: logins.compactMap(\.self), host: other.host, port: port, source: sentinel.sourceAddress,
      identity: node.security.linkIdentity, withinMilliseconds: Self.questionMilliseconds, on: node.mainLoop, completion
    )
  }

  /// During a failover a sentinel shows the new epoch together with the old primary; only the address is the new
  /// primary's.
  private static func view(_ replies: [RESPValue]) -> ClusterBootstrap.View? {
    guard replies.count == 2, let fields = replies[0].elements, !replies[0].isError else { return nil }
    var values: [String: String] = [:]
    for i in stride(from: 0, to: fields.count - 1, by: 2) { values[fields[i].text ?? ""] = fields[i + 1].text }
    let address = replies[1].elements ?? []
    guard address.count == 2, let host = address[0].text, let port = address[1].text.flatMap(Int.init),
      let epoch = values["config-epoch"].flatMap(UInt64.init)
    else { return nil }
    return .init(primary: .init(host: host, port: port), configEpoch: epoch)
  }

  /// A node that is still loading has data.
  private static func hasData(_ reply: RESPValue) -> Bool? {
    guard let text = reply.text, !reply.isError else { return nil }
    for line in text.split(whereSeparator: \.isNewline) {
      if line.hasPrefix("db"), line.contains(":keys=") { return true }
      if line == "loading:1" { return true }
      if line.hasPrefix("master_repl_offset:"), let offset = Int64(line.dropFirst(19)), offset > 0 { return true }
    }
    return text.contains("master_repl_offset:") ? false : nil
  }

  private func take(_ decision: ClusterBootstrap.Decision) {
    guard !isOver else { return }
    let now = node.clock.wallMilliseconds()
    switch decision {
    case .lead(let reason):
      node.log(.notice, "Cluster \(settings.name): this node leads: \(reason)")
      node.withCore { $0.leadCluster(now: now) }
    case .follow(let primary):
      node.log(.notice, "Cluster \(settings.name): this node follows \(primary.host):\(primary.port)")
      node.withCore { $0.replicate(primary.host, primary.port, requestedBy: nil, now: now) }
    case .wait(let reason):
      if latestReason != reason { node.log(.warning, "Cluster \(settings.name): no leader yet: \(reason)") }
      latestReason = reason
      node.withCore { $0.clusterWait = reason }
      node.mainLoop.schedule(inMilliseconds: Self.pauseMilliseconds) { self.ask() }
      return
    }
    node.withCore { $0.clusterWait = nil }
  }
}
