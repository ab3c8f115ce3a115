package import TernEngine
package import TernNode

/// Decides whether this instance can answer read-only commands itself. If the leader answers, decides whether its reply
/// settles earlier writes with an unknown outcome.
package struct CommandRead {
  /// All members give the same replies for the same data.
  private let readsKeys: Bool
  private let wantsToken: Bool
  /// The unknown outcomes that a reply of the leader settles.
  private var unsettled: (outcomes: OpenOutcomes, mark: Int)?

  package init(_ batch: ForwardedBatch, _ table: CommandTable) {
    readsKeys = batch.commands.allSatisfy { $0.isSameOnAllMembers(table) }
    wantsToken = batch.wantsToken
  }

  /// Whether the call first tries `Instance.readHere`.
  var triesOwnData: Bool { (readsKeys || ShortcutPlants.has(.answersAnyCommand)) && !wantsToken }

  /// Whether a snapshot may stand in for the leader.
  package static func mayUse(_ board: SnapshotBoard, checksSlots: Bool) -> Bool { !checksSlots && board.servesCommands }

  /// Precedes the first attempt on the leader. Only the reply to a read of data waits for the leader's whole log.
  mutating func willAskLeader(_ commits: CommitState) {
    guard readsKeys else { return }
    unsettled = (commits.openOutcomes, commits.openOutcomes.mark)
  }

  package func take(_ outcome: ForwardedBatch.Outcome) {
    guard let unsettled, case .success? = outcome.replies.first else { return }
    unsettled.outcomes.close(upTo: unsettled.mark)
  }
}
