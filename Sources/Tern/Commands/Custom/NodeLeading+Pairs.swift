extension NodeLeading {
  /// Runs two commands of one slot with one request and one commit. Unlike a combined command, this also works with an
  /// older leader.
  ///
  /// - Returns: no second output if that command has failed, or has not run because the data are on a mirror's target
  /// - Throws: errors of the first command, after which the second may have run
  package func run<First: CustomCommand, Second: CustomCommand>(_ first: First, then second: Second) async throws
    -> (First.Output, Second.Output?)
  {
    try await Backend(self).route { host -> (First.Output, Second.Output?) in
      var batch: ForwardedBatch = try host.makeBatch(of: [KeyspaceRequest(first), KeyspaceRequest(second)])
      if let invalid: TernError = batch.invalid { throw invalid }
      batch.isTransaction = true
      do {
        let write = CommandWrite(batch, options: host.commitOptions)
        let replies: [Result<Reply, TernError>] = try await host.commit(write).replies
        guard replies.count == 2 else { throw TernError(.other, "\(First.name) gave no reply").after(write: true) }
        return (try First.output(in: replies[0].get()), try? Second.output(in: replies[1].get()))
      } catch let error as TernError {
        throw TernError.unknownCommand(First.name, answer: error)
      }
    } there: { cluster in
      (try await cluster.run(first, within: commitOptions.limit), nil)
    }
  }
}
