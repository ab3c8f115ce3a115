/// The queue of MULTI.
package struct Transaction {
  struct Queued {
    let command: UnsafeMutablePointer<CommandRecord>
    /// With this entry, and the header of `storage`.
    let byteCount: Int
    /// The views of the arguments, and after them the bytes that they point to. The header is the number of views.
    private let storage: ManagedBuffer<Int, ArgumentView>

    init(_ command: UnsafeMutablePointer<CommandRecord>, _ arguments: UnsafeBufferPointer<ArgumentView>) {
      let size: Int = arguments.count + arguments.reduce(0) { $0 + $1.count } / MemoryLayout<ArgumentView>.stride + 1
      (self.command, byteCount) = (command, MemoryLayout<Queued>.stride + 32 + size * MemoryLayout<ArgumentView>.stride)
      storage = ManagedBuffer.create(minimumCapacity: size) { _ in arguments.count }
      storage.withUnsafeMutablePointerToElements { first in
        var next: UnsafeMutableRawPointer = UnsafeMutableRawPointer(first + arguments.count)
        for (i, argument) in arguments.enumerated() {
          next.copyMemory(from: argument.bytes, byteCount: argument.count)
          (first + i).initialize(to: ArgumentView(next, argument.count))
          next += argument.count
        }
      }
    }

    @inline(__always)
    func withCall(of engine: Engine, _ session: Session, reply: ReplyBuffer? = nil, _ body: (Call) -> Void) {
      storage.withUnsafeMutablePointers { header, views in
        let count: Int = header.pointee
        let hash: UInt64 = count > 1 ? engine.hash(views[1].bytes, views[1].count) : 0
        let reply: ReplyBuffer = reply ?? session.reply
        body(
          Call(
            engine: engine, session: session, command: command, arguments: views, count: count, firstHash: hash,
            reply: reply))
      }
    }
  }
  var queued: [Queued] = []
  /// The flags that any of the queued commands has, and those that all of them have.
  var flags: CommandFlags = []
  var commonFlags = CommandFlags.all
  /// The value is true if the key had already expired at WATCH but was not removed yet. Then its removal is not a
  /// change. This is a dictionary, as a client may watch very many keys.
  var watched: [Watches.Key: Bool] = [:]
  /// The size of the queue in bytes.
  package internal(set) var queuedBytes = 0
  /// The part that the account of memory already includes.
  var accountedBytes = 0
  /// Smaller growth waits for the next periodic count, as updating the account takes as long as a small command.
  static let accountedStep = 4 << 10
  /// The size of the watched keys.
  var watchedBytes = 0
  package var count: Int { queued.count }
  package var watchCount: Int { watched.count }

  /// Returns whether the account of memory must be updated.
  mutating func append(_ item: Queued, flags itsFlags: CommandFlags) -> Bool {
    if queued.isEmpty { queued.reserveCapacity(16) }
    queued.append(item)
    flags.formUnion(itsFlags)
    commonFlags.formIntersection(itsFlags)
    queuedBytes += item.byteCount
    guard queuedBytes - accountedBytes >= Transaction.accountedStep else { return false }
    accountedBytes = queuedBytes
    return true
  }

  /// Returns whether the account of memory must be updated.
  mutating func emptyQueue() -> Bool {
    let wasAccounted = accountedBytes > 0
    queued = []
    queuedBytes = 0
    accountedBytes = 0
    flags = []
    commonFlags = .all
    return wasAccounted
  }
}

extension CommandFlags {
  static let all = Self(rawValue: .max)
}

extension Engine {
  func queue(_ call: Call) {
    let session = call.session
    if session.gates.contains(.execAborted) { return call.reply.queued() }
    let item = Transaction.Queued(call.command, UnsafeBufferPointer(start: call.arguments, count: call.count))
    if session.transaction.append(item, flags: scripting.flags(of: call)) {
      recount(session)
      if session.gates.isDisjoint(with: [.primaryLink, .loader, .forwarded]),
        let error: CommandError = memory.writeLimit.refusal(of: session.transaction.queuedBytes)
      {
        return reject(session, call.command, error)
      }
    }
    call.reply.queued()
  }

  /// The flags that decide about the gates. For EXEC, these are the flags of the queued commands.
  func flags(of call: Call) -> (any: CommandFlags, all: CommandFlags) {
    let flags = scripting.flags(of: call)
    guard call.session.gates.contains(.inMulti), call.command.pointee.fullName == "exec" else { return (flags, flags) }
    return (flags.union(call.session.transaction.flags), flags.intersection(call.session.transaction.commonFlags))
  }

  /// While memory is short, a transaction can still read and delete, as in Redis 7.4. But its queue must not grow
  /// without limit.
  func growsLongQueue(_ call: Call) -> Bool {
    guard call.session.transaction.queuedBytes >= 16 << 20 else { return false }
    let name = call.command.pointee.fullName
    return call.session.gates.contains(.inMulti) && !["exec", "discard", "quit", "reset"].contains(name)
  }

  /// Ends MULTI without execution, and removes the watches.
  package func abandonTransaction(_ session: Session) {
    session.gates.subtract([.inMulti, .execAborted])
    let wasAccounted = session.transaction.emptyQueue()
    watches.removeAll(of: session)
    if wasAccounted { recount(session) }
  }

  func exec(_ call: Call) throws(CommandError) {
    let session = call.session
    guard session.gates.contains(.inMulti) else { throw CommandError("ERR EXEC without MULTI") }
    if session.gates.contains(.execAborted) {
      abandonTransaction(session)
      throw CommandError("EXECABORT Transaction discarded because of previous errors.")
    }
    if session.gates.contains(.watchBroken) || watches.hasExpired(for: session) {
      routing.keepScripts(ofOutdated: session)
      abandonTransaction(session)
      // The reply reveals a write, which may not be committed.
      try call.showData()
      return call.reply.nullArray()
    }
    let queued = session.transaction.queued
    abandonTransaction(session)
    call.reply.array(queued.count)
    hostTransaction.depth += 1
    for item in queued { item.withCall(of: self, session, reply: call.reply) { performQueued($0) } }
    hostTransaction.depth -= 1
    session.lastCommand = call.command
  }

  /// The user had permission when the command was queued.
  private func refusalInExec(_ call: Call) -> CommandError? {
    guard let user = call.session.user, let denial = call.denial, !access.implies(call, user) else { return nil }
    note(denial, call, user, .multi)
    return denial.changedError
  }

  func performQueued(_ call: Call) {
    guard call.session.gates.contains(.restricted), let error: CommandError = refusalInExec(call) else {
      return perform(call)
    }
    call.command.pointee.rejected &+= 1
    statistics.noteError(error.code)
    call.reply.error(error)
  }
}
