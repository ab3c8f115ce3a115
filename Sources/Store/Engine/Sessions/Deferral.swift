/// Which commands of clients wait for the leader, on a member that does not lead.
package struct DeferralRules {
  /// Reads wait until the node has the leader's position. TERN MEMBERS and TERN HANDOVER go to the leader.
  package var reads: Bool = false
  /// `tern-forward`: writes go to the leader.
  package var writes: Bool = false
  /// The leader counts the subscribers of all members, so PUBSUB goes there with the writes.
  package var subscribers: Bool = false
  /// The epoch that this node leads; nil if it does not.
  package var leadingEpoch: UInt64?
  /// Sessions with a new `Deferral`. The node blocks them after their input.
  package var arrivals: [Session] = []
}

/// Commands of a client that wait for the leader. Everything that has arrived with them is set aside, too. So one
/// position of the leader serves a whole pipeline, and no command that came after it was asked for.
package final class Deferral {
  package enum Kind {
    case read
    /// `run` goes to the leader.
    case forward
    /// `run` is an EXEC, which goes there with its queue.
    case transaction
    /// The commands have waited for an earlier one, and need another look.
    case rest
  }

  /// What a stretch of a session's replies depends on.
  package enum Replies {
    /// Nothing that a failover could take back.
    case final
    /// They show this node's data, and their commands have changed nothing.
    case reads
    /// They show this node's data, and may have changed something else, such as the selected database or a cursor of a
    /// search.
    case readsAndMore
  }

  package var kind: Kind = .rest
  /// Encoded commands, and the number of their replies.
  package var run: [UInt8] = []
  package var count: Int = 0
  /// The commands after `run`.
  package var later: [UInt8] = []
  /// The reads at the beginning of this pipeline have run without the commands after them. A pipeline is split only
  /// once, since each part can cost a round trip and a copy of the remaining commands.
  package var wasSplit: Bool = false
  /// `run` may change data, so it must not be sent twice.
  package var writes: Bool = false
  /// `run` is one command that may wait for ever.
  package var blocks: Bool = false
  /// The flags that any command of `run`, or of its transaction, has.
  @exclusivity(unchecked) var flags: CommandFlags = []
  /// `run` is a WATCH.
  package var watches: Bool = false
  /// The first command follows CLIENT REPLY SKIP.
  package var isMuted: Bool = false
  /// So many further single commands may get a receipt.
  @exclusivity(unchecked) var receiptsLeft: Int = 0
  /// `run` must not begin unless the leader can wait for its disk.
  package var needsDisk: Bool = false
  /// Further commands may join `run`.
  var isOpen: Bool = false
  @exclusivity(unchecked) package var ties: LeaderTies = LeaderTies()
  /// Where stretches of the reply buffer begin. Empty unless one of them shows this node's data.
  @exclusivity(unchecked) package var stretches: [(start: Int, replies: Replies)] = []
  /// When the first command began to wait, by the node's steady clock.
  package var since: Int64?

  package init() {}

  package var hasScripts: Bool { !flags.isDisjoint(with: [.runsScript, .ofScripting]) }
  /// A command may read keys that a client caches.
  package var readsKeys: Bool { !flags.isDisjoint(with: [.readonly, .runsScript]) }

  /// The replies from `offset` on are of this kind.
  package func note(_ replies: Replies, from offset: Int) {
    if replies != stretches.last?.replies ?? .final { stretches.append((offset, replies)) }
  }

  /// Removes and returns all commands.
  package func take() -> [UInt8] {
    var bytes: [UInt8] = isMuted ? RESPCommand.encode("CLIENT", "REPLY", "SKIP") + run : run
    if bytes.isEmpty { swap(&bytes, &later) } else { bytes += later }
    kind = .rest
    run = []
    later = []
    count = 0
    isMuted = false
    isOpen = false
    return bytes
  }
}
