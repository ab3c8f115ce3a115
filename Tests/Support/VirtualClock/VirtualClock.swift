package import Tern
package import TernDrivers

/// Virtual time for real nodes, with their threads, sockets and files.
///
/// Time stands still while any thread of the process has work or a packet is under way, and then jumps to the next
/// timer. A slow or busy machine therefore never makes a lease or a timeout run out, and a test waits minutes in
/// seconds.
///
/// Use `sleep` and `wait` instead of `Task.sleep`, and do not wait for other processes: both look like idleness. A loop
/// that never sleeps stops the time.
package struct VirtualClock: Sendable {
  /// A condition did not come true in time.
  package struct Timeout: Error, CustomStringConvertible { package let description: String }

  private let time: VirtualTime = VirtualTime()
  private var tasks: TaskClock { TaskClock(HostClock(time)) }

  package init() { Timekeeper.shared.add(time) }

  /// Steady.
  package var now: Duration { .nanoseconds(time.nanoseconds) }

  /// A running node that follows this clock, as its sentinel and its `Services` do.
  package func startNode(_ configuration: Node.Configuration = Node.Configuration()) throws -> Node {
    let node: Node = try Node(configuration: configuration, clock: host)
    try node.start()
    return node
  }

  /// For a node that `startNode` cannot create.
  package var host: HostClock { HostClock(time) }

  package func sleep(for duration: Duration) async throws { try await tasks.sleep(for: duration) }

  /// Checks the condition every 10 ms, and after two seconds at 0.5 % of the time waited, since each step of the clock
  /// is costly.
  ///
  /// - Throws: `Timeout`, and errors of the condition
  package func wait(for what: String, within limit: Duration = .seconds(120), until condition: () async throws -> Bool)
    async throws
  {
    let began: Duration = now
    while try await !condition() {
      guard now < began + limit else { throw Timeout(description: "waited \(limit) of virtual time for \(what)") }
      try await sleep(for: max(.milliseconds(10), (now - began) / 200))
    }
  }

  /// Changes the time of day, but not the steady time.
  package func moveWallClock(by offset: Duration) {
    time.moveWallClock(byMilliseconds: Int64(offset / .milliseconds(1)))
  }
}
