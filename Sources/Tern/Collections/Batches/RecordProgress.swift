/// How far a change in batches has come. See <doc:LargeChanges>.
public struct RecordProgress: Hashable, Sendable {
  /// A closure that receives the progress after each commit, without the node's lock. The next batch waits until the
  /// closure returns, and an error that it throws ends the call.
  public typealias Handler = nonisolated(nonsending) (RecordProgress) async throws -> Void

  /// The number of records that were inserted, updated or deleted. For a migration it includes earlier calls and other
  /// instances.
  public let completed: Int
  /// The number of records that was expected at the start; nil unless an index can count the matches, or the input is a
  /// `Collection`. Other writes can make it too high or too low. In the last report it equals ``completed``.
  public let total: Int?
}
