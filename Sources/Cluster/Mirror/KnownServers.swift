internal import TernEngine
internal import TernSharding

/// What shows that a primary of the target has lost writes which the mirror does not send again.
struct KnownServers {
  /// A server with another run ID has restarted.
  var runIDs: [ServerAddress: String] = [:]
  /// Primaries that may have such writes while their replicas do not, so that a failover loses them.
  var unreplicated: Set<ServerAddress> = []

  /// Whether nothing was lost on the way to these primaries, which are given with their run IDs.
  func areIntact(in primaries: [ServerAddress: String]) -> Bool {
    unreplicated.allSatisfy { primaries[$0] != nil } && primaries.allSatisfy { runIDs[$0.key] ?? $0.value == $0.value }
  }
}
