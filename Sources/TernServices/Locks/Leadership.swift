public import ServiceLifecycle
public import Tern

/// A task that runs on one instance at a time. Create it with ``Services/leading(_:lease:_:)``, and run it as a service
/// on every instance.
public struct Leadership: Service {
  let services: Services
  let name: Bytes
  let lease: Duration
  let body: @Sendable (Fence) async throws -> Void

  /// Runs the task whenever this instance holds the task's lock, until the service is shut down or cancelled.
  public func run() async throws {
    await StopOrder.serve(services) { order in
      let canceller = BodyCanceller()
      await order.during {
        await withDiscardingTaskGroup { group in
          group.addTask {
            canceller.attach()
            if !order.isGiven { await LeadershipRun(self).run() }
            canceller.detach()
          }
        }
      } onStop: { _ in
        canceller.cancel()
      }
    }
  }

  /// Lets a task that is suspected of crashing its instances start again. Tern stops such a task if the crashes
  /// continue, and otherwise holds it back until the cluster can afford to lose an instance. This method ends both
  /// states, and clears the task's record of crashes. Any instance may call it.
  ///
  /// Deleting the key `{tern:locks}:held:NAME` from any Redis client also lets the task start again. A deploy does not.
  ///
  /// - Returns: false if the task was neither stopped nor waiting.
  /// - Throws: a `TernError` if the request fails, such as `unavailable` while there is no leader.
  @discardableResult
  public func resume() async throws -> Bool {
    guard let record: LockRecord = try await services.holder(of: name), Suspicion(owner: record.owner).isParked else {
      return false
    }
    return try await services.run(FreeLock(lock: name, owner: record.owner))
  }
}

extension Services {
  /// Returns a service that runs `body` on one instance of the program at a time. The task is cancelled before another
  /// instance starts it, even if clocks jump or the network is partitioned. If `body` returns or throws, it starts
  /// again after a second, on this instance or on another.
  ///
  /// ```swift
  /// let feed = services.leading("price feed") { fence in try await importPrices() }
  /// let group = ServiceGroup(services: [node, feed], logger: logger)
  /// ```
  ///
  /// The task preferably runs on the instance whose node leads the cluster. If that node stops leading, the task ends
  /// there, and starts on the instance of the next leader.
  ///
  /// If an instance dies while it runs the task, the task may have caused the crash, so it becomes a *suspect*. It
  /// remains a suspect until it returns, throws, or has run for ten minutes. These rules apply to suspects:
  ///
  /// - A suspect runs only while the cluster can afford to lose the instance that runs it. With three voters, the task
  ///   waits until the dead voter is back or has been replaced. On a single node or a Redis Cluster, it does not wait
  ///   for this.
  /// - Suspects start one at a time, ten seconds apart. No task that is a suspect starts during the first 20 seconds of
  ///   a job that is a suspect.
  /// - Tern stops restarting a suspect at its ninth death. A death in the first ten seconds of a run counts as three
  ///   deaths.
  ///
  /// The log names a task that is waiting or stopped. To start the task anyway, call ``Leadership/resume()``.
  ///
  /// - Parameters:
  ///   - name: identifies the task; any bytes. The task holds the lock with this name: see
  ///     ``withLock(_:lease:waiting:_:)``.
  ///   - lease: how long it takes another instance to notice that the task's instance has died.
  public func leading(
    _ name: some KeyspaceBytes, lease: Duration = .seconds(15), _ body: @escaping @Sendable (Fence) async throws -> Void
  ) -> Leadership {
    Leadership(services: self, name: Bytes(name), lease: lease.clampedAsLease, body: body)
  }

  /// Whether this instance's node is the cluster's leader. A follower of a server elsewhere never is.
  var isLeadingNode: Bool { (try? store)?.isLeading == true }
}
