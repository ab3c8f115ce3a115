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
  /// works on any instance. The members also do this [by themselves](doc:Durability#Members-compare-their-data).
  ///
  /// A follower that differs from the leader and a majority copies the leader's data afterwards. Reads and writes go
  /// on meanwhile. Each member uses at most 2 % of a core, so the call takes long if there are many keys. It has no
  /// time limit.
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
