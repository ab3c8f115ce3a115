/// Recent events.
struct Journal: Sendable {
  struct Event: Sendable {
    enum Kind: String { case role, failover, sentinel, slow, log }
    var time: Int64
    var kind: Kind
    var isWarning = false
    var text: String

    var json: JSON {
      [
        "time": .integer(time), "kind": .string(kind.rawValue), "level": isWarning ? "warning" : "notice",
        "text": .string(text),
      ]
    }
  }

  /// A change of the primary.
  struct Failover: Sendable {
    var time: Int64
    var from: String?
    var to: String
    /// How long there was no primary; nil if that is not known.
    var milliseconds: Int64?

    var json: JSON {
      ["time": .integer(time), "from": JSON(from), "to": .string(to), "millis": JSON(milliseconds)]
    }
  }

  static let eventsMax = 100
  /// A busy node's slow commands and log lines must not displace everything else.
  static let eventsOfKindMax = 40
  static let failoversMax = 20
  /// Reports of several observers within this time are about one failover.
  private static let sameMilliseconds: Int64 = 30_000

  private(set) var events: [Event] = []
  /// By the group's name; a node's own reports are under the empty name.
  private(set) var failovers: [String: [Failover]] = [:]

  mutating func add(_ event: Event) {
    events.append(event)
    if events.count(where: { $0.kind == event.kind }) > Self.eventsOfKindMax,
      let i = events.firstIndex(where: { $0.kind == event.kind })
    {
      events.remove(at: i)
    }
    if events.count > Self.eventsMax { events.removeFirst() }
  }

  mutating func add(_ failover: Failover, group: String) {
    var list = failovers[group] ?? []
    if let i = list.lastIndex(where: { $0.to == failover.to && failover.time - $0.time < Self.sameMilliseconds }) {
      list[i].from = list[i].from ?? failover.from
      list[i].milliseconds = [list[i].milliseconds, failover.milliseconds].compactMap { $0 }.max()
    } else {
      list.append(failover)
      if list.count > Self.failoversMax { list.removeFirst() }
    }
    failovers[group] = list
  }

  /// The failovers of a group, oldest first.
  ///
  /// - Parameter isOwn: whether the node in this process belongs to the group, and its own reports do
  func failovers(of group: String?, isOwn: Bool) -> [Failover] {
    let reported = group.flatMap { failovers[$0] } ?? []
    guard isOwn else { return reported }
    var all = Journal()
    for failover in (reported + (failovers[""] ?? [])).sorted(by: { $0.time < $1.time }) {
      all.add(failover, group: "")
    }
    return all.failovers[""] ?? []
  }
}
