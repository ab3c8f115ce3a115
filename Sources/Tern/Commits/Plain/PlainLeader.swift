internal import TernEngine

/// Changes single keys with conditional commands, on a leader that lacks or denies transactions
/// (`Dialect.plainCommands`). Such a leader does not store the outcome of a write, so the outcome is unknown if a reply
/// is lost.
struct PlainLeader {
  private static let attemptsMax: Int = 64

  private let store: TernKeyspace
  private let instance: any Instance
  /// If the key is a record: the name of its collection, and a function that checks the collection's unique indexes on
  /// this instance's data.
  var collection: (name: String, checkUnique: @Sendable (_ key: Bytes, _ value: Bytes) async throws -> Void)?

  init(_ store: TernKeyspace, instance: any Instance) {
    self.store = store.ignoringSwitch.with(consistency: .leader)
    self.instance = instance
  }

  /// Commits the change that `prepare` computes, like `CommitHost.commitChange`. Returns false if the key had to be
  /// new and already exists.
  ///
  /// - Parameter first: a change that the caller has already computed, to be tried before `prepare` is called
  nonisolated(nonsending) func commit(_ first: KeyChange?, of basis: KeyWrite.Basis, prepare: KeyWrite.Prepare)
    async throws -> Bool
  {
    switch basis {
    case .nothing:
      var change: KeyChange = try first ?? prepare(nil, 0)
      // MGET answers with nil for a key of another type, which an upsert replaces.
      if let merge = change.merge, case .set(let new) = change.action,
        let old: Bytes = try await store.run(.command("MGET", change.key))[0].bytes
      {
        change.action = .set(try merge(old, new))
      }
      return try await write(change)
    case .newID(let counter):
      if let first, try await write(first) { return true }
      var step: Int = 1
      while try await !write(prepare(nil, store.increment(counter, by: step))) { step = KeyWrite.step(after: step) }
      return true
    case .value(let key):
      for _ in 0..<Self.attemptsMax {
        let old: Bytes? = try await store.run(.bytes(at: key))
        var change: KeyChange = try prepare(old, 0)
        change.condition = .equal(old)
        if try await write(change) { return true }
      }
      throw TernError(.conflict, "'\(key)' changed during each of \(Self.attemptsMax) attempts")
    }
  }

  /// Sends the change to the leader. Returns false if its condition does not hold.
  private nonisolated(nonsending) func write(_ change: KeyChange) async throws -> Bool {
    let condition: PutRecord.Condition
    var old: Bytes = ""
    switch change.condition {
    case .any: condition = .any
    case .new, .equal(nil): condition = .new
    case .equal(let expected?):
      condition = .equal
      old = expected
    }
    switch change.action {
    case .nothing: return true
    case .delete: return try await store.run(.command("DELIFEQ", change.key, old)).integer == 1
    case .set(let value):
      return try await send(
        PutRecord(
          collection: collection?.name ?? "", key: change.key, value: value, condition: condition, old: old,
          milliseconds: change.milliseconds, uniqueIndexes: change.uniqueIndexes))
    }
  }

  /// Writes the value, and has the leader check a record's unique indexes. If the leader lacks the command or the
  /// indexes, this instance checks its own data and then sends the write without that check.
  private nonisolated(nonsending) func send(_ put: PutRecord) async throws -> Bool {
    guard let collection else { return try await store.run(put.plain) }
    do { return try await store.runAndCatchUp(try .command(put), on: instance) } catch let error as TernError {
      let lacksCommand: Bool = TernError.unknownCommand(PutRecord.name, answer: error).code == .unknownCommand
      guard lacksCommand || error.code == .noIndex else { throw error }
      if !put.uniqueIndexes.isEmpty { try await collection.checkUnique(put.key, put.value) }
      var checked: PutRecord = put
      checked.uniqueIndexes = ""
      return try await store.runAndCatchUp(lacksCommand ? put.plain : try .command(checked), on: instance)
    }
  }
}
