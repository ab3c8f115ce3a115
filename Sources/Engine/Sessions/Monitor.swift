/// MONITOR, and the record of failed commands in the primary's stream.
extension Engine {
  func feedMonitors(_ call: Call) {
    let microseconds = (monotonicNanoseconds() / 1000) % 1000 + (now % 1000) * 1000
    var line = "+\(now / 1000).\(String(1_000_000 + microseconds).dropFirst()) [\(call.session.databaseIndex) "
    line += call.session.isUnixSocket ? "unix:\(call.session.address)" : call.session.address
    line += "]"
    for i in 0..<call.count { line += " " + QuotedArguments.quote(isSecret(call, i) ? Array("(redacted)".utf8) : call.bytes(i)) }
    line += "\r\n"
    for monitor in monitors {
      monitor.push { $0.raw(Array(line.utf8)) }
      touch(monitor)
    }
  }

  /// MONITOR and SLOWLOG must not show passwords.
  func isSecret(_ call: Call, _ index: Int) -> Bool {
    switch call.command.pointee.fullName {
    case "auth": return index > 0
    case "hello":
      // HELLO 3 AUTH name password …
      guard index > 2, let auth = (2..<call.count).first(where: { call.is($0, "AUTH") }) else { return false }
      return index == auth + 1 || index == auth + 2
    case "config|set": return index > 2 && index % 2 == 1 && settings.secretDirectives.contains(call.text(index - 1).lowercased())
    case "acl|setuser": return index > 1
    case "migrate":
      // MIGRATE host port key db timeout … AUTH password, or AUTH2 name password
      guard index > 6 else { return false }
      return call.is(index - 1, "AUTH") || call.is(index - 1, "AUTH2") || call.is(index - 2, "AUTH2")
    default: return false
    }
  }

  /// A failed command of the primary means that the data differ. It is counted for INFO.
  func noteStreamError(_ call: Call) {
    // Commands within an EXEC were noted individually.
    guard call.command.pointee.fullName != "exec" else { return }
    statistics.unexpectedErrorReplies += 1
    delegate?.report(.streamError(command: call.command.pointee.fullName, error: streamFailure))
  }

  /// CLIENT REPLY SKIP applies to the next command, whether it is executed, queued or refused.
  func endCommandOfSkippedReply(_ session: Session, wasSkipped: Bool) {
    if session.gates.contains(.replySkipArmed) {
      session.gates.remove(.replySkipArmed)
      session.gates.insert(.replySkipped)
      session.reply.isMuted = true
    } else if wasSkipped, !session.gates.contains(.blocked) {
      session.gates.remove(.replySkipped)
      session.reply.isMuted = session.gates.contains(.replyOff)
    }
  }
}
