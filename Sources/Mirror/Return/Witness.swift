internal import TernEngine
internal import TernSharding

/// A key in each slot of the target, which is written before a switch and shows later that the slot has not lost its data.
///
/// The node may miss the report of a removal, and must then conclude it from the absence of a key. But a key is also absent after its
/// server has restarted without some data. A witness moves with its slot, is replicated with it, and is lost with it. Its value names the
/// server and its run, so that a restart from older files shows, too.
enum Witness {
  static let prefix: [UInt8] = Array("__tern:slot:".utf8)
  private static let tags: [[UInt8]] = Bucket.firstTags(HashSlot.count) { $0 }

  /// A single server has one, for slot 0.
  static func key(of slot: Int) -> MirrorKey { MirrorKey(prefix + tags[slot]) }

  static func text(_ server: ServerAddress, runID: String?) -> [UInt8] { Array("\(server) \(runID ?? "")".utf8) }

  /// Whether the keys that a server lacks in the witness's slot were removed.
  static func confirmsRemovals(_ value: [UInt8]?, on server: ServerAddress, runID: String?) -> Bool {
    guard let value else { return false }
    return !value.starts(with: text(server, runID: nil)) || value == text(server, runID: runID)
  }
}
