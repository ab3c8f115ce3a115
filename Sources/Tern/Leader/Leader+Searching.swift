internal import TernEngine

extension KeyspaceRequest {
  /// A query of the search module. Every command is asked, so its first byte usually decides.
  var isSearch: Bool { bytes.first == UInt8(ascii: "F") && ["FT.SEARCH", "FT.AGGREGATE", "FT.TAGVALS"].contains(name) }
}

/// A node moves a client's long query to a snapshot, and lets the client wait for an index. A call within the process
/// cannot be suspended by the engine, so it does the same for itself.
extension Leader {
  func search(_ request: KeyspaceRequest) async throws -> Reply {
    let end: ContinuousClock.Instant = node.clock.after(limit)
    let host: NodeRecordHost = NodeRecordHost(node: node)
    // Only the node's own engine makes cursors expire, so it gets the first attempt.
    var usesSnapshot: Bool =
      request.name != "FT.AGGREGATE"
      || !request.words.contains { String(decoding: $0, as: UTF8.self).uppercased() == "WITHCURSOR" }
    while true {
      let leads: Bool = try await node.whenUnlocked(until: end) { host.leads }
      do throws(any Error) {
        let left: Duration = end - node.clock.now
        let leader: Leader = node.leader(database: database, within: left, durability: durability)
        guard leads else { return try await leader.reply(to: request) }
        guard usesSnapshot else { return try await leader.reply(to: request.word("TIMEOUT").word("1")) }
        // The loop waits for an index, so that the caller gets that error at the limit.
        return try await node.read(.leader, within: left, database: database) { db -> Result<Reply, TernError> in
          defer { db.keepRun() }
          do throws(TernError) { return .success(try db.execute(request)) } catch { return .failure(error) }
        }.get()
      } catch let error as TernError {
        let isBuilding: Bool = error.code == .loading && error.serverCode == "TRYAGAIN"
        let needsSnapshot: Bool = !usesSnapshot && leads && error.isSearchTimeout
        guard isBuilding || needsSnapshot, node.clock.now + .milliseconds(20) < end else { throw error }
        if isBuilding { try await node.clock.sleep(for: .milliseconds(10)) }
        usesSnapshot = true
      }
    }
  }

  private func reply(to request: KeyspaceRequest) async throws -> Reply {
    try Node.result(try await perform(ForwardedBatch([request], node)).replies.first).get()
  }
}
