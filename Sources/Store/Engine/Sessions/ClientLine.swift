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

extension Call {
  /// A client as a line of CLIENT LIST. Source: https://redis.io/docs/latest/commands/client-list/
  package func describe(_ session: Session) -> String {
    var line = TextBuilder()
    describe(session, into: &line)
    return line.text
  }

  package func describe(_ session: Session, into line: inout TextBuilder) {
    let now: Int64 = engine.now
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
    line.append(" watch=", session.transaction.watchCount)
    describeMemory(of: session, into: &line)
    line.append(" events=", session.unsentBytes > 0 ? "rw" : "r")
    line.append(" cmd=", session.lastCommand?.pointee.fullName ?? "NULL")
    line.append(" user=", session.user?.displayName ?? "default")
    line.append(" redir=", session.tracking?.redirect ?? -1)
    line.append(" resp=", session.reply.isRESP3 ? 3 : 2)
    line.append(" lib-name=", String(decoding: session.libraryName, as: UTF8.self))
    line.append(" lib-ver=", String(decoding: session.libraryVersion, as: UTF8.self))
  }

  /// The fields of CLIENT LIST about a connection's memory, from `qbuf` to `tot-mem`. Source:
  /// https://redis.io/docs/latest/commands/client-list/
  private func describeMemory(of session: Session, into line: inout TextBuilder) {
    let isCaller = session === self.session
    // The present request is no longer in the connection's buffer.
    let request = isCaller ? requestBytes : 0
    let arguments = isCaller ? argumentBytes : session.partial?.argumentBytes ?? 0
    let input = isCaller ? request : session.inputBytes - (session.partial?.parsedBytes ?? 0)
    let inputFree = max(0, session.inputCapacity - session.inputBytes)
    let buffered = isCaller ? 0 : session.reply.count
    var unsent = session.unsentBytes
    // Replicas read the log directly. Bytes on their way to a replica are a copy of a part of it.
    if session.gates.contains(.replica) { unsent = max(unsent, engine.unsentLog(of: session)) }
    let total = session.memoryBytes + request + unsent - session.unsentBytes
    line.append(" qbuf=", max(0, input))
    line.append(" qbuf-free=", inputFree)
    line.append(" argv-mem=", arguments)
    line.append(" multi-mem=", session.transaction.memoryBytes)
    line.append(" rbs=", session.reply.capacity)
    line.append(" rbp=", session.reply.capacity)
    line.append(" obl=", buffered)
    line.append(" oll=", unsent > 0 ? 1 : 0)
    line.append(" omem=", unsent)
    line.append(" tot-mem=", total)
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

extension Call {
  var argumentBytes: Int { (0..<count).reduce(0) { $0 + self[$1].count } }

  /// The size of the request as an array of bulk strings.
  var requestBytes: Int {
    func header(_ number: Int) -> Int { 3 + Decimal.digitCount(UInt64(number)) }
    return (0..<count).reduce(header(count)) { $0 + header(self[$1].count) + self[$1].count + 2 }
  }
}
