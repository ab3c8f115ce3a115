internal import TernEngine
internal import TernNode
internal import TernSharding

/// The evidence that a key which the target lacks was removed there, and not lost.
///
/// The node may miss the report of a removal, and must then conclude it from the absence of the key. That needs two things:
///
/// - The slot still has its *witness*, a key that is written before the switch. It moves with the slot, is replicated with it, and is lost
///   with it.
/// - Every primary of the switch is still running. After a restart or a failover, only the latest writes may be lost, or a part of a slot
///   that was moving.
enum Witness {
  static let prefix: [UInt8] = Array("__tern:slot:".utf8)
  /// A hash of the node, so that it survives restarts and failovers here: the run ID of each primary, and a mark once one has ended.
  static let runsKey: [UInt8] = Array("__tern:runs".utf8)
  /// Begins the node's keys with values that were overwritten after their slot had lost its data.
  static let lostPrefix: [UInt8] = Array("__tern:lost:".utf8)
  private static let mark: [UInt8] = Array("replaced".utf8)
  private static let tags: [[UInt8]] = Bucket.firstTags(HashSlot.count) { $0 }

  /// A single server has one, for slot 0.
  static func key(of slot: Int) -> MirrorKey { MirrorKey(prefix + tags[slot]) }

  /// Records the run of a primary. Returns whether any has restarted or was replaced since the switch.
  static func note(_ watch: TargetWatch, _ context: MirrorContext) -> Bool {
    context.withCore { core in
      func run(_ command: String, _ words: [UInt8]...) -> [UInt8]? {
        try? core.execute(forMirror: [Array(command.utf8), runsKey] + words, now: context.wallMilliseconds)
      }
      let (address, id): ([UInt8], [UInt8]) = (Array("\(watch.address)".utf8), Array((watch.runID ?? "").utf8))
      _ = run("HSETNX", address, id)
      let remaining: Int = context.primaries.count { run("HEXISTS", Array("\($0)".utf8)) == Array(":1\r\n".utf8) }
      // The mark is a field too, so the lengths differ from then on.
      if run("HLEN") == Array(":\(remaining)\r\n".utf8), run("HGET", address)?.dropLast(2).suffix(id.count) == id[...] { return false }
      _ = run("HSET", mark, address)
      return true
    }
  }

  static func forgetRuns(_ context: MirrorContext) {
    context.withCore { try? $0.restore(runsKey, nil, expiry: 0, now: context.wallMilliseconds) }
  }
}
