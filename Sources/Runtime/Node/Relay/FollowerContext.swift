/// The facts that the follower's end of the relay reads. A replayed command can change them, so they are not passed as
/// values.
protocol FollowerContext: AnyObject {
  var now: Int64 { get }
  var runID: String { get }
  var leads: Bool { get }
  var leadingEpoch: UInt64? { get }
  var isMixed: Bool { get }
  var quorum: QuorumNode? { get }
  var relay: Relay? { get }
  var holding: Holding { get }
  var shutdown: Shutdown { get }
  var primaryEndpoint: (host: String, port: Int)? { get }
  var isConnectedToPrimary: Bool { get }
  /// `UpstreamMachine.link`
  var streamLink: Int { get }
  var isSyncing: Bool { get }
  /// As for TERN READY.
  var isReady: Bool { get }
  var program: EmbeddingProgram { get }
  func publishStanding()
  func endReadLease()
  func includes(_ position: HistoryPosition) -> Bool
}
