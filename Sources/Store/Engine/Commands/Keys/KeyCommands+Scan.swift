/// KEYS and SCAN.
extension KeyCommands {
  /// If there are more keys than this, the search runs outside the lock when the driver supports that.
  static let keysSearchedMax = 5_000

  static func matchingKeys(_ call: Call) throws(CommandError) {
    if call.database.count > keysSearchedMax {
      let isDeferred: Bool = call.readOnSnapshot {
        [pattern = call.bytes(1), database = call.database.index] snapshot, reply, _ in
        snapshot.writeKeys(matching: pattern, in: database, to: reply)
        return .done
      }
      if isDeferred { return }
    }
    var found: [Entry] = []
    call.database.forEachKey(matching: call[1].buffer) { found.append($0) }
    call.reply.array(found.count)
    for entry in found { call.reply.bulk(entry.keyBytes) }
  }

  static func scan(_ call: Call) throws(CommandError) {
    let cursor = try call.cursor(1)
    var pattern: UnsafeRawBufferPointer?
    var type: UnsafeRawBufferPointer?
    var count = 10
    var i = 2
    while i < call.count {
      guard i + 1 < call.count else { throw .syntax }
      if call.is(i, "MATCH") {
        pattern = call[i + 1].buffer
      } else if call.is(i, "COUNT") {
        count = Int(try call.integer(i + 1))
        guard count >= 1 else { throw .syntax }
      } else if call.is(i, "TYPE") {
        type = call[i + 1].buffer
      } else {
        throw .syntax
      }
      i += 2
    }
    // `*` returns all keys, including the empty one, which no other pattern matches.
    if let given = pattern, given.count == 1, given[0] == UInt8(ascii: "*") { pattern = nil }
    let (next, keys) = call.database.scan(
      from: cursor, count: count,
      matching: { key in
        OwnKey.isListed(key, by: pattern) && pattern.map { Glob.matches($0, key, ignoringCase: false) } ?? true
      },
      ofType: type.map { name in { isNamed($0, name) } })
    call.reply.array(2)
    call.writeCursor(next)
    call.reply.array(keys.count)
    for key in keys { call.reply.bulk(key) }
  }

  private static func isNamed(_ type: StaticString, _ name: UnsafeRawBufferPointer) -> Bool {
    name.count == type.utf8CodeUnitCount
      && zip(name, UnsafeBufferPointer(start: type.utf8Start, count: name.count)).allSatisfy {
        uppercased($0) == uppercased($1)
      }
  }
}
