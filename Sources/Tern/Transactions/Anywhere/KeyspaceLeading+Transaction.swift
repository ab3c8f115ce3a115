extension KeyspaceLeading {
  /// Runs a closure as one serializable transaction, with this leader's database, time limit and durability: see
  /// ``KeyspaceTransacting/transaction(database:within:durability:fileID:line:_:)``.
  ///
  /// On a ``RedisClusterKeyspace`` it runs like a command of the program: on copies of its keys, which must be in one slot, and without
  /// queries. After a lost reply it throws ``TernError/Code/outcomeUnknown`` there.
  @discardableResult
  public nonisolated(nonsending) func transaction<Value>(
    fileID: StaticString = #fileID, line: UInt = #line, _ body: (borrowing Writer) throws -> Value
  ) async throws -> Value {
    if let leader: Leader = self as? Leader {
      return try await leader.following {
        try await TransactionRun.perform(on: leader, at: CallSite(fileID, line), body)
      } there: {
        try await ClusterTransaction.perform(on: $0, within: leader.limit, body)
      }
    }
    if let host: any TransactionHost = self as? any TransactionHost {
      return try await TransactionRun.perform(on: host, at: CallSite(fileID, line), body)
    }
    guard let cluster: RedisClusterKeyspace = self as? RedisClusterKeyspace else {
      throw TernError(.refused, "\(Self.self) does not support transactions")
    }
    return try await ClusterTransaction.perform(on: cluster, body)
  }

  nonisolated(nonsending) func transaction<Value>(
    using newID: NewID?, preparing prepare: () -> Void = {}, _ body: (borrowing Writer) throws -> Value
  ) async throws -> Value {
    guard let host: any TransactionHost = self as? any TransactionHost else {
      prepare()
      return try await transaction(body)
    }
    return try await TransactionRun.perform(on: host, at: CallSite(#fileID, #line), using: newID, preparing: prepare, body)
  }

  /// Returns nil, and has applied nothing, if the leader is a Redis or of an earlier release, or does not allow this member transactions.
  nonisolated(nonsending) func transactionIfOffered<Value>(
    using newID: NewID? = nil, preparing prepare: () -> Void = {}, _ body: (borrowing Writer) throws -> Value
  ) async throws -> Value? {
    do { return try await transaction(using: newID, preparing: prepare, body) } catch let error as TernError
      where error.code == .unknownCommand || error.serverCode == "NOPERM" && !error.isOutcomeUnknown
    {
      return nil
    }
  }
}
