/// Execution of the embedding program's custom commands.
extension Engine {
  /// The user whose client has called the custom command that is running.
  package var caller: [UInt8]? { hostTransaction.caller }

  /// Makes a command of the program available to clients. Users' rules decide who may call it.
  package func register(_ command: CustomCommandSpec) throws(CommandError) -> UnsafeMutablePointer<CommandRecord> {
    let record = try table.add(command)
    access.adopt(record)
    // Users who could do everything before may lack permission for this command.
    for session in sessions.values { updateAccess(of: session) }
    return record
  }

  /// Runs `body` as one transaction, within a client's command, an EXEC or a closure of the program. If it throws,
  /// everything is undone.
  ///
  /// - Parameter session: the client's session; nil if the program has called the command itself
  package func runCustom<Value>(_ name: String, for session: Session?, _ body: () throws -> Value) throws -> Value {
    let before = caller
    hostTransaction.caller = session?.user?.name
    defer { hostTransaction.caller = before }
    guard !hostTransaction.isUndoable else { return try runNested(name, body) }
    beginHostTransaction(isUndoable: true)
    let value: Value
    do {
      value = try body()
      if let failure = hostTransactionFailure { throw failure }
    } catch {
      rollBackHostTransaction()
      throw error
    }
    commitHostTransaction()
    return value
  }

  /// Runs `body` within a transaction that can be undone. There is only one savepoint. If there were writes before
  /// `body`, they must be undone, too.
  package func runNested<Value>(_ name: String, _ body: () throws -> Value) throws -> Value {
    let before = hostChanges
    do { return try body() } catch {
      guard hostChanges != before else { throw error }
      if before == HostChanges() {
        undoHostChanges()
      } else {
        hostTransaction.failure = CommandError(
          "ERR the transaction is undone: \(name) failed in it after it had written")
      }
      throw error
    }
  }

  /// Shows a call that the program has made itself in INFO, SLOWLOG and MONITOR, like a client's.
  ///
  /// - Parameter words: returns the call as a client would send it; only used if it is shown
  package func accountForCustom(
    _ record: UnsafeMutablePointer<CommandRecord>, database: Int, nanoseconds: Int64, failure: CommandError?,
    words: () -> [[UInt8]]
  ) {
    if let failure {
      record.pointee.failed &+= 1
      statistics.noteError(failure.code)
    }
    let isSlow = settings.slowlogMicroseconds >= 0 && nanoseconds >= settings.slowlogMicroseconds &* 1000
    guard isSlow || gates.contains(.monitors) else {
      record.pointee.calls &+= 1
      hot.pointee.commands &+= 1
      return record.pointee.noteTime(nanoseconds, inHistogram: hot.pointee.tracksLatency)
    }
    let session = hostSession
    session.databaseIndex = database
    withCall(words(), session, record) { call in
      if gates.contains(.monitors) { call.feedMonitors() }
      account(for: call, nanoseconds: nanoseconds)
    }
  }

  private func withCall(
    _ words: [[UInt8]], _ session: Session, _ record: UnsafeMutablePointer<CommandRecord>, _ body: (Call) -> Void
  ) {
    Array(words.joined()).withUnsafeBytes { bytes in
      var next = bytes.baseAddress ?? emptyBytes
      let views = words.map { word in
        defer { next += word.count }
        return ArgumentView(next, word.count)
      }
      views.withUnsafeBufferPointer { views in
        guard let first = views.baseAddress else { return }
        body(
          Call(
            engine: self, session: session, command: record, arguments: first, count: views.count, firstHash: 0,
            reply: session.reply))
      }
    }
  }

  /// The keys of the program's command that starts at argument `start`.
  package func keysOfCustom(_ call: Call, from start: Int) -> [[UInt8]] {
    guard start < call.count, let record = table.find(call[start].bytes, call[start].count),
      let custom = record.pointee.custom
    else {
      return []
    }
    return custom.keys(
      Call(
        engine: self, session: call.session, command: record, arguments: call.arguments + start,
        count: call.count - start, firstHash: 0,
        reply: call.reply))
  }

  /// Returns an error if the user of `call` may not make the inner call that starts at argument `start`. `body` gets
  /// the inner call.
  package func withInnerCall<Value>(
    of call: Call, from start: Int, _ body: (Call, CustomCommandSpec) throws(CommandError) -> Value
  ) throws(CommandError) -> Value {
    guard start < call.count, let record = table.find(call[start].bytes, call[start].count),
      let custom = record.pointee.custom
    else {
      let name = start < call.count ? printable(call[start].buffer.prefix(128)) : ""
      throw CommandError("ERR '\(name)' is not a command that the program of this server has defined")
    }
    let count = call.count - start
    guard record.pointee.arity > 0 ? count == record.pointee.arity : count >= -record.pointee.arity else {
      throw .wrongArity(record.pointee.fullName)
    }
    let inner = Call(
      engine: self, session: call.session, command: record, arguments: call.arguments + start, count: count,
      firstHash: 0, reply: call.reply
    )
    if let refusal = accessRefusal(inner) { throw refusal }
    return try body(inner, custom)
  }
}

extension CustomCommandSpec {
  /// The reply of a command, for commands that run another one.
  package func answer(_ call: Call) throws(CommandError) -> RESPValue { try run(call) }
}
