internal import Synchronization
internal import Tern

/// Cancels a child task from any thread. Its group could only do that from the parent, which needs the program's pool,
/// and an unstructured task would not inherit the caller's executor.
final class BodyCanceller: @unchecked Sendable {
  /// Held during the cancellation, so that the task cannot end meanwhile.
  private let isCancelled: Mutex<Bool> = Mutex(false)
  /// Guarded by the lock of `isCancelled`.
  private var task: UnsafeCurrentTask?

  /// The calling task must call `detach` before it ends.
  func attach() {
    isCancelled.withLock { isCancelled in
      withUnsafeCurrentTask { task = $0 }
      if isCancelled { task?.cancel() }
    }
  }

  func detach() { isCancelled.withLock { _ in task = nil } }

  /// Returns at once, since the task's cancellation handlers may block.
  func cancel() {
    OwnThreads.callProgram { [self] in
      isCancelled.withLock { isCancelled in
        isCancelled = true
        task?.cancel()
      }
    }
  }
}
