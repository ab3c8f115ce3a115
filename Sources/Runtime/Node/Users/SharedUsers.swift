internal import TernEngine
import TernQuorum

/// The users of a cluster with `tern-join`.
///
/// A change is a message in the log, with the user's whole new definition. So it is committed, stored, backed up and
/// cut off like a write, while no command about keys can reach it, and Redis skips it. Snapshots have the `UserTable`
/// in an auxiliary field.
///
/// Releases before 0.5.0 drop that field when they rewrite their files. Each member therefore names the digest of its
/// table in the handshake, and a leader with another one logs its whole table.
///
/// A change such as `ACL DELUSER ada`, sent to a follower, reaches all members in three steps.
///
/// 1. The follower forwards the command to the leader (`UserRouting.swift` in the engine). That file also makes a login
///    on a follower wait until the follower has reached the leader's position in the log, so that the login sees the
///    change.
/// 2. The leader writes the change to the log as a message (this file). Replicas that are not members receive spaces
///    instead of the message (`SecretRanges.swift`).
/// 3. Each member applies the change on top of the users of its own configuration, and closes the connections of the
///    deleted user (`UserOverrides.swift`).
final class SharedUsers: NodePart {
  private let member: MemberStanding
  private let recent: RecentChanges
  /// Takes the digest of each new table, for the next handshake.
  private let noteDigest: (UInt64) -> Void
  let overrides: UserOverrides
  /// The one that is in effect.
  private var table: UserTable = UserTable() { didSet { noteDigest(table.digest) } }
  /// Built while the log is loaded or repeated. Its earlier states must not take effect.
  private var replayed: UserTable? = UserTable()
  private var secrets: SecretRanges = SecretRanges()
  /// A member has another table than this leader.
  private var owesTable: Bool = false
  /// When this node last began to lead, by the steady clock.
  var electedAt: Int64 = .min
  /// As of the latest handshake.
  var isLeaderSharing: Bool = true
  var memberLogins: MemberLogins = MemberLogins()

  init(
    _ engine: Engine, _ effects: EffectList, _ member: MemberStanding, _ recent: RecentChanges,
    noteDigest: @escaping (UInt64) -> Void
  ) {
    self.member = member
    self.recent = recent
    self.noteDigest = noteDigest
    overrides = UserOverrides(engine, effects)
    super.init(engine, effects)
  }

  var digest: UInt64 { table.digest }
  /// The table that belongs to the present data; nil if users have never been changed.
  var snapshot: UserTable? { (replayed ?? table).isUsed ? replayed ?? table : nil }

  func tick() {
    overrides.closeLeaving()
    logTableIfOwed()
  }

  // MARK: the log

  /// A message on `UserChange.channel`, in the leader's stream or in a file.
  func noteEntry(_ message: UnsafeRawBufferPointer, from session: Session) {
    guard !session.gates.contains(.loader) else { return noteStored(Array(message)) }
    secrets.expectEntry(in: engine.log)
    guard let changes: [UserChange] = UserChange.decode(Array(message)) else { return }
    apply(changes, caller: nil)
  }

  /// Changes in a file. DEBUG RELOAD and DEBUG LOADAOF leave the users alone.
  func noteStored(_ bytes: [UInt8]) { replayed?.apply(UserChange.decode(bytes) ?? []) }

  func beginReplay(from start: UserTable?) { replayed = start ?? UserTable() }

  func endReplay(isComplete: Bool) { if let new: UserTable = replayed.take(), isComplete { replaceTable(by: new) } }

  func replaceTable(by new: UserTable) {
    let names: [[UInt8]] = Set(table.entries.keys).union(new.entries.keys).filter {
      table.entries[$0] != new.entries[$0]
    }
    table = new
    overrides.apply(table, to: names.sorted { $0.lexicographicallyPrecedes($1) }, skipsSteps: true)
  }

