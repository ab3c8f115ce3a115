internal import TernEngine

/// Recognizes *plain reads*: requests, such as GET or MGET, whose replies depend only on the keys that they name. A
/// plain read need not wait for the commit of writes to other keys (rules 1 and 14). In a pipeline, this applies only
/// to the plain reads that precede the first command of another kind.
///
/// The plain reads of a pipeline may be mixed with PING and with transactions that only read. On a follower, reads that
/// arrive together wait for each other.
///
/// A command is not a plain read if it has a subcommand or a count of keys (XINFO, ZUNION), if it has more than 1023
/// keys, or if its connection tracks keys or subscribes. Also, a member records the keys of uncommitted writes only for
/// a minute after a read has met such a write (`SnapshotPublisher.recordingMilliseconds`). After a quiet minute, all
/// reads therefore wait for the next uncommitted write.
///
/// This class parses the requests a second time, so that the engine's own path does no extra work. A request that it
/// does not recognize waits for the whole log, which is always safe.
///
/// The node's lock guards the buffer for parsed arguments, which is its only state.
final class PlainReads: NodePart {
  /// Describes the plain reads at the start of an input that the leader has executed. All of them have seen only
  /// committed data.
  struct CommittedReads {
    var requestCount: Int = 0
    /// Whether the input contains no further requests after these reads.
    var isWholeInput: Bool = false
    /// The indices of the EXEC commands among the requests.
    fileprivate var execPositions: [Int] = []

    /// Returns how many bytes at the start of `output` are the replies to these reads. Returns nil if the output shows
    /// that one of the replies must wait for the commit after all.
    func replyByteCount(in output: UnsafeRawBufferPointer) -> Int? {
      var end: Int = 0
      var execs: ArraySlice<Int> = execPositions[...]
      for position in 0..<requestCount {
        let start: Int = end
        // A push message among the replies is a cache invalidation redirected from another connection. A write has
        // caused it, and that write may be uncommitted.
        guard let next: Int = ReplyScan.end(of: output, from: start), output[start] != UInt8(ascii: ">") else {
          return nil
        }
        end = next
        guard position == execs.first else { continue }
        execs.removeFirst()
        // A null reply to EXEC reveals that a watched key has changed, and that change may be uncommitted.
        let isAborted: Bool = output[start] == UInt8(ascii: "_") || output[start..<end].starts(with: "*-1".utf8)
        if isAborted { return nil }
      }
      return end
    }

    var hasTransactions: Bool { !execPositions.isEmpty }
  }

  /// Describes the plain reads at the start of a session's deferred commands on a follower. They consist of all of
  /// `Deferral.run`, and possibly the first part of `Deferral.later`.
  struct DeferredReads: Equatable {
    /// How many bytes at the start of `Deferral.later` belong to these reads.
    let laterByteCount: Int
  }

  private enum RequestKind {
    /// A plain read whose keys have all passed the caller's test.
    case acceptedRead
    /// A plain read with at least one key that has failed the caller's test.
    case rejectedRead
    /// A command that neither reads nor changes data, such as PING.
    case neutral
    case select
    case multi
    case exec
    case other
  }

  private static let argumentsMax: Int = 1024
  /// The session modes that do not affect whether a read is plain. A session in any other mode has no plain reads.
  private static let harmlessGates: Session.Gates = [.restricted, .noTouch, .noEvict, .forcesRecords]
  private static let disqualifyingFlags: CommandFlags = [
    .write, .mayReplicate, .admin, .blocking, .runsScript, .prefersLeader,
  ]

  private let arguments: UnsafeMutablePointer<ArgumentView> = .allocate(capacity: PlainReads.argumentsMax)

  deinit { arguments.deallocate() }

  // MARK: on the leader

  /// Finds the requests at the start of the input that have seen only data which were already in the log at `offset`.
  /// Returns nil if these requests include no read.
  func committedReads(in input: Engine.Input, upTo offset: Int64, changes: RecentChanges) -> CommittedReads? {
    guard input.initialGates.isSubset(of: Self.harmlessGates), !input.hasSkippedBytes else { return nil }
    let requests = UnsafeRawBufferPointer(start: input.bytes, count: input.consumed)
    var reads = CommittedReads()
    var requestCount: Int = 0
    var start: Int = 0
    var isInTransaction: Bool = false
    var hasRead: Bool = false
    while start < requests.count {
      let kind: RequestKind = takeRequest(at: &start, in: requests) { changes.isCommitted($0, upTo: offset) }
      switch kind {
      case .rejectedRead, .other: return reads.requestCount > 0 ? reads : nil
      case .acceptedRead: hasRead = true
      case .neutral, .select: break
      case .multi: isInTransaction = true
      case .exec:
        isInTransaction = false
        reads.execPositions.append(requestCount)
      }
      requestCount += 1
      if hasRead, !isInTransaction { reads.requestCount = requestCount }
    }
    guard hasRead else { return nil }
    reads.requestCount = requestCount
    reads.isWholeInput = true
    return reads
  }

  // MARK: on a follower

