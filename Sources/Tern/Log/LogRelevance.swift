internal import Logging
internal import TernEngine
internal import TernNode

/// The swift-log level of a line of the server's log.
///
/// Those lines have the texts and levels of Redis, where every step of a sync is a notice and every step of an election
/// a warning. In a program, notices and the lines of the sentinel are details, and warnings stay warnings. The lists
/// here are the exceptions.
package enum LogRelevance {
  /// Notices that explain a delay, or confirm an operator's action.
  private static let news: [String] = [
    "Restored the ", "Reading the backup: ", "The backup works again", " the timeline ", "Loading: ",
    " the indexes of ", "Mirror to ",
    "Clients are sent to ", "Clients are served here again", "The TLS certificates have changed", "Handing over to ",
    "User requested shutdown", "No other member has taken over", "No sentinel has found a successor", "Evicting client",
    "writers wait for it", "fsync is taking too long", "append-only file takes too long", "A client wants TLS",
    "Error accepting a client connection", "The leader does not relay", "loads its own files again", "Memory is short",
    "Web console: ", "From now on, a failover loses",
  ]

  /// Warnings that need no action.
  private static let harmless: [String] = [
    " voters agree", "Members are now ", "a member now", "no longer a member", "The node starts empty",
    "The data are back",
    "Clients are served again", "replicas are in sync when shutting down",
  ]

  /// Warnings that are steps of an election. `ClusterNarrator` reports its outcome.
  private static let steps: [String] = [
    "No leader yet: ", " is elected for epoch ", "No longer the leader of epoch ",
    "neither leads nor follows now",
    "Setting secondary replication ID",
  ]

  /// Warnings that every restart of a leader causes. `ClusterNarrator` quotes them if they last.
  private static let linkFailures: [String] = [
    "Error condition on socket for SYNC", "Master did not re", "Timeout connecting to the MASTER",
    "The primary takes no follower now",
    "The primary is not followed", "I/O error trying to sync with MASTER", "Connection with master lost while",
    "MASTER timeout",
    "Error reply to PING from master",
  ]

  /// Warnings that need action, even from the sentinel or in an election.
  private static let alarms: [String] = [
    " may be lost", "was not able to save", "can't be rewritten", "refused to be reconfigured",
    "-failover-abort-no-good-slave", "Possible SECURITY ATTACK", "Accepting client connection",
  ]

  /// A test checks that the sources still contain them.
  package static var phrases: [String] { news + harmless + steps + linkFailures + alarms }

  static func level(_ level: LogLevel, _ role: LogLine.Role, _ text: String) -> Logger.Level {
    func isAmong(_ phrases: [String]) -> Bool { phrases.contains { text.contains($0) } }
    switch level {
    case .debug: return .trace
    case .verbose: return .debug
    case .notice: return role != .sentinel && isAmong(news) ? .info : .debug
    case .warning, .nothing:
      if isAmong(alarms) { return .warning }
      if role == .sentinel || isAmong(steps) || isLinkFailure(text) { return .debug }
      return isAmong(harmless) ? .info : .warning
    }
  }

  static func isLinkFailure(_ text: String) -> Bool { linkFailures.contains { text.hasPrefix($0) } }
}
