public import Hummingbird
public import Tern

/// A Hummingbird `PersistDriver` that stores values in Tern, where they outlive a request and all instances share them.
/// Each value is stored at `{tern:persist}:value:KEY`. The keys of HummingbirdAuth's sessions, which begin with `hbs.`,
/// contain the session's id, so only their hashes are stored.
///
/// ```swift
/// let persist = TernPersistDriver(node.keyspace)
/// try await persist.set(key: "greeting", value: "hello", expires: .seconds(60))
/// ```
///
/// Every value is read from the leader, and written with the cluster's configured durability. You need not call
/// `shutdown` on the driver.
public struct TernPersistDriver: PersistDriver {
  private let store: TernKeyspace

  /// Creates a driver that stores its values in a program's keyspace.
  public init(_ store: TernKeyspace) { self.store = store.with(consistency: .leader) }

  private func storedName(of key: String) async throws -> Bytes {
    let plain = Bytes("{tern:persist}:value:" + key)
    // A session that release 0.7.0 has begun keeps its name.
    guard key.hasPrefix("hbs."), try await store.run(.exists(keys: [plain])) == 0 else { return plain }
    return Bytes("{tern:persist}:digest:\(Bytes(key).digest)")
  }

  private func decoded<Object: Codable>(_ bytes: Bytes, as type: Object.Type) throws -> Object {
    do { return try store.coder.value(type, in: bytes, at: "") } catch { throw PersistError.invalidConversion }
  }

  private static func milliseconds(_ duration: Duration) -> Int {
    Int(max(1, min(Double(1 << 50), duration / .milliseconds(1))))
  }

  /// Stores a value under a key that does not exist yet.
  ///
  /// - Throws: `PersistError.duplicate` if the key exists; a `TernError` if the request fails, such as `unavailable`
  ///   while there is no leader.
  public func create<Object: Codable & Sendable>(key: String, value: Object, expires: Duration?) async throws {
    let bytes = try store.coder.bytes(of: value)
    let name: Bytes = try await storedName(of: key)
    let reply =
      if let expires {
        try await store.run(.command("SET", name, bytes, "NX", "PX", Self.milliseconds(expires)))
      } else {
        try await store.run(.command("SET", name, bytes, "NX"))
      }
    if reply.isNull { throw PersistError.duplicate }
  }

  /// Stores a value under a key, replacing any existing value. If `expires` is `nil`, an existing key keeps its expiry
  /// time.
  public func set<Object: Codable & Sendable>(key: String, value: Object, expires: Duration?) async throws {
    let bytes = try store.coder.bytes(of: value)
    let name: Bytes = try await storedName(of: key)
    if let expires {
      try await store.run(.command("SET", name, bytes, "PX", Self.milliseconds(expires)))
    } else {
      try await store.run(.command("SET", name, bytes, "KEEPTTL"))
    }
  }

  /// Returns the value stored under a key, or `nil` if the key does not exist.
  ///
  /// - Throws: `PersistError.invalidConversion` if the value cannot be decoded as `type`; a `TernError` if the request
  ///   fails, such as `unavailable` while there is no leader.
  public func get<Object: Codable & Sendable>(key: String, as type: Object.Type) async throws -> Object? {
    let name: Bytes = try await storedName(of: key)
    guard let bytes = try await store.run(.command("GET", name)).bytes else { return nil }
    return try decoded(bytes, as: type)
  }

  /// Returns the value stored under a key with its remaining lifetime, or `nil` if the key does not exist. The `ttl` is
  /// `nil` if the key does not expire.
  ///
  /// - Throws: `PersistError.invalidConversion` if the value cannot be decoded as `type`; a `TernError` if the request
  ///   fails, such as `unavailable` while there is no leader.
  public func getWithTTL<Object: Codable & Sendable>(
    key: String, as type: Object.Type
  ) async throws -> (object: Object, ttl: Duration?)? {
    let name: Bytes = try await storedName(of: key)
    let (value, milliseconds): (Reply, Int) = try await store.pipeline(.command("GET", name), .pttl(name))
    guard let bytes: Bytes = value.bytes else { return nil }
    return (try decoded(bytes, as: type), milliseconds < 0 ? nil : .milliseconds(milliseconds))
  }

  /// Removes a key, if it exists.
  public func remove(key: String) async throws {
    let name: Bytes = try await storedName(of: key)
    try await store.run(.command("DEL", name))
  }
}
