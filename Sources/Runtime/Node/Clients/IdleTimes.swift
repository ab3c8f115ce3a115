/// How long each client has been silent, by the steady clock.
///
/// A request only stamps its session with the time of day, which costs nothing. If idle times were computed from that
/// stamp, setting the clock forward would disconnect every client. So a stamp is converted once, when it is first seen.
struct IdleTimes {
  private struct Request {
    /// `Session.lastInteraction`
    let stamp: Int64
    let steadyTime: Int64
  }

  /// The last request of each session, by its id.
  private var requests: [Int64: Request] = [:]
  /// In steady time; nil before the first update.
  private var updatedAt: Int64?

  /// - Parameters:
  ///   - stamps: the id and `lastInteraction` of every session
  ///   - now: milliseconds since 1970
  mutating func update(_ stamps: some Sequence<(Int64, Int64)>, now: Int64, steadyTime: Int64) {
    // A new stamp was made after the last update.
    let ageMax: Int64 = updatedAt.map { steadyTime - $0 } ?? .max
    var present: [Int64: Request] = Dictionary(minimumCapacity: requests.count)
    for (id, stamp) in stamps {
      if let known: Request = requests[id], known.stamp == stamp {
        present[id] = known
      } else {
        let age: Int64 = min(max(0, now - stamp), ageMax)
        present[id] = Request(stamp: stamp, steadyTime: steadyTime - age)
      }
    }
    requests = present
    updatedAt = steadyTime
  }

  /// The idle time of a session at the last update.
  func milliseconds(of id: Int64) -> Int64 {
    guard let updatedAt, let request: Request = requests[id] else { return 0 }
    return updatedAt - request.steadyTime
  }
}
