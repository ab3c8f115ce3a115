internal import TernEngine
internal import TernFormats

/// Keys that MIGRATE sends to another server. The snapshot keeps their values until `migrationFinished`.
package struct Migration: @unchecked Sendable {
  let sessionID: Int64
  let snapshot: Snapshot
  let databaseIndex: Int
  /// Each key with its entry in the snapshot. A later change replaces the entry, so a different entry means a changed
  /// key.
  let items: [(name: [UInt8], entry: Entry)]
  package let host: String
  package let port: Int
  package let target: Int64
  /// The longest time without any progress.
  package let timeoutMilliseconds: Int64
  let copies: Bool
  let replaces: Bool
  package let authentication: [[UInt8]]
  let compression: Bool

  /// Whether encoding the values takes less time than passing them to another thread.
  package var isShort: Bool {
    var bytesLeft: Int = 4096
    return items.allSatisfy { item in
      guard let bytes: Int = item.entry.type == .string ? item.entry.stringCount : item.entry.flatBytes?.count else {
        return false
      }
      bytesLeft -= 64 + item.name.count + bytes
      return bytesLeft >= 0
    }
  }

  /// The number of replies to the prologue.
  package var prologueCount: Int { (authentication.isEmpty ? 0 : 1) + 1 }

  /// Sent before the values. If the target refuses it, nothing else is sent, as the values would go to the wrong
  /// database.
  package var prologue: [UInt8] {
    var bytes: [UInt8] = []
    if !authentication.isEmpty { RESPCommand.encode([Array("AUTH".utf8)] + authentication, into: &bytes) }
    RESPCommand.encode([Array("SELECT".utf8), Array(String(target).utf8)], into: &bytes)
    return bytes
  }

  /// Encodes the values; any thread may call it. `sent` are the indices of the keys that have not expired.
  package func request(now: Int64) -> (bytes: [UInt8], sent: [Int]) {
    var bytes: [UInt8] = []
    var sent: [Int] = []
    var writer = RDBWriter(options: .init(compression: compression))
    for (i, item) in items.enumerated() {
      var ttl: Int64 = 0
      if let expiry = item.entry.expiry {
        guard expiry > now else { continue }
        ttl = expiry - now
      }
      var command = [
        Array("RESTORE".utf8), item.name, Array(String(ttl).utf8), ValuePayload.encode(item.entry, with: &writer),
      ]
      if replaces { command.append(Array("REPLACE".utf8)) }
      RESPCommand.encode(command, into: &bytes)
      sent.append(i)
    }
    return (bytes, sent)
  }

  package enum Outcome: Sendable {
    /// The target has stored the keys with these indices. `error` is its first error reply, without the dash.
    case answered(taken: [Int], error: String?)
    /// `connecting to`, `writing to` or `reading from` failed. Keys with a reply have already moved.
    case interrupted(taken: [Int], String)
    case unreachable(String)
  }

  /// Removes the keys that have moved, and answers the client.
  func finish(_ outcome: Outcome, in engine: Engine, isReplica: Bool) {
    var error: String?
    var taken: [Int] = []
    switch outcome {
    case .answered(let indices, let reason):
      taken = indices
      if let reason { error = "ERR Target instance replied with error: \(reason)" }
    case .interrupted(let indices, let what):
      (taken, error) = (indices, "IOERR error or timeout \(what) target instance")
    case .unreachable(let what): error = "IOERR error or timeout \(what) target instance"
    }
    if !copies, let kept = remove(taken, from: engine, isReplica: isReplica) {
      error =
        error
          ?? """
          ERR Key '\(kept)' was changed while it was migrated: the target has the previous value, and this node \
          keeps the current one
          """
    }
    engine.release(snapshot)
    if let session = engine.sessions[sessionID], case .host? = session.blocked {
      engine.unblock(session) { if let error { $0.error(error) } else { $0.ok() } }
    }
  }

  /// Removes the keys that the target has. Returns one that has changed since it was sent.
  private func remove(_ taken: [Int], from engine: Engine, isReplica: Bool) -> String? {
    // The node has become a replica, which must not remove keys.
    guard !isReplica else { return taken.first.map { printable(items[$0].name) } }
    let database = engine.database(databaseIndex)
    var kept: String?
    for i in taken where items.indices.contains(i) {
      let item = items[i]
      item.name.withUnsafeBytes { bytes in
        let key = database.key(bytes)
        guard let entry = database.peek(key), entry == item.entry else {
          kept = kept ?? printable(item.name)
          return
        }
        database.remove(key)
      }
    }
    return kept
  }
}
