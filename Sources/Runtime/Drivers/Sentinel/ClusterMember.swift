internal import TernEngine
internal import TernNode
internal import TernQuorum
internal import TernSentinel

/// Runs a sentinel in a member's process, which tells clients which member leads. Uses the node's main loop, except
/// where a method blocks.
final class ClusterMember: @unchecked Sendable {
  private unowned let node: NodeHost
  private let settings: ClusterSettings
  private let sentinel: SentinelHost
  var sentinelHost: NodeHost { sentinel.node }
  /// Used on the main loop only.
  private var isOver: Bool = false

  /// nil without `tern-cluster`.
  ///
  /// - Parameter node: has loaded its data
  init?(_ node: NodeHost) {
    let configuration = node.withCore { $0.configuration }
    guard let settings = configuration.cluster else { return nil }
    self.node = node
    self.settings = settings

    var port = Configuration()
    // Encrypted if other members connect to the node by TLS.
    let isEncrypted = configuration.tlsPort != 0 && configuration.linkPort == configuration.tlsPort
    port.port = isEncrypted ? 0 : settings.sentinelPort
    port.tlsPort = isEncrypted ? settings.sentinelPort : 0
    port.tls = configuration.tls
    port.bind = configuration.bind
    port.bindSourceAddress = configuration.bindSourceAddress
    port.dir = configuration.dir
    port.protectedMode = configuration.protectedMode
    port.loglevel = configuration.loglevel
    port.ternSentinelState = .own
    let file = SentinelStateFile(port, configurationFile: nil)

    var group = GroupSettings(quorum: settings.quorum)
    group.downAfter = settings.downAfter
    group.failoverTimeout = settings.failoverTimeout
    // The state file is not read, since its addresses may be anybody's by now.
    let monitoring = SentinelConfiguration(
      name: settings.name, own: settings.own, port: settings.sentinelPort, settings: group)
    var options = NodeHost.Options(identity: ProcessIdentity.make(configurationFile: ""))
    options.log = node.options.log
    options.environment = node.options.environment
    options.clock = node.clock
    options.encryption.shared = node.security
    sentinel = SentinelHost(configuration: port, sentinel: monitoring, state: file, options: options, onExit: { _ in })
  }

  /// Opens the sentinel's port and starts monitoring. Blocks.
  func start() throws(ListenError) {
    node.mainLoop.executeAndWait { self.shareAccess() }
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
    sentinel.laterEvent { [name = settings.name, sentinel] in
      sentinel.memberAddresses = view.nodes + view.sentinels
      $0.adopt(view, ofMaster: name, now: $1)
    }
  }

  /// Blocks until the sentinel has stopped.
  func stop() {
    node.mainLoop.executeAndWait { self.isOver = true }
    sentinel.stop()
  }
}
