#if Tracing
  internal import Synchronization
  internal import TernDrivers
  internal import TernNode
  internal import Tracing
#endif

/// Spans for requests to other nodes, with the package trait `Tracing`. Documented in <doc:Metrics>.
extension Node {
  /// One attempt to run something on the leader.
  func withForwardSpan<Value>(
    _ batch: ForwardedBatch, _ host: String, _ port: Int, _ body: () async throws -> Value
  ) async throws -> Value {
    #if Tracing
      try await withSpan("tern.forward", ofKind: .client) { span in
        if span.isRecording { Self.describe(span, batch, host, port) }
        return try await body()
      }
    #else
      try await body()
    #endif
  }

  /// The same for an entry of the commit queue. Its destination is only known afterwards.
  @inline(__always)
  nonisolated(nonsending) func withForwardSpan(
    of call: CommitCall, _ request: CommitRequest, _ body: nonisolated(nonsending) () async -> Void
  ) async {
    #if Tracing
      guard case .send(let entry) = request, !call.leader.isHere,
        Swift.type(of: InstrumentationSystem.instrument) != NoOpInstrument.self
      else {
        return await body()
      }
      let start: DefaultTracerClock.Timestamp = DefaultTracerClock.now
      await body()
      guard case .at(let host, let port) = call.leader.address else { return }
      let span: any Span = startSpan("tern.forward", ofKind: .client, at: start)
      if span.isRecording { Self.describe(span, entry.forwarded, host, port) }
      if case .failed(let error) = call.outcome { span.recordError(error) }
      span.end()
    #else
      await body()
    #endif
  }

  /// One span for each full sync that this node receives, with its start and end times. The state is checked ten times
  /// a second: if two syncs begin between checks, only the second is recorded.
  func startSyncSpans() {
    #if Tracing
      let (stream, continuation) = AsyncStream<ReceivedSync>.makeStream()
      let seen = Mutex<ReceivedSync?>(nil)
      let tick = host.effects.ticker.addHandler { core in
        guard let sync = core.syncs.latest else { return }
        let isNews = seen.withLock { last in
          defer { last = sync }
          return last != sync
        }
        // The tracer is the program's own code, so it is not called under the node's lock.
        if isNews { continuation.yield(sync) }
      }
      guard waiters.add({ _ in continuation.finish() }) != nil else { return host.effects.ticker.removeHandler(tick) }
      Task {
        var open: (number: Int, span: any Span)?
        for await sync in stream {
          if let known = open, known.number != sync.number {
            known.span.end()
            open = nil
          }
          let span = open?.span ?? startSpan("tern.full_sync", ofKind: .consumer, at: Self.instant(sync.began))
          span.attributes["server.address"] = sync.host
          span.attributes["server.port"] = sync.port
          open = (sync.number, span)
          guard let ended = sync.ended else { continue }
          span.end(at: Self.instant(ended))
          open = nil
        }
        open?.span.end()
      }
    #endif
  }

  #if Tracing
    /// - Parameter batch: nil for a transaction or a record
    private static func describe(_ span: any Span, _ batch: ForwardedBatch?, _ host: String, _ port: Int) {
      span.attributes["server.address"] = host
      span.attributes["server.port"] = port
      span.attributes["db.system.name"] = "redis"
      span.attributes["db.operation.name"] = batch?.operationName ?? CommitCommand.name
      span.attributes["db.operation.batch.size"] = batch?.commands.count ?? 1
      span.attributes["tern.writes"] = batch?.writes ?? true
    }

    private static func instant(_ milliseconds: Int64) -> DefaultTracerClock.Timestamp {
      .init(nanosecondsSinceEpoch: UInt64(max(0, milliseconds)) &* 1_000_000)
    }
  #endif
}

extension ForwardedBatch {
  /// The command's name, never its keys or values.
  var operationName: String {
    guard commands.count == 1, let first = commands.first else { return "MULTI" }
    return first.name
  }
}
