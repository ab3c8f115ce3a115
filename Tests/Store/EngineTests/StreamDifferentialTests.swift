import TestSupport
import Testing

@testable import TernEngine

/// Random commands on streams for the engine and for a real redis-server: replies, events, counters and the nodes'
/// bytes must agree.
@Suite struct StreamDifferentialTests {
  @Test(arguments: testSeeds(1...4))
  func `random stream commands get the replies and make the events of redis-server`(seed: UInt64) throws {
    // Small nodes, so that there are many of them.
    var limits = EncodingLimits()
    if seed % 4 < 2 { limits.streamNodeEntries = 4 } else { limits.streamNodeBytes = 600 }
    let options: [String] = seed % 4 < 2 ? ["--stream-node-max-entries", "4"] : ["--stream-node-max-bytes", "600"]
    let both = try EngineAndRedis(seed: seed, options: options + ["--rdbcompression", "no"], limits: limits)
    let ours: TestEngine = both.ours
    var generator = StreamGenerator(seed: seed)
    var historyReads: Int64 = 0
    var snapshots: [(snapshot: Snapshot, digest: [String])] = []
    for batch in 0..<60 {
      if batch % 5 == 2 {
        let snapshot = ours.engine.takeSnapshot()
        snapshots.append((snapshot, Self.description(of: snapshot.databases[0])))
      }
      // redis-server 7.0 would set an id below those of deleted entries.
      try both.run((0..<60).map { _ in generator.next() }, skipping: Self.refusedID) { command, theirs, mine in
        if theirs.first != UInt8(ascii: "-") { historyReads += Self.historyReads(in: command) }
        return agree(theirs, mine)
      }
      try compareNodes(both.redis, ours, "seed \(seed), batch \(batch)")
      try both.compareEvents()
      if snapshots.count > 2 {
        let (snapshot, digest) = snapshots.removeFirst()
        #expect(Self.description(of: snapshot.databases[0]) == digest, "a snapshot stays as it was")
        ours.engine.release(snapshot)
      }
      _ = ours.engine.heap.reclaim(steps: 200)
    }
    try both.compareHitsAndMisses()
    try both.compareChanges(extraChanges: historyReads)
    try both.compareDigests()
    replay(both)
    for (snapshot, digest) in snapshots {
      #expect(Self.description(of: snapshot.databases[0]) == digest, "a snapshot stays as it was")
      ours.engine.release(snapshot)
    }
    ours.ask("FLUSHALL")
    while ours.engine.reclaim(steps: 1_000) || ours.engine.heap.hasDeferredFrees {}
    #expect(ours.engine.heap.usedBytes == 0, "nothing leaks")
  }

  private static let refusedID = Array(
    "-ERR The ID specified in XSETID is smaller than current max_deleted_entry_id".utf8)

  /// How often a consumer reads its own past: a change for redis-server 7.0, and none since 7.2.
  private static func historyReads(in command: [[UInt8]]) -> Int64 {
    let words = command.map { String(decoding: $0, as: UTF8.self) }
    guard words.first == "XREADGROUP", let streams = words.firstIndex(of: "STREAMS") else { return 0 }
    let rest = words[(streams + 1)...]
    return Int64(rest.suffix(rest.count / 2).count { $0 != ">" && $0 != "\(UInt64.max)-\(UInt64.max)" })
  }

  // MARK: replies

  private func agree(_ theirs: [UInt8], _ ours: [UInt8]) -> Bool {
    if theirs == ours { return true }
    // In 7.2's words.
    let unbalanced = Array("-ERR Unbalanced ".utf8)
    if theirs.starts(with: unbalanced), ours.starts(with: unbalanced) { return true }
    guard let (a, b) = EngineAndRedis.values(theirs, ours) else { return false }
    return agree(a, withoutNewFields(b))
  }

  /// 7.2 reports more about consumers.
  private func withoutNewFields(_ value: RESPValue) -> RESPValue {
    let new = ["inactive", "active-time"]
    switch value {
    case .map(let pairs):
      return .map(
        pairs.filter { !new.contains($0.key.text ?? "") }.map { .init(key: $0.key, value: withoutNewFields($0.value)) })
    case .array(let elements):
      var kept: [RESPValue] = []
      var i = 0
      while i < elements.count {
        if new.contains(elements[i].text ?? ""), i + 1 < elements.count, case .integer = elements[i + 1] {
          i += 2
          continue
        }
        kept.append(withoutNewFields(elements[i]))
        i += 1
      }
      return .array(kept)
    default: return value
    }
  }

  /// Redis 7.0 gets these wrong after a trim. `NewerCommandTests` checks them against the entries.
  private static let corrected: Set<String> = ["lag", "entries-read"]

  /// Equal but for times, which two clocks read.
  private func agree(_ a: RESPValue, _ b: RESPValue, isTime: Bool = false) -> Bool {
    switch (a, b) {
    case (.integer(let x), .integer(let y)): return x == y || (isTime && abs(x - y) < 10_000)
    case (.map(let x), .map(let y)):
      return x.count == y.count
        && zip(x, y).allSatisfy {
          let name: String = $0.key.text ?? ""
          return $0.key == $1.key
            && (Self.corrected.contains(name)
              || agree($0.value, $1.value, isTime: ["idle", "seen-time"].contains(name)))
        }
    case (.array(let x), .array(let y)):
      guard x.count == y.count else { return false }
      return x.indices.allSatisfy { i in
        let before = i > 0 ? x[i - 1].text ?? "" : ""
        // A pending entry: id, consumer, time, count; or id, time, count.
        let isPending = x.count == 4 && i == 2 || x.count == 3 && i == 1
        return Self.corrected.contains(before)
          || agree(x[i], y[i], isTime: isPending || ["idle", "seen-time"].contains(before))
      }
    default: return a == b
    }
  }

