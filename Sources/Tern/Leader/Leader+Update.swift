internal import TernEngine

extension KeyspaceLeading {
  /// Reads, changes and writes the value at `key` on the leader, from any node; `nil` removes it. The key keeps its lifetime. Returns the new
  /// value. Stored fields that `Value` does not know survive (<doc:Evolving>).
  ///
  /// ```swift
  /// try await node.leader.update(session) { $0?.hits += 1 }
  /// ```
  ///
  /// No concurrent write is lost: if the value has changed since it was read, `change` runs again on the new one. For a key with many
  /// concurrent writers, define a ``CustomCommand`` instead, which needs one attempt.
  ///
  /// - Parameter change: may be called several times, so it must have no side effects.
  /// - Throws: errors of `change`; ``TernError/Code/conflict`` if the value changed during every attempt; as `transaction`.
  @discardableResult
  public nonisolated(nonsending) func update<Value: Codable>(
    _ key: Key<Value>, _ change: (inout Value?) throws -> Void
  ) async throws -> Value? {
    // `IFEQ` is not known to Redis before 8.4.
    nonisolated(nonsending) func update(on cluster: RedisClusterKeyspace) async throws -> Value? {
      try await ClusterTransaction.perform(on: cluster) { db in try db.update(key, change) }
    }
    if let cluster = self as? RedisClusterKeyspace { return try await update(on: cluster) }
    guard let leader: Leader = self as? Leader else { return try await updateByComparing(key, change) }
    return try await leader.following {
      try await leader.staying.updateByComparing(key, change)
    } there: {
      try await update(on: $0)
    }
  }

  private nonisolated(nonsending) func updateByComparing<Value: Codable>(
    _ key: Key<Value>, _ change: (inout Value?) throws -> Void
  ) async throws -> Value? {
    for _ in 0..<Self.updateAttempts {
      let old = try await run(.get(key))
      var value = try old.map { try coder.value(Value.self, in: $0, at: key.name) }
      try change(&value)
      guard let value else {
        guard let old else { return nil }
        if try await commit(.command("DELIFEQ", key, old)).integer == 1 { return nil }
        continue
      }
      let new = try coder.bytes(of: value, replacing: old, at: key.name)
      let reply = try await commit(old.map { .command("SET", key, new, "IFEQ", $0, "KEEPTTL") } ?? .command("SET", key, new, "NX"))
      if !reply.isNull { return value }
    }
    throw TernError(.conflict, "the value at '\(key.name)' changed during each of \(Self.updateAttempts) attempts")
  }

  /// As a transaction, the command is applied once through a failover.
  private func commit(_ command: KeyspaceCommand<Reply>) async throws -> Reply {
    if let reply: Reply = try await transactionIfOffered({ try $0.run(command) }) { return reply }
    return try await run(command)
  }

  private static var updateAttempts: Int { 64 }
}
