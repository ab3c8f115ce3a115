internal import Synchronization
public import Tern

/// Values that are expensive to compute, and that all instances share: ``Services/cache(_:of:lifetime:refresh:)`` returns it.
///
/// A value is computed by one task at a time in the whole cluster, and is not kept if it was invalidated meanwhile.
public struct Cache<Value: Codable & Sendable>: Sendable {
  let services: Services
  let name: Bytes
  let lifetime: Duration
  let early: Duration
  private let flights = Flights<Value>()
  private let hits: Tally
  private let misses: Tally
  private var keys: CacheKeys { CacheKeys(name) }
  /// How long the computation of a process that died blocks the others.
  private static var lease: Duration { .seconds(10) }

  init(_ services: Services, _ name: Bytes, lifetime: Duration, early: Duration) {
    self.services = services
    self.name = name
    self.lifetime = max(lifetime, .milliseconds(1))
    self.early = early
    hits = Tally("cache.hits", [("cache", "\(name)")])
    misses = Tally("cache.misses", [("cache", "\(name)")])
  }

  /// The value at `key`. If there is none, one task in the cluster computes it, and all others wait for the result.
  ///
  /// Reads this instance's own data: on a follower, an invalidation takes effect a few milliseconds later. On a `RedisClusterKeyspace`, each call
  /// asks the server.
  ///
  /// - Parameters:
  ///   - key: any bytes.
  ///   - tags: what the value depends on, for ``invalidate(tag:)``.
  ///   - compute: continues if the task that waits for it is cancelled, as others may also be waiting. In an actor, it may use the
  ///     actor's state through `self`.
  /// - Throws: errors of `compute`, in all tasks that wait on this instance, while another instance tries next. Errors of `node.leader`.
  public func value(
    for key: some KeyspaceBytes, tags: [String] = [], @_inheritActorContext compute: @escaping @Sendable () async throws -> Value
  ) async throws -> Value {
    let key = Bytes(key)
    let (entry, now) = try await services.store.withCurrent { try await $0.entry(for: key, tags: tags, inCache: name) }
    if let entry, let value = try? services.coder.value(Value.self, in: entry.value, at: key) {
      hits.add()
      // This task gets the old value, and does not wait for the new one.
      if now >= entry.refresh { _ = flights.task(for: key) { try await fill(key, tags, waits: false, compute) ?? value } }
      return value
    }
    misses.add()
    return try await flights.task(for: key) {
      while true {
        do {
          if let value = try await fill(key, tags, waits: true, compute) { return value }
        } catch let error as TernError where error.code == .lockLost {
          // The value was removed, or no leader answered for a whole lease, so the result may be outdated.
        }
      }
    }.value
  }

  /// - Returns: `nil` if another task is computing it, unless this one `waits`.
  private func fill(
    _ key: Bytes, _ tags: [String], waits: Bool, _ compute: @escaping @Sendable () async throws -> Value
  ) async throws -> Value? {
    let tags = tags.map { ModuleKeys.inner(Bytes($0)) }
    do {
      return try await services.withLock(keys.lock(key), lease: Self.lease, waiting: waits ? nil : .zero) { fence in
        let state = try await services.run(ReadCache(cache: name, key: key, tags: tags))
        if let entry = state.entry, state.now < entry.refresh,
          let value = try? services.coder.value(Value.self, in: entry.value, at: key)
        {
          return value
        }
        let value = try await compute()
        let bytes = try services.coder.bytes(of: value)
        let command = FillCache(
          cache: name, key: key, value: bytes, lifetime: Int(lifetime.wholeMilliseconds), early: Int(early.wholeMilliseconds), tags: tags,
          versions: state.versions, fence: fence)
        _ = try await services.run(command)
        return value
      }
    } catch let error as TernError where error.code == .locked {
      return nil
    }
  }

  /// Removes the value at `key`, so that the next request computes it. One that is being computed is computed again.
  public func remove(_ key: some KeyspaceBytes) async throws { _ = try await services.run(EmptyCache(cache: name, key: Bytes(key))) }

  /// Invalidates all values with this tag, including those that are being computed. O(1), however many there are.
  public func invalidate(tag: String) async throws {
    let command = InvalidateTag(cache: name, tag: ModuleKeys.inner(Bytes(tag)), lifetime: Int(lifetime.wholeMilliseconds))
    _ = try await services.run(command)
  }
}

extension Services {
  /// A cache that all instances share.
  ///
  /// ```swift
  /// let prices = services.cache("prices", of: Price.self, lifetime: .seconds(60))
  /// let price = try await prices.value(for: item, tags: ["shop:\(shop)"]) { try await fetchPrice(item) }
  /// ```
  ///
  /// - Parameters:
  ///   - name: any bytes.
  ///   - lifetime: how long a value is used.
  ///   - refresh: how long before it expires a value in use is computed again in the background; by default a fifth of `lifetime`.
  public func cache<Value: Codable & Sendable>(
    _ name: some KeyspaceBytes, of type: Value.Type, lifetime: Duration, refresh: Duration? = nil
  ) -> Cache<Value> {
    Cache(self, Bytes(name), lifetime: lifetime, early: min(max(.zero, refresh ?? lifetime / 5), lifetime))
  }
}

/// The computations of this process, so that concurrent requests for a value share one.
private final class Flights<Value: Sendable>: Sendable {
  private let tasks = Mutex<[Bytes: Task<Value, any Error>]>([:])

  func task(for key: Bytes, _ body: @escaping @Sendable () async throws -> Value) -> Task<Value, any Error> {
    tasks.withLock { tasks in
      if let task = tasks[key] { return task }
      let task = Task {
        defer { self.tasks.withLock { $0[key] = nil } }
        return try await body()
      }
      tasks[key] = task
      return task
    }
  }
}
