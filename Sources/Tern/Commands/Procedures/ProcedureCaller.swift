internal import TernEngine
internal import TernNode

/// Sends the calls of one procedure. They are encoded even if this instance leads, so that arguments, results and
/// errors are the same on every instance.
struct ProcedureCaller: Sendable {
  let definition: ProcedureDefinition
  private let store: TernKeyspace
  /// Why the declaration has failed.
  private let problem: TernError?

  init(declaring definition: ProcedureDefinition, in store: TernKeyspace) {
    self.definition = definition
    self.store = store
    problem = store.instance?.declare(definition)
  }

  /// - Parameter words: see `ProcedureWords`
  nonisolated(nonsending) func call(_ words: [Bytes], once: OnceRecord?, at site: CallSite) async throws -> Reply {
    if let problem { throw problem }
    if store.database != 0 { store.obstacles?.noteDatabase(store.database, of: .command(definition.name)) }
    do {
      return try await store.measuring(definition.name, at: site) {
        try await store.route { instance in
          let batch = try ForwardedBatch(words: words, once: once, instance.commandTable)
          let write = CommandWrite(batch, options: store.commitOptions(on: instance))
          return try Node.result(try await instance.commit(write).replies.first).get()
        } there: { cluster in
          try await run(words, once: once, on: cluster)
        }
      }
    } catch let error as TernError {
      throw ThrownError.unpacked(error, among: definition.errorTypes)
        ?? TernError.unknownCommand(definition.name, answer: error)
    }
  }

  /// The servers of a Redis Cluster cannot run the procedure, so this process runs it as a transaction.
  private nonisolated(nonsending) func run(_ words: [Bytes], once: OnceRecord?, on cluster: RedisClusterKeyspace)
    async throws -> Reply
  {
    func answer(in db: borrowing Writer) throws -> RESPValue {
      do { return try definition.answer(Array(words.dropFirst()), in: db) } catch { throw TernError(ofCommand: error) }
    }
    let limit: Duration? = store.options.timeLimit
    guard let once else { return Reply(try await ClusterTransaction.perform(on: cluster, within: limit, answer)) }
    return Reply(
      try await ClusterTransaction.performOnce(on: cluster, within: limit) { db in
        try once.answer(in: db) { try answer(in: db) }
      })
  }
}

extension TernError {
  package static func declaredTwice(_ name: String) -> TernError {
    TernError(
      .configuration,
      "two commands are called '\(name)'. Declare a procedure once when the program starts, and keep its value")
  }
}
