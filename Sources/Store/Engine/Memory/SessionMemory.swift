extension Session {
  /// The approximate size of a session's own objects.
  static let ownBytes = 1 << 10
  /// The maximum size of the reply buffer of a quiet client. Active clients keep buffers of up to 64 KB. Only their
  /// contents count, as otherwise the account would change with every reply.
  package static let quietReplyBytesMax = 1 << 10

  /// The memory that this connection uses.
  package var memoryBytes: Int {
    Session.ownBytes + max(inputBytes, inputCapacity) + (partial?.memoryBytes ?? 0) + outputBytes
      + transaction.memoryBytes
      + subscriptions.memoryBytes + (tracking?.memoryBytes ?? 0) + name.count + libraryName.count + libraryVersion.count
  }

  /// Replies that are being written, are held for durability, or were not accepted by the client yet.
  var outputBytes: Int { reply.count + (held?.waitingBytes ?? 0) + unsentBytes }
}

/// The account of a session.
struct SessionAccount {
  var share = SessionMemory()
  /// The size of messages that were written since the session last had no waiting output.
  var invalidationBytes = 0
  /// `maxmemory-clients` has selected the session, and its connection is about to be closed.
  var isEvicted = false
  /// The session's last interaction when its reply buffers were last freed.
  var shrunkAfter: Int64 = -1
}

extension Transaction {
  /// MULTI's queue, and the watched keys here and in the engine's table.
  var memoryBytes: Int { queuedBytes + watchedBytes * 2 + watchCount * 128 }
}

extension SessionTracking {
  var memoryBytes: Int { prefixes.reduce(0) { $0 + $1.count + 48 } }
}

extension Subscriptions {
  var memoryBytes: Int { channels.bytes + patterns.bytes + shards.bytes + (count + shards.count) * 64 }
}
