package import TernEngine

/// One attempt to run a batch on another node: what is sent, and what the outcome means.
package struct Forwarding: Sendable {
  package let commands: ForwardedCommands
  let batch: ForwardedBatch

  package init(
    _ batch: ForwardedBatch, isRelayed: Bool, database: Int, durability: Node.Durability?,
    withinMilliseconds limit: Int64
  ) {
    var batch: ForwardedBatch = batch
    batch.isRelayed = isRelayed
    batch.isDisk = durability == .disk && batch.writes
    let encoded: (bytes: [UInt8], replies: Int) = batch.encoded(diskMilliseconds: limit)
    var commands: ForwardedCommands = ForwardedCommands(encoded.bytes, count: encoded.replies)
    commands.hasEffects = batch.hasEffects
    commands.database = database
    commands.durability =
      switch durability {
      case nil, .configured: .plain
      case .async: .asynchronous
      case .quorum: .quorum
      case .disk: batch.isDisk ? .disk : .plain
      }
    self.commands = commands
    self.batch = batch
  }

  /// - Throws: errors that another attempt would not change.
  package func verdict(on outcome: Result<[RESPValue], LeaderLinkFailure>) throws(TernError) -> LeaderAttempt<
    ForwardedBatch.Outcome
  > {
    switch outcome {
    case .success(let replies): return try batch.verdict(on: replies)
    case .failure(.notSent(let reason)): return .again(reason)
    case .failure(.refused(let line)):
      if NotLeading.isSaid(by: line) { return .again(line) }
      let said: TernError = TernError(line: line)
      if commands.database != 0, line.hasPrefix("ERR DB index is out of range") {
        throw TernError(
          .noSuchDatabase, "there is no database \(commands.database) on the leader", serverCode: said.serverCode)
      }
      throw [.plain, .asynchronous].contains(commands.durability)
        ? said : TernError(.refused, line, serverCode: said.serverCode)
    case .failure(.lost(let reason)):
      guard batch.hasEffects else { return .again(reason) }
      if batch.isRepeatable { return .unclear(reason) }
      throw TernError(.outcomeUnknown, "UNCERTAIN \(reason); the write may or may not have been applied")
    }
  }
}
