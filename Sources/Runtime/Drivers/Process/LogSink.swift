package import TernEngine
package import TernNode

/// Receives a node's log lines. Called outside the node's lock, from any thread.
package protocol LogSink: Sendable {
  func log(_ level: LogLevel, _ role: LogLine.Role, _ text: String)
}

/// Discards the lines.
package struct SilentLog: LogSink {
  package init() {}
  package func log(_ level: LogLevel, _ role: LogLine.Role, _ text: String) {}
}
