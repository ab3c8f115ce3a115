internal import TernEngine
internal import TernNode

/// Long read-only scripts run on a snapshot, each on its own thread, so that only their callers wait.
final class LongReads: @unchecked Sendable {
  /// Further scripts wait until one has ended. Each thread has an interpreter, which may use the memory of
  /// `tern-script-memory-limit`.
  private static let threadsMax = 4

  private let lock: HostLock = HostLock()
  /// Scripts that wait for a thread, with the epochs in which they arrived.
  private var waiting: [(read: LongRead, epoch: UInt64?)] = []
  private var threadCount: Int = 0

  static func install(_ host: NodeHost) {
    host.core.engine.scripting.onLongRead = { [unowned host, reads = LongReads()] read in
      guard reads.add(read, epoch: host.core.readEpoch) else { return }
      // Runs later, without the lock.
      host.mainLoop.execute { [host] in
        let commands: [CommandSpec] = host.options.commands.own + host.modules.commands
        let body: @Sendable () -> Void = { [node = host.access] in reads.run(node, commands) }
        if !BackgroundThread.run(body) { host.inBackground(body) }
      }
    }
  }

  /// Returns whether another thread is needed.
  private func add(_ read: LongRead, epoch: UInt64?) -> Bool {
    lock.withLock {
      waiting.append((read, epoch))
      guard threadCount < Self.threadsMax else { return false }
      threadCount += 1
      return true
    }
  }

  private func run(_ node: CoreAccess, _ commands: [CommandSpec]) {
    let (renames, clock) = (
      node.get(Configuration()) { $0.configuration }.renamedCommands, HostClock.system.monotonicReader
    )
    let table = CommandTable(Scripting.snapshotCommands(commands), renames: renames)
    while let (read, epoch) = nextRead() {
      let outcome = read.run(table, monotonicNanoseconds: clock)
      let now = node.now()
      node { $0.complete(read, outcome, epoch: epoch, now: now) }
    }
  }

  private func nextRead() -> (read: LongRead, epoch: UInt64?)? {
    lock.withLock {
      if waiting.isEmpty { threadCount -= 1 }
      return waiting.isEmpty ? nil : waiting.removeFirst()
    }
  }
}
