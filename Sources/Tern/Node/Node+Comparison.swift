internal import TernDrivers
internal import TernNode

extension Node {
  /// The result of ``Node/compareMembers()``. Members are named by their ``Node/Member/id``.
  public struct DataComparison: Hashable, Sendable, CustomStringConvertible {
    /// A follower whose data differ from the leader's.
    public struct Difference: Hashable, Sendable {
      /// The id of the follower whose data differ.
      public let member: String
      /// Up to eight of the keys that differ, each truncated to 100 bytes.
      public let keys: [String]
    }

    /// The ids of the leader and, after it, of the members that have the same data. Empty if the comparison has failed.
    public let equalMembers: [String]
    /// The followers whose data differ from the leader's.
    public let differences: [Difference]
    /// The members that were not compared, such as a voter that is down. ``description`` has the reasons.
    public let skippedMembers: [String]
    /// A one-line summary of the comparison, for people to read.
    public let description: String

    /// Whether all voters and all connected followers were compared, and have the same data.
    public var allAgree: Bool { differences.isEmpty && skippedMembers.isEmpty }
  }

  /// Makes all members of the cluster compare their data at one position of the log, and returns their findings. It
  /// works on any instance. A follower that differs from the leader and a majority copies the leader's data afterwards.
  /// A leader that no follower agrees with stops serving. A fresh copy of the leader does not count as agreeing. See
  /// <doc:Durability>.
  ///
  /// Each member takes a snapshot at the same committed position, and sends digests of it to the leader. The comparison
  /// writes nothing, and neither reads nor writes wait for it. A member uses at most 2 % of a core, so a million short
  /// keys take about twenty seconds. The call has no time limit. A member gives up if its snapshot keeps more than an
  /// eighth of its memory, or less when memory is short.
  ///
  /// The members compare keys, values and expiry times, and the position and the pending ids of each consumer group.
  /// They do not compare expired keys, encodings, functions, search indexes or users.
  ///
  /// The members also compare their data automatically:
  ///
  /// - five seconds after a follower has connected, which covers each upgrade, restart and election
  /// - every minute while the data change, and otherwise after `tern-check-interval`, which is one day by default
  ///
  /// `tern-check-interval 0` turns the automatic comparisons off, except after a follower has connected during an alarm
  /// about differing data.
  ///
  /// - Throws: ``TernError/Code/refused`` if this node is not a member of a quorum; ``TernError/Code/notRunning``;
  ///   `CancellationError`, which ends only the wait.
  public func compareMembers() async throws -> DataComparison {
    try await awaitStart()
    let outcome: FirstOutcome<ComparisonResult?> = FirstOutcome()
    let isMember: Bool = try await whenUnlocked {
      try enterCoreTyped(refuses: false) { core in core.requestComparison { outcome.finish($0) } }
    }
    guard isMember else { throw TernError(.refused, "this node is not a member of a quorum, so it cannot compare") }
    let result: ComparisonResult? = await withTaskCancellationHandler {
      await withCheckedContinuation { outcome.resume($0) }
    } onCancel: {
      outcome.finish(nil)
    }
    guard let result else { throw CancellationError() }
    return DataComparison(result)
  }
}

extension Node.DataComparison {
  fileprivate init(_ result: ComparisonResult) {
    equalMembers = result.equal
    differences = result.differences.map { difference in
      Difference(
        member: difference.member, keys: difference.keys.map { String(decoding: $0.name.bytes, as: UTF8.self) })
    }
    skippedMembers = result.absences.map(\.member)
    description = result.summary
  }
}