  private func apply(_ changes: [UserChange], caller: Session?) {
    engine.dirty += 1
    recent.usersChanged()
    guard !changes.contains(.revertAll) else { return replaceTable(by: UserTable(changes)) }
    table.apply(changes)
    overrides.apply(table, to: changes.compactMap(\.name), skipsSteps: false, caller: caller)
  }

  private func append(_ changes: [UserChange], caller: Session?) {
    secrets.expectEntry(in: engine.log)
    engine.effects.begin(engine.effects.selectedDatabase, 3, "PUBLISH")
    engine.effects.argument(Array(UserChange.channel.utf8))
    engine.effects.argument(UserChange.encode(changes))
    apply(changes, caller: caller)
  }

  /// Whether the log may grow by an entry that has not passed the gates of a command.
  var mayAppend: Bool { engine.gates.isDisjoint(with: [.paused, .busy, .loading]) && !member.isStopping }

  /// Under a leader of release 0.7 with a fixed list of members, users change on each member. The table would undo such
  /// a change at the next start.
  func refusal(ofLocalChange names: [[UInt8]]) -> String? {
    guard let name: [UInt8] = names.first(where: { table.entries[$0] != nil && !engine.access.isPerMember($0) })
    else {
      return nil
    }
    return
      """
      ERR the cluster shares the user '\(printable(name))', but its leader does not share users. Hand over to \
      a member with tern-join first
      """
  }

  // MARK: replicas

  /// A connection has become a replica.
  func noteReplica(_ id: Int, continues: Bool) {
    // The snapshot of a full sync has a table that is in use.
    guard let theirs: UInt64 = member.usersDigest(of: id), theirs != digest, continues || !table.isUsed else { return }
    owesTable = true
    logTableIfOwed()
  }

  private func logTableIfOwed() {
    guard owesTable, mayAppend else { return }
    owesTable = false
    if member.leads { append(table.changes, caller: nil) }
  }

  /// The log was loaded, cut or replaced.
  func logWasReplaced() { secrets = SecretRanges(start: table.isUsed ? engine.log.endOffset : 0) }

  func willTrimLog() { if table.isUsed { secrets.willTrim(engine.log, cursor: member.lowestCursor) } }

  func mayContinue(_ id: Int, from offset: Int64) -> Bool { max(offset, 0) >= secrets.start || member.getsUsers(id) }

  /// Prepares a part of the log for a replica.
  func conceal(_ bytes: inout [UInt8], from offset: Int64, for id: Int) {
    if table.isUsed, !member.getsUsers(id) { secrets.blank(&bytes, from: offset, of: engine.log) }
  }
}

extension SharedUsers: UserAuthority {
  var isSharing: Bool { isLeaderSharing || !member.follows }
  var isStarting: Bool { member.isStarting }
  var holdsLease: Bool { member.holdsLease }
  var hasResponsiveLeader: Bool { member.hasResponsiveLeader }

  func isCurrent(for session: Session) -> Bool { member.isCurrent(for: session, electedAt: electedAt) }

  func commit(_ changes: [UserChange], caller: Session) throws(CommandError) {
    guard member.leads else { throw CommandError("NOLEADER only the leader can change users; nothing was applied") }
    if member.isIsolated { throw Isolation.refusal }
    let check = LockoutCheck(access: engine.access)
    for change in changes {
      if let problem: String = check.problem(withShared: change, memberLogins, at: steadyTime) {
        throw CommandError("ERR \(problem)")
      }
    }
    append(changes, caller: caller)
    caller.noteLoggedChange()
    for name in member.membersWithoutSharedUsers {
      log(
        .warning,
        "The member \(name) does not share the cluster's users. Give it tern-join, or repeat the change of users there."
      )
    }
  }

  func willChangeLocally(_ name: [UInt8], to rights: UserRights?) throws(CommandError) {
    if let problem: String = LockoutCheck(access: engine.access).problem(withLocal: name, rights, member.configuration)
    {
      throw CommandError("ERR \(problem)")
    }
    if let refusal: String = refusal(ofLocalChange: [name]) { throw CommandError(refusal) }
    overrides.noteOwn(name, rights)
  }
}
