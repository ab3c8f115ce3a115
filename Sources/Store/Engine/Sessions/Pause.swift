/// Pauses for commands of clients, or only for writes. Each purpose is separate, so that CLIENT UNPAUSE does not end
/// the pause of a failover or a shutdown.
package struct Pause {
  package enum Purpose: Int, Sendable, CaseIterable {
    /// CLIENT PAUSE.
    case client
    /// FAILOVER: no writes before the role is handed over.
    case failover
    /// A shutdown waits for replicas, or saves.
    case shutdown
    /// Writers wait for a slow replica (`tern-repl-backpressure`).
    case backpressure
    /// Writers wait for a slow disk, since the log for it is in memory.
    case disk
    /// The data are being handed over to another server or a cluster.
    case handover
    /// The leader of a quorum lets its successor catch up.
    case election
    /// Writers wait for one transaction of the program, which has had several conflicts.
    case turn
  }

  private struct Order {
    /// In `Engine.steadyTime`. `.max` means until `endPause`.
    var until: Int64
    var allCommands: Bool
  }

  private var orders: [Order?] = Array(repeating: nil, count: Purpose.allCases.count)
  package private(set) var allCommands = false
  package private(set) var isOn = false
  /// Writers only wait for a slow disk, a slow replica, or a transaction that has priority after several conflicts.
  package private(set) var isForLag = false
  /// The time when the first pause ends by itself.
  package private(set) var nextEnd: Int64 = .max
  var waiting: [(session: Session, arguments: [[UInt8]])] = []
  /// Pauses that were ended in a transaction, which takes effect after it.
  var endsAfterTransaction: [Purpose] = []

  mutating func start(_ purpose: Purpose, until: Int64, allCommands: Bool) {
    let order = orders[purpose.rawValue]
    orders[purpose.rawValue] = Order(
      until: max(until, order?.until ?? until), allCommands: allCommands || order?.allCommands == true)
    endsAfterTransaction.removeAll { $0 == purpose }
    sum()
  }

  mutating func end(_ purpose: Purpose) {
    orders[purpose.rawValue] = nil
    sum()
  }

  /// It ends within moments, with a planned change of the leader.
  package var isForElection: Bool { isOn(.election) && !isOn(.client) }

  package func isOn(_ purpose: Purpose) -> Bool { orders[purpose.rawValue] != nil }

  func overdue(at now: Int64) -> [Purpose] {
    Purpose.allCases.filter { orders[$0.rawValue].map { now >= $0.until } ?? false }
  }

  private mutating func sum() {
    isOn = orders.contains { $0 != nil }
    allCommands = orders.contains { $0?.allCommands == true }
    isForLag =
      isOn
      && Purpose.allCases.allSatisfy { orders[$0.rawValue] == nil || $0 == .backpressure || $0 == .disk || $0 == .turn }
    nextEnd = orders.compactMap { $0?.until }.min() ?? .max
  }
}

extension Engine {
  func holdsBack(_ call: Call) -> Bool {
    let session = call.session
    guard !session.gates.contains(.primaryLink), !session.gates.contains(.replica), !session.gates.contains(.loader)
    else { return false }
    // The commands that a relay carries wait one by one.
    if pause.allCommands { return session.origin == nil || call.command.pointee.fullName != "replconf" }
    if pause.isForLag, call.isSentinelHello { return false }
    // TERN.COMMIT checks for itself which transaction has priority, so the pause lets it through.
    if pause.isForLag, pause.isOn(.turn), call.command.pointee.fullName == "tern.commit" { return false }
    return !flags(of: call).any.isDisjoint(with: [.write, .mayReplicate])
  }

  /// - Parameter until: in `steadyTime`. An existing pause for the same purpose becomes neither shorter nor weaker
  package func startPause(_ purpose: Pause.Purpose = .client, until: Int64, allCommands: Bool) {
    pause.start(purpose, until: until, allCommands: allCommands)
    gates.insert(.paused)
  }

  /// Ends the pause for a purpose. After the last one, waiting commands are executed in order of arrival.
  ///
  /// - Parameter logBytesMax: once the waiting commands have logged more, writers are paused again
  package func endPause(_ purpose: Pause.Purpose = .client, logBytesMax: Int = .max) {
    guard gates.contains(.paused), pause.isOn(purpose) else { return }
    // Waiting commands must not become part of the present transaction.
    guard hostTransaction.depth == 0 else {
      if !pause.endsAfterTransaction.contains(purpose) { pause.endsAfterTransaction.append(purpose) }
      return
    }
    pause.end(purpose)
    guard !pause.isOn else { return }
    gates.remove(.paused)
    let waiting = pause.waiting
    let logStart: Int64 = log.endOffset
    pause = Pause()
    // Their changes do not count as those of the client whose command ends the pause.
    let caller = tracking.tracker
    tracking.tracker = nil
    defer { tracking.tracker = caller }
    for (session, arguments) in waiting where session.gates.contains(.blocked) && !session.gates.contains(.closing) {
      guard log.endOffset - logStart <= logBytesMax else {
        if !pause.isOn(purpose) { startPause(purpose, until: .max, allCommands: false) }
        pause.waiting.append((session, arguments))
        continue
      }
      session.gates.remove(.blocked)
      session.blocked = nil
      execute(session, arguments)
      if let wake = session.onWake {
        if !session.gates.contains(.blocked) {
          session.onWake = nil
          wake()
        }
        continue
      }
      sessions.touch(session)
      if !session.gates.contains(.blocked) { sessions.resumed.append(session) }
    }
  }

  /// The role has changed. Waiting commands are executed under the new one.
  package func endPauses(besides purposes: [Pause.Purpose]) {
    for purpose in Pause.Purpose.allCases where !purposes.contains(purpose) { endPause(purpose) }
  }

  /// Ends pauses whose time has passed.
  package func endOverduePauses() {
    guard gates.contains(.paused), case let clock = steadyTime, clock >= pause.nextEnd else { return }
    for purpose in pause.overdue(at: clock) { endPause(purpose) }
  }

  @inline(never)
  func endPausesAfterTransaction() {
    let purposes = pause.endsAfterTransaction
    pause.endsAfterTransaction = []
    for purpose in purposes { endPause(purpose) }
  }
}

extension Engine {
  /// See `Pause.isForLag`.
  package var writersLag: Bool { gates.contains(.paused) && pause.isForLag }
  /// Whether the embedding program's writes may have to wait. Defined here because other modules would call `Gates`
  /// through a witness table.
  package var mayDelayWriters: Bool { !gates.isDisjoint(with: [.paused, .noLease]) }
  /// Nothing may change, not even by expiry.
  var holdsStill: Bool { gates.contains(.paused) && !pause.isForLag }
}

extension Call {
  /// The hello messages of sentinels. They arrive on the same connection as their PINGs, so a delay would make this
  /// node look dead.
  var isSentinelHello: Bool {
    count == 3 && command.pointee.fullName == "publish" && self[1].buffer.elementsEqual("__sentinel__:hello".utf8)
  }
}
