internal import TernEngine

/// Recognizes requests whose replies depend only on the keys that they name. They need not wait for writes of other keys (rules 1 and 14).
///
/// It parses the requests a second time, so that the engine pays nothing for this. Whatever it does not understand waits for the whole log.
final class PlainReads: NodePart {
  private static let argumentsMax: Int = 1024
  private static let harmlessGates: Session.Gates = [.restricted, .noTouch, .noEvict, .forcesRecords]
  private static let otherFlags: CommandFlags = [.write, .mayReplicate, .admin, .blocking, .runsScript, .prefersLeader]

  private let arguments: UnsafeMutablePointer<ArgumentView> = .allocate(capacity: PlainReads.argumentsMax)

  deinit { arguments.deallocate() }

  /// Leader: whether the input that has just run has shown only data that the log had up to `offset`.
  func isCommitted(_ input: Engine.Input, upTo offset: Int64, _ changes: RecentChanges) -> Bool {
    guard input.consumed > 0, input.session.gates.isSubset(of: Self.harmlessGates) else { return false }
    return allKeys(in: UnsafeRawBufferPointer(start: input.bytes, count: input.consumed), withTransactions: false) {
      changes.isCommitted($0, upTo: offset)
    }
  }

  /// Follower: whether the session's deferred commands are plain reads, also between MULTI and EXEC, and all their keys pass the test.
  func allDeferredKeys(of session: Session, _ test: (ArgumentView) -> Bool) -> Bool {
    guard let deferral: Deferral = session.deferral, !session.isAsynchronous,
      session.gates.subtracting([.blocked, .inMulti]).isSubset(of: Self.harmlessGates)
    else { return false }
    var passes: Bool = true
    engine.routing.forEachQueued(of: session) { call in passes = passes && allKeys(among: call.arguments, count: call.count, test) }
    // An EXEC also depends on the watched keys.
    let isUnwatched: Bool = session.transaction.watchCount == 0 && !deferral.ties.watchesKeys
    return passes && deferral.run.withUnsafeBytes { allKeys(in: $0, withTransactions: isUnwatched, test) }
      && deferral.later.withUnsafeBytes { allKeys(in: $0, withTransactions: isUnwatched, test) }
  }

  private func allKeys(in requests: UnsafeRawBufferPointer, withTransactions: Bool, _ test: (ArgumentView) -> Bool) -> Bool {
    guard let base: UnsafeRawPointer = requests.baseAddress else { return true }
    let limits: RequestParser.Limits = .authenticated(bulkBytes: requests.count)
    var start: Int = 0
    while start < requests.count {
      if requests[start] == UInt8(ascii: "*") {
        let parsed: (next: Int, count: Int) = RequestParser.parse(
          base, start, requests.count, into: arguments, capacity: Self.argumentsMax, limits: limits)
        guard parsed.next > 0 else { return false }
        let isBracket: Bool = withTransactions && parsed.count == 1 && isMultiOrExec(arguments[0])
        guard isBracket || allKeys(among: arguments, count: parsed.count, test) else { return false }
        start = parsed.next
      } else {
        guard let newline: Int = requests[start...].firstIndex(of: 10), allKeys(inLine: requests[start..<newline], test) else {
          return false
        }
        start = newline + 1
      }
    }
    return true
  }

  private func allKeys(inLine line: Slice<UnsafeRawBufferPointer>, _ test: (ArgumentView) -> Bool) -> Bool {
    guard let words: [[UInt8]] = QuotedArguments.split(line.last == 13 ? line.dropLast() : line) else { return false }
    return RESPCommand.encode(words).withUnsafeBytes { allKeys(in: $0, withTransactions: false, test) }
  }

  private func isMultiOrExec(_ name: ArgumentView) -> Bool {
    ["multi", "exec"].contains(engine.table.find(name.bytes, name.count)?.pointee.fullName ?? "")
  }

  private func allKeys(among arguments: UnsafePointer<ArgumentView>, count: Int, _ test: (ArgumentView) -> Bool) -> Bool {
    guard count > 1, let command: UnsafeMutablePointer<CommandRecord> = engine.table.find(arguments[0].bytes, arguments[0].count),
      Self.isPlain(command), case .index(let first) = command.pointee.spec.keys[0].begin, first < count,
      case .range(let last, _, _) = command.pointee.spec.keys[0].find
    else { return false }
    return (first..<(last < 0 ? count : min(count, first + last + 1))).allSatisfy { test(arguments[$0]) }
  }

  /// SORT_RO has a second key spec for its patterns. A command of the program, and a search, can read any key.
  private static func isPlain(_ command: UnsafeMutablePointer<CommandRecord>) -> Bool {
    command.pointee.flags.contains(.readonly) && command.pointee.flags.isDisjoint(with: otherFlags) && !command.pointee.hasSubcommands
      && command.pointee.custom == nil && !command.pointee.spec.categories.contains(.search) && command.pointee.spec.keys.count == 1
      && command.pointee.spec.keys[0].flags.isDisjoint(with: [.notKey, .incomplete])
  }
}
