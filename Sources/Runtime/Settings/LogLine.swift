package import TernWire

/// A log line in redis-server's format, which monitoring tools parse.
package enum LogLine {
  package enum Role: Character, Sendable {
    case sentinel = "X"
    /// A process that saves or rewrites. Redis also uses it before the configuration is loaded.
    case child = "C"
    case replica = "S"
    case primary = "M"
  }

  /// `pid:role day month year hours:minutes:seconds.milliseconds sign
  /// message`, without a line end. A line end within `message` would forge a line of its own, so control bytes are
  /// shown as `\xHH`; a tab stays.
  /// - Parameters:
  ///   - milliseconds: since 1970 in UTC
  ///   - utcOffsetSeconds: east of Greenwich is positive
  package static func format(
    pid: Int32, role: Role, milliseconds: Int64, utcOffsetSeconds: Int32, level: LogLevel, _ message: String
  ) -> String {
    let local = milliseconds &+ Int64(utcOffsetSeconds) * 1000
    return "\(pid):\(role.rawValue) \(CivilTime(milliseconds: local).logText) \(level.sign) \(oneLine(message))"
  }

  private static func oneLine(_ message: String) -> String {
    guard message.utf8.contains(where: { $0 < 0x20 && $0 != 9 }) else { return message }
    var line = String.UnicodeScalarView()
    for scalar in message.unicodeScalars {
      if scalar.value < 0x20, scalar.value != 9 {
        line.append(contentsOf: "\\x\(scalar.value < 16 ? "0" : "")\(String(scalar.value, radix: 16))".unicodeScalars)
      } else {
        line.append(scalar)
      }
    }
    return String(line)
  }
}
