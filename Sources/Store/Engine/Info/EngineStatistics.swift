package struct EngineStatistics: Sendable {
  package var connectionsReceived: Int64 = 0
  package var connectionsRejected: Int64 = 0
  /// Excludes replication. The same applies to the next one.
  package var inputBytes: Int64 = 0
  package var outputBytes: Int64 = 0
  package var replicationInputBytes: Int64 = 0
  package var replicationOutputBytes: Int64 = 0
  /// System calls of the driver.
  package var reads: Int64 = 0
  package var writes: Int64 = 0
  var threadedReads: Int64 = 0
  var threadedWrites: Int64 = 0
  package var errorReplies: Int64 = 0
  /// Error replies by code, in order of first occurrence.
  package var errors: [(code: String, count: Int64)] = []
  package var unexpectedErrorReplies: Int64 = 0
  package var evictedClients: Int64 = 0
  package var expiredFields: Int64 = 0
  package var expiry: ExpiryStatistics = ExpiryStatistics()
  /// Payloads of RESTORE. All of them are validated.
  package var checkedPayloads: Int64 = 0
  /// Refused commands, keys and channels by kind. `auth` counts wrong names and passwords.
  var refusals: [AccessLog.Reason: Int64] = [:]
  /// Disconnected clients with too much unsent output, and with too long requests.
  package var outputLimitDisconnections: Int64 = 0
  package var queryLimitDisconnections: Int64 = 0
  package init() {}

  package mutating func noteError(_ code: some StringProtocol) {
    errorReplies += 1
    if let i = errors.firstIndex(where: { $0.code == code }) {
      errors[i].count += 1
    } else if errors.count < 128 {
      errors.append((String(code), 1))
    }
  }
}

/// The work of the search for expired keys.
package struct ExpiryStatistics: Sendable {
  package private(set) var nanoseconds: Int64 = 0
  /// Cycles that their time limit has ended.
  package private(set) var cyclesCutShort: Int64 = 0
  /// A moving average of the share of expiring keys that a cycle finds overdue.
  package private(set) var stalePercent: Double = 0

  /// - Parameter expiring: the number of keys with an expiry before the cycle
  package mutating func noteCycle(nanoseconds: Int64, removed: Int64, expiring: Int, isCutShort: Bool) {
    if expiring > 0 { self.nanoseconds += nanoseconds }
    if isCutShort { cyclesCutShort += 1 }
    let share: Double = expiring > 0 ? min(1, Double(removed) / Double(expiring)) : 0
    stalePercent = stalePercent * 0.95 + share * 5
  }
}
