import TernWire

/// The histories that the local log belongs to.
///
/// Offsets are counted in two ways, and mixing them up loses or doubles a byte:
/// - A *position*, as in `master_repl_offset`, is the number of bytes since the history began. The log holds
///   `start..<end`.
/// - `PSYNC id offset` and `second_repl_offset` contain the number of a *byte*, and the first byte has number 1: a
///   replica that has applied everything up to position p asks for byte p + 1.
///
/// A failover gives the log a new id but keeps its bytes. The old id stays valid as `replid2` up to the position where
/// the new history begins, so that the other replicas of the failed primary can continue with a partial resync.
package struct ReplicationHistory: Hashable, Sendable {
  package private(set) var replid: ReplicationID
  /// `.none` unless this log began as the continuation of another one.
  package private(set) var replid2: ReplicationID
  /// The highest byte number that may be asked for under `replid2`; -1 without one.
  package private(set) var secondReplidOffset: Int64
  /// The histories that this log has continued, oldest first. Unlike `replid2`, they survive restarts and full syncs.
  package private(set) var ancestors: [FormerHistory]
  /// Signs the names that this node gives; nil: they are random only.
  package private(set) var origin: ReplicationOrigin?

  package init(replid: ReplicationID) {
    self.init(replid: replid, replid2: .none, secondReplidOffset: -1)
  }

  package init(replid: ReplicationID, replid2: ReplicationID, secondReplidOffset: Int64) {
    self.replid = replid
    self.replid2 = replid2
    self.secondReplidOffset = replid2.isNone ? -1 : secondReplidOffset
    ancestors = replid2.isNone ? [] : [FormerHistory(id: replid2, end: max(1, secondReplidOffset) - 1)]
  }

  /// A primary that restarts with data that it saved under `saved` at `offset`: writes may have been lost after the
  /// save, so the name is a new one, and the saved name is good only up to the saved offset.
  package static func restarted(saved: ReplicationID, offset: Int64, newID: ReplicationID) -> ReplicationHistory {
    ReplicationHistory(replid: newID, replid2: saved, secondReplidOffset: following(offset))
  }

  /// From now on, ids that this node creates are signed. `isNew`: the current id is also its own, and has not been sent
  /// to anyone yet.
  package mutating func sign(as origin: ReplicationOrigin, isNew: Bool) {
    self.origin = origin
    if isNew { replid = signed(replid) }
  }

  /// `REPLICAOF NO ONE` or a won election, with the log's end at `offset`.
  package mutating func becomePrimary(at offset: Int64, newID: ReplicationID) {
    rename(to: signed(newID), at: offset)
  }

  /// The bytes under the present name can no longer be vouched for (writes went unlogged, or `DEBUG CHANGE-REPL-ID`).
  package mutating func renew(_ newID: ReplicationID) { set(signed(newID)) }

  /// The data now are those of a full sync (`+FULLRESYNC id offset`).
  package mutating func adoptFullResync(_ id: ReplicationID) { set(id) }

  /// `+CONTINUE id` at `offset`: same bytes so far, another name from here on. False when the name is the one we had.
  package mutating func adoptContinue(_ id: ReplicationID, at offset: Int64) -> Bool {
    guard id != replid else { return false }
    rename(to: id, at: offset)
    return true
  }

  /// Adds the histories that precede the known ones, as files or a primary have listed them.
  package mutating func inherit(_ older: [FormerHistory]) {
    let known: [ReplicationID] = ancestors.map(\.id) + [replid]
    ancestors = Array((older.filter { !known.contains($0.id) } + ancestors).suffix(FormerHistory.countMax))
  }

  private mutating func rename(to id: ReplicationID, at offset: Int64) {
    let older: [FormerHistory] = ancestors
    set(id, replid2: replid, secondReplidOffset: Self.following(offset))
    inherit(older)
  }

  private func signed(_ id: ReplicationID) -> ReplicationID { origin.map { id.signed(by: $0) } ?? id }

  private mutating func set(_ replid: ReplicationID, replid2: ReplicationID = .none, secondReplidOffset: Int64 = -1) {
    let origin = self.origin
    self = ReplicationHistory(replid: replid, replid2: replid2, secondReplidOffset: secondReplidOffset)
    self.origin = origin
  }

  private static func following(_ offset: Int64) -> Int64 { offset < Int64.max ? offset + 1 : offset }
}