  /// Finds the plain reads at the start of the session's deferred commands, including reads between MULTI and EXEC.
  ///
  /// - Returns: nil if the first deferred command is not a plain read, if a key fails `test`, or if other commands
  ///   follow the reads and the pipeline has already been split once (`Deferral.wasSplit`).
  func deferredReads(of session: Session, whereEachKey test: (ArgumentView) -> Bool) -> DeferredReads? {
    guard let deferral: Deferral = session.deferral, !session.isAsynchronous else { return nil }
    guard session.gates.subtracting([.blocked, .inMulti]).isSubset(of: Self.harmlessGates) else { return nil }
    var isQueuePlain: Bool = true
    engine.routing.forEachQueued(of: session) { call in
      let kind: RequestKind = self.kind(of: call.arguments, count: call.count, test: test)
      if kind != .acceptedRead, kind != .neutral { isQueuePlain = false }
    }
    guard isQueuePlain else { return nil }
    // The reply to EXEC also depends on the watched keys, so a transaction is plain only if no key is watched.
    let isUnwatched: Bool = session.transaction.watchCount == 0 && !deferral.ties.watchesKeys
    guard plainByteCount(of: deferral.run, allowsTransactions: isUnwatched, test: test) == deferral.run.count,
      let count: Int = plainByteCount(of: deferral.later, allowsTransactions: isUnwatched, test: test)
    else { return nil }
    return count == deferral.later.count || !deferral.wasSplit ? DeferredReads(laterByteCount: count) : nil
  }

  /// Returns how many bytes at the start of `requests` are plain reads, or nil if one of their keys fails `test`.
  private func plainByteCount(of requests: [UInt8], allowsTransactions: Bool, test: (ArgumentView) -> Bool) -> Int? {
    requests.withUnsafeBytes { bytes in
      var next: Int = 0
      while next < bytes.count {
        let start: Int = next
        switch takeRequest(at: &next, in: bytes, test: test) {
        case .acceptedRead, .neutral: break
        case .rejectedRead: return nil
        case .multi, .exec: guard allowsTransactions else { return start }
        // SELECT ends the plain reads, because the callers' tests look up keys in the session's current database.
        case .select, .other: return start
        }
      }
      return next
    }
  }

  // MARK: single requests

  /// Parses and classifies the request at the byte offset `start`, and moves `start` past the request.
  private func takeRequest(
    at start: inout Int, in requests: UnsafeRawBufferPointer, test: (ArgumentView) -> Bool
  ) -> RequestKind {
    guard let base: UnsafeRawPointer = requests.baseAddress else { return .other }
    guard requests[start] == UInt8(ascii: "*") else { return takeInlineRequest(at: &start, in: requests, test: test) }
    let parsed: (next: Int, count: Int) = RequestParser.parse(
      base, start, requests.count, into: arguments, capacity: Self.argumentsMax,
      limits: .authenticated(bulkBytes: requests.count))
    guard parsed.next > 0 else { return .other }
    start = parsed.next
    return kind(of: arguments, count: parsed.count, test: test)
  }

  private func takeInlineRequest(
    at start: inout Int, in requests: UnsafeRawBufferPointer, test: (ArgumentView) -> Bool
  ) -> RequestKind {
    guard let newline: Int = requests[start...].firstIndex(of: UInt8(ascii: "\n")) else { return .other }
    let line: Slice<UnsafeRawBufferPointer> = requests[start..<newline]
    let text: Slice<UnsafeRawBufferPointer> = line.last == UInt8(ascii: "\r") ? line.dropLast() : line
    guard let words: [[UInt8]] = QuotedArguments.split(text) else { return .other }
    start = newline + 1
    var encodedStart: Int = 0
    return RESPCommand.encode(words).withUnsafeBytes { takeRequest(at: &encodedStart, in: $0, test: test) }
  }

  private func kind(
    of arguments: UnsafePointer<ArgumentView>, count: Int, test: (ArgumentView) -> Bool
  ) -> RequestKind {
    guard count > 0,
      let command: UnsafeMutablePointer<CommandRecord> = engine.table.find(arguments[0].bytes, arguments[0].count)
    else { return .other }
    guard Self.isPlain(command) else { return Self.kindWithoutKeys(of: command, argumentCount: count) }
    guard case .index(let first) = command.pointee.spec.keys[0].begin, first < count,
      case .range(let last, _, _) = command.pointee.spec.keys[0].find
    else { return .other }
    let keyPositions: Range<Int> = first..<(last < 0 ? count : min(count, first + last + 1))
    return keyPositions.allSatisfy { test(arguments[$0]) } ? .acceptedRead : .rejectedRead
  }

  private static func kindWithoutKeys(
    of command: UnsafeMutablePointer<CommandRecord>, argumentCount: Int
  ) -> RequestKind {
    guard command.pointee.flags.isDisjoint(with: [.write, .readonly]) else { return .other }
    switch command.pointee.fullName {
    case "ping", "echo", "time": return .neutral
    case "select": return .select
    case "multi" where argumentCount == 1: return .multi
    case "exec" where argumentCount == 1: return .exec
    default: return .other
    }
  }

  /// Whether the command only reads, and its reply depends only on the keys in its arguments.
  private static func isPlain(_ command: UnsafeMutablePointer<CommandRecord>) -> Bool {
    let flags: CommandFlags = command.pointee.flags
    let onlyReads: Bool = flags.contains(.readonly) && flags.isDisjoint(with: disqualifyingFlags)
    guard onlyReads, !command.pointee.hasSubcommands else { return false }
    // A command that the embedding program has defined, or a search, can read keys that it does not name.
    let mayReadAnyKey: Bool = command.pointee.custom != nil || command.pointee.spec.categories.contains(.search)
    guard !mayReadAnyKey else { return false }
    // Requiring a single key spec excludes SORT_RO, whose second spec stands for the keys that its patterns match.
    return command.pointee.spec.keys.count == 1
      && command.pointee.spec.keys[0].flags.isDisjoint(with: [.notKey, .incomplete])
  }
}
