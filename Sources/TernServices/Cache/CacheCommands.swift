package import Tern

/// The keys of one cache.
///
/// - `{tern:cache}:value:CACHE:KEY` is a hash with the fields `value`, `refresh` (a time) and `tags`.
/// - `{tern:cache}:tag:CACHE:TAG` holds the number of the tag's last invalidation.
/// - `{tern:cache}:horizon:CACHE` holds a time until which invalidations must be kept.
/// - `{tern:cache}:number` counts the invalidations of all caches.
package struct CacheKeys: Sendable {
  private static let keys = ModuleKeys("cache")
  static let number = Bytes("{tern:cache}:number")
  private let inner: String
  package init(_ cache: Bytes) { inner = ModuleKeys.inner(cache) }
  package func value(_ key: Bytes) -> Bytes { Self.keys.key("value:" + inner, key) }
  func tag(_ name: some StringProtocol) -> Bytes { Self.keys.key("tag:" + inner, Bytes(String(name))) }
  /// A time by which all values with tags will have expired. Instances may differ in their lifetimes, as during a
  /// deploy.
  var horizon: Bytes { Self.keys.key("horizon", Bytes(inner)) }
  /// The lock under which a value is computed. It is in the slot of the value.
  package func lock(_ key: Bytes) -> Bytes { Bytes(Array("{tern:cache}:\(inner):".utf8) + key.array) }
}

/// A value in a cache.
package struct CacheEntry: Codable, Hashable, Sendable {
  package var value: Bytes
  /// When it should be computed again, in milliseconds since 1970.
  package var refresh: Int
}

extension KeyspaceReading where Self: ~Copyable {
  /// Also returns `nil` if one of its tags was invalidated after its computation began.
  func cacheEntry(_ keys: CacheKeys, _ key: Bytes) throws -> CacheEntry? {
    let name = keys.value(key)
    guard let value = try hget(name, field: "value", as: Bytes.self) else { return nil }
    if let tags = try hget(name, field: "tags", as: String.self) {
      for tag in tags.split(separator: " ") {
        let parts = tag.split(separator: ":", maxSplits: 1)
        guard parts.count == 2 else { return nil }
        let isCurrent: Bool = try get(keys.tag(parts[1]), as: Int.self) ?? 0 == Int(parts[0])
        guard isCurrent || ShortcutPlants.has(.cacheIgnoresTags) else { return nil }
      }
    }
    return CacheEntry(value: value, refresh: try hget(name, field: "refresh", as: Int.self) ?? 0)
  }
}

/// Reads a value from the leader, and the versions of its tags before it is computed.
package struct ReadCache: AssumingCommand {
  package static let name = "CACHE.READ"
  package var cache: Bytes
  package var key: Bytes
  /// As `ModuleKeys/inner(_:)` writes them.
  package var tags: [String] = []

  package init(cache: Bytes, key: Bytes, tags: [String] = []) {
    self.cache = cache
    self.key = key
    self.tags = tags
  }

  package struct Answer: Codable, Hashable, Sendable {
    package var entry: CacheEntry?
    /// A tag without an invalidation has the negated time of this read, since one may come and expire before the value
    /// is stored.
    package var versions: [Int]
    package var now: Int
  }

  package var keys: [Bytes] { [CacheKeys(cache).value(key)] + tags.map { CacheKeys(cache).tag($0) } }

  package func run(_ db: borrowing Writer) throws -> Answer {
    let keys = CacheKeys(cache)
    let now = Int(db.unixMilliseconds)
    return Answer(
      entry: try db.cacheEntry(keys, key), versions: try tags.map { try db.get(keys.tag($0), as: Int.self) ?? -now },
      now: now)
  }
}

