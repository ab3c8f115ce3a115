extension DownstreamMachine {
  /// CONFIG RESETSTAT.
  package mutating func resetStatistics() {
    fullSyncs = 0
    partialSyncsAccepted = 0
    partialSyncsRefused = 0
    partialSyncsFromDisk = 0
    fullSyncReasons = [:]
    lagDrops = 0
  }
}
