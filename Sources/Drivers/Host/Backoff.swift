/// Decides when a thread of the program stops competing for the node's lock.
///
/// Threads that do little besides short operations pass the lock and the data from core to core, which takes longer than the operations. They
/// get more done in turns: one runs with warm caches while the others sleep. A thread that only collides now and then never sleeps.
struct Backoff {
  private static var collisionsMax: Int { 16 }
  /// A longer time between two collisions, or a longer wait, ends a series.
  private static var gapNanosecondsMax: Int64 { 10_000 }

  private var collisions: Int = 0
  private var began: Int64 = 0
  private var ended: Int64 = 0
  private var waited: Int64 = 0

  /// The thread has found the lock taken. Returns whether it should sleep first.
  mutating func collide(now: Int64) -> Bool {
    let isSeries: Bool = now - ended <= Self.gapNanosecondsMax
    if isSeries, collisions < Self.collisionsMax { return false }
    defer { (collisions, began, waited) = (0, now, 0) }
    return isSeries && 5 * waited > now - began
  }

  /// The thread has got the lock.
  mutating func noteWait(since start: Int64, now: Int64) {
    collisions += 1
    waited += now - start
    ended = now - start <= Self.gapNanosecondsMax ? now : 0
  }

  /// A turn lasts about a millisecond. With 0.4 ms, warming the caches took more than a tenth of the time.
  static func microseconds(sleepers: Int) -> Int { 1000 * min(sleepers, 8) }
}
