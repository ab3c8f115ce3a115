package import TernQuorum

/// One round of fencing in one epoch: the members that were asked, and their answers.
package struct FenceRound: Hashable, Sendable {
  package typealias Reply = Election<InstanceID>.Reply

  /// In a planned failover: when the members must have written down the epoch. nil if they have, or need not.
  var preparesUntil: Int64?
  var preparations: [InstanceID: Preparation] = [:]
  enum Preparation: Hashable, Sendable { case awaited, done, refused }
  /// No member is asked before this time, so that pending writes can be acknowledged.
  var asksFrom: Int64
  /// The leader is asked first, and the others when it has answered, or at this time.
  var leaderFirstUntil: Int64?
  /// When enough members had answered. The others get a little more time, as one of them may have more data.
  var sufficientSince: Int64?
  private(set) var entries: [Entry] = []

  struct Entry: Hashable, Sendable {
    let id: InstanceID
    var reply: Reply
  }

  init(asksFrom: Int64) { self.asksFrom = asksFrom }

  /// When the round continues if no answer arrives; `.max` if only answers matter.
  func nextStep(now: Int64) -> Int64 {
    [
      preparesUntil, asksFrom > now ? asksFrom : nil, leaderFirstUntil,
      sufficientSince.map { $0 + SentinelTiming.fenceGrace },
    ]
    .compactMap(\.self).min() ?? .max
  }

  /// The highest epoch whose leader has confirmed that it stood down, which ends its leases.
  var released: UInt64? {
    entries.compactMap { if case .answered(let answer) = $0.reply { answer.lastLed } else { nil } }.max()
  }

  subscript(id: InstanceID) -> Reply? {
    get { entries.first { $0.id == id }?.reply }
    set {
      guard let newValue else { return entries.removeAll { $0.id == id } }
      if let at = entries.firstIndex(where: { $0.id == id }) {
        entries[at].reply = newValue
      } else {
        entries.append(Entry(id: id, reply: newValue))
      }
    }
  }
}
