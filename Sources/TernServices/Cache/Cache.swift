public import Tern

/// Values that are expensive to compute, and that all instances share: ``Services/cache(_:of:lifetime:refresh:)``
/// returns it.
///
/// A value is computed by one task at a time in the whole cluster, and is not kept if it was invalidated meanwhile.
public struct Cache<Value: Codable & Sendable>: Sendable {
  private typealias Outcome = CacheFlights<Value>.Outcome

  let services: Services
  let name: Bytes
  let lifetime: Duration
  let early: Duration
  let flights: CacheFlights<Value> = CacheFlights()
  private let hits: Tally
  private let misses: Tally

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
  /// A call that begins after an invalidation has returned on this instance never gets the result of an earlier
  /// computation.
  ///
  /// Reads this instance's own data: on a follower, an invalidation takes effect a few milliseconds later. On a
  /// `RedisClusterKeyspace`, each call asks the server.
  ///
  /// - Parameters:
  ///   - key: any bytes.
  ///   - tags: what the value depends on, for ``invalidate(tag:)``.
  ///   - compute: continues if the task that waits for it is cancelled, as others may also be waiting. In an actor, it
  ///     may use the actor's state through `self`.
  /// - Throws: errors of `compute`, in all tasks that wait on this instance, while another instance tries next. Errors
  ///   of a command.
  public func value(
    for key: some KeyspaceBytes, tags: [String] = [],
    @_inheritActorContext compute: @escaping @Sendable () async throws -> Value
  ) async throws -> Value {
    let key = Bytes(key)
    let (entry, now) = try await services.store.withCurrent { try await $0.entry(for: key, tags: tags, inCache: name) }
    if let entry, let value = try? services.coder.value(Value.self, in: entry.value, at: key) {
      hits.add()
      // This task gets the old value, and does not wait for the new one.
      if now >= entry.refresh { _ = flights.join(key) { try await fill(key, tags, waits: false, compute) } }
      return value
    }
    misses.add()
    let ticket: Int = flights.takeTicket()
    while true {
      let outcome: Outcome? = try await flights.join(key) { try await fill(key, tags, waits: true, compute) }.value
      if let outcome, ticket <= outcome.lastTicket { return try outcome.result.get() }
    }
  }

  /// - Returns: nil if another task is computing the value and this one does not wait. Also nil if the lock was lost:
  ///   the value was removed, or no leader answered for a whole lease, so the result may be outdated.
  private func fill(
    _ key: Bytes, _ tags: [String], waits: Bool, _ compute: @escaping @Sendable () async throws -> Value
  ) async throws -> Outcome? {
    let read = ReadCache(cache: name, key: key, tags: tags.map { ModuleKeys.inner(Bytes($0)) })
    do {
      return try await CacheMiss(self, read).fill(waits: waits, compute)
    } catch let error as TernError where error.code == .locked || error.code == .lockLost {
      return nil
    }
  }

  /// Removes the value at `key`, so that the next request computes it. One that is being computed is not kept.
  public func remove(_ key: some KeyspaceBytes) async throws {
    _ = try await services.run(EmptyCache(cache: name, key: Bytes(key)))
  }

  /// Invalidates all values with this tag, including those that are being computed. O(1), however many there are.
  public func invalidate(tag: String) async throws {
    let command = InvalidateTag(
      cache: name, tag: ModuleKeys.inner(Bytes(tag)), lifetime: Int(lifetime.wholeMilliseconds))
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
  ///   - refresh: how long before it expires a value in use is computed again in the background; by default a fifth of
  ///     `lifetime`.
  public func cache<Value: Codable & Sendable>(
    _ name: some KeyspaceBytes, of type: Value.Type, lifetime: Duration, refresh: Duration? = nil
  ) -> Cache<Value> {
    Cache(self, Bytes(name), lifetime: lifetime, early: min(max(.zero, refresh ?? lifetime / 5), lifetime))
  }
}
