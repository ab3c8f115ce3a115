/// Checks commands, by replacing the handlers of all that write keys. A node without a program or a catalog keeps its
/// handlers, and pays nothing.
///
/// A command that needs a check runs in a transaction, and is undone if the check fails. There is only one savepoint,
/// so a script is stopped and undone as a whole.
extension RecordChecks {
  /// Who has sent a command.
  enum Sender {
    /// A primary, a file, or a client after CLIENT FORCE-RECORDS.
    case trusted
    /// The program of this node, or of another instance.
    case program
    case client
  }

  /// The commands that can create a key, although they lack the flag `denyOOM`.
  private static let movingCommands: Set<String> = ["rename", "renamenx", "move", "smove"]

  private static func stores(_ record: UnsafeMutablePointer<CommandRecord>) -> Bool {
    record.pointee.flags.contains(.denyOOM) || movingCommands.contains(record.pointee.fullName)
  }

  package func install(in engine: Engine) {
    // The engine of a snapshot shares its table with the node.
    guard !isInstalled, !engine.isView else { return }
    isInstalled = true
    for id in 0..<engine.table.declaredCount {
      let record: UnsafeMutablePointer<CommandRecord> = engine.table.storage + id
      guard record.pointee.flags.contains(.write), record.pointee.touchesKeys, record.pointee.uncheckedHandler == nil
      else { continue }
      record.pointee.uncheckedHandler = record.pointee.handler
      record.pointee.handler = { call throws(CommandError) in
        if RecordChecks.mayNeedCheck(call) { return try call.engine.derived.checks.run(call) }
        try call.command.pointee.uncheckedHandler?(call)
      }
    }
  }

  @inline(__always)
  private static func mayNeedCheck(_ call: Call) -> Bool {
    let bits: UInt64 = call.engine.hot.pointee.guardedKeys | call.engine.hot.pointee.ruledKeys
    @inline(__always)
    func fits(_ index: Int) -> Bool {
      call[index].count > 1 && bits & DerivedData.bit(call[index].bytes) != 0 || OwnKey.mayBe(call[index].buffer)
    }
    if let index: Int = call.command.pointee.changedKey?.index(call.count) { return fits(index) }
    return (1..<call.count).contains(where: fits)
  }

  func sender(of call: Call) -> Sender {
    guard !isSuspended, call.session.gates.isDisjoint(with: [.primaryLink, .loader]) else { return .trusted }
    let client: Session = (call.isOfScript ? call.engine.scripting.scripts?.run?.call.session : nil) ?? call.session
    guard !servesProgram, client.id > 0, client.origin == nil, !client.gates.contains(.program) else { return .program }
    guard client.gates.contains(.forcesRecords) else { return .client }
    // The connection may have another user by now, or its user other rights.
    let hasLostRight: Bool = [client.user, client.secondUser].contains { user in
      user.map { !call.engine.access.allows($0, "client|force-records") } ?? false
    }
    return hasLostRight ? .client : .trusted
  }

  @inline(never)
  private func run(_ call: Call) throws(CommandError) {
    guard let handler: CommandSpec.Handler = call.command.pointee.uncheckedHandler else { return }
    let sender: Sender = sender(of: call)
    guard sender != .trusted else { return try runUnchecked(call, handler) }
    guard (1..<call.count).contains(where: { concerns(call[$0].buffer, from: sender) }) else {
      return try handler(call)
    }
    let indices: [Int] = Self.changedKeys(of: call)
    if call.engine.hostTransaction.runDepth > 0 {
      let database: Database = Self.mayReachDatabase0(call) ? call.engine.database(0) : call.database
      for index in indices { deferChecks(of: call[index].buffer, in: database, cascades: !call.isOfScript) }
      return try handler(call)
    }
    var write = PlainWrite()
    write.stores = Self.stores(call.command)
    write.cascades = sender == .program && !call.isOfScript
    write.hidesOtherKeys = call.readableKeys != nil
    var checks: [RecordRules.Check] = []
    for index in indices { checks += try prepareChecks(ofKeyAt: index, of: call, write) }
    defer { if !tolerantKeys.isEmpty { tolerantKeys = [] } }
    if call.command.pointee.flags.contains(.blocking), call.mayBlock {
      // BLMOVE and BRPOPLPUSH may write after their handler has returned, and always leave a list at their second key.
      let leavesList: Bool = write.stores && call.session.databaseIndex == 0 && call.count > 2
      if leavesList, isRecord(keyAt: 2, of: call), tolerantKeys.isEmpty {
        throw Self.refusal(ofUnreadable: call[2].buffer, "holds a list")
      }
      return try handler(call)
    }
    let mayStoreRecord: Bool = sender == .client && write.stores && Self.mayReachDatabase0(call)
    let checksValues: Bool = mayStoreRecord && indices.count { isRecord(keyAt: $0, of: call) } > 0
    guard checksValues || !checks.isEmpty else { return try handler(call) }
    try runUndoably(call, handler, checksValues: checksValues, then: checks)
  }

