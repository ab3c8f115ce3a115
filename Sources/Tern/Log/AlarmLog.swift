internal import TernDrivers
internal import TernEngine
internal import TernNode

/// The log of a node that has no `Logger`. It writes alarms to standard error, and discards all other lines.
///
/// An alarm reports a problem that an operator must fix, such as a failing backup. The program's calls often keep
/// succeeding meanwhile, so nobody would notice the problem if the alarm were discarded too.
struct AlarmLog: LogSink {
  func log(_ level: LogLevel, _ role: LogLine.Role, _ text: String) {
    if text.hasPrefix("ALARM: ") { ProgramLog.warn(text, to: nil) }
  }
}
