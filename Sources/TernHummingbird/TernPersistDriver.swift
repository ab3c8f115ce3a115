public import Hummingbird
public import Tern

/// Hummingbird's storage for values that outlive a request, shared by all instances. The keys are
/// `{tern:persist}:value:KEY`.
///
/// ```swift
/// let persist = TernPersistDriver(node.keyspace)
/// try await persist.set(key: "greeting", value: "hello", expires: .seconds(60))
/// ```
///
/// Every value is read from the leader, and written as durably as the cluster is configured for. The driver needs no
/// `shutdown`.
public struct TernPersistDriver: PersistDriver {
  private let leader: any KeyspaceLeading

  /// A driver on a program's data.
  public init(_ store: TernKeyspace) { leader = store.leader }

  /// A driver on a node, or on the `SimulatedCluster` of the product `TernTesting`.
  public init(_ store: any KeyspaceTransacting) { leader = Self.leader(of: store) }

  /// A driver on a `RedisClusterKeyspace` or a `node.leader`.
  public init(_ store: any KeyspaceLeading) { leader = store }

  private static func name(_ key: String) -> Bytes { Bytes("{tern:persist}:value:" + key) }

  private static func leader<Store: KeyspaceTransacting>(of store: Store) -> any KeyspaceLeading { store.leader() }

  private func decoded<Object: Codable>(_ bytes: Bytes, as type: Object.Type) throws -> Object {
    do { return try leader.coder.value(type, in: bytes, at: "") } catch { throw PersistError.invalidConversion }
  }

  private static func milliseconds(_ duration: Duration) -> Int {
    Int(max(1, min(Double(1 << 50), duration / .milliseconds(1))))
  }

  /// Stores a value under a key that does not exist.
  ///
  /// - Throws: `PersistError.duplicate` if it does; errors of a command.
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

  /// Stores a value, and replaces an existing one. Without `expires` the key keeps its lifetime.
  public func set<Object: Codable & Sendable>(key: String, value: Object, expires: Duration?) async throws {
    let bytes = try leader.coder.bytes(of: value)
    if let expires {
      try await leader.run(.command("SET", Self.name(key), bytes, "PX", Self.milliseconds(expires)))
    } else {
      try await leader.run(.command("SET", Self.name(key), bytes, "KEEPTTL"))
    }
  }

  /// The value under a key; nil if there is none.
  ///
  /// - Throws: `PersistError.invalidConversion` if it is of another type; errors of a command.
  public func get<Object: Codable & Sendable>(key: String, as type: Object.Type) async throws -> Object? {
    guard let bytes = try await leader.run(.command("GET", Self.name(key))).bytes else { return nil }
    return try decoded(bytes, as: type)
  }

  /// The value under a key, and how much longer it lives; nil if it does not expire.
  ///
  /// - Throws: as ``get(key:as:)``.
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
