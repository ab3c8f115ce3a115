public import Tern

/// A cache of values that are expensive to compute, shared by all instances. Create it with
/// ``Services/cache(_:of:lifetime:refresh:)``.
///
/// Only one task in the whole cluster computes a given value at a time. A value that is invalidated during its
/// computation is not stored.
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

  /// Returns the cached value for `key`. If there is none, one task in the cluster computes the value, and all other
  /// callers wait for the result.
  ///
  /// A hit is a linearizable read of this instance's own data, like `store.get`, and usually needs no network. On a
  /// `RedisClusterKeyspace`, each call asks the server. A miss costs two writes besides the computation: the first
  /// takes a lock for the value, and the second stores the value and frees the lock.
  ///
  /// After ``invalidate(tag:)`` or ``remove(_:)`` has returned, no new call on any instance gets the result of a
  /// computation that began before the invalidation.
  ///
  /// The value's lock has a fixed lease of ten seconds. If the computing instance crashes, the other callers wait about
  /// 13 seconds, a lease and a quarter, before one of them computes the value. This wait begins when an instance first
  /// sees the abandoned lock, so a call that comes long after the crash waits just as long.
  ///
  /// A value has the tags of the call that computed it. Invalidations are kept for two lifetimes and a minute. If the
  /// computation of a value with tags takes longer than that, the value is returned but not stored.
  ///
  /// - Parameters:
  ///   - key: identifies the value within this cache; any bytes.
  ///   - tags: names for the data that the value depends on. ``invalidate(tag:)`` invalidates all values with a tag.
  ///   - compute: computes the value. It keeps running if the calling task is cancelled, because other tasks may also
  ///     be waiting for it. In an actor, it may use the actor's state through `self`.
  /// - Throws: an error of `compute`, which every waiting task on this instance receives, while a task that waits on
  ///   another instance tries the computation next; a `TernError` if the request fails, such as `stale` or
  ///   `unavailable` while this instance cannot reach a leader.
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

  /// Removes the value for `key`, so that the next request computes it again. If the value is being computed right now,
  /// that result is not stored.
  public func remove(_ key: some KeyspaceBytes) async throws {
    _ = try await services.run(EmptyCache(cache: name, key: Bytes(key)))
  }

  /// Invalidates all values with this tag, including values that are being computed. This takes constant time, however
  /// many values have the tag.
  ///
  /// After this method has returned, no new request on any instance gets the result of a computation that began
  /// earlier.
  public func invalidate(tag: String) async throws {
    let command = InvalidateTag(
      cache: name, tag: ModuleKeys.inner(Bytes(tag)), lifetime: Int(lifetime.wholeMilliseconds))
    _ = try await services.run(command)
  }
}

extension Services {
  /// Returns a cache that all instances share.
  ///
  /// ```swift
  /// let prices = services.cache("prices", of: Price.self, lifetime: .seconds(60))
  /// let price = try await prices.value(for: item, tags: ["shop:\(shop)"]) { try await fetchPrice(item) }
  /// ```
  ///
  /// - Parameters:
  ///   - name: identifies the cache; any bytes.
  ///   - lifetime: how long a computed value stays valid.
  ///   - refresh: the period before a value's expiry in which a request for the value starts a new computation in the
  ///     background; by default a fifth of `lifetime`.
  public func cache<Value: Codable & Sendable>(
    _ name: some KeyspaceBytes, of type: Value.Type, lifetime: Duration, refresh: Duration? = nil
  ) -> Cache<Value> {
    Cache(self, Bytes(name), lifetime: lifetime, early: min(max(.zero, refresh ?? lifetime / 5), lifetime))
  }
}
