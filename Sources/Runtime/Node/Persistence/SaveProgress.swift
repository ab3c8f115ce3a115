/// The progress of writing a snapshot.
package struct SaveProgress: Hashable, Sendable {
  package enum Kind: String, Sendable { case rdb, aof }
  package var kind: Kind
  package var keys = 0
  package var keysTotal: Int
  package var bytes = 0
  /// Replaced data that only snapshots still need. INFO calls this copy-on-write.
  package var retiredBytes = 0
  package var retiredBytesMax = 0
  /// Milliseconds since 1970.
  package var startedAt: Int64
  package var movedAt: Int64

  package init(_ kind: Kind, keysTotal: Int, startedAt: Int64) {
    self.kind = kind
    self.keysTotal = keysTotal
    self.startedAt = startedAt
    movedAt = startedAt
  }

  package var progress: WorkProgress {
    WorkProgress(done: Int64(keys), total: Int64(keysTotal), milliseconds: movedAt - startedAt, bytes: Int64(bytes))
  }
}

package struct SavePacing: Hashable, Sendable {
  /// 0 is no limit.
  package var bytesPerSecondMax = 0
  /// `rdb-key-save-delay`, with which tests slow down a save.
  package var keyDelayMicroseconds = 0
}
