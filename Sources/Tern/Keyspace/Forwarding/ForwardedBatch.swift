internal import TernDrivers
package import TernEngine
internal import TernNode

/// Commands that are sent to the leader: their encoding, and the meaning of its replies.
package struct ForwardedBatch: Sendable {
  let commands: [KeyspaceRequest]
  /// At least one command writes, so the batch must not be sent again if it was not answered.
  package let writes: Bool
  package var isTransaction = false
  package var wantsToken = false
  var isDisk = false
  /// It goes through the relay, which tells its position at less cost than INFO.
  var isRelayed: Bool = false
  /// The leader runs it at most once, even if it is sent several times.
  var isRepeatable = false
  /// How long the leader remembers a call with an id.
  private(set) var onceLifetime: Duration?
  /// Once it is sent, a cancelled task still waits for the reply, which may hold the only copy of an element.
  var outlivesCancellation: Bool = false
  /// A slot of a cluster is being moved to the server, which takes commands for it only after `ASKING`.
  var isAsking = false
  /// Otherwise the caller gets the error `TRYAGAIN` while a slot of a cluster moves.
  var waitsForMove: Bool = true
  /// The leader is asked to report whether failed scripts have changed anything.
  let runsScripts: Bool
  package let invalid: TernError?

  package struct Outcome: Sendable {
    package var replies: [Result<Reply, TernError>]
    package var token: ConsistencyToken?

    package init(replies: [Result<Reply, TernError>], token: ConsistencyToken?) {
      self.replies = replies
      self.token = token
    }
  }

  package init(_ commands: [KeyspaceRequest], _ table: CommandTable) {
    self.commands = commands
    var writes = false
    var waits = false
    var invalid: TernError?
    for command in commands {
      do throws(CommandError) {
        let traits = try command.traits(in: table)
        writes = writes || traits.writes
        waits = waits || traits.waits
      } catch {
        invalid = invalid ?? TernError(error)
      }
    }
    self.writes = writes
    self.invalid = invalid
    runsScripts = commands.contains(where: \.runsWritingScript)
    // A blocking command would delay all others on the shared connection. Within EXEC, commands do not block.
    isTransaction = waits
  }

  /// A command of the program.
  package init(_ command: some CustomCommand, once: OnceRecord?, _ table: CommandTable) throws {
    try self.init(words: try command.words(), once: once, table)
  }

  /// - Parameter words: the call of a command of the program, the name first
  init(words: [Bytes], once: OnceRecord?, _ table: CommandTable) throws {
    self.init([KeyspaceRequest(words: once?.words(words) ?? words)], table)
    isRepeatable = once != nil
    onceLifetime = once?.lifetime
    if let invalid { throw invalid }
  }

  /// Whether a second run could have another result because of the first. That includes a cursor of a search, which
  /// would skip rows.
  var hasEffects: Bool { writes || commands.contains { $0.name == "FT.CURSOR" } }

  // MARK: over a connection

  /// The encoded commands, and the number of their replies.
  func encoded(diskMilliseconds: Int64) -> (bytes: [UInt8], replies: Int) {
    var bytes: [UInt8] = []
    var count = 0
    func add(_ words: String...) {
      bytes.append(contentsOf: RESPCommand.encode(words.map { Array($0.utf8) }))
      count += 1
    }
    if runsScripts { add("CLIENT", "CAPA", "tern-script-writes") }
    // It counts for the next command only, or for a whole transaction.
    if isAsking { add("ASKING") }
    if isTransaction { add("MULTI") }
    for command in commands {
      command.encode(into: &bytes)
      count += 1
    }
    if isTransaction { add("EXEC") }
    if isDisk { add("WAITAOF", "1", "0", "\(diskMilliseconds)") }
    if wantsToken { isRelayed ? add("REPLCONF", "TERN-POSITION") : add("INFO", "replication") }
    return (bytes, count)
  }

  /// - Throws: errors that another attempt would not change.
  func verdict(on values: [RESPValue]) throws(TernError) -> LeaderAttempt<Outcome> {
    var values = values[...]
    // Redis does not know it.
    let tellsWrites = runsScripts && values.popFirst().map { $0.errorLine == nil } ?? false
    if isAsking { _ = values.popFirst() }
    let info: RESPValue? = wantsToken ? values.popLast() : nil
    let token = info.flatMap(Self.token)
    let disk = isDisk ? values.popLast() : nil
    for value in values {
      guard let line = value.errorLine, line.hasPrefix("UNCERTAIN") else { continue }
      if isRepeatable { return .unclear(line) }
      if hasEffects { throw TernError(.outcomeUnknown, line) }
      return .again(line)
    }
    var replies: [RESPValue]
    if isTransaction {
      guard let last = values.popLast() else { throw TernError(.other, "EXEC gave no reply").after(write: writes) }
      // The error of the first bad command says more than EXECABORT.
      if let line = last.errorLine {
        let first = values.lazy.compactMap(\.errorLine).first ?? line
        let hasRun: Bool = values.contains { $0.errorLine == nil } || runsScripts && !NotLeading.isSaid(by: first)
        if hasEffects, values.first?.errorLine != nil, hasRun {
          throw TernError(
            .outcomeUnknown, "the leader refused MULTI, and may have run the commands one by one: \(first)")
        }
        if NotLeading.isSaid(by: first) || NotLeading.isSaid(by: line) { return .again(first) }
        throw TernError(CommandError(first))
      }
      guard case .array(let elements) = last, elements.count == commands.count else {
        throw TernError(.other, "EXEC answered with \(last.elements?.count ?? 0) replies to \(commands.count) commands")
          .after(write: writes)
      }
      replies = elements
    } else {
      replies = Array(values)
      if let line = replies.first?.errorLine, saysNotLeading(line, tellsWrites) { return .again(line) }
    }
    if writes, let disk, disk.elements?.first?.integerValue ?? 0 < 1 {
      throw TernError(
        .outcomeUnknown,
        """
        UNCERTAIN the leader's disk did not take the write in time (\(disk.errorLine ?? "no answer")); it may or \
        may not survive
        """
      )
    }
    if wantsToken, token == nil {
      if !isTransaction, let line: String = replies.first?.errorLine, let command: KeyspaceRequest = commands.first {
        throw command.error(line: line, tellsWrites: tellsWrites)
      }
      let cause: TernError? = info?.errorLine.map(TernError.init(line:))
      throw TernError(
        writes ? .outcomeUnknown : .other, "the leader did not report its position" + (cause.map { ": \($0)" } ?? ""),
        serverCode: cause?.serverCode)
    }
    return .done(Outcome(replies: zip(commands, replies).map { Self.result($1, of: $0, tellsWrites) }, token: token))
  }

  /// A script can write, and then answer with the same code. Where the leader does not tell, only Redis's own words are
  /// believed.
  private func saysNotLeading(_ line: String, _ tellsWrites: Bool) -> Bool {
    guard NotLeading.isSaid(by: line), !line.hasSuffix(CommandError.writtenMark) else { return false }
    return !runsScripts || tellsWrites || NotLeading.redisLines.contains(where: line.hasPrefix)
  }

  static func result(_ value: RESPValue, of command: KeyspaceRequest, _ tellsWrites: Bool) -> Result<Reply, TernError> {
    if let line = value.errorLine { return .failure(command.error(line: line, tellsWrites: tellsWrites)) }
    return .success(Reply(value))
  }

  /// From the relay's answer, or the text of `INFO replication`.
  static func token(_ value: RESPValue) -> ConsistencyToken? {
    if case .array(let parts) = value, let replid: String = parts.first?.text,
      let offset: Int64 = parts.last?.integerValue
    {
      return ConsistencyToken(HistoryPosition(replid: replid, offset: offset))
    }
    guard let text = value.text, value.errorLine == nil else { return nil }
    return ConsistencyToken(info: text)
  }
}

