internal import TernEngine

extension DumpCommands {
  /// Redis serves no clients while it moves keys. Here the driver sends a snapshot of them while other clients are
  /// served. At the end, a key is removed only if it has not changed.
  static func migrate(_ call: Call) throws(CommandError) {
    var copies = false
    var replaces = false
    var authentication: [[UInt8]] = []
    var names = 3..<4
    var i = 6
    options: while i < call.count {
      let left = call.count - i - 1
      if call.is(i, "COPY") {
        copies = true
      } else if call.is(i, "REPLACE") {
        replaces = true
      } else if call.is(i, "AUTH"), left >= 1 {
        authentication = [call.bytes(i + 1)]
        i += 1
      } else if call.is(i, "AUTH2"), left >= 2 {
        authentication = [call.bytes(i + 1), call.bytes(i + 2)]
        i += 2
      } else if call.is(i, "KEYS") {
        guard call[3].count == 0 else {
          throw CommandError("ERR When using MIGRATE KEYS option, the key argument must be set to the empty string")
        }
        names = (i + 1)..<call.count
        break options
      } else {
        throw .syntax
      }
      i += 1
    }
    let timeout = try call.integer(5)
    let target = try call.integer(4)
    let node = call.node
    var keys: [[UInt8]] = []
    // A key that is named several times is sent once.
    var seen: Set<[UInt8]> = []
    for i in names where call.database.find(call.key(i)) != nil {
      let name = call.bytes(i)
      if seen.insert(name).inserted { keys.append(name) }
    }
    guard !keys.isEmpty else { return call.reply.simple("NOKEY") }
    if call.engine.isExecutingTransaction {
      throw CommandError("ERR MIGRATE waits for another server, which a transaction cannot")
    }
    let (snapshot, database): (Snapshot, Database) = (call.engine.takeSnapshot(), call.database)
    let items = keys.compactMap { name in name.withUnsafeBytes { database.peek(database.key($0)) }.map { (name, $0) } }
    call.engine.block(call.session, .host("migrate"))
    let migration: Migration = Migration(
      sessionID: call.session.id, snapshot: snapshot, databaseIndex: database.index, items: items, host: call.text(1),
      port: Int(Decimal.parse(call[2].buffer) ?? 0), target: target,
      timeoutMilliseconds: timeout <= 0 ? 1000 : min(timeout, 1 << 40),
      copies: copies, replaces: replaces, authentication: authentication,
      compression: node.configuration.rdbcompression.compressesStrings)
    node.effects.append(.migrate(migration))
  }
}
