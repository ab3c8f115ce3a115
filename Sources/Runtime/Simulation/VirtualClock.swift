/// The simulated time for the engine. Only the simulator's thread uses it.
final class VirtualClock: @unchecked Sendable {
  private unowned let world: World
  private let host: Int
  init(_ world: World, _ host: Int) {
    self.world = world
    self.host = host
  }
  var nanoseconds: Int64 { milliseconds * 1_000_000 }
  var milliseconds: Int64 { world.monotonic(host) - 1_600_000_000_000 }
}
