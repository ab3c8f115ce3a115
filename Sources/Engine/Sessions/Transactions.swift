/// The queue of MULTI.
package struct Transaction {
  struct Queued {
    typealias Place = (offset: Int, count: Int)
    let command: UnsafeMutablePointer<CommandRecord>
    let bytes: [UInt8]
    let arguments: [Place]
  }
  var queued: [Queued] = []
  /// The flags that any of the queued commands has, and those that all of them have.
  var flags: CommandFlags = []
  var commonFlags = CommandFlags.all
  /// The value is true if the key had already expired at WATCH but was not removed yet. Then its removal is not a change. This is a
  /// dictionary, as a client may watch very many keys.
  var watched: [WatchedKeys.Key: Bool] = [:]
  /// The size of the queue in bytes.
  package internal(set) var queuedBytes = 0
  /// The part that the account of memory already includes.
  var accountedBytes = 0
  /// Smaller growth waits for the next periodic count, as updating the account takes as long as a small command.
  static let accountedStep = 4 << 10
  /// Of the watched keys.
  var watchedBytes = 0
  /// The size of a queued command's entry, and of the headers of its two arrays.
  static let queuedOverhead = MemoryLayout<Queued>.stride + 2 * 32
  package var count: Int { queued.count }
  package var watchCount: Int { watched.count }

  /// Returns whether the account of memory must be updated.
  mutating func append(_ item: Queued, flags itsFlags: CommandFlags) -> Bool {
    queued.append(item)
    flags.formUnion(itsFlags)
    commonFlags.formIntersection(itsFlags)
    queuedBytes += item.bytes.count + item.arguments.count * MemoryLayout<Queued.Place>.stride + Transaction.queuedOverhead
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

/// The sessions that watch each key.
package struct WatchedKeys {
  struct Key: Hashable {
    let database: Int
    let key: [UInt8]

    func hash(into hasher: inout Hasher) {
      hasher.combine(database)
      hasher.combine(ByteName(key))
    }
  }
  /// Unordered, since each session gets a separate flag.
  var sessions: [Key: [Session]] = [:]
}

extension CommandFlags {
  static let all = Self(rawValue: .max)
}

extension Engine {
  func queue(_ call: Call) {
    let session = call.session
    if session.gates.contains(.execAborted) { return call.reply.queued() }
    var bytes: [UInt8] = []
    // With the labels of `Queued`. Otherwise each element would be converted.
    var arguments: [Transaction.Queued.Place] = []
    bytes.reserveCapacity((0..<call.count).reduce(0) { $0 + call[$1].count })
    arguments.reserveCapacity(call.count)
    for i in 0..<call.count {
      arguments.append((bytes.count, call[i].count))
      bytes.append(contentsOf: call[i].buffer)
    }
    let item = Transaction.Queued(command: call.command, bytes: bytes, arguments: arguments)
    if session.transaction.append(item, flags: scripting.flags(of: call)) { recount(session) }
    call.reply.queued()
  }

  /// The flags that decide about the gates. For EXEC, these are the flags of the queued commands.
  func flags(of call: Call) -> (any: CommandFlags, all: CommandFlags) {
    let flags = scripting.flags(of: call)
    guard call.session.gates.contains(.inMulti), call.command.pointee.fullName == "exec" else { return (flags, flags) }
    return (flags.union(call.session.transaction.flags), flags.intersection(call.session.transaction.commonFlags))
  }

  /// Nothing is queued while memory is short, as a queue can grow without limit.
  func growsQueue(_ call: Call) -> Bool {
    let name = call.command.pointee.fullName
    return call.session.gates.contains(.inMulti) && !["exec", "discard", "quit", "reset"].contains(name)
  }

  /// Ends MULTI without execution, and removes the watches.
  package func abandonTransaction(_ session: Session) {
    session.gates.subtract([.inMulti, .execAborted])
    let wasAccounted = session.transaction.emptyQueue()
    unwatchAll(session)
    if wasAccounted { recount(session) }
  }

  func exec(_ call: Call) throws(CommandError) {
    let session = call.session
    guard session.gates.contains(.inMulti) else { throw CommandError("ERR EXEC without MULTI") }
    if session.gates.contains(.execAborted) {
      abandonTransaction(session)
      throw CommandError("EXECABORT Transaction discarded because of previous errors.")
    }
    if session.gates.contains(.watchBroken) || hasExpiredWatch(session) {
      abandonTransaction(session)
      // The reply reveals a write, which may not be committed.
      try call.showData()
      return call.reply.nullArray()
    }
    let queued = session.transaction.queued
    abandonTransaction(session)
    call.reply.array(queued.count)
    transactionDepth += 1
    for item in queued {
      item.bytes.withUnsafeBytes { bytes in
        let base = bytes.baseAddress ?? emptyBytes
        let views = item.arguments.map { ArgumentView(base + $0.offset, $0.count) }
        views.withUnsafeBufferPointer { views in
          guard let first = views.baseAddress else { return }
          let hash = views.count > 1 ? self.hash(views[1].bytes, views[1].count) : 0
          let queued = Call(
            engine: self, session: session, command: item.command, arguments: first, count: views.count, firstHash: hash, reply: call.reply)
          if session.gates.contains(.restricted), let refusal = refusalInExec(queued) { return reject(queued, refusal) }
          perform(queued)
        }
      }
    }
    transactionDepth -= 1
    session.lastCommand = call.command
  }

  /// The user had permission when the command was queued.
  private func refusalInExec(_ call: Call) -> CommandError? {
    guard let user = call.session.user, let denial = user.denial(of: call), !access.implies(call, user) else { return nil }
    note(denial, call, user, .multi)
    return denial.changedError
  }

  private func reject(_ call: Call, _ error: CommandError) {
    call.command.pointee.rejected &+= 1
    statistics.noteError(error.code)
    call.reply.error(error)
  }

  // MARK: WATCH

  func watch(_ session: Session, _ key: KeyView, in database: Int) {
    let watched = WatchedKeys.Key(database: database, key: key.copy)
    guard session.transaction.watched[watched] == nil else { return }
    session.transaction.watched[watched] = isExpired(watched) == true
    session.transaction.watchedBytes += key.count
    self.watched.sessions[watched, default: []].append(session)
    hot.pointee.watchers += 1
  }

  package func unwatchAll(_ session: Session) {
    for key in session.transaction.watched.keys {
      watched.sessions[key]?.removeAll { $0 === session }
      if watched.sessions[key]?.isEmpty == true { watched.sessions[key] = nil }
      hot.pointee.watchers -= 1
    }
    session.transaction.watched = [:]
    session.transaction.watchedBytes = 0
    session.gates.remove(.watchBroken)
    session.deferral?.watchesAtLeader = false
  }

  func breakWatches(of key: KeyView, in database: Int) {
    let changed = WatchedKeys.Key(database: database, key: key.copy)
    guard let sessions = watched.sessions[changed] else { return }
    let exists = tables[database].locate(key.hash, key.bytes, key.count) != nil
    for session in sessions { breakWatch(of: session, changed, exists: exists) }
  }

  /// For FLUSHALL, FLUSHDB, SWAPDB and full syncs: every existing watched key in these databases counts as changed. Call this before the
  /// change.
  func breakWatches(inDatabases databases: Set<Int>) {
    guard hot.pointee.watchers > 0 else { return }
    for (watched, sessions) in watched.sessions where databases.contains(watched.database) {
      let isHeld = watched.key.withUnsafeBytes { bytes in
        let key = database(watched.database).key(bytes)
        return databases.contains { tables[$0].locate(key.hash, key.bytes, key.count) != nil }
      }
      guard isHeld else { continue }
      for session in sessions { breakWatch(of: session, watched, exists: databases.count > 1) }
    }
  }

  /// For SWAPDB: compares each watched key with the one that replaces it. Expired keys count as missing. Call this before the exchange.
  func breakWatches(bySwapping a: Int, _ b: Int) {
    guard hot.pointee.watchers > 0 else { return }
    for (watched, sessions) in watched.sessions where watched.database == a || watched.database == b {
      let wasHeld = isExpired(watched) != nil
      let willExpire = isExpired(WatchedKeys.Key(database: watched.database == a ? b : a, key: watched.key))
      for session in sessions {
        if session.transaction.watched[watched] == true {
          if willExpire != true { breakWatch(of: session, watched, exists: willExpire != nil) }
        } else if !wasHeld, willExpire == true {
          session.transaction.watched[watched] = true
        } else if wasHeld || willExpire != nil {
          breakWatch(of: session, watched, exists: true)
        }
      }
    }
  }

  func breakWatch(of session: Session, _ key: WatchedKeys.Key, exists: Bool) {
    if hot.pointee.keepsNotices { return keep(.brokenWatch(session, key, exists: exists)) }
    if !exists, session.transaction.watched[key] == true {
      session.transaction.watched[key] = false
      return
    }
    session.gates.insert(.watchBroken)
  }

  /// nil if the key does not exist.
  private func isExpired(_ watched: WatchedKeys.Key) -> Bool? {
    watched.key.withUnsafeBytes { bytes in
      let database = database(watched.database)
      let key = database.key(bytes)
      guard let position = database.table.locate(key.hash, key.bytes, key.count) else { return nil }
      return position.entry.isExpired(at: now)
    }
  }

  /// A watched key that has expired since WATCH counts as changed. One that had expired before does not.
  func hasExpiredWatch(_ session: Session) -> Bool {
    session.transaction.watched.contains { key, wasExpired in !wasExpired && isExpired(key) == true }
  }
}
