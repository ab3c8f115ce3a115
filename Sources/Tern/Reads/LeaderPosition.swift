internal import TernDrivers
package import TernNode

/// The position of a leader that has no relay, such as a Redis: at least everything that it had acknowledged when it
/// was asked.
package struct LeaderPosition: Hashable, Sendable {
  let position: HistoryPosition
  /// The history that the leader's continues, and up to where.
  let former: HistoryPosition?
  /// Steady milliseconds.
  let askedAt: Int64

  package init(_ position: HistoryPosition, former: HistoryPosition? = nil, askedAt: Int64) {
    self.position = position
    self.former = former
    self.askedAt = askedAt
  }

  init(askingFrom node: Node, within limit: Duration) async throws {
    let askedAt: Int64 = node.reads.steadyTime
    guard limit > .zero else { throw TernError(.unavailable, "the time limit has passed") }
    // The second command is a read of data. Its reply comes when the first reply's position is committed, from a leader
    // that holds its lease.
    let questions: [KeyspaceRequest] = [
      KeyspaceRequest("INFO").word("REPLICATION"), KeyspaceRequest("EXISTS").word(""),
    ]
    let replies: [Reply] = try await node.leader(within: limit).perform(ForwardedBatch(questions, node)).replies.map {
      try $0.get()
    }
    guard let text: String = replies.first?.string, let token = ConsistencyToken(info: text) else {
      throw TernError(.unavailable, "the leader did not report its position")
    }
    self.init(token.position, former: HistoryPosition(formerIn: text), askedAt: askedAt)
  }
}

extension HistoryPosition {
  /// From `INFO replication`: the history that the node's own continues; nil if it is the first.
  fileprivate init?(formerIn text: String) {
    var id: String?
    var next: Int64?
    for line in text.split(whereSeparator: \.isNewline) {
      if line.hasPrefix("master_replid2:") { id = String(line.dropFirst(15)) }
      // The offset of the first byte that the two histories do not share.
      if line.hasPrefix("second_repl_offset:") { next = Int64(line.dropFirst(19)) }
    }
    guard let id, let next, next > 0 else { return nil }
    self.init(replid: id, offset: next - 1)
  }
}
