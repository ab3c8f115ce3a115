internal import TernEngine

extension ClientCommands {
  static func id(_ call: Call) throws(CommandError) { call.reply.integer(call.session.id) }

  // MARK: names

  static func setname(_ call: Call) throws(CommandError) {
    call.session.name = try Session.checkedName(call[2].buffer)
    call.reply.ok()
  }

  static func getname(_ call: Call) throws(CommandError) {
    if call.session.name.isEmpty { call.reply.null() } else { call.reply.bulk(call.session.name) }
  }

  static func setinfo(_ call: Call) throws(CommandError) {
    let isName = call.is(2, "LIB-NAME")
    guard isName || call.is(2, "LIB-VER") else { throw CommandError("ERR Unrecognized option '\(call.text(2))'") }
    guard call[3].buffer.allSatisfy({ $0 > 0x20 && $0 < 0x7f }) else {
      throw CommandError(
        "ERR \(isName ? "lib-name" : "lib-ver") cannot contain spaces, newlines or special characters.")
    }
    if isName { call.session.libraryName = call.bytes(3) } else { call.session.libraryVersion = call.bytes(3) }
    call.reply.ok()
  }

  // MARK: CLIENT LIST and INFO

  static func info(_ call: Call) throws(CommandError) {
    call.reply.verbatim(call.describe(call.session) + "\n")
  }

  static func list(_ call: Call) throws(CommandError) {
    let engine = call.engine
    var shown: [Session] = []
    func all() -> [Session] { engine.sessions.inOrder.filter { $0.gates.isDisjoint(with: [.loader, .program]) } }
    if call.count == 4, call.is(2, "TYPE") {
      let type = try ClientType(call, 3)
      shown = all().filter { ClientType($0) == type }
    } else if call.count > 3, call.is(2, "ID") {
      var ids: [Int64] = []
      for i in 3..<call.count { ids.append(try call.integer(i, or: CommandError("ERR Invalid client ID"))) }
      shown = ids.compactMap { engine.sessions[$0] }.filter { $0.gates.isDisjoint(with: [.loader, .program]) }
    } else if call.count == 2 {
      shown = all()
    } else {
      throw .syntax
    }
    var lines = TextBuilder()
    for session in shown {
      call.describe(session, into: &lines)
      lines.append("\n")
    }
    call.reply.verbatim(lines.text)
  }

  // MARK: switches

  private static func isOn(_ call: Call, _ index: Int) throws(CommandError) -> Bool {
    if call.is(index, "ON") { return true }
    if call.is(index, "OFF") { return false }
    throw .syntax
  }

  static func noEvict(_ call: Call) throws(CommandError) {
    if try isOn(call, 2) { call.session.gates.insert(.noEvict) } else { call.session.gates.remove(.noEvict) }
    call.reply.ok()
  }

  static func noTouch(_ call: Call) throws(CommandError) {
    if try isOn(call, 2) { call.session.gates.insert(.noTouch) } else { call.session.gates.remove(.noTouch) }
    call.reply.ok()
  }

  static func reply(_ call: Call) throws(CommandError) {
    let session = call.session
    if call.is(2, "ON") {
      session.gates.subtract([.replyOff, .replySkipped])
      session.reply.isMuted = false
      call.reply.ok()
    } else if call.is(2, "OFF") {
      session.gates.insert(.replyOff)
      session.reply.isMuted = true
    } else if call.is(2, "SKIP") {
      if !session.gates.contains(.replyOff) { session.gates.insert(.replySkipArmed) }
    } else {
      throw .syntax
    }
  }
}

extension ClientCommands {
  static let capaSpec = CommandSpec(
    "CAPA", arity: -3, flags: [.noScript, .loading, .stale], categories: [.connection], group: .connection,
    since: "8.0.0",
    summary: "Says what this connection's client can do.", complexity: "O(1)",
    arguments: [CommandArgument("capability", .string, multiple: true)], handler: capa)

  /// Unknown words are meant for other servers.
  static func capa(_ call: Call) throws(CommandError) {
    for i in 2..<call.count {
      if call.is(i, "REDIRECT") { call.session.referral.isWanted = true }
      if call.is(i, "TERN-SCRIPT-WRITES") { call.session.referral.tellsScriptWrites = true }
      if call.is(i, "TERN-FROM"), i + 2 < call.count, call.engine.access.isMember(call.session) {
        call.engine.sessions.introduce(
          call.session, as: Origin(name: call.bytes(i + 1), number: try call.integer(i + 2)))
      }
    }
    call.reply.ok()
  }
}