  // MARK: nodes

  /// DUMP's payload begins with the nodes and the counters: they must be the same bytes.
  private func compareNodes(_ connection: TestClient, _ ours: TestEngine, _ place: String) throws {
    for name in ["s1", "s2", "s3"] {
      let reply = try connection.ask("DUMP", name)
      let mine = Array(name.utf8).withUnsafeBytes { bytes -> [UInt8]? in
        let database = ours.engine.database(0)
        return database.find(database.key(bytes)).map { entry in
          #expect(entry.streamView.violation() == nil, "\(place)")
          return RDBStream.head(entry.streamView)
        }
      }
      guard let newline = reply.firstIndex(of: 10), reply.first == UInt8(ascii: "$"), reply[1] != UInt8(ascii: "-")
      else {
        #expect(mine == nil, "\(place): \(name)")
        continue
      }
      let theirs = reply[(newline + 1)...]
      #expect(
        theirs.starts(with: mine ?? [0]), "\(place): \(name)\n\(printable(Array(theirs)))\n\(printable(mine ?? []))")
    }
  }

  /// All that can be seen of the streams.
  static func description(of tree: KeyTree) -> [String] {
    var lines: [String] = []
    tree.forEach { entry in
      guard entry.type == .stream else { return }
      lines.append(printable(Array(entry.keyBytes)) + " " + StreamDescription.of(entry.streamView))
    }
    return lines.sorted()
  }

  /// Applying the log to an empty engine must give the same data.
  private func replay(_ both: EngineAndRedis) {
    let (ours, copy): (TestEngine, TestEngine) = (both.ours, both.replayed())
    #expect(copy.engine.datasetDigest() == ours.engine.datasetDigest())
    let (a, b) = (Self.groups(of: ours), Self.groups(of: copy))
    #expect(a == b, "groups, from the effects")
  }

  /// The groups as far as the log describes them: without the times when consumers were seen, and without reads of
  /// their own history.
  private static func groups(of engine: TestEngine) -> [String] {
    var lines: [String] = []
    engine.engine.database(0).table.tree.forEach { entry in
      guard entry.type == .stream else { return }
      entry.streamView.forEachGroup { group in
        var line =
          printable(Array(entry.keyBytes)) + " " + printable(Array(group.name))
          + " \(group.lastID) \(group.entriesRead)"
        group.forEachConsumer { consumer in
          line += " [" + printable(Array(consumer.name))
          consumer.forEachPendingID { line += " \($0)" }
          line += "]"
        }
        lines.append(line)
      }
    }
    return lines.sorted()
  }
}

/// A stream in words.
enum StreamDescription {
  static func of(_ stream: StreamView) -> String {
    var text = "\(stream.count) \(stream.firstID) \(stream.lastID) \(stream.maxDeletedID) \(stream.entriesAdded)"
    stream.forEachNode { master, bytes in text += " {\(master) \(Array(bytes).hashValue)}" }
    stream.forEachGroup { group in
      text += " (" + printable(Array(group.name)) + " \(group.lastID) \(group.entriesRead)"
      group.forEachPending { text += " \($0)/\($1)/\($2)" }
      group.forEachConsumer { consumer in
        text += " [" + printable(Array(consumer.name)) + " \(consumer.seenTime) \(consumer.activeTime)"
        group.forEachPending(of: consumer) { text += " \($0)/\($1)/\($2)" }
        text += "]"
      }
      text += ")"
    }
    return text
  }
}

/// The beginning of a stream in an RDB file, as Redis 7.0 writes it: type 19, the nodes, the counters.
enum RDBStream {
  static func head(_ stream: StreamView) -> [UInt8] {
    var bytes: [UInt8] = [19]
    bytes += length(UInt64(stream.nodeCount))
    stream.forEachNode { master, listpack in
      bytes.append(16)
      bytes += bigEndian(master.milliseconds) + bigEndian(master.sequence)
      bytes += length(UInt64(listpack.count)) + Array(listpack)
    }
    bytes += length(stream.count)
    for id in [stream.lastID, stream.firstID, stream.maxDeletedID] {
      bytes += length(id.milliseconds) + length(id.sequence)
    }
    return bytes + length(stream.entriesAdded) + length(UInt64(stream.groupCount))
  }

  private static func bigEndian(_ value: UInt64) -> [UInt8] {
    (0..<8).map { UInt8(truncatingIfNeeded: value >> (56 - 8 * $0)) }
  }

  private static func length(_ value: UInt64) -> [UInt8] {
    if value < 64 { return [UInt8(value)] }
    if value < 1 << 14 { return [0x40 | UInt8(value >> 8), UInt8(truncatingIfNeeded: value)] }
    if value <= UInt64(UInt32.max) { return [0x80] + bigEndian(value).suffix(4) }
    return [0x81] + bigEndian(value)
  }
}