  private func concerns(_ key: UnsafeRawBufferPointer, from sender: Sender) -> Bool {
    sender == .client && guardedPrefixes.contains(where: key.begins) || isRuled(key) || isTarget(key)
      || OwnKey(key) != nil
  }

  private func runUnchecked(_ call: Call, _ handler: CommandSpec.Handler) throws(CommandError) {
    try handler(call)
    func concernsCatalog(_ index: Int) -> Bool {
      let key: UnsafeRawBufferPointer = call[index].buffer
      return OwnKey.mayBe(key) && (key.begins(with: OwnKey.catalogKey) || key.begins(with: OwnKey.versionPrefix))
    }
    if (1..<call.count).contains(where: concernsCatalog) { catalogMayHaveChanged(in: call.engine) }
  }

  /// The positions of the keys that a command may change.
  private static func changedKeys(of call: Call) -> [Int] {
    if let index: Int = call.command.pointee.changedKey?.index(call.count) { return [index] }
    let keys: [KeyReference] = KeyReference.find(call.command.pointee.spec, call.arguments, call.count)
    return keys.filter { !$0.flags.contains(.readOnly) }.map(\.index)
  }

  /// MOVE and COPY can change database 0 from any other.
  private static func mayReachDatabase0(_ call: Call) -> Bool {
    call.session.databaseIndex == 0 || call.command.pointee.changedKey?.index(call.count) == nil
  }

  /// Returns the checks to run after a command. Throws if it must not run at all.
  private func prepareChecks(ofKeyAt index: Int, of call: Call, _ write: PlainWrite) throws(CommandError)
    -> [RecordRules.Check]
  {
    let key: UnsafeRawBufferPointer = call[index].buffer
    let engine: Engine = call.engine
    let name: String = call.command.pointee.fullName
    let isMigration: Bool = name == "migrate"
    if isMigration, (6..<call.count).prefix(while: { !call.is($0, "KEYS") }).contains(where: { call.is($0, "COPY") }) {
      return []
    }
    let kind: OwnKey? = OwnKey(key)
    if kind == .receipt { throw Self.refusal(toChange: Array(key), .receipt) }
    guard Self.mayReachDatabase0(call) else { return [] }
    guard let kind else {
      guard isMigration else { return prepareChecks(of: key, for: write, in: engine) }
      // MIGRATE removes its keys when the other server has answered, and a record may refer to them by then.
      guard call.session.databaseIndex == 0, isTarget(key), call.database.peek(call.key(index)) != nil else {
        return []
      }
      throw CommandError(
        "REFERENCE '\(printable(key))' cannot be moved, because records may refer to it. Add COPY, and then delete it")
    }
    if kind == .catalog, name == "restore", engine.database(0).checked.entry(at: OwnKey.catalogKey) == nil { return [] }
    let changesLater: Bool = isMigration || call.command.pointee.flags.contains(.blocking)
    // A final version ends all rollbacks, so only `finalizeVersion` may raise it.
    if key.begins(with: OwnKey.versionPrefix), sender(of: call) == .client {
      throw Self.refusal(toChange: Array(key), .catalog)
    }
    guard kind == .counter, !changesLater else { throw Self.refusal(toChange: Array(key), kind) }
    return [prepareCheck(of: Array(key), kind, in: engine.database(0))]
  }

  private func runUndoably(
    _ call: Call, _ handler: CommandSpec.Handler, checksValues: Bool, then checks: [RecordRules.Check]
  ) throws(CommandError) {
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
    guard let refusal: CommandError = refusal.take() ?? Self.firstRefusal(of: checks) else {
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

  static func firstRefusal(of checks: [RecordRules.Check]) -> CommandError? {
    for check in checks { if let refusal: CommandError = check() { return refusal } }
    return nil
  }

  /// Whether an argument is the key of a record. It also notes whether that key tolerates a foreign value.
  private func isRecord(keyAt index: Int, of call: Call) -> Bool {
    var isTolerant: Bool?
    call.engine.derived.forEachGuard(of: call[index].buffer) { follower, access in
      if isTolerant != false {
        isTolerant = follower.toleratesForeignValue(at: call[index].buffer, access) ?? isTolerant
      }
    }
    if isTolerant == true { tolerantKeys.insert(call.bytes(index)) }
    return isTolerant != nil
  }
}
