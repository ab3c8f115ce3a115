package import TernEngine
package import TernNode
package import TernSharding

/// Everything that a mirror takes from outside: `MirrorDriver` implements it for a real node, and
/// `Tests/Simulate/Mirror` in virtual time.
package protocol MirrorEnvironment: Sendable {
  var network: any ServerNetwork { get }
  /// Milliseconds since 1970.
  var wallMilliseconds: Int64 { get }
  /// Runs `body` under the node's lock. Clients may write between two calls.
  func withCore<Value>(_ body: (NodeCore) throws -> Value) rethrows -> Value
  /// See `NodeStatus.hasLed(until:)`.
  func hasLed(until time: Int64) -> Bool
  /// Runs `body` on the mirror's thread, after the present call. May be called from any thread, also under the node's
  /// lock.
  func soon(_ body: @escaping @Sendable () -> Void)
  /// Reads the log from the append-only file. Returns no bytes if the file is briefly behind, and nil if it does not
  /// reach back.
  func readLogFile(from offset: Int64, limit: Int) -> [UInt8]?
  /// Writes the node's data to a file. The completion runs on the mirror's thread, and receives the file's location, or
  /// nil if the node keeps no files.
  func saveSnapshot(_ completion: @escaping @Sendable (Result<String?, ServerFailure>) -> Void)
  func log(_ level: LogLevel, _ text: String)
}

/// The sizes of a mirror's steps. The simulator lowers them, so that few keys reach every case.
package struct MirrorLimits: Sendable {
  /// Bytes of the log in one step.
  package var chunkBytes: Int = 32 << 10
  /// Keys of a snapshot in one step, and twice the number of uncertain keys.
  package var stepKeys: Int = 512
  /// Unanswered bytes for one server. More waits in the ledger, where several changes of a key become one.
  package var openBytes: Int = 4 << 20

  package init() {}
}