/// The part of the log that can be sent: positions `start..<end` from memory, and what precedes them from files.
package struct LogBounds: Hashable, Sendable {
  package var start: Int64
  package var end: Int64
  /// The beginning of the log in the append-only file's increments; nil if they do not reach up to `start`.
  package var diskStart: Int64?
  package init(start: Int64, end: Int64, diskStart: Int64? = nil) {
    self.start = start
    self.end = max(start, end)
    self.diskStart = diskStart
  }

  /// The lowest position that can be sent from either.
  package var reach: Int64 { min(start, diskStart ?? start) }
}

/// The part of the log in the append-only file.
package struct DiskLog: Hashable, Sendable {
  /// The lowest position that can be read.
  package var start: Int64
  /// From here on, the files are kept in any case; those before it were superseded by a rewrite, and are kept for
  /// replicas only.
  package var listedStart: Int64
  /// The files contain everything before this position.
  package var end: Int64
  package init(start: Int64, listedStart: Int64, end: Int64) {
    self.start = start
    self.listedStart = listedStart
    self.end = end
  }
}

package enum PartialResyncDecision: Hashable, Sendable {
  /// Send the log from this position on.
  case `continue`(from: Int64)
  case full(FullResyncReason)
}

package enum FullResyncReason: Hashable, Sendable, CustomStringConvertible {
  /// `PSYNC ?`: the replica has nothing yet.
  case firstContact
  case unknownID(asked: String, replid: ReplicationID, replid2: ReplicationID)
  /// `replid2` is known, but the histories differ before the requested byte.
  case forked(asked: Int64, validUpTo: Int64)
  case tooOld(asked: Int64, byBytes: Int64)
  case inTheFuture(asked: Int64, end: Int64)
  case noBacklog
  /// The old SYNC, which knows no other way.
  case forced

  /// As INFO names it: `sync_full_reason_<kind>`.
  package enum Kind: String, CaseIterable, Hashable, Sendable {
    case firstContact = "first_contact"
    case unknownID = "unknown_id"
    case forked
    case offsetTooOld = "offset_too_old"
    case offsetInTheFuture = "offset_in_the_future"
    case noBacklog = "no_backlog"
    case forced
  }

  package var kind: Kind {
    switch self {
    case .firstContact: .firstContact
    case .unknownID: .unknownID
    case .forked: .forked
    case .tooOld: .offsetTooOld
    case .inTheFuture: .offsetInTheFuture
    case .noBacklog: .noBacklog
    case .forced: .forced
    }
  }

  package var description: String {
    switch self {
    case .firstContact:
      "first contact: the replica asks for everything"
    case .unknownID(let asked, let replid, let replid2):
      "unknown replication id: the replica asked for '\(asked)', ours are '\(replid)' and '\(replid2)'"
    case .forked(let asked, let validUpTo):
      "the replica asked for byte \(asked) under the second replication id, which is valid up to \(validUpTo)"
    case .tooOld(let asked, let bytes):
      "offset too old by \(bytes) bytes: the replica asked for byte \(asked)"
    case .inTheFuture(let asked, let end):
      "the replica asked for byte \(asked), and the log ends with byte \(end)"
    case .noBacklog:
      "there is no backlog"
    case .forced:
      "forced: the replica sent SYNC, which asks for everything"
    }
  }
}

extension ReplicationHistory {
  /// Decides whether a replica that requests `PSYNC requestedID requestedOffset` can continue from there. `log` is nil
  /// while nothing is logged.
  package func partialResyncDecision(
    requestedID: some Collection<UInt8>, requestedOffset: Int64, log: LogBounds?
  ) -> PartialResyncDecision {
    if requestedID.first == UInt8(ascii: "?") { return .full(.firstContact) }
    let id = ReplicationID(requestedID)
    if id == nil || id != replid {
      guard let id, !replid2.isNone, id == replid2 else {
        return .full(.unknownID(asked: printable(requestedID), replid: replid, replid2: replid2))
      }
      guard requestedOffset <= secondReplidOffset else {
        return .full(.forked(asked: requestedOffset, validUpTo: secondReplidOffset))
      }
    }
    guard let log else { return .full(.noBacklog) }
    // The peer chose the number: compare before subtracting, Int64.min - 1 would trap.
    guard requestedOffset > log.reach else {
      let (distance, overflow) = log.reach.addingReportingOverflow(1).partialValue.subtractingReportingOverflow(
        requestedOffset)
      return .full(.tooOld(asked: requestedOffset, byBytes: overflow ? Int64.max : distance))
    }
    guard requestedOffset - 1 <= log.end else { return .full(.inTheFuture(asked: requestedOffset, end: log.end)) }
    return .continue(from: requestedOffset - 1)
  }
}
