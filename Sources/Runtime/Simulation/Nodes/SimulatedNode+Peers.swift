internal import TernEngine
internal import TernFormats
internal import TernNode
import TernQuorum

/// The connections of a node's coordinator and relay, and its discovery.
extension SimulatedNode {
  /// Their tokens are far from those of the links to primaries.
  private static let coordinatorTokens: Int = 1 << 40
  private static let relayTokens: Int = 1 << 41

  static func peerLink(of token: Int) -> PeerLinkID? {
    if token >= relayTokens { return .relay(token - relayTokens) }
    return token >= coordinatorTokens ? .coordinator(token - coordinatorTokens) : nil
  }

  private static func token(of link: PeerLinkID) -> Int {
    switch link {
    case .coordinator(let id): coordinatorTokens + id
    case .relay(let id): relayTokens + id
    }
  }

  func carryOut(_ effect: PeerEffect) {
    switch effect {
    case .open(let link, let address):
      peerLinks[link] = world.connect(from: host, token: Self.token(of: link), to: address.host, port: address.port)
    case .send(let link, let bytes):
      if let connection = peerLinks[link] { world.send(bytes, on: connection, fromClient: true) }
    case .close(let link):
      if let connection = peerLinks.removeValue(forKey: link) { world.close(connection, byClient: true) }
    case .announce(let view): peers = view.nodes
    case .checkDirectory(let check):
      var problem: DirectoryCheck.Problem? = check.run(
        on: disk.files.base, isWritable: true, room: disk.isFull ? 0 : nil)
      // The simulated disk always uses one directory, so a check of another one would wrongly report a lost file.
      if case .lostFile? = problem, check.directory != SimulatedDisk.directory { problem = nil }
      if let core { check.finish(problem: problem, core) }
    case .discover:
      let answer: [ServerAddress]? = world.discovery(self)?.map { ServerAddress(host: World.address($0), port: port) }
      later {
        $0.core?.discovered(
          answer ?? [], problem: answer == nil ? "Temporary failure in name resolution" : nil, now: $0.now)
      }
    }
  }

  func peerConnected(_ link: PeerLinkID, failure: String?) {
    guard let failure else { return core?.peerOpened(link: link, now: now) ?? () }
    peerLinks[link] = nil
    core?.peerEnded(link: link, isRefused: failure == World.refusal, now: now)
  }
}
