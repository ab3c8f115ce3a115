internal import TernEngine
internal import TernIndex
internal import TernSharding

/// Moves records that have the keys of a node into their buckets, and indexes them. Release 0.1.0 stored them
/// that way, as does the mirror of a node that does not know the collection.
///
/// The layout key says that this is done. Until then it names the process that is at work, and expires if that one
/// dies.
struct RecordMigration {
  private static let mark: String = "moving "
  private static let leaseMilliseconds: Int = 30_000

  let cluster: RedisClusterKeyspace
  let placement: RecordPlacement

  private var key: Bytes { Bytes(placement.layoutKey) }

  /// Returns when the collection has this program's layout, and whether this call has given it that.
  func run() async throws -> Bool {
    let own: String = Self.mark + String(cluster.random(), radix: 36)
    do { return try await run(as: own) } catch {
      // Otherwise all processes would wait for the lease. A cancelled task cannot send anything.
      let lease: (key: [UInt8], token: ClaimToken) = (placement.layoutKey, ClaimToken(Array(own.utf8)))
      if Task.isCancelled {
        OwnThreads.start { [cluster] in await cluster.release([lease]) }
      } else {
        await cluster.release([lease])
      }
      throw error
    }
  }

  private func run(as own: String) async throws -> Bool {
    while true {
      let text: String? = try await ask(KeyspaceRequest("GET").value(key)).string
      if text == placement.layoutText { return false }
      if let text, !text.hasPrefix(Self.mark) { throw placement.otherLayout(text) }
      if text == own {
        // Keys that move between servers may escape one search.
        while try await moveAll(as: own) > 0, placement.isSpread {}
        _ = try await ask(KeyspaceRequest("SET").value(key).value(placement.layoutText))
        return true
      }
      if text != nil { try await cluster.pause(for: .milliseconds(20)) }
      _ = try await ask(
        KeyspaceRequest("SET").value(key).value(own).word("NX").word("PX").value(Self.leaseMilliseconds))
    }
  }

  private func ask(_ request: KeyspaceRequest) async throws -> Reply {
    try await cluster.reply(to: request, isRepeatable: true, until: cluster.deadline())
  }

  /// Returns the number of records that it has found.
  private func moveAll(as own: String) async throws -> Int {
    var count: Int = 0
    try await cluster.forEachPage(of: placement) { names in
      guard try await ask(KeyspaceRequest("GETEX").value(key).word("PX").value(Self.leaseMilliseconds)).string == own
      else {
        throw TernError(
          line:
            "\(NotLeading.indexing) another process moves the records of '\(placement.layout.name)' into their buckets")
      }
      count += try await Array(Set(names)).concurrentMap { try await move($0) }.count { $0 }
    }
    return count
  }

  /// Returns false if the key stays as it is.
  private func move(_ name: [UInt8]) async throws -> Bool {
    guard placement.isIndexed(name) else {
      try await UnindexedRecords(cluster: cluster, placement: placement).note(name)
      return false
    }
    var batch: ForwardedBatch = ForwardedBatch(
      [KeyspaceRequest("GET").value(Bytes(name)), KeyspaceRequest("PEXPIRETIME").value(Bytes(name))], cluster.table)
    batch.isTransaction = true
    let replies: [Reply?] = try await cluster.perform(batch).map { try? $0.get() }
    guard let value: [UInt8] = replies.first??.bytes?.array, let expiry: Int = replies.last??.integer else {
      return false
    }
    let record: PlacedRecord = value.withUnsafeBytes { placement.place(name, $0) }
    if record.error?.isForeign == true { return false }
    if let error: DocumentError = record.error, placement.isPartitioned {
      throw TernError(error.code, "'\(printable(name))' \(error.reason), so its partition is unknown")
    }
    // The entries follow in a second step, which tolerates duplicates and takes the claims.
    if placement.isSpread {
      let bare: PlacedRecord = PlacedRecord(name, in: record.bucket, placement)
      try await apply(RecordWrite(bare, .copy, value, expiry: expiry > 0 ? .at(Int64(expiry)) : .never))
    }
    try await apply(RecordWrite(record, .index, value))
    if placement.isSpread { _ = try await ask(KeyspaceRequest("DEL").value(Bytes(name))) }
    return true
  }

  private func apply(_ write: RecordWrite) async throws {
    do {
      _ = try await RecordCommit.perform(SlotCommit(records: [write]), on: cluster, until: cluster.deadline())
    } catch let error
      as TernError
      where error.isOutcomeUnknown
    {
      throw TernError(
        .unavailable, "the records of '\(placement.layout.name)' could not be moved into their buckets: \(error)")
    }
  }
}

extension RedisClusterKeyspace {
  /// Searches all servers for records with the keys that they have on a node.
  nonisolated(nonsending) func forEachPage(
    of placement: RecordPlacement, _ body: nonisolated(nonsending) ([[UInt8]]) async throws -> Void
  ) async throws {
    try await forEachPage(after: "", placement.layout.prefix) {
      try await body($0.filter { placement.id(of: $0) != nil })
    }
  }

  /// Searches all servers for keys with a prefix.
  ///
  /// - Parameter start: a pattern that comes before the prefix
  nonisolated(nonsending) func forEachPage(
    after start: String, _ prefix: [UInt8], _ body: nonisolated(nonsending) ([[UInt8]]) async throws -> Void
  ) async throws {
    let escaped: [UInt8] = prefix.flatMap { "*?[]\\".utf8.contains($0) ? [UInt8(ascii: "\\"), $0] : [$0] }
    let pattern: [UInt8] = Array(start.utf8) + escaped + "*".utf8
    var cursor: Bytes = "0"
    repeat {
      let request: KeyspaceRequest = KeyspaceRequest("SCAN").value(cursor).word("MATCH").value(Bytes(pattern)).word(
        "COUNT"
      ).value(2000)
      let page: Reply = try await reply(to: request, until: deadline())
      try await body(page[1].elements?.compactMap { $0.bytes?.array } ?? [])
      cursor = page[0].bytes ?? "0"
    } while cursor != "0"
  }
}

extension RecordPlacement {
  func otherLayout(_ stored: String) -> TernError {
    TernError(
      .configuration,
      "the records of '\(layout.name)' are stored \(stored), but this program has them \(layoutText). A partition "
        + "key can only change on a node. If you have only renamed its property, set '\(printable(layoutKey))' to "
        + "'\(layoutText)'")
  }
}
