/// How an access is stored in the 24 bits of an entry.
enum AccessMode: UInt8 {
  /// The LRU clock: seconds, wrapping.
  case clock
  /// LFU: the minute of the last access (16 bits), and a counter that grows logarithmically (8 bits).
  case frequency
  /// CLIENT NO-TOUCH: accesses are not stored.
  case untouched
}

/// The LFU field of an entry. The counter grows with the logarithm of the number of accesses, since the probability
/// that an access increments it decreases. It falls by one for each `lfu-decay-time` without an access. Source:
/// https://redis.io/docs/latest/develop/reference/eviction/#lfu-eviction
struct AccessFrequency {
  let logFactor: Int
  let decayMinutes: Int

  init?(_ settings: MemorySettings) {
    guard settings.policy.order == .frequency else { return nil }
    (logFactor, decayMinutes) = (settings.lfuLogFactor, settings.lfuDecayMinutes)
  }

  /// New keys start above 0. Otherwise they would be evicted before they can be used again.
  static let initialCounter: UInt32 = 5

  static func minutes(_ now: Int64) -> UInt32 { UInt32(truncatingIfNeeded: now / 60_000) & 0xffff }

  static func new(at now: Int64) -> UInt32 { minutes(now) << 8 | initialCounter }

  /// The counter after its decay since the last access.
  static func counter(_ access: UInt32, at now: Int64, decayMinutes: Int) -> UInt32 {
    let counter = access & 0xff
    guard decayMinutes > 0 else { return counter }
    let elapsed = (minutes(now) &- (access >> 8)) & 0xffff
    let periods = Int(elapsed) / decayMinutes
    return periods >= Int(counter) ? 0 : counter - UInt32(periods)
  }

  static func incremented(_ counter: UInt32, logFactor: Int, using random: inout some RandomNumberGenerator) -> UInt32 {
    guard counter < 255 else { return 255 }
    let above = Double(counter > initialCounter ? counter - initialCounter : 0)
    let chance = 1 / (above * Double(logFactor) + 1)
    return Double.random(in: 0..<1, using: &random) < chance ? counter + 1 : counter
  }
}

extension Entry {
  /// The LFU counter at `now` (ms since 1970).
  package func frequency(at now: Int64, decayMinutes: Int) -> UInt8 {
    UInt8(truncatingIfNeeded: AccessFrequency.counter(access, at: now, decayMinutes: decayMinutes))
  }
}

extension Engine.Hot {
  /// A read has found `entry`, and the access mode is not the LRU clock.
  @inline(never)
  mutating func noteAccess(_ entry: Entry) {
    noteWriteAccess(entry)
    if accessMode == .frequency { entry.access = accessClock }
  }

  /// A command that writes has looked up `entry`. It will store `accessClock` in this entry, or in the one that
  /// replaces it.
  @inline(never)
  mutating func noteWriteAccess(_ entry: Entry) {
    switch accessMode {
    case .clock: break
    case .untouched: accessClock = entry.access
    case .frequency:
      let counter = AccessFrequency.counter(entry.access, at: now, decayMinutes: frequency?.decayMinutes ?? 0)
      let raised = AccessFrequency.incremented(counter, logFactor: frequency?.logFactor ?? 0, using: &random)
      accessClock = AccessFrequency.minutes(now) << 8 | raised
    }
  }

  /// A command that writes has found no key, and may create it.
  @inline(never)
  mutating func noteNewKey() { accessClock = newAccess }

  /// The access field of a new entry.
  var newAccess: UInt32 { frequency != nil ? AccessFrequency.new(at: now) : lruClock }

  var lruClock: UInt32 { UInt32(truncatingIfNeeded: now / 1000) & 0x00ff_ffff }

  /// Seconds since the last access of the entry. The clock wraps around after 194 days.
  func idleSeconds(_ entry: Entry) -> Int64 { Int64((lruClock &- entry.access) & 0x00ff_ffff) }

  func frequency(of entry: Entry) -> UInt32 {
    AccessFrequency.counter(entry.access, at: now, decayMinutes: frequency?.decayMinutes ?? 0)
  }

  /// The mode for the present policy.
  mutating func resetAccessMode() {
    accessMode = frequency != nil ? .frequency : .clock
    accessClock = newAccess
  }
}
