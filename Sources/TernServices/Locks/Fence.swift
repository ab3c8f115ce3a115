public import Tern

/// Proof of holding a lock. Each holder has a greater ``token`` than the one before.
///
/// A process that was suspended may not know yet that it has lost its lock. Protect its writes with the fence: in the
/// same keyspace with `db.require`, and elsewhere by sending the token to a system that refuses smaller ones than it
/// has seen.
public struct Fence: Codable, Hashable, Sendable {
  /// The lock's name.
  public let lock: Bytes
  /// Grows from holder to holder.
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
  /// - Throws: `lockLost`. For a command of yours, `run` throws an error with the `serverCode` `LOCKLOST`.
  public borrowing func require(_ fence: Fence) throws {
    guard try lockRecord(LockKeys.held(fence.lock))?.token == fence.token else {
      throw TernError(
        .lockLost, "the lock '\(fence.lock)' is no longer held under token \(fence.token)", serverCode: "LOCKLOST")
    }
  }
}
