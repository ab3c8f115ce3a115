internal import Synchronization
internal import TernEngine
internal import TernFormats
internal import TernNode

/// The offset up to which the append-only file contains the log; `.max` without a file.
final class WrittenOffset: Sendable {
  private let value = Atomic<Int64>(.max)
  func covers(_ offset: Int64) -> Bool { value.load(ordering: .acquiring) >= offset }
  func set(_ offset: Int64) { value.store(offset, ordering: .releasing) }
}

/// Like Redis, threads write the log before they send replies. So the system has every acknowledged write, and a killed
/// process loses nothing, whatever `appendfsync` is, as long as the disk keeps up.
///
/// A disk may delay a write, especially during a sync. Redis then postpones the write for up to two seconds, but still
/// replies. Here the AOF thread writes, and replies wait only briefly.
extension AOFWriter {
  /// Whether threads that send replies write the log, or wait for the AOF thread. Shared by all threads.
  final class Eagerness: Sendable {
    /// With `appendfsync always`, replies wait until the thread has synced their writes.
    private let isWanted = Atomic(false)
    /// Whether the AOF thread is still in an iteration of its loop that other threads have given up waiting for.
    private let isBusy = Atomic(false)
    private let syncs = Atomic(false)
    /// In milliseconds of the steady clock. Not before this time.
    private let resumesAt = Atomic<Int64>(0)
    private let pause = Atomic<Int64>(0)
    private let toldAt = Atomic<Int64>(-60_000)

    static let slowNanoseconds: Int64 = 10_000_000
    private static let pauseMin: Int64 = 1000
    private static let pauseMax: Int64 = 60_000

    func follow(_ policy: AppendFsync) { isWanted.store(policy != .always, ordering: .relaxed) }

    func isUp(_ now: () -> Int64) -> Bool {
      guard isWanted.load(ordering: .relaxed), !isBusy.load(ordering: .relaxed) else { return false }
      let time = resumesAt.load(ordering: .relaxed)
      return time == 0 || now() >= time
    }

    /// The AOF thread takes over. If that happened recently, it does so for twice as long as before.
    func writeWasSlow(_ now: Int64) {
      let last = pause.load(ordering: .relaxed)
      let isNew = now - resumesAt.load(ordering: .relaxed) > 10 * last
      let next = isNew ? Self.pauseMin : min(Self.pauseMax, 2 * last)
      pause.store(next, ordering: .relaxed)
      resumesAt.store(now + next, ordering: .relaxed)
    }

    /// The AOF thread, or one that it has started, waits for an fsync.
    var isSyncing: Bool {
      get { syncs.load(ordering: .relaxed) }
      set { syncs.store(newValue, ordering: .relaxed) }
    }

    func threadIsBusy() { isBusy.store(true, ordering: .relaxed) }
    func threadIsFree() { isBusy.store(false, ordering: .relaxed) }

    /// True once a minute.
    func isWorthTelling(_ now: Int64) -> Bool {
      let last = toldAt.load(ordering: .relaxed)
      return now - last >= 60_000 && toldAt.compareExchange(expected: last, desired: now, ordering: .relaxed).exchanged
    }
  }

  /// Returns when the log up to `offset` is in the file, or after waiting some milliseconds for the disk. Any thread
  /// calls this before it sends replies, without the node's lock.
  func writeBeforeReplies(upTo offset: Int64) {
    guard files.eagerness.isUp(core.steady) else { return ring() }
    for attempt in 0..<40 {
      // The iterations of the AOF thread's loop are short, but on a busy machine others may run first. A disk is not
      // worth waiting for longer than two milliseconds.
      if attempt == 20, files.eagerness.isSyncing { break }
      if attempt > 0 { FileClock.sleep(microseconds: attempt < 20 ? 50 : 500) }
      if files.written.covers(offset) || stateLock.withLockIfAvailable({ _ in writeAtOnce(upTo: offset) }) == true {
        return
      }
      if attempt == 0 { ring() }
    }
    files.eagerness.threadIsBusy()
    tellOfSlowDisk()
    // Wakes the AOF thread in case it is not running.
    post(.wake)
  }

  private func ring() { if doorbell.claim() { post(.wake) } }

  private func tellOfSlowDisk() {
    guard files.eagerness.isWorthTelling(core.steady()) else { return }
    core.log(
      .notice,
      """
      Writing the append-only file takes too long (is the disk busy?). Until it recovers, replies are sent before \
      their writes are in the file.
      """
    )
  }

  /// Returns false if the AOF thread must write, and may be waited for.
  private func writeAtOnce(upTo offset: Int64) -> Bool {
    // While a file is being synced, a write to it may have to wait.
    if syncer.underWay != nil { return false }
    guard files.isAppending, files.settings.fsync != .always, files.recovery.failure == nil,
      files.recovery.retryAt == nil,
      files.recovery.restartAt == nil, !isEnding
    else {
      ring()
      return true
    }
    while !files.written.covers(offset) {
      if files.pending.isEmpty { appender.take() }
      if files.pending.isEmpty { break }
      let begun = FileClock.monotonicNanoseconds()
      // The AOF thread handles failures.
      guard appender.append() else {
        post(.wake)
        return true
      }
      if FileClock.monotonicNanoseconds() - begun >= Eagerness.slowNanoseconds {
        files.eagerness.writeWasSlow(core.steady())
        tellOfSlowDisk()
        break
      }
    }
    // The AOF thread does the rest. The next tick wakes it for its next fsync.
    if !appender.isCaughtUp || files.settings.fsync == .always { ring() }
    return true
  }
}
