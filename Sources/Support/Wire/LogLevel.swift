/// The log levels of Redis, for nodes, replication links and sentinels.
package enum LogLevel: String, CaseIterable, Sendable, Comparable {
  case debug, verbose, notice, warning
  /// Only a setting: nothing is logged.
  case nothing

  package static func < (a: LogLevel, b: LogLevel) -> Bool { a.rank < b.rank }

  private var rank: Int {
    switch self {
    case .debug: 0
    case .verbose: 1
    case .notice: 2
    case .warning: 3
    case .nothing: 4
    }
  }

  /// The character for the level in a log line.
  package var sign: Character {
    switch self {
    case .debug: "."
    case .verbose: "-"
    case .notice: "*"
    case .warning, .nothing: "#"
    }
  }
}
