internal import TernEngine

/// Changes of single keys on a leader without transactions (`Dialect.plainCommands`), as conditional commands. Such a
/// leader keeps no receipts, so the outcome is unknown if a reply is lost.
struct PlainLeader {
  private static let attemptsMax: Int = 64

  let leader: any NodeLeading
  /// For a record: the collection's name, and a check of its unique indexes on this instance.
  var collection: (name: String, checkUnique: @Sendable (_ key: Bytes, _ value: Bytes) async throws -> Void)?

  /// As `NodeLeading.commitChange`.
  ///
  /// - Parameter first: a change that is prepared already
  nonisolated(nonsending) func commit(_ first: KeyChange?, of basis: KeyWrite.Basis, _ prepare: KeyWrite.Prepare)
    async throws -> Bool
  {
    switch basis {
    case .nothing: return try await write(try first ?? prepare(nil, 0))
    case .newID(let counter):
      if let first, try await write(first) { return true }
      var step: Int = 1
      while try await !write(prepare(nil, leader.increment(counter, by: step))) { step = KeyWrite.step(after: step) }
      return true
    case .value(let key):
      for _ in 0..<Self.attemptsMax {
        let old: Bytes? = try await leader.run(.get(key))
        var change: KeyChange = try prepare(old, 0)
        change.condition = .equal(old)
        if try await write(change) { return true }
      }
      throw TernError(.conflict, "'\(key)' changed during each of \(Self.attemptsMax) attempts")
    }
  }

  /// Returns false if the condition does not hold.
  private nonisolated(nonsending) func write(_ change: KeyChange) async throws -> Bool {
    let (condition, old): (PutRecord.Condition, Bytes) =
      switch change.condition {
      case .any: (.any, "")
      case .new, .equal(nil): (.new, "")
      case .equal(let old?): (.equal, old)
      }
    switch change.action {
    case .nothing: return true
    case .delete: return try await leader.run(.command("DELIFEQ", change.key, old)).integer == 1
    case .set(let value):
      return try await send(
        PutRecord(
          collection: collection?.name ?? "", key: change.key, value: value, condition: condition, old: old,
          milliseconds: change.milliseconds, uniqueIndexes: change.uniqueIndexes))
    }
  }

  /// Leaves the checks to the leader, as far as it can make them.
  private nonisolated(nonsending) func send(_ put: PutRecord) async throws -> Bool {
    guard let collection else { return try await leader.run(put.plain) }
    do { return try await leader.runWithPosition(try .command(put)).value } catch let error as TernError {
      let isUnknown: Bool = TernError.unknownCommand(PutRecord.name, answer: error).code == .unknownCommand
      guard isUnknown || error.code == .noIndex else { throw error }
      if !put.uniqueIndexes.isEmpty { try await collection.checkUnique(put.key, put.value) }
      var checked: PutRecord = put
      checked.uniqueIndexes = ""
      return try await leader.runWithPosition(isUnknown ? put.plain : try .command(checked)).value
    }
  }
}
