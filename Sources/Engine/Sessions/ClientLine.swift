/// The types that CLIENT LIST TYPE and CLIENT KILL TYPE distinguish.
package enum ClientType {
  case normal, primary, replica, pubsub

  package init(_ call: Call, _ index: Int) throws(CommandError) {
    if call.is(index, "NORMAL") {
      self = .normal
    } else if call.is(index, "MASTER") {
      self = .primary
    } else if call.is(index, "REPLICA") || call.is(index, "SLAVE") {
      self = .replica
    } else if call.is(index, "PUBSUB") {
      self = .pubsub
    } else {
      throw CommandError("ERR Unknown client type '\(call.text(index))'")
    }
  }

  package init(_ session: Session) {
    if session.gates.contains(.primaryLink) {
      self = .primary
    } else if session.gates.contains(.replica) {
      self = .replica
    } else {
      self = session.subscriptions.isEmpty ? .normal : .pubsub
    }
  }
}

extension Engine {
  /// A client as a line of CLIENT LIST. Source: https://redis.io/docs/latest/commands/client-list/
  package func describe(_ session: Session, within call: Call) -> String {
    var line = TextBuilder()
    describe(session, within: call, into: &line)
    return line.text
  }

  package func describe(_ session: Session, within call: Call, into line: inout TextBuilder) {
    line.append("id=", session.id)
    line.append(" addr=", session.address)
    line.append(" laddr=", session.localAddress)
    line.append(" fd=", Int(session.fileDescriptor))
    line.append(" name=", String(decoding: session.name, as: UTF8.self))
    line.append(" age=", max(0, now - session.createdAt) / 1000)
    line.append(" idle=", max(0, now - session.lastInteraction) / 1000)
    line.append(" flags=", flags(of: session))
    if session.referral.isWanted { line.append(" capa=r") }
    line.append(" db=", session.databaseIndex)
    line.append(" sub=", session.subscriptions.channels.count)
    line.append(" psub=", session.subscriptions.patterns.count)
    line.append(" ssub=", session.subscriptions.shards.count)
    line.append(" multi=", session.gates.contains(.inMulti) ? session.transaction.count : -1)
    describeMemory(of: session, within: call, into: &line)
    line.append(" events=", session.unsentBytes > 0 ? "rw" : "r")
    line.append(" cmd=", session.lastCommand?.pointee.fullName ?? "NULL")
    line.append(" user=", session.user?.displayName ?? "default")
    line.append(" redir=", session.tracking?.redirect ?? -1)
    line.append(" resp=", session.reply.isRESP3 ? 3 : 2)
    line.append(" lib-name=", String(decoding: session.libraryName, as: UTF8.self))
    line.append(" lib-ver=", String(decoding: session.libraryVersion, as: UTF8.self))
  }

  private func flags(of session: Session) -> String {
    let gates = session.gates
    var flags = ""
    if gates.contains(.monitor) { flags += "O" } else if gates.contains(.replica) { flags += "S" }
    if gates.contains(.primaryLink) { flags += "M" }
    if !session.subscriptions.isEmpty { flags += "P" }
    if gates.contains(.inMulti) { flags += "x" }
    if gates.contains(.blocked) { flags += "b" }
    if let tracking = session.tracking {
      flags += "t"
      if tracking.isRedirectBroken { flags += "R" }
      if tracking.isBroadcasting { flags += "B" }
    }
    if session.referral.readsHere { flags += "r" }
    if gates.contains(.watchBroken) { flags += "d" }
    if gates.contains(.closing) { flags += "c" }
    if session.isUnixSocket { flags += "U" }
    if gates.contains(.noEvict) { flags += "e" }
    if gates.contains(.noTouch) { flags += "T" }
    return flags.isEmpty ? "N" : flags
  }
}

extension Session {
  /// Names appear in lines of `key=value` pairs, so they must consist of printable characters without spaces.
  package static func checkedName(_ bytes: UnsafeRawBufferPointer) throws(CommandError) -> [UInt8] {
    guard bytes.allSatisfy({ $0 > 0x20 && $0 < 0x7f }) else {
      throw CommandError("ERR Client names cannot contain spaces, newlines or special characters.")
    }
    return Array(bytes)
  }
}
