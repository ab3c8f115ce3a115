internal import TernEngine
internal import TernReplication

/// The full syncs that this node receives, one after the other.
package struct IncomingSyncs {
  /// Why the data differ from the primary's until the next full sync; see `NodeCore.streamCommandFailed`.
  package internal(set) var divergence: String? { didSet { if divergence == nil { hidesData = false } } }
  /// A comparison has proved the data wrong, so not even stale reads get them. This ends with the `divergence`.
  var hidesData: Bool = false
  /// How a member avoids them.
  var rejoining: RejoiningState = RejoiningState()
  /// The present or last one.
  package private(set) var latest: ReceivedSync?

  mutating func begin(from primary: ServerAddress?, now: Int64) {
    latest = ReceivedSync(
      number: (latest?.number ?? 0) + 1, host: primary?.host ?? "", port: primary?.port ?? 0, began: now)
  }

  /// The data are in place, or were given up.
  mutating func end(now: Int64) { latest?.ended = now }
}

/// A full sync as traces show it.
package struct ReceivedSync: Hashable, Sendable {
  /// 1 for the first since the start.
  package var number: Int
  package var host: String
  package var port: Int
  /// When the first data arrived, in milliseconds since 1970.
  package var began: Int64
  /// When the data were in place, or were given up.
  package var ended: Int64?
}
