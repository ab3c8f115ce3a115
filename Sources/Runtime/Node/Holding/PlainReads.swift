internal import TernEngine

/// Recognizes plain reads: requests whose replies depend only on the keys that they name. They need not wait for writes
/// of other keys (rules 1 and 14). In a pipeline, this holds for the plain reads before the first other command.
///
/// It parses the requests a second time, so that the engine pays nothing for this. Whatever it does not understand
/// waits for the whole log.
final class PlainReads: NodePart {
  /// The plain reads at the beginning of an input that the leader has run, if they have seen only committed data.
  struct CommittedReads {
    var requestCount: Int = 0
    /// No other request follows them.
    var isWholeInput: Bool = false
    /// The positions of the EXECs among the requests.
    fileprivate var execPositions: [Int] = []

    /// The byte count of these reads' replies at the start of `output`. nil if one of them has to wait after all.
    func replyByteCount(in output: UnsafeRawBufferPointer) -> Int? {
      var end: Int = 0
      var execs: ArraySlice<Int> = execPositions[...]
      for position in 0..<requestCount {
        let start: Int = end
        // A push is an invalidation for another connection's cache, which a write has caused.
        guard let next: Int = ReplyScan.end(of: output, from: start), output[start] != UInt8(ascii: ">") else {
          return nil
        }
        end = next
        guard position == execs.first else { continue }
        execs.removeFirst()
        // An aborted transaction shows that a watched key has changed.
        if output[start] == UInt8(ascii: "_") || output[start..<end].starts(with: "*-1".utf8) { return nil }
      }
      return end
    }

    var hasTransactions: Bool { !execPositions.isEmpty }
  }

  /// The plain reads with which a session's deferred commands begin on a follower: `Deferral.run`, and maybe more.
  struct DeferredReads: Equatable {
    /// How many bytes at the start of `Deferral.later` belong to these reads.
    let laterByteCount: Int
  }

  private enum RequestKind {
    /// A plain read, all of whose keys have passed the caller's test.
    case acceptedRead
    /// A plain read with a key that has failed that test.
    case rejectedRead
    /// It uses no data and changes nothing, as PING.
    case neutral
    case select
    case multi
    case exec
    case other
  }

  private static let argumentsMax: Int = 1024
  private static let harmlessGates: Session.Gates = [.restricted, .noTouch, .noEvict, .forcesRecords]
  private static let otherFlags: CommandFlags = [.write, .mayReplicate, .admin, .blocking, .runsScript, .prefersLeader]

  private let arguments: UnsafeMutablePointer<ArgumentView> = .allocate(capacity: PlainReads.argumentsMax)

  deinit { arguments.deallocate() }

  // MARK: on the leader

  /// Finds the requests at the beginning of the input that have shown only data that the log had up to `offset`.
  /// Returns nil unless one of them is a read.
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

  /// Finds the plain reads with which the session's deferred commands begin, also between MULTI and EXEC.
  ///
  /// - Returns: nil if the first deferred command is no plain read, if a key fails the test, or if the pipeline has
  ///   other commands and may not be split again
  func deferredReads(of session: Session, whereEachKey test: (ArgumentView) -> Bool) -> DeferredReads? {
    guard let deferral: Deferral = session.deferral, !session.isAsynchronous,
      session.gates.subtracting([.blocked, .inMulti]).isSubset(of: Self.harmlessGates)
    else { return nil }
    var isQueuePlain: Bool = true
    engine.routing.forEachQueued(of: session) { call in
      let kind: RequestKind = self.kind(of: call.arguments, count: call.count, test: test)
      if kind != .acceptedRead, kind != .neutral { isQueuePlain = false }
    }
    guard isQueuePlain else { return nil }
    // An EXEC also depends on the watched keys.
    let isUnwatched: Bool = session.transaction.watchCount == 0 && !deferral.ties.watchesKeys
    guard plainByteCount(of: deferral.run, allowsTransactions: isUnwatched, test: test) == deferral.run.count,
      let count: Int = plainByteCount(of: deferral.later, allowsTransactions: isUnwatched, test: test)
    else { return nil }
    return count == deferral.later.count || !deferral.wasSplit ? DeferredReads(laterByteCount: count) : nil
  }

  /// The size of the plain reads with which the requests begin. nil if one of their keys fails the test.
  private func plainByteCount(of requests: [UInt8], allowsTransactions: Bool, test: (ArgumentView) -> Bool) -> Int? {
    requests.withUnsafeBytes { bytes in
      var next: Int = 0
      while next < bytes.count {
        let start: Int = next
        switch takeRequest(at: &next, in: bytes, test: test) {
        case .acceptedRead, .neutral: break
        case .rejectedRead: return nil
        case .multi, .exec: guard allowsTransactions else { return start }
        // The callers' tests look for keys in the session's present database.
        case .select, .other: return start
        }
      }
      return next
    }
  }

  // MARK: single requests

  /// Parses the request at `start`, and moves `start` past it.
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
    guard let newline: Int = requests[start...].firstIndex(of: 10) else { return .other }
    let line: Slice<UnsafeRawBufferPointer> = requests[start..<newline]
    guard let words: [[UInt8]] = QuotedArguments.split(line.last == 13 ? line.dropLast() : line) else { return .other }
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

  /// SORT_RO has a second key spec for its patterns. A command of the program, and a search, can read any key.
  private static func isPlain(_ command: UnsafeMutablePointer<CommandRecord>) -> Bool {
    command.pointee.flags.contains(.readonly) && command.pointee.flags.isDisjoint(with: otherFlags)
      && !command.pointee.hasSubcommands
      && command.pointee.custom == nil && !command.pointee.spec.categories.contains(.search)
      && command.pointee.spec.keys.count == 1
      && command.pointee.spec.keys[0].flags.isDisjoint(with: [.notKey, .incomplete])
  }
}
