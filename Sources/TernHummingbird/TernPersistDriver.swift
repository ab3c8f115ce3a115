public import Hummingbird
public import Tern

/// A Hummingbird `PersistDriver` that stores values in Tern, where they outlive a request and all instances share them.
/// Each value is stored at `{tern:persist}:value:KEY`.
///
/// ```swift
/// let persist = TernPersistDriver(node.keyspace)
/// try await persist.set(key: "greeting", value: "hello", expires: .seconds(60))
/// ```
///
/// Every value is read from the leader, and written with the cluster's configured durability. You need not call
/// `shutdown` on the driver.
public struct TernPersistDriver: PersistDriver {
  private let leader: any KeyspaceLeading

  /// Creates a driver that stores its values in a program's keyspace.
  public init(_ store: TernKeyspace) { leader = store.leader }

  /// Creates a driver that stores its values through a node, or in the `SimulatedCluster` of the product `TernTesting`.
  public init(_ store: any KeyspaceTransacting) { leader = Self.leader(of: store) }

  /// Creates a driver that stores its values through a `RedisClusterKeyspace` or a `node.leader`.
  public init(_ store: any KeyspaceLeading) { leader = store }

  private static func name(_ key: String) -> Bytes { Bytes("{tern:persist}:value:" + key) }

  private static func leader<Store: KeyspaceTransacting>(of store: Store) -> any KeyspaceLeading { store.leader() }

  private func decoded<Object: Codable>(_ bytes: Bytes, as type: Object.Type) throws -> Object {
    do { return try leader.coder.value(type, in: bytes, at: "") } catch { throw PersistError.invalidConversion }
  }

  private static func milliseconds(_ duration: Duration) -> Int {
    Int(max(1, min(Double(1 << 50), duration / .milliseconds(1))))
  }

  /// Stores a value under a key that does not exist yet.
  ///
  /// - Throws: `PersistError.duplicate` if the key exists; a `TernError` if the request fails, such as `unavailable`
  ///   while there is no leader.
  public func create<Object: Codable & Sendable>(key: String, value: Object, expires: Duration?) async throws {
    let bytes = try leader.coder.bytes(of: value)
    let reply =
      if let expires {
        try await leader.run(.command("SET", Self.name(key), bytes, "NX", "PX", Self.milliseconds(expires)))
      } else {
        try await leader.run(.command("SET", Self.name(key), bytes, "NX"))
      }
    if reply.isNull { throw PersistError.duplicate }
  }

  /// Stores a value under a key, replacing any existing value. If `expires` is `nil`, an existing key keeps its expiry
  /// time.
  public func set<Object: Codable & Sendable>(key: String, value: Object, expires: Duration?) async throws {
    let bytes = try leader.coder.bytes(of: value)
    if let expires {
      try await leader.run(.command("SET", Self.name(key), bytes, "PX", Self.milliseconds(expires)))
    } else {
      try await leader.run(.command("SET", Self.name(key), bytes, "KEEPTTL"))
    }
  }

  /// Returns the value stored under a key, or `nil` if the key does not exist.
  ///
  /// - Throws: `PersistError.invalidConversion` if the value cannot be decoded as `type`; a `TernError` if the request
  ///   fails, such as `unavailable` while there is no leader.
  public func get<Object: Codable & Sendable>(key: String, as type: Object.Type) async throws -> Object? {
    guard let bytes = try await leader.run(.command("GET", Self.name(key))).bytes else { return nil }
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
    let replies: [Reply] = try await leader.readTogether(
      .command("GET", Self.name(key)), .command("PTTL", Self.name(key)))
    guard let bytes = replies.first?.bytes else { return nil }
    let milliseconds = replies.last?.integer ?? -1
    return (try decoded(bytes, as: type), milliseconds < 0 ? nil : .milliseconds(milliseconds))
  }

  /// Removes a key, if it exists.
  public func remove(key: String) async throws { try await leader.run(.command("DEL", Self.name(key))) }
}
