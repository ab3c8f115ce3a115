import TernEngine
import TernNode

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#elseif canImport(Darwin)
  import Darwin
#endif

/// `syslog-enabled`: also sends the log's lines to the system's log, which adds the pid and the time itself.
enum SystemLog {
  static func open(_ configuration: Configuration) {
    // openlog keeps the pointer, so it is never freed.
    let name = strdup(configuration.syslogIdent)
    openlog(name, LOG_PID | LOG_NDELAY | LOG_NOWAIT, facility(configuration.syslogFacility))
  }

  static func write(_ level: LogLevel, _ text: String) {
    let priority =
      switch level {
      case .debug: LOG_DEBUG
      case .verbose: LOG_INFO
      case .notice: LOG_NOTICE
      case .warning, .nothing: LOG_WARNING
      }
    text.withCString { text in withVaList([text]) { vsyslog(priority, "%s", $0) } }
  }

  private static func facility(_ facility: SyslogFacility) -> Int32 {
    switch facility {
    case .user: LOG_USER
    case .local0: LOG_LOCAL0
    case .local1: LOG_LOCAL1
    case .local2: LOG_LOCAL2
    case .local3: LOG_LOCAL3
    case .local4: LOG_LOCAL4
    case .local5: LOG_LOCAL5
    case .local6: LOG_LOCAL6
    case .local7: LOG_LOCAL7
    }
  }
}
