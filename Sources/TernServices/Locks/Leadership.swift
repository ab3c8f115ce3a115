public import ServiceLifecycle
public import Tern

/// A task that runs on one instance at a time: ``Services/leading(_:lease:_:)`` returns it. Run it as a service on
/// every instance.
public struct Leadership: Service {
  let services: Services
  let name: Bytes
  let lease: Duration
  let body: @Sendable (Fence) async throws -> Void

  /// Runs the task whenever this instance leads, until the service is shut down or cancelled.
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

  /// Lets the task start again after it was stopped for crashing its instances, or while it waits for a cluster that
  /// can lose one. Any instance may call this. The task then counts as innocent.
  ///
  /// - Returns: false if the task was neither stopped nor waiting.
  /// - Throws: errors of a command.
  @discardableResult
  public func resume() async throws -> Bool {
    guard let record: LockRecord = try await services.holder(of: name), Suspicion(owner: record.owner).isParked else {
      return false
    }
    return try await services.run(FreeLock(lock: name, owner: record.owner))
  }
}

extension Services {
  /// A task that runs on one instance of the program at a time. It is cancelled before another instance starts it, even
  /// if clocks jump or the network is cut. If it returns or throws, it starts again after a second, here or elsewhere.
  ///
  /// ```swift
  /// let feed = services.leading("price feed") { fence in try await importPrices() }
  /// let group = ServiceGroup(services: [node, feed], logger: logger)
  /// ```
  ///
  /// The instance whose node leads the cluster is preferred. If it ceases to lead, the task ends there, and starts
  /// where the next leader is.
  ///
  /// If its instance dies, the task may be the cause. It then runs only while the cluster can lose another instance,
  /// and is stopped if it keeps dying: see ``Leadership/resume()``.
  ///
  /// - Parameters:
  ///   - name: any bytes. It is also the name of a lock, see ``withLock(_:lease:waiting:_:)``.
  ///   - lease: how long it takes until another instance notices that this one has died.
  public func leading(
    _ name: some KeyspaceBytes, lease: Duration = .seconds(15), _ body: @escaping @Sendable (Fence) async throws -> Void
  ) -> Leadership {
    Leadership(services: self, name: Bytes(name), lease: lease.clampedAsLease, body: body)
  }

  /// Whether this instance's node is the cluster's leader. A follower of a server elsewhere never is.
  var isLeadingNode: Bool { (try? store)?.isLeading == true }
}
