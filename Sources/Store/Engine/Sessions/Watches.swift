/// The keys that sessions watch (WATCH), and the changes that break their watches.
package final class Watches {
  struct Key: Hashable {
    let database: Int
    let key: [UInt8]

    func hash(into hasher: inout Hasher) {
      hasher.combine(database)
      hasher.combine(ByteName(key))
    }
  }

  private let databases: Databases
  private let notices: PendingNotices
  /// Unordered, since each session gets a separate flag.
  private var watchers: [Key: [Session]] = [:]

  init(_ databases: Databases, _ notices: PendingNotices) {
    self.databases = databases
    self.notices = notices
  }

  var keyCount: Int { watchers.count }

  func add(_ session: Session, _ key: KeyView, in database: Int) {
    let watched = Key(database: database, key: key.copy)
    guard session.transaction.watched[watched] == nil else { return }
    session.transaction.watched[watched] = isExpired(watched) == true
    session.transaction.watchedBytes += key.count
    watchers[watched, default: []].append(session)
    databases.hot.pointee.watchers += 1
  }

  package func removeAll(of session: Session) {
    for key in session.transaction.watched.keys {
      watchers[key]?.removeAll { $0 === session }
      if watchers[key]?.isEmpty == true { watchers[key] = nil }
      databases.hot.pointee.watchers -= 1
    }
    session.transaction.watched = [:]
    session.transaction.watchedBytes = 0
    session.gates.remove(.watchBroken)
    session.deferral?.ties.watchesKeys = false
  }

  func breakAll(of key: KeyView, in database: Int) {
    let changed = Key(database: database, key: key.copy)
    guard let sessions = watchers[changed] else { return }
    let exists = databases.tables[database].locate(key.hash, key.bytes, key.count) != nil
    for session in sessions { breakWatch(of: session, changed, exists: exists) }
  }

  /// For FLUSHALL, FLUSHDB, SWAPDB and full syncs: every existing watched key in these databases counts as changed.
  /// Call this before the change.
  func breakAll(inDatabases indices: Set<Int>) {
    guard databases.hot.pointee.watchers > 0 else { return }
    for (watched, sessions) in watchers where indices.contains(watched.database) {
      guard indices.contains(where: { databases.entry(watched.key, in: $0) != nil }) else { continue }
      for session in sessions { breakWatch(of: session, watched, exists: indices.count > 1) }
    }
  }

  /// For SWAPDB: compares each watched key with the one that replaces it. Expired keys count as missing. Call this
  /// before the exchange.
  func breakAll(bySwapping a: Int, _ b: Int) {
    guard databases.hot.pointee.watchers > 0 else { return }
    for (watched, sessions) in watchers where watched.database == a || watched.database == b {
      let wasHeld = isExpired(watched) != nil
      let willExpire = isExpired(Key(database: watched.database == a ? b : a, key: watched.key))
      for session in sessions {
        if session.transaction.watched[watched] == true {
          if willExpire != true { breakWatch(of: session, watched, exists: willExpire != nil) }
        } else if !wasHeld, willExpire == true {
          session.transaction.watched[watched] = true
        } else if wasHeld || willExpire != nil {
          breakWatch(of: session, watched, exists: true)
        }
      }
    }
  }

  func breakWatch(of session: Session, _ key: Key, exists: Bool) {
    if databases.hot.pointee.keepsNotices { return notices.append(.brokenWatch(session, key, exists: exists)) }
    if !exists, session.transaction.watched[key] == true {
      session.transaction.watched[key] = false
      return
    }
    session.gates.insert(.watchBroken)
  }

  /// nil if the key does not exist.
  private func isExpired(_ watched: Key) -> Bool? {
    databases.entry(watched.key, in: watched.database)?.isExpired(at: databases.now)
  }

  /// A watched key that has expired since WATCH counts as changed. One that had expired before does not.
  func hasExpired(for session: Session) -> Bool {
    session.transaction.watched.contains { key, wasExpired in !wasExpired && isExpired(key) == true }
  }

  // MARK: the embedding program

  package func begin(_ keys: [[UInt8]], database: Int) -> HostWatch {
    let session: Session = Session(id: -1, address: "in-process", localAddress: "", now: databases.now)
    for key in keys { key.withUnsafeBytes { add(session, databases[database].key($0), in: database) } }
    return HostWatch(session: session)
  }

  /// A watched key has changed or expired.
  package func isBroken(_ watch: HostWatch) -> Bool {
    watch.session.gates.contains(.watchBroken) || hasExpired(for: watch.session)
  }

  package func end(_ watch: HostWatch) { removeAll(of: watch.session) }
}

/// Keys that the embedding program watches for an optimistic transaction, like WATCH without a connection.
package struct HostWatch: @unchecked Sendable {
  fileprivate let session: Session
}
