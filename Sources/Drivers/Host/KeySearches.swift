internal import TernEngine
internal import TernNode

/// KEYS of a large database reads a snapshot on another thread, so that only its caller waits.
///
/// One search at a time: the threads have other work, and each snapshot keeps overwritten data in memory.
final class KeySearches: @unchecked Sendable {
  private let lock: HostLock = HostLock()
  /// The first one is running.
  private var searches: [KeySearch] = []

  func enqueue(_ search: KeySearch, _ node: CoreAccess, _ threads: ThreadPool) {
    let isFirst: Bool = lock.withLock {
      searches.append(search)
      return searches.count == 1
    }
    if isFirst { threads.submit { [self] isActive in if isActive { run(node) } } }
  }

  private func run(_ node: CoreAccess) {
    var next = lock.withLock { searches.first }
    while let search = next {
      answer(search, node)
      next = lock.withLock {
        searches.removeFirst()
        return searches.first
      }
    }
  }

  private func answer(_ search: KeySearch, _ node: CoreAccess) {
    // Clients that waited too long have disconnected, and will ask again.
    let taken: Snapshot? = node.get(nil) { core in core.engine.sessions[search.sessionID].map { _ in core.engine.takeSnapshot() } }
    guard let snapshot = taken else { return }
    let found = ReplyBuffer()
    found.isRESP3 = search.read.isRESP3
    do throws(CommandError) { _ = try search.read.run(snapshot, found) { false } } catch { found.error(error) }
    let now = node.now()
    node { core in
      core.engine.release(snapshot)
      core.completeHostWait(sessionID: search.sessionID, now: now) { reply in
        // Another leader may have undone changes that the snapshot contains.
        if core.readEpoch != search.epoch { return reply.error("NOLEADER another epoch began during KEYS; try again") }
        if !reply.isMuted { _ = found.move(to: reply) }
      }
    }
    found.destroy()
  }
}
