internal import Foundation
public import Tern
internal import TernSimulation

/// Faults of individual processes. The processes are named `node-0`, `node-1` and so on.
extension SimulatedCluster {
  /// The data nodes' names.
  public var nodeNames: [String] { stateLock.withLock { world.nodes.map { $0.name } } }

  /// The sentinels' names.
  package var sentinelNames: [String] { stateLock.withLock { world.sentinels.map { $0.name } } }

  /// The name of the current leader, even if no node follows it yet; `nil` while there is no leader.
  public var leader: String? {
    stateLock.withLock {
      countQuestion()
      return leadingNode?.name
    }
  }

  /// The virtual time that has passed since the cluster was created. No fault changes this clock.
  public var elapsed: Duration { stateLock.withLock { .milliseconds(world.now - World.beginning) } }

  /// Runs the cluster for `duration` of virtual time.
  ///
  /// Virtual time also passes while a task waits. A task that waits for a result of `observe`, for a change, or for an
  /// element of a list lets up to 15 seconds pass, or less if its own timeout is shorter. A task that waits for a
  /// message through a `keyspace` lets one second pass. Such a task in the background can therefore let keys expire
  /// between two calls of your test.
  public func advance(by duration: Duration) { run(for: duration) }

  /// Kills a process, as `kill -9` does. The process loses its memory and keeps its disk. Returns false if it was
  /// already down.
  ///
  /// The subscriptions and change feeds of a crashed instance end. While an instance is down or suspended, the calls of
  /// its keyspace throw `notRunning`.
  ///
  /// - Throws: `other` if there is no process with that name.
  @discardableResult
  public func crash(_ name: String) throws(TernError) -> Bool {
    stateLock.lock()
    defer { stateLock.unlock() }
    let (host, isUp) = try process(name)
    world.crash(host)
    return isUp
  }

  /// Arranges for the leader to crash after the next write. That write becomes as durable as requested, but is not
  /// acknowledged. Transactions, collections and `leader()` get the write's result from the next leader. Other calls,
  /// and all calls made on the crashed instance, throw `outcomeUnknown`.
  public func crashBeforeNextAcknowledgement() { stateLock.withLock { crashesNext = true } }

  func crashUnacknowledged(_ node: SimulatedNode) {
    crashesNext = false
    world.crash(node.host)
  }

  /// Fills the disk of a node: until ``freeDisk(_:)`` every write to the disk fails, also after a restart. Like a real
  /// node, it then refuses writes of clients.
  ///
  /// - Throws: `other` if there is no node with that name.
  public func fillDisk(_ name: String) throws(TernError) { try setDisk(name, isFull: true) }

  /// Frees space on the disk of a node, so that writes succeed again after ``fillDisk(_:)``.
  ///
  /// - Throws: `other` if there is no node with that name.
  public func freeDisk(_ name: String) throws(TernError) { try setDisk(name, isFull: false) }

  private func setDisk(_ name: String, isFull: Bool) throws(TernError) {
    stateLock.lock()
    defer { stateLock.unlock() }
    guard let node = world.nodes.first(where: { $0.name == name }) else { throw unknown(name, among: nodeNames) }
    world.fillDisk(of: node, isFull)
  }

  /// Starts a process that is down, with the contents of its disk. Returns false if it was already running.
  ///
  /// - Throws: `other` if there is no process with that name.
  @discardableResult
  public func restart(_ name: String) throws(TernError) -> Bool {
    stateLock.lock()
    defer { stateLock.unlock() }
    let (host, isUp) = try process(name)
    world.restart(host)
    return !isUp
  }

  /// Cuts a process off from all other processes until ``heal()``. The process keeps running, and if it is the leader,
  /// the cluster's closures still run on it.
  ///
  /// - Throws: `other` if there is no process with that name.
  public func isolate(_ name: String) throws(TernError) {
    stateLock.lock()
    defer { stateLock.unlock() }
    let (host, _) = try process(name)
    cutOff(host)
  }

  /// Delays all further messages to the named process by `lag`, which is limited to one minute.
  ///
  /// - Throws: `other` if there is no process with that name.
  public func setLag(_ lag: Duration, of name: String) throws(TernError) {
    stateLock.lock()
    defer { stateLock.unlock() }
    world.lags[try process(name).host] = min(lag.wholeMilliseconds, 60_000)
  }

  /// Moves the wall clock of a process forward by `step`, or back if `step` is negative, by ten years at most. Keys
  /// expire by the leader's wall clock. Timeouts and ``elapsed`` are not affected.
  ///
  /// - Throws: `other` if there is no process with that name.
  public func moveClock(of name: String, by step: Duration) throws(TernError) {
    stateLock.lock()
    defer { stateLock.unlock() }
    let length: Int64 = min(step < .zero ? .zero - step : step, .seconds(3650 * 86_400)).wholeMilliseconds
    world.moveWallClock(of: try process(name).host, by: step < .zero ? -length : length)
  }

  /// Suspends a process, as SIGSTOP does, until ``wake(_:)``. Returns false if it is down, or already suspended.
  ///
  /// - Throws: `other` if there is no process with that name.
  @discardableResult
  public func putToSleep(_ name: String) throws(TernError) -> Bool {
    stateLock.lock()
    defer { stateLock.unlock() }
    let (host, isUp) = try process(name)
    guard isUp, !world.isAsleep(host) else { return false }
    world.putToSleep(host)
    return true
  }

  /// Resumes a suspended process. Returns false if it was not suspended.
  ///
  /// - Throws: `other` if there is no process with that name.
  @discardableResult
  public func wake(_ name: String) throws(TernError) -> Bool {
    stateLock.lock()
    defer { stateLock.unlock() }
    let (host, _) = try process(name)
    guard world.isAsleep(host) else { return false }
    world.wake(host)
    return true
  }

  /// Replaces the leader as an operator would (`SENTINEL FAILOVER … COORDINATED`, or `TERN HANDOVER`), and lets virtual
  /// time pass until the cluster has settled with a new leader. No acknowledged write is lost, whatever the durability.
  ///
  /// - Returns: whether the leader was replaced within `limit`. The call returns false at once if there is no leader,
  ///   or if all sentinels are down.
  @discardableResult
  public func failover(within limit: Duration = .seconds(60)) -> Bool {
    stateLock.lock()
    defer { stateLock.unlock() }
    guard !isInClosure, let before = leadingNode?.name else { return false }
    let end = world.now + limit.wholeMilliseconds
    var attempt = 0
    while world.now < end {
      // Repeat the request only if the last one failed, or the next would replace the new leader.
      if leadingNode?.name == before {
        guard world.askForFailover(attempt: attempt) else { return false }
        attempt += 1
      }
      let isSettled = world.run(for: min(5_000, end - world.now)) { world in
        world.settledPrimary.map { $0.name != before } ?? false
      }
      if isSettled { return true }
    }
    return false
  }

  private func process(_ name: String) throws(TernError) -> (host: Int, isUp: Bool) {
    if let node = world.nodes.first(where: { $0.name == name }) { return (node.host, node.isUp) }
    if let sentinel = world.sentinels.first(where: { $0.name == name }) { return (sentinel.host, sentinel.isUp) }
    throw unknown(name, among: nodeNames + sentinelNames)
  }

  func unknown(_ name: String, among names: [String]) -> TernError {
    TernError(.other, "there is no '\(name)': there are \(names.joined(separator: ", "))")
  }

  func cutOff(_ host: Int) {
    // The client that sends the test's commands counts as another host, even if it has not sent any yet.
    _ = world.commandClient
    world.partition([host], from: world.hosts.filter { $0 != host })
  }
}
