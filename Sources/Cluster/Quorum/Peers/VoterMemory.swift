/// Remembers how much data each of the other voters can hold.
///
/// A voter's report counts for as long as it has its seat, also while it is down. Otherwise the data could grow during
/// its restart until it cannot load them.
package struct VoterMemory: Sendable {
  /// A voter that reports no limit has no entry.
  private var bytesMax: [MemberName: Int] = [:]

  package init() {}

  /// The voter with the lowest limit, or nil if none has reported one.
  package var smallest: (name: MemberName, bytes: Int)? {
    bytesMax.min { ($0.value, $0.key) < ($1.value, $1.key) }.map { (name: $0.key, bytes: $0.value) }
  }

  package mutating func update(from coordinator: Coordinator) {
    let voters: [MemberName] = coordinator.newestMembership.names.filter { $0 != coordinator.state.name }
    bytesMax = bytesMax.filter { voters.contains($0.key) }
    for name in voters {
      if let status: PeerStatus = coordinator.status(of: name) { bytesMax[name] = status.outlook.dataBytesMax }
    }
  }
}
