package import TernEngine

/// Runs the program's custom commands: a ``Node``, or a simulated cluster.
package protocol CommandHost: AnyObject, Sendable {
  var coder: any ValueCoder { get }
  /// Runs `body`, the program's code, under the lock. Calls of the node from inside it throw, and it is reported if it
  /// takes long.
  func running<Value>(_ command: String, _ body: () throws -> Value) throws -> Value
  /// Runs `body`, and checks whether its keys may be used together.
  func checkingSlots<Value>(_ command: String, _ body: (KeyTracker?) throws -> Value) throws -> Value
}

/// A command that may add a little while memory is full, because work that frees memory depends on it.
package protocol RunsWhenMemoryIsFull: CustomCommand {}

extension CommandHost {
  /// Runs `body` as the transaction of a call that has arrived as a command. If it throws, everything is undone.
  func transaction<Value>(of command: String, for call: Call, _ body: (borrowing Writer) throws -> Value)
    throws -> Value
  {
    try call.engine.runCustom(command, for: call.session) {
      try checkingSlots(command) { tracker in
        let db = try Writer(call.engine, call.session.databaseIndex, coder: coder, tracker: tracker)
        return try ClosureRun(call.engine).perform { try body(db) }
      }
    }
  }
}

extension Writer {
  /// Runs `body`, and throws if that has crossed the memory limit, or added data beyond it.
  borrowing func withinMemory<Value>(_ body: () throws -> Value) throws -> Value {
    let value: Value = try body()
    try GrowthGuard(database.engine).check()
    return value
  }
}

extension CustomCommand {
  private func runWithinMemory(_ db: borrowing Writer) throws -> Output {
    let output: Output = try run(db)
    // The cast is slow, so it comes last.
    if let refusal = GrowthGuard(db.database.engine).refusalOfCommit, !(self is any RunsWhenMemoryIsFull) {
      throw refusal
    }
    return output
  }

  /// The command as an engine knows it.
  package static func definition(for host: some CommandHost) -> CustomCommandSpec {
    let name = Self.name
    let isChecked: Bool = ExactForm.isChecked(Self.self)
    let (arguments, arity) = ArgumentProbe.examine(Self.self)
    return CustomCommandSpec(
      name, summary: summary, arguments: arguments, arity: arity, identity: ObjectIdentifier(Self.self),
      keys: { call in (try? ArgumentDecoder.decode(Self.self, name: name, call.words(from: 1)))?.keys.map(\.array) ?? []
      },
      run: { [weak host] (call) throws(CommandError) in
        try CommandError.converting {
          guard let host else { throw Node.notRunning }
          let words: [Bytes] = call.words(from: 1)
          if words.last.map(ProcedureDefinition.isSignature) == true {
            throw TernError(line: "ERR \(name) takes the properties of a structure, since it is not a procedure here")
          }
          let command = try ArgumentDecoder.decode(Self.self, name: name, words)
          return try host.transaction(of: name, for: call) { db in
            let output: Output = try host.running(name) { try command.runWithinMemory(db) }
            return try isChecked && call.isFromSwift ? ExactForm.answer(output) : CommandValue.encode(output)
          }
        }
      })
  }

  /// Runs the command within a transaction of the program, without encoding it as arguments and a reply.
  ///
  /// - Parameter outer: notes the keys for the caller, who checks them.
  package func perform(
    in engine: Engine, database: Int, _ record: UnsafeMutablePointer<CommandRecord>, for host: some CommandHost,
    tracker outer: KeyTracker? = nil
  ) throws -> Output {
    let name = record.pointee.custom?.name ?? ""
    let started = engine.monotonicNanoseconds()
    var failure: CommandError?
    defer {
      engine.accountForCustom(
        record, database: database, nanoseconds: engine.monotonicNanoseconds() - started, failure: failure
      ) {
        ((try? ArgumentEncoder.words(of: self)) ?? [Bytes(name)]).map(\.array)
      }
    }
    do {
      return try engine.runCustom(name, for: nil) {
        func run(_ tracker: KeyTracker?) throws -> Output {
          let db = try Writer(engine, database, coder: host.coder, tracker: tracker)
          return try host.running(name) { try ClosureRun(engine).perform { try runWithinMemory(db) } }
        }
        return if let outer { try run(outer) } else { try host.checkingSlots(name, run) }
      }
    } catch {
      failure = CommandError(thrownBy: error)
      throw error
    }
  }
}

extension CustomCommand {
  /// As above, at most once for an id. The answer is stored by the same transaction.
  package func perform(
    in engine: Engine, database: Int, _ record: UnsafeMutablePointer<CommandRecord>, for host: some CommandHost,
    _ once: OnceRecord
  ) throws -> Output {
    // The answer has to be in the slot of the command's keys.
    let answer = try host.checkingSlots(Self.name) { tracker in
      try once.answer(in: try Writer(engine, database, coder: host.coder, tracker: tracker)) {
        try ExactForm.answer(try perform(in: engine, database: database, record, for: host, tracker: tracker))
      }
    }
    return try CommandValue.output(Output.self, in: Reply(answer), of: Self.name)
  }

  /// Runs the command by its name and arguments, as a leader does whose program has another type for it.
  package func send(to db: borrowing Writer, _ once: OnceRecord?) throws(TernError) -> Reply {
    let words: [Bytes] = try words()
    do { return try db.execute(KeyspaceRequest(words: once?.words(words) ?? words)) } catch {
      throw .unknownCommand(Self.name, answer: error)
    }
  }

  /// The result in a reply of `send`.
  package static func output(in reply: Reply) throws(TernError) -> Output {
    do { return try CommandValue.output(Output.self, in: reply, of: name) } catch { throw error.after(write: true) }
  }

  /// The call as a client sends it.
  package func words() throws(TernError) -> [Bytes] { try ArgumentEncoder.words(of: self) }
}

extension Call {
  func words(from start: Int) -> [Bytes] { (start..<max(start, count)).map { Bytes(bytes($0)) } }
}

extension CommandError {
  /// The reply for an error that the program has thrown.
  package init(thrownBy error: any Error) {
    if let error = error as? CommandError {
      self = error
    } else if let error = error as? TernError {
      let code: String = error.serverCode ?? error.code.serverCode
      // Errors of the keyspace begin with their code. The codes of a node that does not lead would make callers repeat
      // the command.
      let isMisleading: Bool = NotLeading.isSaid(by: code) && code != NotLeading.indexing
      let message: String = Self.shortened(error.message)
      self.init(isMisleading ? "ERR \(message)" : message.hasPrefix(code) ? message : "\(code) \(message)")
    } else {
      self.init("ERR \(Self.shortened("\(error)"))")
    }
  }

  /// A reader of replies refuses a line above 64 KB, and could then not tell whether the command has run.
  private static func shortened(_ text: String) -> String {
    text.utf8.count <= 16_000 ? text : String(decoding: text.utf8.prefix(16_000), as: UTF8.self) + "…"
  }

  static func converting<Value>(_ body: () throws -> Value) throws(CommandError) -> Value {
    do { return try body() } catch { throw CommandError(thrownBy: error) }
  }
}

extension TernError {
  /// The same error whether the command has run here or on another node.
  package init(ofCommand error: any Error) {
    self.init(line: CommandError(thrownBy: error).line)
  }
}
