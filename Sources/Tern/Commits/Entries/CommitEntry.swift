internal import TernEngine

/// One attempt at an awaited write: its conditions, and the work that the leader does if they hold. The call's task
/// builds the entry, and then hands it over to the commit queue.
package final class CommitEntry {
  enum Work {
    /// RESP-encoded commands. Each gets its own reply or error, as between MULTI and EXEC.
    case commands([UInt8])
    /// RESP-encoded writes whose results the sender has already computed. If one of them fails, all are undone.
    case effects([UInt8])
    /// Requests for new ids from the leader's counters.
    case ids([IDRequest])
    /// Writes nothing, and waits until no other call's reservation covers the keys in `footprint`. The leader then
    /// answers with a conflict, which makes the call run its closure again.
    case reservation
  }

  let work: Work
  /// The entry's conditions: the data that the call has read, which must be unchanged on the leader.
  @exclusivity(unchecked) var footprint: Footprint = Footprint()
  /// The ids that the write uses. The leader checks them and raises their counters.
  @exclusivity(unchecked) var ids: [IDUse] = []
  /// The unique indexes that the leader must enforce for the sender, in the format of `RecordSchema.uniqueIndexes`.
  @exclusivity(unchecked) var uniqueIndexes: String = ""
  @exclusivity(unchecked) var claim: Claim = Claim()

  // The remaining properties are for the sender's own use, and are not part of the wire format.

  /// Runs instead of the commands if the sender is itself the leader. The closure stores its own result as a Swift
  /// value.
  @exclusivity(unchecked) var localWork: ((Engine) throws -> Void)?
  /// The commands in the form in which they are sent to a leader that does not accept batches.
  @exclusivity(unchecked) var forwarded: ForwardedBatch?
  /// The value that an update leaves in the key of its `ContendedKeyQueue`. It is `.some(nil)` if the entry deletes the
  /// key, and nil if the entry is not an update that changes the key.
  @exclusivity(unchecked) var newValue: Bytes??
  /// All values that the entry writes. It is only set for a closure in a `ContendedKeyQueue`, so that the next closure
  /// can build on them.
  @exclusivity(unchecked) var writes: PendingWrites?
  /// How long the call took to build this entry, in milliseconds.
  @exclusivity(unchecked) var buildTime: Int64 = 0

  init(_ work: Work) { self.work = work }

  /// Creates an entry without commands or conditions, to release the reservation of the claim with this name. Applying
  /// any entry ends its claim's reservation, and any pause of other writers that the claim has caused.
  convenience init(releasingReservationOf name: Int) {
    self.init(.commands([]))
    claim.name = name
  }

  var commands: [UInt8] {
    switch work {
    case .commands(let bytes), .effects(let bytes): bytes
    case .ids, .reservation: []
    }
  }

  var isEmpty: Bool { if case .commands(let bytes) = work { bytes.isEmpty && localWork == nil } else { false } }
  var isReservation: Bool { if case .reservation = work { true } else { false } }
  var asksForIDs: Bool { if case .ids = work { true } else { false } }
}

/// The reservation that an entry asks the leader for in case of a conflict, so that the call's next attempt can
/// succeed. See `Reservations`.
struct Claim {
  enum Level: Int {
    case nothing
    /// Other entries must wait before they write the keys that this entry has read.
    case keys
    /// All other writers must wait, including Redis clients.
    case everything
  }

  /// Identifies the reservation. All attempts of a call share a name, and so do all calls in one `ContendedKeyQueue`.
  var name: Int = 0
  var level: Level = .nothing
  /// How long the leader keeps the reservation while it waits for the call's next attempt.
  var milliseconds: Int = 0
}

/// The leader's decision about an entry.
enum Verdict {
  /// The entry was applied, and these are the RESP-encoded replies. An entry of `effects` has no replies, unless its
  /// SET NX has found an existing key.
  case applied([UInt8])
  case failed(TernError)
  /// A condition no longer holds. The bytes are the key or key prefix that has changed, and are empty if the leader
  /// cannot tell. If the leader now pauses all other writers for this call, `time` is the clock time that the next
  /// attempt must use, in milliseconds since 1970.
  case conflict(Bytes, time: Int64?)
  /// Another call's reservation has priority on this key, so the entry should be sent again later, unchanged. `value`
  /// is the key's `valueHash` at the time of the decision.
  case wait(Bytes, value: Int64? = nil)
  /// The leader has granted ids: the highest id for each `IDRequest`, or a single id that replaces the refused id of an
  /// insert. They are only valid in the leadership that `term` identifies.
  case ids([Int], term: Int)
  /// The entry was not applied, because other calls may have received its ids.
  case staleIDs
  /// The entry was not applied, because the leader cannot check one of the rules, or because an upsert may erase
  /// fields. The sender runs the write as a closure, and names the rules that it has checked.
  case unchecked

  var replyByteCount: Int { if case .applied(let replies) = self { replies.count } else { 0 } }

  /// Whether another writer has kept the entry from being applied, by a conflicting write or by a reservation.
  var isBlocked: Bool {
    switch self {
    case .conflict, .wait: true
    case .applied, .failed, .ids, .staleIDs, .unchecked: false
    }
  }

  /// Whether this decision ends the call. The caller sees such a decision, so it is only delivered after the data that
  /// it depends on are committed.
  var isFinal: Bool {
    switch self {
    case .applied, .failed: true
    case .conflict, .wait, .ids, .staleIDs, .unchecked: false
    }
  }
}
