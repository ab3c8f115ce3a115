internal import TernEngine

/// One attempt at a write: its conditions, and the work that the leader does if they hold.
package final class CommitEntry {
  enum Work {
    /// Encoded commands, each with its own reply or error, as between MULTI and EXEC.
    case commands([UInt8])
    /// Encoded plain writes. If one fails, all are undone.
    case effects([UInt8])
    case ids([IDRequest])
    /// Waits until the keys of the footprint may be written. It then ends as a conflict.
    case turn
  }

  let work: Work
  @exclusivity(unchecked) var footprint: Footprint = Footprint()
  @exclusivity(unchecked) var ids: [IDUse] = []
  /// The indexes that the leader must check for the sender, as in `RecordSchema.uniqueIndexes`.
  @exclusivity(unchecked) var uniqueIndexes: String = ""
  @exclusivity(unchecked) var claim: Claim = Claim()

  // The remaining properties are not sent.

  /// Replaces the commands if the sender leads. It keeps its result as a Swift value.
  @exclusivity(unchecked) var localWork: ((Engine) throws -> Void)?
  /// The commands for a leader that takes no batches.
  @exclusivity(unchecked) var forwarded: ForwardedBatch?
  /// It was rehearsed for `Dialect.singleCommits`.
  @exclusivity(unchecked) var isSingleCommit: Bool = false
  /// The value that it leaves in the key of its line, if it changes that key.
  @exclusivity(unchecked) var newValue: Bytes??
  /// All that it changes, if it is a closure in a line.
  @exclusivity(unchecked) var writes: PendingWrites?
  /// How many milliseconds its call has needed for it.
  @exclusivity(unchecked) var buildTime: Int64 = 0

  init(_ work: Work) { self.work = work }

  /// An entry without commands or conditions. Like any that is applied, it ends the turn and the pause of its claim.
  convenience init(returningTurnOf name: Int) {
    self.init(.commands([]))
    claim.name = name
  }

  var commands: [UInt8] {
    switch work {
    case .commands(let bytes), .effects(let bytes): bytes
    case .ids, .turn: []
    }
  }

  var isEmpty: Bool { if case .commands(let bytes) = work { bytes.isEmpty && localWork == nil } else { false } }
  var isTurn: Bool { if case .turn = work { true } else { false } }
  var asksForIDs: Bool { if case .ids = work { true } else { false } }
}

/// What an entry asks of `Reservations` if it has a conflict.
struct Claim {
  enum Level: Int {
    case nothing
    /// Other entries wait before they write the keys that it reads.
    case keys
    /// All writers wait, including Redis clients.
    case everything
  }

  /// The same for all attempts of a call, and for the calls of one line.
  var name: Int = 0
  var level: Level = .nothing
  /// How long the leader waits for the next attempt.
  var milliseconds: Int = 0
}

/// The leader's decision about an entry.
enum Verdict {
  /// With the encoded replies. Effects have none, except for a SET NX that has found its key.
  case applied([UInt8])
  case failed(TernError)
  /// This key or prefix has changed; it is empty if the leader cannot tell which. If the claim now holds back all
  /// writers, `time` is the time at which to run the next attempt.
  case conflict(Bytes, time: Int64?)
  /// Another claim goes first. The entry can be sent again as it is. `value` is the key's `valueHash` at that moment.
  case wait(Bytes, value: Int64? = nil)
  /// The last id of each request, or the id that replaces the wrong guess of an insert.
  case ids([Int], term: Int)
  /// Its ids may have been given to others.
  case staleIDs
  /// The leader cannot check its unique indexes.
  case unchecked

  var replyByteCount: Int { if case .applied(let replies) = self { replies.count } else { 0 } }

  var isObstacle: Bool {
    switch self {
    case .conflict, .wait: true
    case .applied, .failed, .ids, .staleIDs, .unchecked: false
    }
  }

  /// The caller gets it, so it waits for the commit of the data that it depends on.
  var isFinal: Bool {
    switch self {
    case .applied, .failed: true
    case .conflict, .wait, .ids, .staleIDs, .unchecked: false
    }
  }
}
