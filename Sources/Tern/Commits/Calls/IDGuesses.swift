/// Decides whether a follower's insert guesses its id from its own copy of the counter, which saves a round trip. Times are steady
/// milliseconds.
///
/// Only a lone insert guesses, and only while other instances take few ids. Otherwise most guesses would be refused, and each accepted one
/// would waste the rest of the range that `Sequences` has reserved.
struct IDGuesses {
  private struct Counter {
    var insertCount: Int = 0
    /// The counter's value if no other instance has used it since `readAt`.
    var expected: Int?
    var readAt: Int64 = 0
    /// Each id of another instance postpones it.
    var quietAt: Int64 = .min
  }

  /// Allows a hundred ids a second, and ten at once. The leader reserves no range for so few.
  private static let millisecondsPerID: Int64 = 10
  private static let toleranceMilliseconds: Int64 = 100
  private static let pauseMillisecondsMax: Int64 = 2000

  private var counters: [Bytes: Counter] = [:]

  /// Returns whether the insert is alone. `endInsert` must follow.
  mutating func beginInsert(_ key: Bytes) -> Bool {
    counters[key, default: Counter()].insertCount += 1
    return counters[key]?.insertCount == 1
  }

  mutating func endInsert(_ key: Bytes) {
    guard let index = counters.index(forKey: key) else { return }
    counters.values[index].insertCount -= 1
    counters.values[index].expected? &+= 1
  }

  /// Returns nil if the insert should ask the leader.
  mutating func guess(_ key: Bytes, stored: Int, now: Int64) -> Int? {
    guard var counter: Counter = counters[key] else { return nil }
    if let expected: Int = counter.expected {
      // Negative while this instance uses up a range. A client may store any number.
      let foreignIDs = Int64(Int32(clamping: stored &- expected))
      counter.quietAt = min(max(counter.quietAt, counter.readAt) + foreignIDs * Self.millisecondsPerID, now + Self.pauseMillisecondsMax)
    }
    counter.expected = stored
    counter.readAt = now
    counters[key] = counter
    return counter.quietAt <= now + Self.toleranceMilliseconds ? stored.adding(1) : nil
  }

  /// A guess has cost a round trip, as with an older leader, whose refusal carries no id.
  mutating func pause(_ key: Bytes, now: Int64) { counters[key]?.quietAt = now + Self.pauseMillisecondsMax }
}
