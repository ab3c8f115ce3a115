internal import Foundation
internal import Tern
internal import TernNode
internal import TernSimulation

/// Virtual time passes while all calls wait. Other tasks run at each wait, so their entries meet, and share batches.
extension SimulatedHost {
  /// After this many virtual milliseconds, tasks that are not in a call get to run.
  private static let stepsMax: Int = 10

  var checksSlots: Bool { cluster.slotCheck != .off }
  var newestSnapshot: RecordSnapshot? {
    instance?.snapshot { $0.newest }
  }
  var commitDriver: any CommitDriver { get throws { try cluster.commitDriver(of: name) } }

  nonisolated(nonsending) func perform(
    _ request: CommitRequest, of call: CommitCall, on driver: any CommitDriver
  ) async {
    cluster.stateLock.withLock { driver.submit(request, of: call) }
    while !cluster.stateLock.withLock({ driver.withQueue { $0.start(call) } }) {
      await Task.yield()
      cluster.stateLock.withLock {
        if Task.isCancelled { driver.withQueue { $0.cancel(call) } }
        func hasRunningCalls() -> Bool { cluster.deployments.queues.contains { $0.withQueue { $0.hasRunningCalls } } }
        for _ in 0..<Self.stepsMax where !hasRunningCalls() { cluster.stepQueues(until: hasRunningCalls) }
      }
    }
  }

  func withNode(of driver: any CommitDriver, at site: CallSite?, body: (CommitPump) throws -> CommitRequest?)
    throws
    -> CommitRequest?
  {
    try cluster.stateLock.withLock {
      guard let own: SimulatedCommitDriver = cluster.deployments.queues.first(where: { $0 === driver }) else {
        return .lock
      }
      let request: CommitRequest?? = try own.withNode { pump in
        cluster.isInClosure = true
        defer { cluster.isInClosure = false }
        return try body(pump)
      }
      return request ?? .pause("there is no leader")
    }
  }

  func checkingSlots<Value>(at site: CallSite, body: (KeyTracker?) throws -> Value) throws -> Value {
    try cluster.checkingSlots("\(site)", body)
  }
}

extension SimulatedCluster {
  /// nil until the present run of the node has begun a write.
  func commitState(of node: SimulatedNode) -> CommitState? {
    deployments.queues.last { $0.instance === node && !$0.hasEnded }?.state
  }

  /// - Parameter instance: nil for the calls of the cluster itself
  fileprivate func commitDriver(of instance: String?) throws -> SimulatedCommitDriver {
    try stateLock.withLock {
      if isInClosure { throw Self.reentrant }
      questions = 0
      let node: SimulatedNode? = try instance.map(running)
      if let known = deployments.queues.last(where: { $0.instance === node }), !known.hasEnded { return known }
      deployments.queueCount += 1
      let driver = SimulatedCommitDriver(self, node, name: "\(instance ?? "test").\(deployments.queueCount)")
      deployments.queues.append(driver)
      return driver
    }
  }

  /// Runs the queues and, unless that is enough, lets a millisecond pass.
  fileprivate func stepQueues(until isDone: () -> Bool) {
    for queue in deployments.queues { queue.step() }
    deployments.queues.removeAll { $0.hasEnded && $0.withQueue { $0.isIdle } }
    if !isDone() { world.run(for: 1) }
    lastWriteTime = world.now
  }
}
