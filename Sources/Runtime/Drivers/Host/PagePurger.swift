internal import Synchronization
internal import TernEngine
internal import TernNode

/// Returns the heap's idle pages to the system, on a background thread and without the lock.
final class PagePurger: Sendable {
  private let isRunning: Atomic<Bool> = Atomic(false)

  func start(_ host: NodeHost) {
    guard !isRunning.exchange(true, ordering: .relaxed) else { return }
    host.inBackground { [self] in
      while let pages: IdlePages = host.lock.withLock({ host.core.engine.compactor.takeIdlePages() }) {
        pages.purge()
        host.lock.withLock { host.core.engine.compactor.didPurge(pages) }
        // Leaves the processor and the kernel's page tables to the threads that serve requests.
        FileClock.sleep(microseconds: 200)
      }
      isRunning.store(false, ordering: .relaxed)
    }
  }
}
