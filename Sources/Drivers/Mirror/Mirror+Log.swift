internal import TernEngine
internal import TernNode
internal import TernPersistence
internal import TernSharding

/// Reads the log, and forwards its effects.
extension Mirror {
  private static let chunkBytes = 32 << 10

  /// With a greater lag, several changes of a key are merged into one.
  private var lateBytes: Int64 { host.withCore { $0.program.feeds.retainedBytes } / 2 }

  /// Returns whether something was read.
  func readLog() -> Bool {
    guard let feed, let buffered = reader?.bufferedByteCount else { return false }
    let hasRoom = lines.values.allSatisfy { $0.openBytes < MirrorLine.openBytesMax }
    var limit = max(Self.chunkBytes, buffered)
    if let copies {
      // Exactly to the place in the log at which the copies were taken.
      limit = min(limit, Int(copies.end - cursor))
      guard limit > 0 else { return sendCopies() }
    } else if !hasRoom {
      let lag = host.withCore { $0.engine.log.endOffset } - cursor
      guard lag > lateBytes else { return false }
    }
    ledger.isLate = !hasRoom
    isAtEnd = false
    switch host.withCore({ $0.readFeed(feed, limit: limit) }) {
    case .bytes(let bytes, let end, let replid):
      self.replid = replid
      take(bytes, end: end)
      return true
    case .disk(let offset, let limit): return readFile(feed, offset, limit)
    case .nothing:
      isAtEnd = true
      return false
    case .tooOld:
      beginAgain("the log does not reach back to what was sent last")
      return true
    }
  }

  /// What has left the memory is read from the append-only file. This thread may wait for the disk.
  private func readFile(_ feed: Int, _ offset: Int64, _ limit: Int) -> Bool {
    guard let bytes = (try? host.persistence?.logIndex?.read(from: offset, limit: limit)) ?? nil else {
      beginAgain("the log does not reach back to what was sent last")
      return true
    }
    guard !bytes.isEmpty, let replid = host.withCore({ $0.feedTookFromDisk(feed, from: offset, count: bytes.count) }) else { return false }
    self.replid = replid
    take(bytes, end: offset + Int64(bytes.count))
    return true
  }

  private func take(_ bytes: [UInt8], end: Int64) {
    cursor = end
    reader?.append(bytes)
    do throws(RESPReplyParser.Malformed) {
      while let effect = try reader?.next() {
        take(effect)
        if !isRunning { return }
      }
    } catch {
      return beginAgain("the log cannot be read: \(error)")
    }
    if !ledger.isCertain, cursor >= certainFrom { ledger.isCertain = true }
  }

  private func take(_ effect: LoggedEffect) {
    if effect.changesFunctions {
      functionsVersion += 1
      return
    }
    if effect.isWhole {
      empty(after: effect)
      return beginAgain("\(String(decoding: effect.words[0], as: UTF8.self)) has changed whole databases")
    }
    guard let first = effect.keys.first, first.name != NodeCore.relocationKey else { return }
    if effect.changed.contains(where: { $0.database != 0 }), pool.map?.isCluster == true {
      return refuse("database \(effect.database) was written to, and a cluster has only database 0")
    }
    let line = readyLine(for: first.slot)
    let forwarded: ForwardedEffect? = ForwardedEffect(effect, mayExpire: mayExpire)
    guard ledger.takesEffect(effect, isReady: line != nil && forwarded != nil), let line, let forwarded else { return }
    var commands = KeyCopier.Commands()
    commands.add(forwarded.words)
    let debt = MirrorLine.Debt(keys: effect.changed, generation: ledger.generation, count: 1, isCopy: false, check: forwarded.check)
    line.add(commands, debt, database: effect.database)
  }

  private func mayExpire(_ key: MirrorKey) -> Bool {
    host.withCore { core in
      let database: Database = core.engine.database(key.database)
      return key.name.withUnsafeBytes { database.peek(database.key($0))?.expiry != nil }
    }
  }

  /// Spares the target the removal of keys one by one. What remains, such as keys on their way between servers, is found later.
  private func empty(after effect: LoggedEffect) {
    let name = String(decoding: effect.words[0], as: UTF8.self).uppercased()
    guard let map = pool.map, name != "SWAPDB" else { return }
    let command = map.isCluster ? "FLUSHALL" : name
    for shard in map.shards where lost[shard.primary] == nil {
      line(to: shard.primary).ask([Array(command.utf8), Array("ASYNC".utf8)], in: map.isCluster ? nil : effect.database) { _ in }
    }
  }

  /// Copies all keys again, then removes those from the target that do not exist here.
  func beginAgain(_ reason: String) {
    host.log(.notice, "Mirror to \(status.target): begins anew, as \(reason).")
    storedPlace = nil
    hasOutdatedPlace = true
    beginPass(sweeps: true)
  }
}
