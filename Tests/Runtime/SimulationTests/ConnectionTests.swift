import TestSupport
import Testing

@testable import TernSimulation

/// How the simulated network reports events to the two ends of a connection.
@Suite(.long) struct ConnectionTests {
  private final class Endpoint: SimulatedProcess {
    let name = "endpoint"
    let port = 1
    var isUp = true
    var incarnation = 1
    var endings = 0
    func start() {}
    func crash() {}
    func connected(_ connection: Int, token: Int, failure: String?) {}
    func accepted(_ connection: Int, from address: String) -> Int { 0 }
    func received(_ bytes: [UInt8], on connection: Int, token: Int, asServer: Bool) {}
    func ended(_ connection: Int, token: Int, asServer: Bool, reason: String?) { endings += 1 }
    func timer(_ token: Int) {}
  }

  /// As with TCP, neither end waits forever: data for a missing peer is answered with a reset.
  @Test func `an end that has not learned yet that the other closed learns it, though the connection breaks once more`()
  {
    let world = World(seed: 1)
    let (client, server) = (Endpoint(), Endpoint())
    world.processes = [client, server]
    let id = world.connect(from: 0, token: 0, to: World.address(1), port: 1)
    world.run(for: 100)
    world.slowLinks[World.Direction(from: 1, to: 0)] = .max
    world.close(id, byClient: false)
    world.reset(id)
    world.run(for: 10_000)
    #expect(client.endings == 1 && server.endings == 0)
    #expect(world.connections.isEmpty)
  }
}
