/// Decides whether a reactor lets requests gather before its next pass, and how long.
///
/// A server that is faster than its clients wakes up for each socket separately, and finds the next one ready as soon
/// as it sleeps again. With many busy sockets it is better to wait a moment and serve several at once, as network cards
/// do with interrupt moderation. That saves a seventh of the processor time of a short request.
///
/// The wait is short: one microsecond for each busy socket, which is a tenth of the time needed to serve them, and at
/// most 50 µs. There is no wait with few sockets, with so little traffic that nothing would arrive meanwhile, or when
/// passes have enough to do anyway.
///
/// On a busy machine a sleeping thread may wake up milliseconds late. Gathering then pauses for a hundred times that
/// delay, so that delays take at most a hundredth of the time.
struct Gathering {
  private static let windowEvents = 128
  private static let crowdMin = 16
  private static let nanosecondsMax = 50_000
  /// Waking up takes less on an idle machine.
  private static let delayNanosecondsMin: Int64 = 100_000
  /// A process that was suspended says nothing about the machine.
  private static let pauseNanosecondsMax: Int64 = 10_000_000_000

  /// The sockets in the present interval, by the last bits of their descriptors.
  private var seen: UInt64 = 0
  private var events = 0
  private var began: Int64 = 0
  /// The number of active sockets in the last complete interval; 0 if waiting is useless.
  private var crowd = 0
  /// Gathering is paused until this time.
  private var pauseEnd: Int64 = 0

  /// A socket was served.
  @inline(__always)
  mutating func note(_ descriptor: Int32, clock: () -> Int64) {
    seen |= 1 &<< UInt64(truncatingIfNeeded: descriptor)
    events &+= 1
    if events == Self.windowEvents { endWindow(clock()) }
  }

  private mutating func endWindow(_ now: Int64) {
    let sockets = seen.nonzeroBitCount
    let isDense = now &- began <= Int64(Self.windowEvents * Self.wait(for: sockets))
    crowd = sockets >= Self.crowdMin && isDense && now >= pauseEnd ? sockets : 0
    (seen, events, began) = (0, 0, now)
  }

  /// A wait that was to end at `due` has ended `now`.
  mutating func noteWait(due: Int64, now: Int64) {
    guard now - due >= Self.delayNanosecondsMin else { return }
    pauseEnd = now + 100 * min(now - due, Self.pauseNanosecondsMax / 100)
    crowd = 0
  }

  private static func wait(for sockets: Int) -> Int { min(sockets * 1000, nanosecondsMax) }

  /// How long to wait after a pass that has served `count` sockets, in nanoseconds.
  @inline(__always)
  func wait(behind served: Int) -> Int {
    served > 0 && served &* 8 < crowd ? Self.wait(for: crowd) : 0
  }
}
