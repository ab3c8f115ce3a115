/// Shows a call to the clients of MONITOR.
extension Call {
  func feedMonitors() {
    let now: Int64 = engine.now
    let microseconds = (engine.monotonicNanoseconds() / 1000) % 1000 + (now % 1000) * 1000
    var line = "+\(now / 1000).\(String(1_000_000 + microseconds).dropFirst()) [\(session.databaseIndex) "
    line += session.isUnixSocket ? "unix:\(session.address)" : session.address
    line += "]"
    for i in 0..<count { line += " " + QuotedArguments.quote(isSecret(i) ? Array("(redacted)".utf8) : bytes(i)) }
    line += "\r\n"
    for monitor in engine.sessions.monitors {
      monitor.push { $0.raw(Array(line.utf8)) }
      engine.sessions.touch(monitor)
    }
  }

  /// MONITOR and SLOWLOG must not show passwords.
  func isSecret(_ index: Int) -> Bool {
    switch command.pointee.fullName {
    case "auth": return index > 0
    case "hello":
      // HELLO 3 AUTH name password …
      guard index > 2, let auth = (2..<count).first(where: { self.is($0, "AUTH") }) else { return false }
      return index == auth + 1 || index == auth + 2
    case "config|set":
      return index > 2 && index % 2 == 1 && engine.settings.secretDirectives.contains(text(index - 1).lowercased())
    case "acl|setuser": return index > 1
    case "publish": return index == 2 && self[1].buffer.elementsEqual(UserChange.channel.utf8)
    case "replconf": return index > 1 && self.is(1, "TERN-USERS") || index > 6 && self.is(1, "TERN-RUN")
    case "migrate":
      // MIGRATE host port key db timeout … AUTH password, or AUTH2 name password
      guard index > 6 else { return false }
      return self.is(index - 1, "AUTH") || self.is(index - 1, "AUTH2") || self.is(index - 2, "AUTH2")
    default: return false
    }
  }
}
