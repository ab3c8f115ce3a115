extension TernKeyspace {
  /// Runs two commands of one slot with one request and one commit.
  ///
  /// - Returns: no second output if that command has failed, or has not run because the data are on a Redis Cluster
  /// - Throws: errors of the first command, after which the second may have run
  package func run<First: CustomCommand, Second: CustomCommand>(_ first: First, then second: Second) async throws
    -> (First.Output, Second.Output?)
  {
    try await route { instance -> (First.Output, Second.Output?) in
      var batch = try ForwardedBatch([KeyspaceRequest(first), KeyspaceRequest(second)], instance.commandTable)
      if let invalid: TernError = batch.invalid { throw invalid }
      batch.isTransaction = true
      do {
        let write = CommandWrite(batch, options: commitOptions(on: instance))
        let replies: [Result<Reply, TernError>] = try await instance.commit(write).replies
        guard replies.count == 2 else { throw TernError(.other, "\(First.name) gave no reply").after(write: true) }
        return (try First.output(in: replies[0].get()), try? Second.output(in: replies[1].get()))
      } catch let error as TernError {
        throw TernError.unknownCommand(First.name, answer: error)
      }
    } there: { cluster in
      (try await cluster.run(first, within: options.timeLimit), nil)
    }
  }
}
