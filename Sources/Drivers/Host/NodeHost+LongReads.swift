internal import TernEngine
internal import TernNode

/// Long read-only scripts run on a snapshot, each on its own thread, so that only their callers wait.
extension NodeHost {
  /// Further scripts wait until one has ended. Each thread has an interpreter, which may use the memory of `tern-script-memory-limit`.
  private static let readThreadsMax = 4

  func installLongReads() {
    core.engine.scripting.onLongRead = { [unowned self] read in
      waitingReads.append((read, core.readEpoch))
      guard readThreads < Self.readThreadsMax else { return }
      readThreads += 1
      // Runs later, without the lock.
      mainLoop.execute { [self] in
        let body: @Sendable () -> Void = { [self] in runReads() }
        if !BackgroundThread.run(body) { inBackground(body) }
      }
    }
  }

  private func runReads() {
    let (renames, clock) = (withCore { $0.configuration.renamedCommands }, HostClock.system.monotonicReader)
    let table = CommandTable(Scripting.snapshotCommands(options.commands), renames: renames)
    while let (read, epoch) = nextRead() {
      let outcome = read.run(table, monotonicNanoseconds: clock)
      let now = self.clock.wallMilliseconds()
      withCore { $0.complete(read, outcome, epoch: epoch, now: now) }
    }
  }

  private func nextRead() -> (read: LongRead, epoch: UInt64?)? {
    lock.withLock {
      if waitingReads.isEmpty { readThreads -= 1 }
      return waitingReads.isEmpty ? nil : waitingReads.removeFirst()
    }
  }
}
