internal import Logging
internal import Synchronization
internal import TernDrivers
internal import TernEngine
internal import TernNode

extension Node {
  /// Registers custom commands with this node, so that the program and Redis clients can call them. Do this on every
  /// instance, before or after ``start()``. Types that are already registered are ignored.
  ///
  /// If the ``CustomCommand/name`` of a command is invalid or taken, ``start()`` throws. If the node has already
  /// started, an error is logged, and calls of the command throw ``TernError/Code/configuration``.
  public func register(_ commands: any CustomCommand.Type...) {
    host.withCore { core in _ = try? core.engine.register(OnceRecord.definition(for: self.commands)) }
    for command in commands {
      types.warn(command.nearMisses)
      guard let problem = self.commands.add(command), host.isServing else { continue }
      closures.logger.error("\(problem.message)")
    }
  }

  /// Runs a custom command on this node, on the caller's thread. Like ``write(database:fileID:line:_:)``, it works only
  /// on a node that leads, and does not wait for other nodes. In contrast, ``Leader/run(_:)`` works on every node, and
  /// returns when the result is durable.
  ///
  /// - Throws: errors of the command; ``TernError/Code/unknownCommand`` if it is not registered; the errors of
  ///   ``write(database:fileID:line:_:)``.
  @discardableResult
  public func run<Command: CustomCommand>(_ command: Command, database: Int) throws -> Command.Output {
    let record = try commands.record(of: Command.self)
    if closures.obstacles.isOn { closures.obstacles.noteOwnData(command: Command.name) }
    unwaited?.note(customCommand: Command.name)
    return try enter(writes: true, isUndoable: true) { engine in
      try command.perform(in: engine, database: database, record, for: commands)
    }
  }
}
