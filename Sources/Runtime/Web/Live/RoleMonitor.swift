/// Notices within a tenth of a second when a node's role, its primary or the connection to it changes.
struct RoleMonitor: Sendable {
  struct State: Equatable, Sendable {
    var isReplica: Bool
    var isConnected: Bool
    var primary: String?
  }

  enum Change: Equatable, Sendable {
    case leads
    case follows(String)
    case lostPrimary(String)
    case connected(String)
    /// - Parameter milliseconds: how long there was no primary
    case failover(from: String, to: String, milliseconds: Int64)
  }

  /// After its start, a node may be its own primary until it has found another one.
  private static let startMilliseconds: Int64 = 3000

  private let own: String
  private var startedAt: Int64?
  private var state: State?
  /// The last primary, while there is none.
  private var former: String?
  private var lostAt: Int64?

  init(own: String) { self.own = own }

  mutating func look(_ new: State, now: Int64) -> [Change] {
    guard let old = state else {
      state = new
      startedAt = now
      return []
    }
    guard new != old else { return [] }
    state = new
    let (oldPrimary, newPrimary) = (primary(old), primary(new))
    let wasServed = !old.isReplica || old.isConnected
    let isServed = !new.isReplica || new.isConnected
    var changes: [Change] = []
    let isStarting = !old.isReplica && now - (startedAt ?? now) < Self.startMilliseconds
    if wasServed, !isServed, !isStarting {
      (former, lostAt) = (oldPrimary, now)
      if old.isReplica, let oldPrimary { changes.append(.lostPrimary(oldPrimary)) }
    }
    guard let newPrimary else { return changes }
    let isNew = newPrimary != oldPrimary
    if isNew { changes.append(new.isReplica ? .follows(newPrimary) : .leads) }
    guard isServed, isNew || !wasServed else { return changes }
    if new.isReplica { changes.append(.connected(newPrimary)) }
    // The first primary after the start is no failover.
    if let from = former ?? (wasServed && !isStarting ? oldPrimary : nil), from != newPrimary {
      changes.append(.failover(from: from, to: newPrimary, milliseconds: lostAt.map { now - $0 } ?? 0))
    }
    (former, lostAt) = (nil, nil)
    return changes
  }

  private func primary(_ state: State) -> String? { state.isReplica ? state.primary : own }
}

extension RoleMonitor.Change {
  /// For the list of events.
  var event: (text: String, isWarning: Bool) {
    switch self {
    case .leads: ("This node is the primary now.", false)
    case .follows(let primary): ("This node follows \(primary) now.", false)
    case .lostPrimary(let primary): ("The connection to the primary \(primary) is lost.", true)
    case .connected(let primary): ("This node receives the data of \(primary).", false)
    case .failover(let from, let to, let milliseconds):
      (
        "\(to) has taken over from \(from)\(milliseconds > 0 ? ", after \(milliseconds) ms without a primary" : "").",
        true
      )
    }
  }
}
