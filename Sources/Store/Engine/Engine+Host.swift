/// Runs commands for the embedding program by name.
extension Engine {
  /// Commands that the embedding program cannot use. They change the state of a connection, or keep a client waiting.
  package static let notForHosts: Set<String> = [
    "asking", "auth", "client", "command", "discard", "echo", "exec", "hello", "monitor", "migrate", "multi", "ping",
    "psubscribe",
    "psync", "punsubscribe", "quit", "readonly", "readwrite", "replconf", "reset", "restore-asking", "select",
    "ssubscribe", "subscribe",
    "sunsubscribe", "sync", "unsubscribe", "unwatch", "wait", "waitaof", "watch",
  ]

  /// The record of a command that the embedding program may run. Throws if the call is invalid.
  package func hostCommand(
    _ arguments: UnsafeBufferPointer<ArgumentView>
  ) throws(CommandError) -> UnsafeMutablePointer<CommandRecord> {
    try table.hostCommand(arguments)
  }

  /// Runs a command within a host transaction, and passes its RESP3 reply to `body`. A write counts as a change before
  /// it runs.
  package func runForHost<R>(
    _ arguments: UnsafeBufferPointer<ArgumentView>, database: Int, mayWrite: Bool,
    _ body: (UnsafeRawBufferPointer) throws -> R
  ) throws -> R {
    let record = try hostCommand(arguments)
    guard let first = arguments.baseAddress else { throw CommandError.syntax }
    if !record.pointee.flags.isDisjoint(with: [.write, .mayReplicate]) {
      guard mayWrite || !record.pointee.flags.isHostWrite else {
        throw CommandError("READONLY '\(record.pointee.fullName)' writes; this is a read")
      }
      if let error: CommandError = memory.writeLimit.refusal(of: arguments.reduce(0) { $0 &+ $1.count }) { throw error }
      try GrowthGuard(self).checkProgress()
      if record.pointee.flags.contains([.ofScripting, .write]) { willChangeLibraries() } else { willChange() }
    }
    let session = self.hostSession
    // A command of the program runs others before it replies, and these need another session.
    hostTransaction.session = nil
    defer { hostTransaction.session = session }
    session.databaseIndex = database
    session.reply.removeAll()
    let hash = arguments.count > 1 ? self.hash(arguments[1].bytes, arguments[1].count) : 0
    perform(
      Call(
        engine: self, session: session, command: record, arguments: first, count: arguments.count, firstHash: hash,
        reply: session.reply)
    )
    return try body(session.reply.bytes)
  }

  var hostSession: Session {
    if let session = hostTransaction.session { return session }
    let session = Session(id: 0, address: "in-process", localAddress: "", now: now)
    session.reply.isRESP3 = true
    // The program may read a follower's data; `TernKeyspace` checks the leadership itself.
    session.isAsynchronous = true
    hostTransaction.session = session
    return session
  }
}

extension CommandTable {
  /// The record of a command that the embedding program may run. Throws if the call is invalid. Depends only on
  /// constant data.
  package func hostCommand(
    _ arguments: UnsafeBufferPointer<ArgumentView>
  ) throws(CommandError) -> UnsafeMutablePointer<CommandRecord> {
    guard let name = arguments.first, let found = find(declared: name.buffer) else {
      throw CommandError("ERR unknown command '\(arguments.first.map { printable($0.buffer.prefix(128)) } ?? "")'")
    }
    var record = found
    if found.pointee.hasSubcommands, arguments.count > 1 {
      guard let sub = find(subcommand: arguments[1].bytes, arguments[1].count, of: found.pointee.id) else {
        throw .unknownSubcommand(found.pointee.spec.name, arguments[1])
      }
      record = sub
    }
    let arity = record.pointee.arity
    guard arity > 0 ? arguments.count == arity : arguments.count >= 0 - arity else {
      throw .wrongArity(record.pointee.fullName)
    }
    let flags = record.pointee.flags
    if Engine.notForHosts.contains(found.pointee.fullName)
      || !flags.isDisjoint(with: [.admin, .protected, .onlySentinel])
    {
      throw CommandError("ERR '\(record.pointee.fullName)' is not for the program that hosts the node")
    }
    return record
  }
}

extension CommandFlags {
  /// Whether the program needs permission to write. PFCOUNT reads, but may store its result in the value.
  package var isHostWrite: Bool { contains(.write) || (contains(.mayReplicate) && !contains(.readonly)) }
}
