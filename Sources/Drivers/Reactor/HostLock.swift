#if canImport(Glibc)
  internal import Glibc
#elseif canImport(Musl)
  internal import Musl
#elseif canImport(Darwin)
  internal import Darwin
#endif

/// A mutex.
///
/// It is Tern's own because SwiftNIO, which has the same one, would otherwise be compiled by every program that embeds Tern.
struct HostLock: ~Copyable, @unchecked Sendable {
  fileprivate let mutex = UnsafeMutablePointer<pthread_mutex_t>.allocate(capacity: 1)

  init() {
    mutex.initialize(to: pthread_mutex_t())
    pthread_mutex_init(mutex, nil)
  }

  deinit {
    pthread_mutex_destroy(mutex)
    mutex.deallocate()
  }

  @inline(__always)
  func lock() { pthread_mutex_lock(mutex) }

  /// Returns false if another thread has the lock.
  @inline(__always)
  func tryLock() -> Bool { pthread_mutex_trylock(mutex) == 0 }

  @inline(__always)
  func unlock() { pthread_mutex_unlock(mutex) }

  @inline(__always)
  func withLock<Value>(_ body: () throws -> Value) rethrows -> Value {
    lock()
    defer { unlock() }
    return try body()
  }
}

/// A mutex with a flag for which threads can wait.
final class FlagLock: @unchecked Sendable {
  private let mutex = HostLock()
  private let condition = UnsafeMutablePointer<pthread_cond_t>.allocate(capacity: 1)
  // Guarded by the lock.
  private var flag: Bool

  init(_ flag: Bool = false) {
    self.flag = flag
    condition.initialize(to: pthread_cond_t())
    pthread_cond_init(condition, nil)
  }

  deinit {
    pthread_cond_destroy(condition)
    condition.deallocate()
  }

  func lock() { mutex.lock() }

  func unlock() { mutex.unlock() }

  /// Sets the flag, and wakes the threads that wait for it.
  func unlock(setting flag: Bool) {
    self.flag = flag
    mutex.unlock()
    if flag { pthread_cond_broadcast(condition) }
  }

  /// Waits until the flag is set, and takes the lock.
  func lockWhenSet() {
    mutex.lock()
    while !flag { pthread_cond_wait(condition, mutex.mutex) }
  }

  /// Returns false, without the lock, if the flag is not set in time.
  func lockWhenSet(withinMilliseconds limit: Double) -> Bool {
    var end = timespec()
    clock_gettime(CLOCK_REALTIME, &end)
    let nanoseconds = end.tv_nsec + Int(min(max(0, limit), 1e9) * 1e6)
    end.tv_sec += nanoseconds / 1_000_000_000
    end.tv_nsec = nanoseconds % 1_000_000_000
    mutex.lock()
    while !flag {
      guard pthread_cond_timedwait(condition, mutex.mutex, &end) == 0 else {
        if flag { return true }
        mutex.unlock()
        return false
      }
    }
    return true
  }
}
