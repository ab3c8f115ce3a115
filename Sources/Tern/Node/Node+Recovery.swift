internal import TernDrivers
internal import TernEngine
internal import TernNode

extension Node {
  /// Says in a few sentences what ``recoverAlone()`` would keep, and what it may lose. Changes nothing.
  ///
  /// - Throws: ``TernError/Code/refused`` if this node is not a member of a quorum, or if it leads one or follows a leader.
  public func recoveryReport() throws(TernError) -> String {
    try enterCoreTyped(refuses: false) { core throws(TernError) in
      do throws(CommandError) { return try core.status.recoveryReport().joined(separator: "\n") } catch {
        throw TernError(.refused, error.line)
      }
    }
  }

  /// Makes this node the leader and the only member, after the majority of its cluster is lost for good. Acknowledged writes that only the
  /// others had are lost. See <doc:Durability>.
  ///
  /// - Throws: as ``recoveryReport()``.
  public func recoverAlone() async throws {
    try await awaitStart()
    let failure: String? = try await withCheckedThrowingContinuation { continuation in
      do throws(TernError) {
        try enterCoreTyped(refuses: false) { core in core.recover(now: host.clock.wallMilliseconds()) { continuation.resume(returning: $0) }
        }
      } catch {
        continuation.resume(throwing: error)
      }
    }
    if let failure { throw TernError(.refused, failure) }
  }
}
