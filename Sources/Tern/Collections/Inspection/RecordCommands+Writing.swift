internal import TernEngine
internal import TernIndex

/// The subcommands that write. Like any write they run on the leader, and so with its types.
extension RecordCommands {
  /// Runs `body` as one transaction on the collection in argument 2, and replies with its result. The command needs the flag `noScript`,
  /// since a script could go on after a failure that cannot be undone alone.
  static func write(_ call: Call, _ body: (any InspectedSchema, borrowing Writer) throws -> RESPValue) throws(CommandError) {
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

  private static func authorize(_ call: Call, toWrite collection: String) throws(CommandError) {
    guard call.writableKeys?.allowsKeys(beginningWith: Array("\(collection):".utf8)) == false else { return }
    throw CommandError("NOPERM this command needs the right to write all keys that match '\(printable(collection.utf8)):*'")
  }
}
