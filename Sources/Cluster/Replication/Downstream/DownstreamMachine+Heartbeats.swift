// A leader's heartbeats, which travel in a member's stream without being part of the log.
extension DownstreamMachine {
  /// A leader of 0.7.0 sends heartbeats only to the members that announce this.
  static let heartbeatCapability: String = "tern-heartbeats"

  package mutating func scheduleHeartbeat(for id: Int) -> [DownstreamAction] {
    guard let index = index(of: id), replicas[index].streams else { return [] }
    replicas[index].isHeartbeatDue = true
    return [.logAvailable(id)]
  }

  /// Whether to send one now. Only the end of the log is known to lie between two transactions.
  package mutating func takeHeartbeat(for id: Int) -> Bool {
    guard let index = index(of: id), replicas[index].isHeartbeatDue, replicas[index].handed == logEnd else {
      return false
    }
    replicas[index].isHeartbeatDue = false
    return true
  }

  package func hasHandedWholeLog(to id: Int) -> Bool {
    index(of: id).map { replicas[$0].streams && replicas[$0].handed == logEnd } ?? false
  }

  /// - Parameter hasReplicas: the member passes the log on, and its own replicas would time out without pings
  package mutating func heartbeatAnswered(by id: Int, hasReplicas: Bool) {
    if let index = index(of: id) { replicas[index].needsPings = hasReplicas }
  }
}
