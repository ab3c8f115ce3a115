public import ServiceLifecycle
public import Tern

/// A task that runs on one instance at a time: ``Services/leading(_:lease:_:)`` returns it. Run it as a service on every instance.
public struct Leadership: Service {
  let services: Services
  let name: Bytes
  let lease: Duration
  let body: @Sendable (Fence) async throws -> Void

  /// Runs the task whenever this instance leads, until the service is shut down or cancelled.
  public func run() async throws {
    await cancelWhenGracefulShutdown {
      while !Task.isCancelled { await term() }
    }
  }

  private func term() async {
    let isAtHome = services.isLeadingNode
    // The cluster's leader goes first, as it has the data: it waits for the lock, and the others only check from time to time.
    if !isAtHome, (try? await services.clock.sleep(for: min(lease, .seconds(2)))) == nil { return }
    do {
      try await services.withLock(name, lease: lease, waiting: isAtHome ? .seconds(1) : .zero) { fence in
        guard isAtHome else { return try await body(fence) }
        // The task follows the leadership of the cluster.
        try await withThrowingTaskGroup(of: Void.self) { group in
          group.addTask { try await body(fence) }
          group.addTask {
            while services.isLeadingNode { try await services.clock.sleep(for: .milliseconds(100)) }
          }
          defer { group.cancelAll() }
          try await group.next()
        }
      }
    } catch let error as TernError where error.code == .locked {
      return
    } catch is CancellationError {
    } catch {
      services.warn("the task '\(name)' ended: \(error)", "leadership", name)
    }
    // A task that ends immediately must not restart in a tight loop.
    try? await services.clock.sleep(for: .seconds(1))
  }
}

extension Services {
  /// A task that runs on one instance of the program at a time. It is cancelled before another instance starts it, even if clocks jump or
  /// the network is cut. If it returns or throws, it starts again after a second, here or elsewhere.
  ///
  /// ```swift
  /// let feed = services.leading("price feed") { fence in try await importPrices() }
  /// let group = ServiceGroup(services: [node, feed], logger: logger)
  /// ```
  ///
  /// The instance whose node leads the cluster is preferred. If it ceases to lead, the task ends there, and starts where the next leader is.
  ///
  /// - Parameters:
  ///   - name: any bytes. It is also the name of a lock, see ``withLock(_:lease:waiting:_:)``.
  ///   - lease: how long it takes until another instance notices that this one has died.
  public func leading(
    _ name: some KeyspaceBytes, lease: Duration = .seconds(15), _ body: @escaping @Sendable (Fence) async throws -> Void
  ) -> Leadership {
    Leadership(services: self, name: Bytes(name), lease: lease, body: body)
  }

  /// Whether this instance's node is the cluster's leader. A follower of a server elsewhere never is.
  var isLeadingNode: Bool { (try? store)?.isLeading == true }
}