/// Stores a computed value, unless its tags were invalidated or its lock was lost meanwhile. Returns whether it was
/// stored.
package struct FillCache: AssumingCommand {
  package static let name = "CACHE.FILL"
  package var cache: Bytes
  package var key: Bytes
  package var value: Bytes
  /// In milliseconds.
  package var lifetime: Int
  /// How long before it expires it should be computed again, in milliseconds.
  package var early: Int
  package var tags: [String]
  /// The tags' versions before the computation.
  package var versions: [Int]
  package var fence: Fence

  package init(
    cache: Bytes, key: Bytes, value: Bytes, lifetime: Int, early: Int, tags: [String] = [], versions: [Int] = [],
    fence: Fence
  ) {
    self.cache = cache
    self.key = key
    self.value = value
    self.lifetime = lifetime
    self.early = early
    self.tags = tags
    self.versions = versions
    self.fence = fence
  }

  package var keys: [Bytes] {
    [CacheKeys(cache).value(key), LockKeys.held(fence.lock)] + tags.map { CacheKeys(cache).tag($0) }
  }

  package func run(_ db: borrowing Writer) throws -> Bool {
    let keys = CacheKeys(cache)
    guard try db.lockRecord(LockKeys.held(fence.lock))?.token == fence.token, tags.count == versions.count else {
      return false
    }
    let lifetime: Int = lifetime.clampedAsMilliseconds
    let now = Int(db.unixMilliseconds)
    guard !versions.contains(where: { $0 < 0 && now + $0 >= 2 * lifetime + InvalidateTag.marginMilliseconds }) else {
      return false
    }
    let numbers: [Int] = versions.map { max(0, $0) }
    for (tag, version) in zip(tags, numbers) where try db.get(keys.tag(tag), as: Int.self) ?? 0 != version {
      return false
    }
    let name = keys.value(key)
    db.delete(name)
    try db.hset(name, field: "value", value: value)
    try db.hset(name, field: "refresh", value: now + lifetime - early.clampedAsMilliseconds)
    if !tags.isEmpty {
      try db.hset(name, field: "tags", value: zip(tags, numbers).map { "\($1):\($0)" }.joined(separator: " "))
    }
    db.expire(name, in: .milliseconds(lifetime))
    if !tags.isEmpty, try db.get(keys.horizon, as: Int.self) ?? 0 < now + lifetime {
      // Twice the lifetime, so that few fills have to write it.
      try db.set(keys.horizon, now + 2 * lifetime, expiresIn: .milliseconds(max(1, 2 * lifetime)))
    }
    return true
  }
}

/// Removes a value, and invalidates one that is being computed.
package struct EmptyCache: AssumingCommand, RunsWhenMemoryIsFull {
  package static let name = "CACHE.REMOVE"
  package var cache: Bytes
  package var key: Bytes

  package init(cache: Bytes, key: Bytes) {
    self.cache = cache
    self.key = key
  }

  package var keys: [Bytes] { [CacheKeys(cache).value(key), LockKeys.held(CacheKeys(cache).lock(key))] }

  package func run(_ db: borrowing Writer) throws -> Bool {
    let keys = CacheKeys(cache)
    db.delete(LockKeys.held(keys.lock(key)))
    return db.delete(keys.value(key))
  }
}

/// Invalidates all values with a tag. O(1).
package struct InvalidateTag: AssumingCommand, RunsWhenMemoryIsFull {
  package static let name = "CACHE.INVALIDATE"
  /// An invalidation is kept this much longer than two lifetimes.
  static let marginMilliseconds: Int = 60_000
  package var cache: Bytes
  /// As `ModuleKeys/inner(_:)` writes it.
  package var tag: String
  /// The lifetime of the cache's values, in milliseconds.
  package var lifetime: Int

  package init(cache: Bytes, tag: String, lifetime: Int) {
    self.cache = cache
    self.tag = tag
    self.lifetime = lifetime
  }

  package var keys: [Bytes] { [CacheKeys(cache).tag(tag), CacheKeys.number] }

  package func run(_ db: borrowing Writer) throws -> Int {
    let number = try db.increment(CacheKeys.number)
    let horizon: Int = try db.get(CacheKeys(cache).horizon, as: Int.self) ?? 0
    let longest: Int = max(2 * lifetime.clampedAsMilliseconds, horizon.clampedAsMilliseconds - Int(db.unixMilliseconds))
    // By the time this expires, all values that were computed before it have expired.
    try db.set(CacheKeys(cache).tag(tag), number, expiresIn: .milliseconds(longest + Self.marginMilliseconds))
    return number
  }
}

extension Int {
  /// A client may send any number, and sums of these must not overflow.
  fileprivate var clampedAsMilliseconds: Int { Swift.min(Swift.max(0, self), 1 << 60) }
}
