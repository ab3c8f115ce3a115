/// XDELEX and XACKDEL of Redis 8.2. They remove entries with regard to consumer groups that still need them.
extension StreamCommands {
  /// The options for references to removed entries.
  static let references = CommandArgument(
    "condition",
    .oneOf([
      CommandArgument("keepref", .pureToken, token: "KEEPREF"),
      CommandArgument("delref", .pureToken, token: "DELREF"),
      CommandArgument("acked", .pureToken, token: "ACKED"),
    ]), since: "8.2.0", optional: true)

  static let countedIDs = CommandArgument(
    "ids",
    .block([
      CommandArgument("numids", .integer),
      CommandArgument("id", .string, multiple: true),
    ]), token: "IDS")

  static let xdelexSpec = CommandSpec(
    "XDELEX", arity: -5, flags: [.write, .fast],
    keys: [.one([.readWrite, .delete])],
    categories: [.stream], group: .stream, since: "8.2.0",
    summary: "Removes entries of a stream, with or without what consumer groups remember of them.",
    complexity: "O(log N) an id and group, N pending in the group",
    arguments: [.key, references, countedIDs],
    handler: deleteReferenced)

  static let xackdelSpec = CommandSpec(
    "XACKDEL", arity: -6, flags: [.write, .fast],
    keys: [.one([.readWrite, .update, .delete])],
    categories: [.stream], group: .stream, since: "8.2.0",
    summary: "Tells a group that messages have been dealt with, and removes them from the stream.",
    complexity: "O(log N) an id and group, N pending in the group",
    arguments: [.key, CommandArgument("group", .string), references, countedIDs],
    handler: acknowledgeAndDelete)

  static func deleteReferenced(_ call: Call) throws(CommandError) {
    let (references, ids) = try removal(call, from: 2)
    reply(call, try call.database.removeFromStream(call.key(1), ids, references: references))
  }

  static func acknowledgeAndDelete(_ call: Call) throws(CommandError) {
    let (references, ids) = try removal(call, from: 3)
    reply(
      call, try call.database.acknowledgeAndRemoveFromStream(call.key(1), call[2].buffer, ids, references: references))
  }

  private static func reply(_ call: Call, _ removals: [Database.StreamRemoval]) {
    call.reply.array(removals.count)
    for removal in removals { call.reply.integer(removal.rawValue) }
  }

  /// `[KEEPREF | DELREF | ACKED] IDS numids id …`, in either order. As in Redis, the ids are parsed only if there is a
  /// stream.
  private static func removal(_ call: Call, from first: Int) throws(CommandError) -> (StreamReferences, [StreamID]) {
    var references: StreamReferences?
    var places: Range<Int> = 0..<0
    var i = first
    while i < call.count {
      if references == nil, let given = self.references(call, i) {
        references = given
        i += 1
      } else if i + 1 < call.count, call.is(i, "IDS") {
        let wrong = CommandError("ERR Number of IDs must be a positive integer")
        let count = try call.integer(i + 1, or: wrong)
        guard count > 0 else { throw wrong }
        guard count <= Int64(call.count - i - 2) else {
          throw CommandError("ERR The `numids` parameter must match the number of arguments")
        }
        places = i + 2..<i + 2 + Int(count)
        i = places.upperBound
      } else {
        throw .syntax
      }
    }
    guard !places.isEmpty else { throw .syntax }
    guard try call.database.existingStream(call.key(1)) != nil else { return (.keep, places.map { _ in .zero }) }
    var ids: [StreamID] = []
    for place in places { ids.append(try id(call, place)) }
    return (references ?? .keep, ids)
  }
}
