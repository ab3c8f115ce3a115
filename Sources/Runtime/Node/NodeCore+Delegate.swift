package import TernEngine
internal import TernFormats
internal import TernReplication

/// Answers the engine's requests.
extension NodeCore: EngineDelegate {
  package func report(_ event: EngineEvent) {
    switch event {
    case .log(let level, let text): log(level, text)
    case .reservedMessage(let session, let channel, let message):
      noteReserved(session, channel: channel, message: message)
    case .streamError(let command, let error): streamCommandFailed(command, error)
    case .replicaCommand(let session, let command, let error): replicaSent(session, command, error)
    case .httpRequest(let session): housekeeping.warnOfHTTP(session)
    case .flushedAll(let session): keyspaceFlushed(by: session)
    }
  }

  package func replyAfterTimeout(to session: Session, _ state: BlockedState) {
    guard case .wait(let offset, let local, _, _) = state else { return }
    waits.forget(session)
    copies(upTo: offset, onDisk: local != nil).write(to: session.reply)
  }

  package func begin(_ read: SnapshotRead, for session: Session) {
    reads.begin(read, for: session, epoch: readEpoch, replyBytesMax: replyBytesMax(of: session))
  }

  package func debug(_ call: Call) throws(CommandError) -> Bool { try DebugCommands.run(call) }

  // MARK: limits on the memory that clients use

  /// The limit for unsent output of this client. It is nil for replicas, whose lag in the log is limited by
  /// `downstream`, and for connections that many clients share.
  package func outputLimit(of session: Session) -> OutputBufferLimits.Limit? {
    if session.gates.contains(.replica) || session.origin != nil { return nil }
    let limits = configuration.clientOutputBufferLimits
    return session.subscriptions.isEmpty ? limits.normal : limits.pubsub
  }

  /// The log line for a client whose output exceeds its limit.
  package static func overLimitText(_ session: Session, _ bytes: Int) -> String {
    "Client id=\(session.id) addr=\(session.address) laddr=\(session.localAddress) omem=\(bytes) "
      + "scheduled to be closed ASAP for overcoming of output buffer limits."
  }

  package func replyBytesMax(of session: Session) -> Int {
    let hardBytes: Int = outputLimit(of: session).map { Int(clamping: $0.hardBytes) } ?? 0
    // `Int.max` stands for a reply that the system has no memory for.
    return min(hardBytes > 0 ? hardBytes : .max, engine.replyBytesMax(of: session) ?? .max, .max - 1)
  }

  package func cutsOff(_ session: Session, replyOf bytes: Int) -> Bool {
    guard bytes > replyBytesMax(of: session) else { return false }
    if session.gates.contains(.closing) { return true }
    guard bytes != .max else {
      log(
        .warning,
        "Client id=\(session.id) addr=\(session.address) is disconnected: the system has no memory for its reply.")
      engine.kill(session)
      return true
    }
    let exceedsOwnLimit: Bool = outputLimit(of: session).map { $0.hardBytes > 0 && bytes > $0.hardBytes } ?? false
    if !exceedsOwnLimit, engine.evicts(session, forReplyOf: bytes) { return true }
    log(.warning, Self.overLimitText(session, bytes))
    engine.statistics.outputLimitDisconnections += 1
    engine.kill(session)
    return true
  }

  package func unsentLog(of session: Session?) -> Int {
    guard let session else { return Int(clamping: downstream.lagBytesMax) }
    return downstream.replica(Int(session.id)).map { Int(clamping: downstream.logEnd - $0.sent) } ?? 0
  }
}

/// Function libraries are data: RDB files and full syncs contain them, and FUNCTION DUMP returns them.
extension NodeCore: LibraryCoder {
  package var functions: [[UInt8]] { engine.scripting.librarySources }

  /// Replaces the libraries by those of a loaded file or full sync.
  package func keepFunctions(_ sources: [[UInt8]]) { engine.scripting.replaceLibraries(sources) }

  package func dump(libraries: [[UInt8]]) -> [UInt8] { ValuePayload.encode(libraries: libraries) }

  package func libraries(ofDump payload: [UInt8]) throws(CommandError) -> [[UInt8]] {
    guard payload.withUnsafeBytes({ ValuePayload.verify($0, skippingChecksum: engine.settings.skipsChecksums) }) else {
      throw CommandError("ERR DUMP payload version or checksum are wrong")
    }
    var reader = RDBReader(options: .init(verifiesChecksum: false))
    reader.append("REDIS0010".utf8)
    reader.append(payload.dropLast(10))
    reader.append([0xff] + [UInt8](repeating: 0, count: 8))
    var sources: [[UInt8]] = []
    do throws(RDBError) {
      while let event = try reader.next() {
        guard case .function(let source) = event else { continue }
        sources.append(source)
      }
    } catch {
      throw CommandError("ERR given type is not a function")
    }
    guard reader.isEnded, !sources.isEmpty || payload.count == 10 else {
      throw CommandError("ERR given type is not a function")
    }
    return sources
  }
}

extension Call {
  /// The engine's delegate. Only the node's own commands use it, and they run in no other engine.
  var node: NodeCore { unsafeDowncast(engine.delegate.unsafelyUnwrapped, to: NodeCore.self) }
}
