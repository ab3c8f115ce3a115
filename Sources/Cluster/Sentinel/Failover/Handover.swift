/// A healthy primary hands over its role to a replica. It holds back writes for a short time only. If the replica is
/// not ready by then, writes continue, and the primary is asked again later.
package struct Handover: Hashable, Sendable {
  let promoted: InstanceID
  /// How long writes may be held back in each attempt, in milliseconds.
  let pause: Int64
  /// The number of remaining attempts.
  var attemptsLeft: Int
  /// The latest order was accepted. If the primary now reports that no handover is under way, it has given up.
  var isAccepted = false
  /// When the next handover order is sent to the primary.
  var nextOrderAt: Int64?
  /// When both instances are asked for INFO again.
  var nextLook: Int64?
}

/// A primary's messages about its successor, to sentinels that are subscribed to it. They are not hello messages, so a
/// redis-sentinel ignores them.
struct Succession: Sendable {
  /// When the primary asked for a successor because it is shutting down.
  var resignation: Int64?
  /// The successor that the primary has reported, and how long this report is trusted.
  var successor: (id: InstanceID, until: Int64)?

  /// The primary's INFO has news.
  static let lookRequest: [UInt8] = Array("tern-look".utf8)
  /// `tern-handover,<run id>`
  static let resignationPrefix = Array("tern-handover,".utf8)
  /// `tern-successor,<run id>,<host>,<port>`
  static let successorPrefix = Array("tern-successor,".utf8)
}
