/// The services beside a node's core, each on threads of its own, and whether the host has begun or stopped. One lock
/// guards both, so that nothing starts after the stop. From any thread.
package final class Companions: @unchecked Sendable {
  package let mirror: MirrorDriver = MirrorDriver()
  package let logFollower: LogFollower = LogFollower()
  /// nil if the log repeats its lines, as that of Redis does.
  let repeatedLines: RepeatedLines?
  /// For backups in a store of the program. Set it before `load`.
  package var findStore: StoreFinder = { _ in nil }

  private let lock: HostLock = HostLock()
  private var hasBegun: Bool = false
  private var isStopped: Bool = false
  private var member: ClusterMember?
  private var backup: Backup?

  init(limitsRepeatedLines: Bool) { repeatedLines = limitsRepeatedLines ? RepeatedLines() : nil }

  /// Clients may come: they are served, or told that the data are being loaded.
  var isOpen: Bool { lock.withLock { hasBegun && !isStopped } }
  var hasStopped: Bool { lock.withLock { isStopped } }

  func begin() { lock.withLock { hasBegun = true } }

  /// Returns false if the host has stopped before.
  func stopOnce() -> Bool { lock.withLock { !exchange(&isStopped, with: true) } }

  /// The sentinel in this process.
  var cluster: ClusterMember? {
    get { lock.withLock { member } }
    set { lock.withLock { member = newValue } }
  }

  /// Blocks.
  func stopCluster() { lock.withLock { member.take() }?.stop() }

  /// Returns false if the host has stopped.
  func adopt(_ backup: Backup) -> Bool {
    lock.withLock {
      if !isStopped { self.backup = backup }
      return !isStopped
    }
  }

  /// Blocks.
  func endBackup() { lock.withLock { backup.take() }?.end() }
}
