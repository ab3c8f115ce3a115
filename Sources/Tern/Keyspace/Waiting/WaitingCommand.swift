internal import TernEngine

/// The parts of a command that waits for elements: BLPOP, XREADGROUP with BLOCK, and the others.
struct WaitingCommand {
  private var words: [Bytes]
  private let site: CallSite?
  /// The positions of the keys in `words`. The ids of streams follow them.
  let keyRange: Range<Int>
  let type: ValueType
  /// Nil: for ever.
  let timeout: Duration?
  /// Identifies the queue in which the command waits. Commands in one queue compete for the same elements. It is nil
  /// for XREAD, which removes nothing.
  let queueKey: [Bytes]?
  private var group: Bytes?
  /// XREADGROUP's CLAIM, in milliseconds.
  private var minIdleTime: Bytes?

  /// - Parameter request: made by a typed method, so its options are complete and in upper case
  init(_ request: KeyspaceRequest) throws(TernError) {
    let words: [Bytes] = request.words.map { Bytes($0) }
    let name: String = request.name
    (self.words, site) = (words, request.site)
    var timeoutIndex: Int = words.count - 1
    var keys: (start: Int, end: Int) = (1, words.count - 1)
    type = name.hasPrefix("X") ? .stream : name.hasPrefix("BZ") ? .sortedSet : .list
    switch name {
    case "BLMOVE", "BRPOPLPUSH": keys.end = 2
    case "BLMPOP", "BZMPOP": (timeoutIndex, keys) = (1, (3, 3 + (words.dropFirst(2).first?.as(Int.self) ?? 0)))
    case "XREAD", "XREADGROUP":
      // The names of the group and the consumer can look like options.
      let options: ArraySlice<Bytes> = words.dropFirst(name == "XREAD" ? 1 : 4).prefix { $0 != "STREAMS" }
      timeoutIndex = (options.firstIndex(of: "BLOCK") ?? 0) + 1
      keys = (options.endIndex + 1, (options.endIndex + 1 + words.count) / 2)
      guard (words.count - keys.start).isMultiple(of: 2) else {
        throw TernError(line: "ERR \(name) needs one id for each stream")
      }
      if name == "XREADGROUP" { group = words.dropFirst(2).first }
      minIdleTime = options.drop { $0 != "CLAIM" }.dropFirst().first
    default: break
    }
    guard keys.start < keys.end, keys.end <= words.count else {
      throw TernError(line: "ERR \(name) needs at least one key")
    }
    guard let number: Double = words.dropFirst(timeoutIndex).first?.as(Double.self), number >= 0, number.isFinite else {
      throw TernError(line: "ERR the timeout of \(name) is negative or not a number")
    }
    keyRange = keys.start..<keys.end
    timeout =
      number == 0 ? nil : .seconds(min(type == .stream ? number / 1000 : number, Duration.longest / .seconds(1)))
    queueKey = name == "XREAD" ? nil : [Bytes(name), group ?? "", minIdleTime ?? ""] + words[keyRange]
  }

  var keys: ArraySlice<Bytes> { words[keyRange] }

  var request: KeyspaceRequest {
    var request: KeyspaceRequest = KeyspaceRequest(word: words.first ?? "").values(Array(words.dropFirst()))
    request.site = site
    return request
  }

  /// Replaces XREAD's `$` by the id of the stream's last entry. Otherwise it would stand for a later entry in each
  /// attempt.
  mutating func resolveIDs(in store: TernKeyspace) async throws {
    guard type == .stream, group == nil else { return }
    for index in keyRange where words[index + keyRange.count] == "$" {
      words[index + keyRange.count] =
        try await store.run(.xrevrange(words[index], end: "+", start: "-", count: 1)).first?.id ?? "0-0"
    }
  }

  /// Whether the command would return at once if it ran on these data.
  ///
  /// - Throws: if a key has another type, or a group is missing
  func isReady(in db: borrowing Reader) throws(TernError) -> Bool {
    for index in keyRange {
      guard type == .stream else {
        if try db.command("EXISTS", words[index]).integer != 0 { return true }
        continue
      }
      if try hasEntries(words[index], after: words[index + keyRange.count], in: db) { return true }
    }
    return false
  }

  private func hasEntries(_ key: Bytes, after id: Bytes, in db: borrowing Reader) throws(TernError) -> Bool {
    var id: Bytes = id
    if let group {
      // Other ids ask for the consumer's pending entries, and never wait.
      guard id == ">" else { return true }
      let state: Reply? = try db.command("XINFO", "GROUPS", key).elements?.first { $0["name"].bytes == group }
      guard let last: Bytes = state?["last-delivered-id"].bytes else { return true }
      if let minIdleTime, try db.command("XPENDING", key, group, "IDLE", minIdleTime, "-", "+", 1)[0] != .null {
        return true
      }
      id = last
    }
    let start: Bytes = id == "+" ? "-" : Bytes([UInt8(ascii: "(")] + id.array)
    return try db.command("XRANGE", key, start, "+", "COUNT", 1)[0] != .null
  }
}
