/// What `RelayFollower` needs from its node. It is used under the node's lock.
///
/// The follower reads these properties each time instead of receiving them as arguments, because executing a deferred
/// command can change them.
protocol FollowerContext: AnyObject {
  var now: Int64 { get }
  var runID: String { get }
  var leads: Bool { get }
  var leadingEpoch: UInt64? { get }
  var quorum: QuorumNode? { get }
  var relay: Relay? { get }
  var holding: Holding { get }
  var shutdown: Shutdown { get }
  var primaryEndpoint: (host: String, port: Int)? { get }
  var isConnectedToPrimary: Bool { get }
  /// The ID of the current replication connection to the leader (`UpstreamMachine.link`).
  var streamLink: Int { get }
  var isSyncing: Bool { get }
  /// Whether the node is ready to serve clients, by the test that TERN READY uses.
  var isReady: Bool { get }
  var program: EmbeddingProgram { get }
  func publishStanding()
  func endReadLease()
  func includes(_ position: HistoryPosition) -> Bool
}
