import TernEngine
import TernNode
import TernReplication
import Testing

@testable import TernSimulation

/// A client with one connection, which a test drives. Replies are texts: arrays in brackets, errors with a minus, null
/// as `nil`.
final class Terminal: SimulatedProcess {
  let name: String = "terminal"
  let port: Int = 0
  let isUp: Bool = true
  let incarnation: Int = 1
  private(set) var isClosed: Bool = false
  private unowned let world: World
  private var link: ClientLink = ClientLink()

  init(_ world: World, to node: SimulatedNode) {
    self.world = world
    world.processes.append(self)
    link.open(world, from: world.processes.count - 1, to: (node.address, node.port))
    _ = world.run(for: 1000) { _ in link.isConnected }
  }

  /// Sends the commands together. Their words are separated by spaces.
  func send(_ commands: [String]) {
    send(bytes: commands.flatMap { RESPCommand.encode(words: $0.split(separator: " ").map { String($0) }) })
  }

  func send(bytes: [UInt8]) {
    if let connection = link.connection { world.send(bytes, on: connection, fromClient: true) }
  }

  /// Fewer than `count` if they do not come in time.
  func replies(_ count: Int, within limit: Int64 = 8000) -> [String] {
    var replies: [String] = []
    let end: Int64 = world.now + limit
    while replies.count < count, world.now < end {
      if let reply = link.nextReply() { replies.append(Self.text(reply)) } else { world.run(for: 1) }
    }
    return replies
  }

  @discardableResult
  func pipeline(_ commands: String...) -> [String] {
    send(commands)
    return replies(commands.count)
  }

  @discardableResult
  func callAsFunction(_ command: String) -> String { pipeline(command).first ?? "no reply" }

  func close() { link.close(world) }

  private static func text(_ value: RESPValue) -> String {
    if let elements = value.elements { return "[" + elements.map(text).joined(separator: " ") + "]" }
    return value.integerValue.map { "\($0)" } ?? value.text.map { (value.isError ? "-" : "") + $0 } ?? "nil"
  }

  func start() {}
  func crash() {}
  func timer(_ token: Int) {}
  func connected(_ connection: Int, token: Int, failure: String?) { link.connected(connection, failure: failure) }
  func accepted(_ connection: Int, from address: String) -> Int { 0 }
  func received(_ bytes: [UInt8], on connection: Int, token: Int, asServer: Bool) { link.append(bytes) }
  func ended(_ connection: Int, token: Int, asServer: Bool, reason: String?) { isClosed = true }
}

/// Clusters with discovery and default timeouts.
extension World {
  /// The first `instances` machines are started.
  static func discovering(_ instances: Int, seed: UInt64 = 1, _ adjust: (inout DiscoverySetup) -> Void = { _ in })
    -> World
  {
    let world: World = World(seed: seed)
    var setup: DiscoverySetup = DiscoverySetup()
    adjust(&setup)
    world.addMachines(setup)
    for host in 0..<instances { world.restart(host) }
    return world
  }

  /// Waits until that many voters work and all instances are ready. Returns the leader, and the other instances.
  @discardableResult
  func settle(voters count: Int = 3, at place: SourceLocation = #_sourceLocation) throws -> (
    leader: SimulatedNode, others: [SimulatedNode]
  ) {
    let isSettled: Bool = run(for: 20_000) { world in
      world.workingLeader != nil && world.voters.count == count && world.voters.allSatisfy { $0?.remembers == true }
        && world.nodes.allSatisfy { !$0.isUp || $0.core?.status.unreadiness == nil }
        // Late acknowledgements make a replaced leader ready for a moment.
        && world.nodes.count { $0.core?.quorum?.machine?.isLeading == true } == 1
    }
    try #require(isSettled, "\(transcript.suffix(60).joined(separator: "\n"))", sourceLocation: place)
    // The lease that a member assumes after its start.
    run(for: 600)
    let leader: SimulatedNode = try #require(workingLeader, sourceLocation: place)
    return (leader, nodes.filter { $0.isUp && $0 !== leader })
  }
}
