public import CTernSystem

/// A mutex.
///
/// It is Tern's own because SwiftNIO, which has the same one, would otherwise be compiled by every program that embeds
/// Tern.
@usableFromInline
package struct HostLock: ~Copyable, @unchecked Sendable {
  @usableFromInline let mutex: UnsafeMutableRawPointer = .allocate(byteCount: TERN_LOCK_BYTES, alignment: 16)

  package init() { tern_mutex_create(mutex) }

  deinit {
    tern_mutex_destroy(mutex)
    mutex.deallocate()
  }

  @inlinable @inline(__always)
  package func lock() { tern_mutex_lock(mutex) }

  /// Returns false if another thread has the lock.
  @inlinable @inline(__always)
  package func tryLock() -> Bool { tern_mutex_try(mutex) == 0 }

  @inlinable @inline(__always)
  package func unlock() { tern_mutex_unlock(mutex) }

  @inlinable @inline(__always)
  package func withLock<Value>(_ body: () throws -> Value) rethrows -> Value {
    lock()
    defer { unlock() }
    return try body()
  }
}

/// A mutex with a flag for which threads can wait.
package final class FlagLock: @unchecked Sendable {
  private let mutex: HostLock = HostLock()
  private let condition: UnsafeMutableRawPointer = .allocate(byteCount: TERN_LOCK_BYTES, alignment: 16)
  // Guarded by the lock.
  private var flag: Bool

  package init(_ flag: Bool = false) {
    self.flag = flag
    tern_condition_create(condition)
  }

  deinit {
    tern_condition_destroy(condition)
    condition.deallocate()
  }

  package func lock() { mutex.lock() }

  package func unlock() { mutex.unlock() }

  /// Sets the flag, and wakes the threads that wait for it.
  package func unlock(setting flag: Bool) {
    self.flag = flag
    mutex.unlock()
    if flag { tern_condition_broadcast(condition) }
  }

  /// Waits until the flag is set, and takes the lock.
  package func lockWhenSet() {
    mutex.lock()
    while !flag { tern_condition_wait(condition, mutex.mutex, -1) }
  }

  /// Returns false, without the lock, if the flag is not set in time.
  package func lockWhenSet(withinMilliseconds limit: Double) -> Bool {
    let deadline: Int64 = SystemClock.steady.nanoseconds + Int64(min(max(0, limit), 1e9) * 1e6)
    mutex.lock()
    while !flag {
      let left: Int64 = deadline - SystemClock.steady.nanoseconds
      guard left > 0 else { break }
      tern_condition_wait(condition, mutex.mutex, left)
    }
    if flag { return true }
    mutex.unlock()
    return false
  }
}
