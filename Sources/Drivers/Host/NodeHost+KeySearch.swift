internal import TernEngine
internal import TernNode

/// KEYS of a large database reads a snapshot on another thread, so that only its caller waits.
///
/// One search at a time: the threads have other work, and each snapshot keeps overwritten data in memory.
extension NodeHost {
  func enqueue(_ search: KeySearch) {
    let isFirst: Bool = lock.withLock {
      keySearches.append(search)
      return keySearches.count == 1
    }
    if isFirst { inBackground { [self] in searchKeys() } }
  }

  private func searchKeys() {
    var next = lock.withLock { keySearches.first }
    while let search = next {
      answer(search)
      next = lock.withLock {
        keySearches.removeFirst()
        return keySearches.first
      }
    }
  }

  private func answer(_ search: KeySearch) {
    // Clients that waited too long have disconnected, and will ask again.
    let taken = withCore { core in core.engine.sessions[search.sessionID].map { _ in core.engine.takeSnapshot() } }
    guard let snapshot = taken else { return }
    let found = ReplyBuffer()
    snapshot.writeKeys(matching: search.pattern, in: search.database, to: found)
    let now = clock.wallMilliseconds()
    withCore { core in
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
