internal import TernDrivers
package import TernNode

/// The log position that a leader reported when it was asked directly. This is needed for a leader that has no relay,
/// such as a Redis server. The position includes at least every write that the leader had acknowledged at `askedAt`.
package struct LeaderPosition: Hashable, Sendable {
  let position: HistoryPosition
  /// The replication history that preceded the leader's current history, with the last offset that both share. nil if
  /// none is known.
  let former: HistoryPosition?
  /// When the leader was asked, in milliseconds on this node's steady clock.
  let askedAt: Int64

  package init(_ position: HistoryPosition, former: HistoryPosition? = nil, askedAt: Int64) {
    self.position = position
    self.former = former
    self.askedAt = askedAt
  }

  init(askingFrom node: Node, within limit: Duration) async throws {
    let askedAt: Int64 = node.reads.steadyTime
    guard limit > .zero else { throw TernError(.unavailable, "the time limit has passed") }
    // INFO reports the position. EXISTS is sent only because it reads data: the leader holds back its reply until the
    // reported position is committed and the leader is sure that it still leads.
    let questions: [KeyspaceRequest] = [
      KeyspaceRequest("INFO").word("REPLICATION"), KeyspaceRequest("EXISTS").word(""),
    ]
    let batch = ForwardedBatch(questions, node.commandTable)
    let outcome: ForwardedBatch.Outcome = try await node.keyspace.with(timeLimit: limit).perform(batch, on: node)
    let replies: [Reply] = try outcome.replies.map { try $0.get() }
    guard let text: String = replies.first?.string, let token = ConsistencyToken(info: text) else {
      throw TernError(.unavailable, "the leader did not report its position")
    }
    self.init(token.position, former: HistoryPosition(formerIn: text), askedAt: askedAt)
  }
}

extension HistoryPosition {
  /// Parses the text of `INFO replication` for the history that preceded the server's current history. Fails if the
  /// server has had no earlier history.
  fileprivate init?(formerIn text: String) {
    var id: String?
    var next: Int64?
    for line in text.split(whereSeparator: \.isNewline) {
      if line.hasPrefix("master_replid2:") { id = String(line.dropFirst(15)) }
      // This field is the offset of the first byte that the two histories do not share, so the shared part ends one
      // byte earlier.
      if line.hasPrefix("second_repl_offset:") { next = Int64(line.dropFirst(19)) }
    }
    guard let id, let next, next > 0 else { return nil }
    self.init(replid: id, offset: next - 1)
  }
}
