internal import TernEngine

extension KeyspaceRequest {
  /// A query of the search module. Every command is asked, so its first byte usually decides.
  var isSearch: Bool { bytes.first == UInt8(ascii: "F") && ["FT.SEARCH", "FT.AGGREGATE", "FT.TAGVALS"].contains(name) }
}

/// A node moves a client's long query to a snapshot, and lets the client wait for an index. A call within the process
/// cannot be suspended by the engine, so it does the same for itself.
extension TernKeyspace {
  func search(_ request: KeyspaceRequest, on instance: any Instance) async throws -> Reply {
    let end: Duration = instance.uptime + min(timeLimit(on: instance), .longest)
    // Only the node's own engine makes cursors expire, so it gets the first attempt.
    var usesSnapshot: Bool =
      request.name != "FT.AGGREGATE"
      || !request.words.contains { String(decoding: $0, as: UTF8.self).uppercased() == "WITHCURSOR" }
    while true {
      let leader: LeaderLocation = try await instance.findLeader(wantsToken: false, within: end - instance.uptime)
      let leads: Bool = if case .here = leader { true } else { false }
      do throws(any Error) {
        let left: Duration = end - instance.uptime
        let store: TernKeyspace = with(timeLimit: left)
        guard leads else { return try await store.reply(to: request, on: instance) }
        guard usesSnapshot else { return try await store.reply(to: request.word("TIMEOUT").word("1"), on: instance) }
        // The loop waits for an index, so that the caller gets that error at the limit.
        let target = ReadTarget(database: database)
        return try await instance.read(.leader, within: left, target: target) { db -> Result<Reply, TernError> in
          defer { db.keepRun() }
          do throws(TernError) { return .success(try db.execute(request)) } catch { return .failure(error) }
        }.get()
      } catch let error as TernError {
        let isBuilding: Bool = error.code == .loading && error.serverCode == "TRYAGAIN"
        let needsSnapshot: Bool = !usesSnapshot && leads && error.isSearchTimeout
        guard isBuilding || needsSnapshot, instance.uptime + .milliseconds(20) < end else { throw error }
        if isBuilding { try await instance.sleep(for: .milliseconds(10)) }
        usesSnapshot = true
      }
    }
  }

  private func reply(to request: KeyspaceRequest, on instance: any Instance) async throws -> Reply {
    let batch = ForwardedBatch([request], instance.commandTable)
    return try Node.result(try await perform(batch, on: instance).replies.first).get()
  }
}
