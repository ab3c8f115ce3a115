internal import Synchronization
internal import TernEngine
internal import TernSharding

/// A reply of `BucketScript`.
struct BucketReply: Sendable {
  let status: String
  /// The server's, in milliseconds since 1970.
  let time: Int64
  /// Claims with their tokens.
  let released: [[UInt8]]
  private let parts: [Reply]

  init(_ reply: Reply) throws(TernError) {
    guard let status: String = reply[0].string, let time: Int = reply[1].integer, (0...1 << 50).contains(time) else {
      throw TernError(.other, "the server did not answer as expected").after(write: true)
    }
    self.status = status
    self.time = Int64(time)
    released = reply[2].elements?.compactMap { $0.bytes?.array } ?? []
    parts = Array(reply.elements?.dropFirst(3) ?? [])
  }

  /// What belongs to the status.
  subscript(position: Int) -> Reply { parts.indices.contains(position) ? parts[position] : .null }
}

/// Tern's own scripts, and the servers' time that they report.
extension RedisClusterKeyspace {
  /// - Parameter isRepeatable: a second run does no harm, so it is sent again after a lost reply
  func run(_ call: ServerScript.Call, isRepeatable: Bool = false, until end: Duration) async throws -> Reply {
    var withSource: Bool = false
    while true {
      var batch: ForwardedBatch = ForwardedBatch(
        [KeyspaceRequest(words: call.words(withSource: withSource).map(Bytes.init))], table)
      batch.isRepeatable = isRepeatable
      batch.waitsForMove = call.waitsForMove
      let slot: Int? = isRedisCluster ? call.keys.first.map(HashSlot.of) : nil
      switch try await perform(batch, at: slot.map { .slot($0, readsReplica: false) } ?? .anyone, until: end).first {
      case .success(let reply)?: return reply
      case .failure(let error)? where error.serverCode == "NOSCRIPT" && !withSource: withSource = true
      // These scripts only fail before their first write.
      case .failure(let error)?: throw TernError(error.code, error.message, serverCode: error.serverCode)
      case nil: throw TernError(.other, "the script gave no reply").after(write: true)
      }
    }
  }

  /// Runs `BucketScript`, and frees the claims that records have given up.
  func runInBucket(_ call: ServerScript.Call, isRepeatable: Bool = true, until end: Duration) async throws
    -> BucketReply
  {
    let reply: BucketReply = try BucketReply(try await run(call, isRepeatable: isRepeatable, until: end))
    clockOffset.store(reply.time - uptime.wholeMilliseconds, ordering: .relaxed)
    await release(
      reply.released.map { (Array($0.dropLast(ClaimToken.length)), ClaimToken($0.suffix(ClaimToken.length))) })
    return reply
  }

  /// The same for a call that may be repeated; nil while its slot moves.
  func runUnlessMoving(_ call: ServerScript.Call) async throws -> BucketReply? {
    var call: ServerScript.Call = call
    call.waitsForMove = false
    do { return try await runInBucket(call, until: deadline()) } catch let error as TernError
      where error.serverCode == "TRYAGAIN"
    {
      return nil
    }
  }

  /// A claim that stays only costs the next writer of its value a round trip.
  func release(_ claims: [(key: [UInt8], token: ClaimToken)]) async {
    let end: Duration = deadline(after: min(limit, .seconds(1)))
    _ = try? await claims.concurrentMap {
      try await self.run(RecordPlacement.replace(claim: $0.key, $0.token, by: nil), until: end)
    }
  }

  /// In milliseconds since 1970. Only the first call asks a server.
  func serverTime(until end: Duration) async throws -> Int64 {
    if clockOffset.load(ordering: .relaxed) == .min { _ = try await runInBucket(SlotCommit().call, until: end) }
    return uptime.wholeMilliseconds + clockOffset.load(ordering: .relaxed)
  }
}

extension Collection where Element: Sendable {
  /// Transforms all elements at the same time, and keeps their order.
  package func concurrentMap<Result: Sendable>(_ transform: @escaping @Sendable (Element) async throws -> Result)
    async throws -> [Result]
  {
    guard count > 1 else { return if let first { [try await transform(first)] } else { [] } }
    return try await withThrowingTaskGroup(of: (Int, Result).self) { group in
      for (i, element) in enumerated() { group.addTask { (i, try await transform(element)) } }
      var results: [Result?] = Array(repeating: nil, count: count)
      for try await (i, result) in group { results[i] = result }
      return results.compactMap { $0 }
    }
  }
}
