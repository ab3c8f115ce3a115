internal import TernEngine
internal import TernNode

/// A named closure that runs on the leader as one transaction, so it never meets a conflict. Call it like a function,
/// on any instance. See <doc:CustomCommands>.
///
/// ```swift
/// let pay = store.procedure("pay") { (db, payer: Int, amount: Int) in
///   try db.update(Wallet.self, id: payer) { $0.balance -= amount }?.balance
/// }
/// let balance = try await pay(7, 100)
/// ```
///
/// The generic parameters are the types of the arguments, followed by the type of the result. The type of `pay` is
/// `Procedure<Int, Int, Int?>`.
///
/// A call returns when its changes are durable: see <doc:Durability>. Inside a transaction or another procedure, write
/// the call as `db.run(pay, 7, 100)`.
///
/// During a deploy, the caller and the leader may run different versions of your program. So each call from Swift also
/// sends the names of its argument types and of its result type. The leader refuses the call if it has no procedure
/// with that name, or if its procedure has other types. It also refuses an argument with a field that its own version
/// of the type lacks, because the field would be lost. A refused call throws ``TernError/Code/unknownCommand``, and
/// changes nothing.
///
/// Redis clients can call procedures and custom commands within `MULTI`. The calls appear in `SLOWLOG` and in the
/// metrics. Lua scripts cannot call a procedure or a custom command.
public struct Procedure<each Argument: Codable & Sendable, Output>: Sendable {
  typealias Body = @Sendable (borrowing Writer, repeat each Argument) throws -> Output

  private let caller: ProcedureCaller
  private let readResult: @Sendable (Reply) throws -> Output
  fileprivate let body: Body

  /// The name by which Redis clients call the procedure, in upper case: `APP.PAY` for a procedure that was declared as
  /// `pay`.
  public var name: String { caller.definition.name }

  /// Declares the procedure on the instance of `store`.
  init(
    named name: String, throwing errorTypes: [any (Codable & Error).Type], in store: TernKeyspace,
    result form: ResultForm<Output>, body: @escaping Body
  ) {
    var parameters: [any Codable.Type] = []
    repeat parameters.append((each Argument).self)
    let definition = ProcedureDefinition(
      name: name, parameters: parameters, result: Output.self, errorTypes: errorTypes
    ) { db, arguments in
      let output: Output = try body(db, repeat try arguments.next((each Argument).self))
      return try form.write(output, arguments.areFromSwift)
    }
    self.body = body
    caller = ProcedureCaller(declaring: definition, in: store)
    readResult = { [name = definition.name] reply in try form.read(reply, name) }
  }

  /// Runs the procedure on the leader. The call returns when the changes are durable and visible on this instance. They
  /// are applied exactly once, even if the leader fails during the call.
  ///
  /// If your own caller may repeat its request, give the call an id with `once:`, as for a transaction. If the leader's
  /// version of the program returns an enum case that this version lacks, the call throws although it was applied.
  ///
  /// - Throws: an error of the procedure, which has then changed nothing. A `Codable` error keeps its type, and any
  ///   other arrives as a ``TernError`` with its text. ``TernError/Code/unknownCommand``: the leader lacks the
  ///   procedure, or has it with other types. The other errors are those of a typed command.
  @discardableResult
  public nonisolated(nonsending) func callAsFunction(
    _ arguments: repeat each Argument, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Output {
    let words: [Bytes] = try words(for: repeat each arguments)
    return try readResult(try await caller.call(words, once: nil, at: CallSite(fileID, line)))
  }

  /// Runs the procedure at most once for `id`, so that a client may safely repeat its request. Once the procedure has
  /// run, a call with the same id, on any instance, gets the stored result and changes nothing. A procedure that threw
  /// runs again.
  ///
  /// - Parameters:
  ///   - id: identifies this procedure with these arguments, so use each id for only one call. Reusing it with other
  ///     arguments throws ``TernError/Code/other``.
  ///   - lifetime: how long the result is kept, one hour by default. It is stored under a key of its own.
  /// - Throws: the same errors as a call without an id. After ``TernError/Code/outcomeUnknown``, call again.
  @discardableResult
  public nonisolated(nonsending) func callAsFunction(
    _ arguments: repeat each Argument, once id: some KeyspaceBytes, rememberedFor lifetime: Duration = .seconds(3600),
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Output {
    let words: [Bytes] = try words(for: repeat each arguments)
    let once = try OnceRecord(id, lifetime: lifetime, words: words)
    return try readResult(try await caller.call(words, once: once, at: CallSite(fileID, line)))
  }

  private func words(for arguments: repeat each Argument) throws(TernError) -> [Bytes] {
    var words = ProcedureWords(for: caller.definition)
    repeat try words.add(each arguments)
    return words.finished()
  }
}

extension Writer {
  /// Runs a procedure as part of this transaction. If the procedure throws, none of its changes are kept, even if you
  /// catch the error. If both the procedure and the enclosing transaction had already written, the whole transaction
  /// fails.
  ///
  /// So let the procedure make its checks before it writes. The procedure runs wherever this transaction runs, with
  /// that instance's code and captured values, and not necessarily on the leader.
  @discardableResult
  public borrowing func run<each Argument, Output>(
    _ procedure: Procedure<repeat each Argument, Output>, _ arguments: repeat each Argument
  ) throws -> Output {
    try database.engine.runNested(procedure.name) { try procedure.body(self, repeat each arguments) }
  }
}

/// How the result of a procedure travels. `Void` needs a form of its own, since it is not `Codable`.
struct ResultForm<Output>: Sendable {
  let write: @Sendable (Output, _ isForSwift: Bool) throws -> RESPValue
  let read: @Sendable (Reply, _ procedureName: String) throws -> Output
}

extension ResultForm where Output: Codable & Sendable {
  static var codable: ResultForm {
    ResultForm { output, isForSwift in
      try isForSwift ? ExactForm.answer(output) : CommandValue.encode(output)
    } read: { reply, name in
      do throws(TernError) { return try CommandValue.output(Output.self, in: reply, of: name) } catch {
        throw error.after(write: true)
      }
    }
  }
}

extension ResultForm<Void> {
  static var nothing: ResultForm { ResultForm(write: { _, _ in .simpleString(Array("OK".utf8)) }, read: { _, _ in }) }
}
