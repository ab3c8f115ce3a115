internal import TernEngine
internal import TernIndex

/// The subcommands that write. Like any write they run on the leader, and so with its types.
extension RecordCommands {
  /// One command decodes its records under the lock.
  private static let recordsMax: Int = 500
  private static let previewKeysMax: Int = 5

  static var editing: [CommandSpec] {
    let record: [CommandArgument] = [.init("collection", .string), .init("id", .string)]
    let records: [CommandArgument] = [.init("collection", .string), .init("json", .string, multiple: true)]
    let expected = CommandArgument("stored", .string, token: "IFEQ", optional: true)
    let storing: CommandFlags = [.write, .denyOOM, .noScript]
    return [
      CommandSpec(
        "DELETE", arity: -4, flags: [.write, .noScript], group: .generic, since: "7.0.0",
        summary: "Deletes a record, and applies the rules of those that refer to it.",
        complexity: "O(M log N) for M affected records",
        arguments: record + [expected], handler: delete),
      CommandSpec(
        "INSERT", arity: -4, flags: storing, group: .generic, since: "7.0.0", summary: "Adds records.",
        complexity: "O(log N) for each record", arguments: records, handler: store),
      CommandSpec(
        "PREVIEW", arity: 4, flags: .readonly, group: .generic, since: "7.0.0",
        summary: "Tells what RECORDS DELETE would do.",
        complexity: "O(M log N) for M affected records", arguments: record, handler: preview),
      CommandSpec(
        "UPDATE", arity: -5, flags: storing, group: .generic, since: "7.0.0", summary: "Changes a record.",
        complexity: "O(log N)",
        arguments: record + [.init("json", .string), expected], handler: update),
      CommandSpec(
        "UPSERT", arity: -4, flags: storing, group: .generic, since: "7.0.0", summary: "Adds or replaces records.",
        complexity: "O(log N) for each record", arguments: records, handler: store),
    ]
  }

  private static func store(_ call: Call) throws(CommandError) {
    guard call.count - 3 <= recordsMax else {
      throw CommandError("ERR one command stores at most \(recordsMax) records")
    }
    try write(call) { schema, db in
      var keys: [RESPValue] = []
      for index in 3..<call.count {
        let json: [UInt8] = call.bytes(index)
        do {
          try schema.checkTyped(json, replacing: nil)
          keys.append(
            .bulkString(try schema.store(json, as: call.is(1, "INSERT") ? .insert : .upsert, in: db)?.array ?? []))
        } catch {
          throw CommandError(
            CommandError(thrownBy: error).line + (call.count > 4 ? " (record \(index - 2) of \(call.count - 3))" : ""))
        }
      }
      return .array(keys)
    }
  }

  private static func update(_ call: Call) throws(CommandError) {
    let expected: Bytes? = try expectedValue(call, at: 5)
    try write(call) { schema, db in
      let record: RecordAddress = try schema.address(written: call.bytes(3), in: db.reader)
      guard let old: Bytes = try db.get(record.key), old == expected ?? old else { return .integer(0) }
      try schema.checkTyped(call.bytes(4), replacing: old)
      try schema.replace(old, at: record, by: call.bytes(4), in: db)
      return .integer(1)
    }
  }

  private static func delete(_ call: Call) throws(CommandError) {
    let expected: Bytes? = try expectedValue(call, at: 4)
    try write(call) { schema, db in
      try authorize(call, forReferrersOf: schema.layout.name, writes: true)
      let record: RecordAddress = try schema.address(written: call.bytes(3), in: db.reader)
      guard db.exists(record.key) else { return .integer(0) }
      if let expected, try db.get(record.key, as: Bytes.self) != expected { return .integer(0) }
      return .integer(Int64(try db.delete(withReferrers: [record], checked: exemptions(for: record, in: call.engine))))
    }
  }

