/// A follower whose keys hold records, which clients must not damage.
package protocol RecordGuard: KeyFollower {
  /// Whether the key, as it is now, may hold data that do not look like a record; nil if it is not the key of a record.
  func toleratesForeignValue(at key: UnsafeRawBufferPointer, _ access: DerivedAccess) -> Bool?
  /// Why the entry could not be added to database 0; nil if it could.
  func objection(to entry: Entry) -> String?
}

/// Refuses the writes of Redis clients that would leave an unreadable record, or break one of the `RecordRules`.
///
/// The check sees the stored result, so it does not need to know what a command does. A command that may store
/// something at the key of a record runs in a transaction. The index decodes the new value as always, and calls
/// `refuse` if it cannot. The command is then undone. There is only one savepoint, so a script is stopped and undone as
/// a whole.
///
/// The handlers are replaced when the first collection is declared, and again when the rules are turned on. A node pays
/// only for what it uses.
package final class RecordChecks {
  /// The commands that can create a key without needing memory.
  private static let movingCommands: Set<String> = ["rename", "renamenx", "move", "smove"]
  /// SWAPDB checks this many keys and kilobytes of records, which takes a few milliseconds.
  private static let swapBudget: Int = 2000
  private static let advice: String = "An administrator can force the write after CLIENT FORCE-RECORDS ON"

  /// A checked command is running.
  @exclusivity(unchecked) package private(set) var isChecking: Bool = false
  /// The present commands are those of another instance's program, whose types may be newer.
  @exclusivity(unchecked) package var isSuspended: Bool = false
  private var tolerantKeys: Set<[UInt8]> = []
  private var refusal: CommandError?
  /// Why the running script must be stopped and undone.
  @exclusivity(unchecked) var scriptRefusal: CommandError?

  private var rules: (any RecordRules)?
  /// `tern-record-rules`
  @exclusivity(unchecked) private var enforcesRules: Bool = false

  private static func stores(_ record: UnsafeMutablePointer<CommandRecord>) -> Bool {
    record.pointee.flags.contains([.write, .denyOOM]) || movingCommands.contains(record.pointee.fullName)
  }

  package func install(in engine: Engine) {
    for id in 0..<engine.table.declaredCount {
      let record: UnsafeMutablePointer<CommandRecord> = engine.table.storage + id
      guard Self.stores(record), record.pointee.touchesKeys, record.pointee.uncheckedHandler == nil else { continue }
      record.pointee.uncheckedHandler = record.pointee.handler
      record.pointee.handler = { call throws(CommandError) in
        if RecordChecks.mayNameRecord(call) { return try call.engine.derived.checks.run(call) }
        try call.command.pointee.uncheckedHandler?(call)
      }
    }
  }

  package func adopt(_ rules: any RecordRules, in engine: Engine) {
    self.rules = rules
    enforceRules(enforcesRules, in: engine)
  }

  /// Rules also concern the commands that remove a string or give it a lifetime, and the counters of ids.
  package func enforceRules(_ isOn: Bool, in engine: Engine) {
    enforcesRules = isOn
    guard isOn, rules != nil else { return }
    for id in 0..<engine.table.declaredCount {
      let record: UnsafeMutablePointer<CommandRecord> = engine.table.storage + id
      let removes: Bool =
        record.pointee.flags.contains(.write) && [.generic, .string].contains(record.pointee.spec.group)
      guard removes || Self.stores(record), record.pointee.touchesKeys else { continue }
      record.pointee.uncheckedHandler = record.pointee.uncheckedHandler ?? record.pointee.handler
      record.pointee.handler = { call throws(CommandError) in
        if RecordChecks.mayNameRecord(call) || RecordChecks.mayNameCounter(call) {
          return try call.engine.derived.checks.runWithRules(call)
        }
        try call.command.pointee.uncheckedHandler?(call)
      }
    }
  }

  /// What `RecordGuard.toleratesForeignValue` has said before the present command.
  package func toleratesForeignValue(at key: UnsafeRawBufferPointer) -> Bool { tolerantKeys.contains(Array(key)) }

  /// Makes the present command fail.
  ///
  /// - Parameter reason: continues a sentence about the key
  package func refuse(_ key: UnsafeRawBufferPointer, _ reason: String) { refusal = refusal ?? Self.error(key, reason) }

  private static func error(_ key: UnsafeRawBufferPointer, _ reason: String) -> CommandError {
    // The reason may quote the value, and a line break would end the reply.
    let line = String(decoding: reason.utf8.prefix(500).map { max($0, UInt8(ascii: " ")) }, as: UTF8.self)
    return CommandError(
      "NOTCONVERTIBLE the write is refused, because after it the record '\(printable(key))' \(line). \(advice)")
  }

  /// A counter's key begins with `tern:ids:`, or with the hash tag of a partition.
  @inline(__always)
  private static func mayNameCounter(_ call: Call) -> Bool {
    func fits(_ index: Int) -> Bool {
      let key: UnsafeRawBufferPointer = call[index].buffer
      return key.count > 9
        && (key[0] == UInt8(ascii: "{") || key[0] == UInt8(ascii: "t") && key[8] == UInt8(ascii: ":"))
    }
    return call.command.pointee.changedKey?.index(call.count).map(fits) ?? (1..<call.count).contains(where: fits)
  }

  @inline(__always)
  private static func mayNameRecord(_ call: Call) -> Bool {
    let followed: UInt64 = call.engine.hot.pointee.followedKeys
    func isFollowed(_ index: Int) -> Bool {
      call[index].count > 1 && followed & DerivedData.bit(call[index].bytes) != 0
    }
    if let index: Int = call.command.pointee.changedKey?.index(call.count) { return isFollowed(index) }
    return (1..<call.count).contains(where: isFollowed)
  }

  private func applies(to call: Call) -> Bool {
    guard !isSuspended, call.session.gates.isDisjoint(with: [.primaryLink, .loader]) else { return false }
    let client: Session = (call.isOfScript ? call.engine.scripting.scripts?.run?.call.session : nil) ?? call.session
    guard client.id > 0, client.origin == nil, !client.gates.contains(.program) else { return false }
    guard client.gates.contains(.forcesRecords) else { return true }
    // The connection may have another user by now, or its user other rights.
    return [client.user, client.secondUser].contains { user in
      user.map { !call.engine.access.allows($0, "client|force-records") } ?? false
    }
  }

  @inline(never)
  private func run(_ call: Call) throws(CommandError) {
    guard let handler: CommandSpec.Handler = call.command.pointee.uncheckedHandler else { return }
    guard applies(to: call) else { return try handler(call) }
    defer { if !tolerantKeys.isEmpty { tolerantKeys = [] } }
    if call.command.pointee.flags.contains(.blocking), call.mayBlock {
      // BLMOVE and BRPOPLPUSH may write after their handler has returned, and always leave a list at their second key.
      if call.session.databaseIndex == 0, call.count > 2, noteKey(2, of: call), tolerantKeys.isEmpty {
        throw Self.error(call[2].buffer, "holds a list")
      }
      return try handler(call)
    }
    guard noteKeys(of: call) else { return try handler(call) }
    try runUndoably(call, handler, checksValues: true, then: nil)
  }

  @inline(never)
  private func runWithRules(_ call: Call) throws(CommandError) {
    guard let handler: CommandSpec.Handler = call.command.pointee.uncheckedHandler else { return }
    guard applies(to: call) else { return try handler(call) }
    let stores: Bool = Self.stores(call.command)
    if enforcesRules, let rules, !call.command.pointee.flags.contains(.blocking) {
      let keys: [[UInt8]] = KeyReference.find(call.command.pointee.spec, call.arguments, call.count)
        .filter { !$0.flags.contains(.readOnly) }.map { call.bytes($0.index) }
      if call.command.pointee.fullName == "migrate" {
        let copies: Bool = (6..<call.count).prefix { !call.is($0, "KEYS") }.contains { call.is($0, "COPY") }
        if !copies, call.session.databaseIndex == 0 { try rules.checkRemoval(of: keys, for: call) }
      } else if let check: RecordRules.Check = rules.prepareCheck(of: keys, for: call) {
        defer { tolerantKeys = [] }
        return try runUndoably(call, handler, checksValues: stores && noteKeys(of: call), then: check)
      }
    }
    if stores { try run(call) } else { try handler(call) }
  }

  @inline(__always)
  private func runUndoably(
    _ call: Call, _ handler: CommandSpec.Handler, checksValues: Bool, then check: RecordRules.Check?
  )
    throws(CommandError)
  {
    let engine: Engine = call.engine
    let replyBytes: Int = call.reply.count
    let ownsTransaction: Bool = engine.keepsHostChanges
    if ownsTransaction {
      engine.beginHostTransaction(isUndoable: true)
      engine.willChange(call)
    }
    isChecking = checksValues
    let outcome = Result { () throws(CommandError) in try handler(call) }
    isChecking = false
    guard let refusal: CommandError = refusal.take() ?? check?() else {
      if ownsTransaction { engine.commitHostTransaction() }
      return try outcome.get()
    }
    if ownsTransaction {
      engine.rollBackHostTransaction()
    } else if call.isOfScript {
      scriptRefusal = refusal
    } else {
      engine.hostTransaction.failure = refusal
    }
    call.reply.truncate(to: replyBytes)
    throw refusal
  }

  /// Returns whether the command may change a record. MOVE and COPY can do that from any database.
  private func noteKeys(of call: Call) -> Bool {
    if let index: Int = call.command.pointee.changedKey?.index(call.count) {
      return call.session.databaseIndex == 0 && noteKey(index, of: call)
    }
    let keys: [KeyReference] = KeyReference.find(call.command.pointee.spec, call.arguments, call.count)
    return keys.count { !$0.flags.contains(.readOnly) && noteKey($0.index, of: call) } > 0
  }

  /// Returns whether the argument is the key of a record.
  private func noteKey(_ index: Int, of call: Call) -> Bool {
    var isTolerant: Bool?
    call.engine.derived.forEachGuard(of: call[index].buffer) { follower, access in
      if isTolerant != false {
        isTolerant = follower.toleratesForeignValue(at: call[index].buffer, access) ?? isTolerant
      }
    }
    if isTolerant == true { tolerantKeys.insert(call.bytes(index)) }
    return isTolerant != nil
  }

  /// Throws unless all keys of a database may move to database 0. The indexes would only read them after the command.
  func checkSwap(bringing database: Database, by call: Call) throws(CommandError) {
    let derived: DerivedData = call.engine.derived
    guard derived.followers.contains(where: { $0 is any RecordGuard }), applies(to: call) else { return }
    var budget: Int = Self.swapBudget - database.count
    if budget >= 0, database.count > 0 {
      database.table.tree.forEach { entry in
        derived.forEachGuard(of: entry.keyBytes) { follower, _ in
          if enforcesRules, refusal == nil, rules?.constrains(entry.keyBytes, in: call.engine) == true {
            refusal = CommandError(
              "ERR SWAPDB cannot check the records of database \(database.index) against their rules. \(Self.advice)")
          }
          if entry.type == .string { budget -= entry.stringCount >> 10 }
          guard budget >= 0, !database.isOver(entry), let reason: String = follower.objection(to: entry) else { return }
          refuse(entry.keyBytes, reason)
        }
      }
    }
    if let refusal: CommandError = refusal.take() { throw refusal }
    if budget < 0 {
      throw CommandError("ERR database \(database.index) is too large to check for unreadable records. \(Self.advice)")
    }
  }
}
