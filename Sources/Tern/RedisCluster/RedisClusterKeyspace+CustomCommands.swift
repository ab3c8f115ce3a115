internal import TernEngine
package import TernSharding

/// A command of the program that also exists as a script, so that a Redis Cluster runs it without copying its keys.
package protocol ScriptedCommand: CustomCommand {
  var scriptCall: ServerScript.Call { get }
  func output(of reply: Reply) -> Output
}

/// One of Tern's own commands that may take a key without a copy for absent. That saves round trips, and the commit
/// checks it.
package protocol AssumingCommand: CustomCommand {}

/// Custom commands on a Redis Cluster. The servers cannot run them, so this process does: see `ClusterTransaction`.
extension RedisClusterKeyspace {
  /// Runs a custom command, which need not be registered. All its keys must be in one slot.
  ///
  /// The command runs in this process, perhaps several times, and also on outdated values: it must have no side
  /// effects. It costs a round trip and a copy for each value that it reads, and a round trip for its writes. For large
  /// or busy values, use a script.
  ///
  /// - Parameter limit: nil for the default
  package func run<Command: CustomCommand>(_ command: Command, within limit: Duration? = nil) async throws
    -> Command.Output
  {
    if let scripted: any ScriptedCommand = command as? any ScriptedCommand {
      let reply: Reply = try await run(scripted.scriptCall, until: deadline(after: limit))
      return try Node.result(scripted.output(of: reply) as? Command.Output)
    }
    let answer = try await ClusterTransaction.perform(on: self, within: limit) { db in
      db.reader.direct.tracker?.coverage?.isAssuming = command is any AssumingCommand
      return try Self.converting { try ExactForm.answer(try command.run(db)) }
    }
    return try CommandValue.output(Command.Output.self, in: Reply(answer), of: Command.name)
  }

  /// Runs a custom command at most once for `id`. The result is stored together with the command's changes, so `id`
  /// must be in the same slot as the command's keys: `{user:7}order:1`, or a key of their ``Partition``.
  ///
  /// - Parameter limit: nil for the default
  func run<Command: CustomCommand>(
    _ command: Command, once: OnceRecord, within limit: Duration?
  ) async throws -> Command.Output {
    let answer: RESPValue = try await ClusterTransaction.performOnce(on: self, within: limit) { db in
      try Self.converting { try once.answer(in: db) { try ExactForm.answer(try command.run(db)) } }
    }
    return try CommandValue.output(Command.Output.self, in: Reply(answer), of: Command.name)
  }

  private static func converting(_ body: () throws -> RESPValue) throws -> RESPValue {
    do { return try body() } catch { throw TernError(ofCommand: error) }
  }
}
