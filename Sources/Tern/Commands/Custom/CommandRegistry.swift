internal import Synchronization
internal import TernDrivers
internal import TernEngine
internal import TernNode

/// The program's custom commands and types on one node, and the queue that carries its writes.
final class CommandRegistry: CommandHost {
  private struct Record: @unchecked Sendable {
    /// Valid as long as the node's engine.
    let pointer: UnsafeMutablePointer<CommandRecord>
  }
  private let known = Mutex<[ObjectIdentifier: Result<Record, TernError>]>([:])
  private struct Procedures {
    /// The engine's commands do not keep them, since their closures may capture the node.
    var declared: [ProcedureDefinition] = []
    /// The error of the first declaration that failed.
    var problem: TernError?
  }
  private let procedures: Mutex<Procedures> = Mutex(Procedures())
  private let host: NodeHost
  private let closures: SlowCallLog
  package let coder: any ValueCoder
  let commits: NodeCommitDriver
  let types: TypeRegistry
  /// The record types whose indexes the engine has, and the job types that it knows.
  let declaredTypes: Mutex<Set<ObjectIdentifier>> = Mutex([])

  init(host: NodeHost, coder: any ValueCoder, closures: SlowCallLog) {
    self.host = host
    self.coder = coder
    self.closures = closures
    commits = NodeCommitDriver(host, coder: coder)
    types = TypeRegistry { [weak host, logger = closures.logger] text in
      // The logger is the program's, and may call the node.
      guard let host, host.isInUse(by: HostThread.current) else { return ProgramLog.warn(text, to: logger) }
      host.elsewhere { ProgramLog.warn(text, to: logger) }
    }
  }

  /// Why one of the commands cannot be called.
  var problem: TernError? {
    known.withLock { known in
      for case .failure(let error) in known.values { return error }
      return procedures.withLock { $0.problem }
    }
  }

  /// Returns why the procedure cannot be called.
  func add(_ procedure: ProcedureDefinition) -> TernError? {
    guard !host.isInUse(by: HostThread.current) else {
      return TernError(.reentrant, "\(procedure.name) cannot be declared inside a closure of the node")
    }
    let command: CustomCommandSpec = procedure.command(for: self, identity: ObjectIdentifier(procedure)) {
      [weak procedure] _ in procedure
    }
    let problem: TernError? = host.withCore { core in
      if core.engine.table.find(procedure.name) != nil { return .declaredTwice(procedure.name) }
      do throws(CommandError) {
        _ = try core.engine.register(OnceRecord.definition(for: self))
        _ = try core.engine.register(command)
        return nil
      } catch {
        return TernError(.configuration, String(error.line.dropFirst("ERR ".count)))
      }
    }
    procedures.withLock { procedures in
      if problem == nil { procedures.declared.append(procedure) }
      procedures.problem = procedures.problem ?? problem
    }
    return problem
  }

  /// Call it when the node has stopped.
  func releaseProcedures() {
    // They are released outside of the lock, since that may run the program's deinitializers.
    _ = procedures.withLock { exchange(&$0.declared, with: []) }
  }

  /// Returns why the command cannot be called, unless that was returned before.
  func add(_ type: any CustomCommand.Type) -> TernError? {
    guard known.withLock({ $0[ObjectIdentifier(type)] == nil }) else { return nil }
    let definition = type.definition(for: self)
    let outcome = host.withCore { core -> Result<Record, TernError> in
      if let problem = TernError.versioned(type) { return .failure(problem) }
      do throws(CommandError) { return .success(Record(pointer: try core.engine.register(definition))) } catch {
        return .failure(TernError(.configuration, String(error.line.dropFirst("ERR ".count))))
      }
    }
    known.withLock { $0[ObjectIdentifier(type)] = outcome }
    if case .failure(let error) = outcome { return error }
    return nil
  }

  func record(of type: any CustomCommand.Type) throws(TernError) -> UnsafeMutablePointer<CommandRecord> {
    guard let found = known.withLock({ $0[ObjectIdentifier(type)] }) else { throw .unregistered(type) }
    return try found.get().pointer
  }

  package func checkingSlots<Value>(_ command: String, _ body: (KeyTracker?) throws -> Value) throws -> Value {
    try closures.checkingSlots(of: .command(command), body)
  }

  package func running<Value>(_ command: String, _ body: () throws -> Value) throws -> Value {
    // A closure of this node may have called the command, so the holder may already be set.
    let before = host.holder.exchange(HostThread.current, ordering: .relaxed)
    closures.began(command)
    defer {
      host.holder.store(before, ordering: .relaxed)
      let nanoseconds = closures.ended()
      // The logger is the program's, and may call the node.
      if nanoseconds >= closures.limitNanoseconds {
        host.onMainLoop { [closures] in closures.tell(nanoseconds, command) }
      }
    }
    return try body()
  }
}

extension TernError {
  package static func unregistered(_ type: any CustomCommand.Type) -> TernError {
    TernError(.unknownCommand, "\(type.name) is not registered: call register(\(type).self) on every instance")
  }

  /// Arguments cannot carry a version, so a versioned type's migration would never run.
  package static func versioned(_ type: any CustomCommand.Type) -> TernError? {
    guard CodingKind(of: type) == .versioned else { return nil }
    return TernError(
      .configuration,
      "\(type.name) cannot be Versioned: give the changed command a new name, or version one of its properties")
  }

  /// Explains the answer of another node that does not know the command. Other answers are returned as they are.
  package static func unknownCommand(_ name: String, answer: TernError) -> TernError {
    let lowercased: String = answer.message.lowercased()
    if lowercased.hasPrefix("err wrong number of arguments for '\(name.lowercased())'")
      || answer.message.hasPrefix("ERR \(name) takes ")
    {
      return TernError(
        .unknownCommand,
        "the leader runs a version of \(name) with other arguments (\(answer.message)). Until every instance has the "
          + "new version, a new argument must be nil or have its default. Other types need a new name",
        serverCode: answer.serverCode)
    }
    let isUnknown =
      answer.message.hasPrefix("ERR unknown command")
      || answer.message.hasSuffix("is not a command that the program of this server has defined")
    guard isUnknown else { return answer }
    return TernError(
      .unknownCommand,
      "the leader does not know \(name): it runs an older version of the program. "
        + "Deploy a version that has the command on every instance, and then the one that calls it",
      serverCode: answer.serverCode)
  }
}
