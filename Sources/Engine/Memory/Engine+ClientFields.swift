extension Engine {
  /// The fields of CLIENT LIST about a connection's memory, from `qbuf` to `tot-mem`. Source:
  /// https://redis.io/docs/latest/commands/client-list/
  func describeMemory(of session: Session, within call: Call, into line: inout TextBuilder) {
    let isCaller = session === call.session
    // The present request is no longer in the connection's buffer.
    let request = isCaller ? call.requestBytes : 0
    let arguments = isCaller ? call.argumentBytes : session.partial?.argumentBytes ?? 0
    let input = isCaller ? request : session.inputBytes - (session.partial?.parsedBytes ?? 0)
    let inputFree = max(0, session.inputCapacity - session.inputBytes)
    let buffered = isCaller ? 0 : session.reply.count
    var unsent = session.unsentBytes
    // Replicas read the log directly. Bytes on their way to a replica are a copy of a part of it.
    if session.gates.contains(.replica) { unsent = max(unsent, unsentLog(of: session)) }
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
}

extension Call {
  var argumentBytes: Int { (0..<count).reduce(0) { $0 + self[$1].count } }

  /// The size of the request as an array of bulk strings.
  var requestBytes: Int {
    func header(_ number: Int) -> Int { 3 + Decimal.digitCount(UInt64(number)) }
    return (0..<count).reduce(header(count)) { $0 + header(self[$1].count) + self[$1].count + 2 }
  }
}
