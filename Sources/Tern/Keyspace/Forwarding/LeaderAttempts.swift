/// How an attempt on the leader has ended.
package enum LeaderAttempt<Value> {
  case done(Value)
  /// Nothing was applied. Another attempt may succeed.
  case again(String)
  /// It may have been applied, and another attempt does no harm.
  case unclear(String)
}

extension LeaderAttempt: Sendable where Value: Sendable {}

/// Decides whether a read on the leader is tried again, and when.
package struct LeaderAttempts {
  package enum Step<Value> {
    case done(Value)
    case pause(Duration)
  }

  /// In milliseconds. A leader that hands over is replaced within a few; a failover takes seconds.
  private static let pauses: [Int64] = [2, 5, 10, 20, 50, 100]

  private let limit: Duration
  private var count: Int = 0

  package init(within limit: Duration, database: Int) throws(TernError) {
    // SELECT refuses these with another error.
    guard database >= 0, database <= Int(Int32.max) else {
      throw TernError(.noSuchDatabase, "there is no database \(database)")
    }
    self.limit = limit
  }

  /// - Throws: `unavailable` if the time is over.
  package mutating func step<Value>(after attempt: LeaderAttempt<Value>, timeLeft: @autoclosure () -> Duration)
    throws(TernError)
    -> Step<Value>
  {
    let reason: String
    switch attempt {
    case .done(let value): return .done(value)
    // The node words that error for writes.
    case .again(let why), .unclear(let why):
      reason = why.contains("UNCERTAIN the write") ? "a quorum has not confirmed what it read" : why
    }
    let pause: Duration = .milliseconds(Self.pauses[min(count, Self.pauses.count - 1)])
    count += 1
    guard pause < timeLeft() else { throw TernError.notApplied("no leader took the call in \(limit)", reason: reason) }
    return .pause(pause)
  }
}