  private static func preview(_ call: Call) throws(CommandError) {
    let schema: any InspectedSchema = try schema(call)
    try authorize(call, forReferrersOf: schema.layout.name, writes: false)
    let id: [UInt8] = call.bytes(3)
    let table: CommandTable = call.engine.table
    let waits: Bool = call.readOnSnapshot { (snapshot, reply, _) throws(CommandError) in
      let viewer = SnapshotViewer(like: snapshot, table: table, random: SplitMix64(seed: 0)) { 0 }
      viewer.show(snapshot, at: snapshot.time)
      reply.value(
        try CommandError.converting { try DeepStack.run { try effects(ofDeleting: id, schema, in: viewer.engine) } })
      withExtendedLifetime(viewer) {}
      return .done
    }
    guard waits else { throw blocksTooLong }
  }

  private static func effects(ofDeleting id: [UInt8], _ schema: any InspectedSchema, in engine: Engine) throws
    -> RESPValue
  {
    let db = try Reader(engine, 0, coder: JSONValueCoder())
    let record: RecordAddress = try schema.address(written: id, in: db)
    guard db.exists(record.key) else { return .null }
    let removal = try RecordRemoval(of: [record], checked: exemptions(for: record, in: engine), in: db)
    func groups(_ rule: String, _ records: [RecordAddress]) -> [RESPValue] {
      var seen: Set<Bytes> = []
      let distinct: [RecordAddress] = records.filter { seen.insert($0.key).inserted }
      return Dictionary(grouping: distinct) { $0.schema.layout.name }.sorted { $0.key < $1.key }.map { name, records in
        let keys: [RESPValue] = records.prefix(previewKeysMax).map { .bulkString($0.key.array) }
        return .named([
          "rule": .words(rule), "collection": .words(name), "count": .integer(Int64(records.count)),
          "keys": .array(keys),
        ])
      }
    }
    let obstacles: [RESPValue] = groups("restrict", removal.obstacles.map(\.referrer))
    return .array(
      obstacles + groups("cascade", Array(removal.doomed.dropFirst()))
        + groups("setNull", removal.cleared.map(\.record)))
  }

  private static func exemptions(for record: RecordAddress, in engine: Engine) -> [Bytes] {
    record.isUnreadable(in: engine) ? [Bytes(record.schema.layout.prefix)] : []
  }

  private static func expectedValue(_ call: Call, at index: Int) throws(CommandError) -> Bytes? {
    guard call.count > index else { return nil }
    guard call.count == index + 2, call.is(index, "IFEQ") else { throw .syntax }
    return Bytes(call.bytes(index + 1))
  }

  // MARK: transactions and rights

  /// Runs `body` as one transaction on the collection in argument 2, and replies with its result. The command needs the
  /// flag `noScript`, since a script could go on after a failure that cannot be undone alone.
  static func write(_ call: Call, _ body: (any InspectedSchema, borrowing Writer) throws -> RESPValue)
    throws(CommandError)
  {
    let schema: any InspectedSchema = try schema(call)
    try authorize(call, toWrite: schema.layout.name)
    // A refused reference reveals that a key of another collection does not exist.
    for target in schema.referredCollections { try authorize(call, for: target) }
    let reply: RESPValue = try CommandError.converting {
      try call.engine.runCustom("RECORDS", for: call.session) {
        try DeepStack.run { try body(schema, Writer(call.engine, 0, coder: JSONValueCoder())) }
      }
    }
    call.reply.value(reply)
  }

  /// Covers all collections that a removal can reach, so that the answer does not depend on records that the user may
  /// not see.
  private static func authorize(_ call: Call, forReferrersOf collection: String, writes: Bool) throws(CommandError) {
    var reached: Set<String> = [collection]
    var pending: [String] = [collection]
    while let target: String = pending.popLast() {
      for schema in call.engine.ruledSchemas {
        for rule in schema.removalRules(for: target) {
          try authorize(call, for: schema.layout.name)
          if writes, rule != .restrict { try authorize(call, toWrite: schema.layout.name) }
          if rule == .cascade, reached.insert(schema.layout.name).inserted { pending.append(schema.layout.name) }
        }
      }
    }
  }

  private static func authorize(_ call: Call, toWrite collection: String) throws(CommandError) {
    guard call.writableKeys?.allowsKeys(beginningWith: Array("\(collection):".utf8)) == false else { return }
    throw CommandError(
      "NOPERM this command needs the right to write all keys that match '\(printable(collection.utf8)):*'")
  }
}
