internal import TernEngine
internal import TernNode

/// One step of an exchange between two servers.
struct LinkStep: Hashable {
  enum Kind {
    /// The handshake, PSYNC, a full sync and the stream.
    case replication
    /// Statuses, which carry the members' campaigns and votes.
    case peer
    case relay
    /// Monitoring, votes, fences and promotions.
    case sentinel
  }

  let connection: Int
  let kind: Kind
  /// 0 is the connect. The messages of both directions follow.
  let number: Int
}

/// Silences a connection for good at a chosen step, while all others work. A fault at a random time hardly ever hits a
/// handshake.
final class LinkSilencer {
  /// Sees each step, and returns whether its connection goes silent there.
  var chooses: ((LinkStep) -> Bool)?
  /// When it has last chosen a step.
  private(set) var silencedAt: Int64 = .min / 2

  /// Called before the connect, and before each message. Returns whether that is lost, together with everything after
  /// it.
  func silencesNextStep(on id: Int, in world: World) -> Bool {
    world.connections[id]?.steps += 1
    guard let chooses, let link: World.Connection = world.connections[id], !link.isSilent, link.server >= 0 else {
      return false
    }
    let client: any SimulatedProcess = world.processes[link.client]
    guard let kind: LinkStep.Kind = Self.kind(of: link, from: client) else { return false }
    let step = LinkStep(connection: id, kind: kind, number: link.steps - 1)
    guard chooses(step) else { return false }
    world.connections[id]?.isSilent = true
    silencedAt = world.now
    world.count(.silencedStep)
    world.noteFault(
      "the \(kind) link from \(client.name) to \(world.processes[link.server].name) is silent from step \(step.number)")
    return true
  }

  /// Silences a new connection every few seconds. It has random numbers of its own, so a seed keeps its course until
  /// the first one.
  func chooseAtRandom(in world: World, until end: Int64) {
    var random = SplitMix64(seed: world.seed ^ 0x51e7_7ced)
    chooses = { [unowned self, unowned world] step in
      guard world.now < end, world.now - self.silencedAt > 5000, step.number < 16,
        let server: Int = world.connections[step.connection]?.server, world.processes[server].isUp
      else { return false }
      // The other kinds connect far more often.
      return Int.random(in: 0..<(step.kind == .replication ? 20 : 80), using: &random) == 0
    }
  }

  /// nil for the connection of an application.
  private static func kind(of link: World.Connection, from client: any SimulatedProcess) -> LinkStep.Kind? {
    if client is SimulatedSentinel { return .sentinel }
    guard client is SimulatedNode else { return nil }
    switch SimulatedNode.peerLink(of: link.clientToken) {
    case nil: return .replication
    case .coordinator?: return .peer
    case .relay?: return .relay
    }
  }
}
