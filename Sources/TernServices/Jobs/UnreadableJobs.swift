internal import Tern

/// A job that a worker cannot decode may come from a newer version of the program, so it waits for another worker
/// without using an attempt.
///
/// The time when it first could not be read is part of its error text, which the next real attempt replaces.
enum UnreadableJobs {
  /// In milliseconds: how long such a job waits before it becomes a dead letter. It covers a slow deploy, or a rollback
  /// and its repair.
  static let waitMax: Int64 = 24 * 3600 * 1000
  private static let prefix: [UInt8] = Array("unreadable since ".utf8)

  /// - Parameter notes: unchanged by the delivery.
  static func postpone(_ result: JobResult, _ notes: JobNotes, _ keys: JobKeys, in db: borrowing Writer) throws {
    let now: Int64 = db.unixMilliseconds
    let since: Int64 = min(now, try db.hget(keys.errors, field: result.id, as: Bytes.self).flatMap(start) ?? now)
    let error: [UInt8] = result.error?.array ?? []
    guard now - since < waitMax else {
      return try db.markFailed(
        result.id, notes, Bytes(Array("no instance could read it for 24 hours: ".utf8) + error), keys)
    }
    try db.hset(keys.errors, field: result.id, value: Bytes(prefix + Array("\(since): ".utf8) + error))
    // Short at first, since the next worker may be a newer one.
    let pause: Int64 = min(max(250, (now - since) / 4), 60_000)
    try db.zadd(keys.delayed, score: Double(now + pause), member: result.id)
  }

  private static func start(in error: Bytes) -> Int64? {
    guard error.starts(with: prefix) else { return nil }
    return Bytes(Array(error.dropFirst(prefix.count).prefix { $0 != UInt8(ascii: ":") })).as(Int.self).map {
      Int64(max(0, $0))
    }
  }
}
