/// A queue between two threads with at most `capacity` items. A sender that is ahead waits.
final class LoadPipe<Item: Sendable>: @unchecked Sendable {
  private let capacity: Int
  private let lock = HostLock()
  // Guarded by `lock`.
  private var items: [Item] = []
  private var isClosed = false
  private var putterWaits = false
  private var takerWaits = false
  private let mayPut = LoadSemaphore()
  private let mayTake = LoadSemaphore()

  init(capacity: Int) { self.capacity = max(1, capacity) }

  /// Returns false if the receiver has stopped.
  func put(_ item: Item) -> Bool {
    while true {
      lock.lock()
      if isClosed {
        lock.unlock()
        return false
      }
      if items.count < capacity {
        items.append(item)
        let wakes = takerWaits
        takerWaits = false
        lock.unlock()
        if wakes { mayTake.signal() }
        return true
      }
      putterWaits = true
      lock.unlock()
      mayPut.wait()
    }
  }

  /// nil when the queue is closed and empty.
  func take() -> Item? {
    while true {
      lock.lock()
      if !items.isEmpty {
        let item = items.removeFirst()
        let wakes = putterWaits
        putterWaits = false
        lock.unlock()
        if wakes { mayPut.signal() }
        return item
      }
      if isClosed {
        lock.unlock()
        return nil
      }
      takerWaits = true
      lock.unlock()
      mayTake.wait()
    }
  }

  /// Waits for `semaphore`, whose sender closes this pipe when it gives up. Returns false if it did.
  func waitUnlessClosed(_ semaphore: LoadSemaphore) -> Bool {
    while !semaphore.wait(milliseconds: 100) {
      if lock.withLock({ isClosed }) { return false }
    }
    return true
  }

  /// Ends the input. Remaining items can still be taken.
  func close() {
    lock.lock()
    isClosed = true
    lock.unlock()
    mayTake.signal()
    mayPut.signal()
  }
}

/// A signal for a waiting thread. A signal before the wait counts, too.
final class LoadSemaphore: @unchecked Sendable {
  private let condition = FlagLock()

  func signal() {
    condition.lock()
    condition.unlock(setting: true)
  }

  func wait() {
    condition.lockWhenSet()
    condition.unlock(setting: false)
  }

  func wait(milliseconds: Double) -> Bool {
    guard condition.lockWhenSet(withinMilliseconds: milliseconds) else { return false }
    condition.unlock(setting: false)
    return true
  }
}

/// A thread that reads and decodes ahead of the thread that fills the tables. Batches circulate: empty ones go to the
/// reader, full ones come back. So memory is bounded, however large the file is.
final class LoadAhead<Item: Sendable>: @unchecked Sendable {
  private let pipe: LoadPipe<Item>
  private var thread: BackgroundThread?

  /// - Parameter body: passes its results to the function that it receives, and stops when that returns false
  init?(capacity: Int = 8, _ body: @escaping @Sendable (_ put: (Item) -> Bool) -> Void) {
    let pipe = LoadPipe<Item>(capacity: capacity)
    self.pipe = pipe
    thread = BackgroundThread {
      body { pipe.put($0) }
      pipe.close()
    }
    if thread == nil { return nil }
  }

  /// nil at the end.
  func next() -> Item? { pipe.take() }

  /// Stops reading, and waits for the end of the thread. Call this once.
  func stop() {
    pipe.close()
    thread?.join()
    thread = nil
  }
}