/// Errors of a node that does not lead, or not yet. Nothing was applied.
package enum NotLeading {
  /// The code of a query whose index is still being built. It also comes from within a custom command, which is undone.
  package static let indexing: String = "INDEXING"
  private static let words = ["READONLY", "LOADING", "MASTERDOWN", "NOLEADER", "NOQUORUM", "PAUSED", indexing]

  /// How Redis and Valkey begin them.
  fileprivate static let redisLines: [String] = [
    "READONLY You can't write", "READONLY Can not run", "LOADING Redis is", "LOADING Valkey is", "MASTERDOWN Link with",
  ]

  package static func isSaid(by line: String) -> Bool {
    words.contains {
      line.hasPrefix($0)
        && (line.utf8.count == $0.utf8.count || line.utf8.dropFirst($0.utf8.count).first == UInt8(ascii: " "))
    }
  }
}

extension RESPValue {
  fileprivate var errorLine: String? {
    if case .error(let line) = self { String(decoding: line, as: UTF8.self) } else { nil }
  }
}

extension KeyspaceRequest {
  /// The command's name, never its keys or values.
  var name: String { ends.first.map { String(decoding: bytes[..<$0], as: UTF8.self).uppercased() } ?? "" }

  fileprivate var runsWritingScript: Bool {
    guard let end = ends.first, (4...7).contains(end) else { return false }
    return ["EVAL", "EVALSHA", "FCALL"].contains(String(decoding: bytes[..<end], as: UTF8.self).uppercased())
  }

  /// An error reply of another process.
  ///
  /// - Parameter tellsWrites: The process marks errors of scripts that wrote before they failed. Otherwise each of them
  ///   may have written.
  package func error(line: String, tellsWrites: Bool = false) -> TernError {
    guard runsWritingScript else { return TernError(line: line) }
    let hasWritten = line.hasSuffix(CommandError.writtenMark)
    let error = TernError(line: hasWritten ? String(line.dropLast(CommandError.writtenMark.count)) : line)
    let hasNotBegun: Bool =
      error.serverCode == "NOSCRIPT" || error.serverCode == "NOPERM" && line.contains("no permissions to run")
    return error.after(write: hasWritten || !tellsWrites && !hasNotBegun)
  }

  /// The command's name and its arguments.
  package var words: [[UInt8]] {
    var words: [[UInt8]] = []
    words.reserveCapacity(ends.count)
    var start = 0
    for end in ends {
      words.append(Array(bytes[start..<end]))
      start = end
    }
    return words
  }

  /// Whether the command writes.
  ///
  /// - Throws: an error if the command is malformed. Sends nothing.
  package func writes(in table: CommandTable) throws(TernError) -> Bool {
    let found = withViews { views -> Result<Bool, CommandError> in
      do throws(CommandError) { return .success(try table.hostCommand(views).pointee.flags.isHostWrite) } catch {
        return .failure(error)
      }
    }
    do throws(CommandError) { return try found.get() } catch { throw TernError(error) }
  }

  /// - Throws: an error if the command is invalid, without contacting another node.
  fileprivate func traits(in table: CommandTable) throws(CommandError) -> (writes: Bool, waits: Bool) {
    try withViews { views -> Result<(writes: Bool, waits: Bool), CommandError> in
      do throws(CommandError) {
        let flags = try table.hostCommand(views).pointee.flags
        return .success((flags.isHostWrite, flags.contains(.blocking)))
      } catch {
        return .failure(error)
      }
    }.get()
  }
}
