public import Tern

/// Proof of holding a lock. Each holder of a lock has a greater ``token`` than the previous holder.
///
/// A process that was suspended may not know yet that it has lost its lock, so protect its writes with the fence. In
/// the same keyspace, call `db.require`. For writes to another system, send the token along, and have that system
/// refuse any token that is smaller than the greatest token it has seen.
public struct Fence: Codable, Hashable, Sendable {
  /// The lock's name.
  public let lock: Bytes
  /// The fencing token, a number that is greater for each new holder of the lock.
  public let token: Int

  package init(lock: Bytes, token: Int) {
    self.lock = lock
    self.token = token
  }
}

extension Writer {
  /// Checks that the lock is still held under this fence. The check is part of the transaction, so a former holder
  /// cannot write anything after its successor has.
  ///
  /// - Throws: `lockLost` if the lock is no longer held under this fence. If a custom command makes this call, the
  ///   caller of `run` gets an error with the `serverCode` `LOCKLOST`.
  public borrowing func require(_ fence: Fence) throws {
    guard try lockRecord(LockKeys.held(fence.lock))?.token == fence.token else {
      throw TernError(
        .lockLost, "the lock '\(fence.lock)' is no longer held under token \(fence.token)", serverCode: "LOCKLOST")
    }
  }
}
