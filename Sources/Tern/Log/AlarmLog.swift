internal import TernDrivers
internal import TernEngine
internal import TernNode

/// The log of a node that has no `Logger`. It writes alarms to standard error, and discards all other lines.
///
/// An alarm, such as a failing backup, needs an operator, and often makes no call of the program fail.
struct AlarmLog: LogSink {
  func log(_ level: LogLevel, _ role: LogLine.Role, _ text: String) {
    if text.hasPrefix("ALARM: ") { ProgramLog.warn(text, to: nil) }
  }
}
