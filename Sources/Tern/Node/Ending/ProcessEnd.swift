internal import Synchronization
internal import TernDrivers

/// Stops nodes that are still running when the process ends by `exit` or by returning from `main`. Otherwise their last
/// writes could be lost.
enum ProcessEnd {
  private struct State {
    var nodes: [ObjectIdentifier: NodeEnding] = [:]
    /// The number of nodes that are being stopped, and that the process waits for.
    var stopping = 0
    var hasExitHandler = false
  }
  private static let state = Mutex(State())
  /// The process does not wait longer for a node that cannot stop, for example because a closure of the program never
  /// returns.
  private static let secondsMax = 10

  static func add(_ node: NodeEnding) {
    let isFirst = state.withLock { state in
      state.nodes[ObjectIdentifier(node)] = node
      defer { state.hasExitHandler = true }
      return !state.hasExitHandler
    }
    if isFirst { CurrentProcess.atExit { ProcessEnd.stopAll() } }
  }

  /// Call this when the node is closed: a process that ends earlier must wait for the last writes.
  static func remove(_ node: NodeEnding) { state.withLock { $0.nodes[ObjectIdentifier(node)] = nil } }

  private static func stopAll() {
    let nodes = state.withLock { state in
      state.stopping = state.nodes.count
      return Array(state.nodes.values)
    }
    for node in nodes {
      let isRunning = BackgroundThread.run {
        node.stopAtOnce()
        state.withLock { $0.stopping -= 1 }
      }
      if !isRunning { state.withLock { $0.stopping -= 1 } }
    }
    for _ in 0..<secondsMax * 1000 {
      guard state.withLock({ $0.stopping > 0 }) else { return }
      HostThread.sleep(microseconds: 1000)
    }
  }
}
