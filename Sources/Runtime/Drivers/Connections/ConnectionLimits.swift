internal import Synchronization
import TernEngine
internal import TernNode

/// Settings that connections read without the lock.
final class ConnectionLimits: Sendable {
  /// Once this many bytes of replies have accumulated, they are sent before more requests are executed. The system
  /// would have to provide and clear larger buffers for each batch.
  static let togetherBytesMax = 64 << 10
  private static let replyBytesPerLockHoldMax = 1 << 20

  private let queryBytesValue = Atomic(0)
  private let outputBytesValue = Atomic(Int.max)
  private let togetherBytesValue = Atomic(ConnectionLimits.togetherBytesMax)
  private let readingLooks = Atomic(ReadingPace.looksMax)
  private let keepaliveSecondsValue = Atomic(0)
  private let clientsValue = Atomic(0)
  private let handshake = Atomic(Handshake.clientMilliseconds)
  private let replica = Atomic(false)
  private let level = Atomic(0)

  init(_ configuration: Configuration) { adopt(configuration) }

  func adopt(_ configuration: Configuration) {
    queryBytesValue.store(configuration.clientQueryBufferLimit, ordering: .relaxed)
    let limits = configuration.clientOutputBufferLimits
    let normal = Int(clamping: limits.normal.hardBytes)
    outputBytesValue.store(Self.lowest(normal, Int(clamping: limits.pubsub.hardBytes)) ?? .max, ordering: .relaxed)
    togetherBytesValue.store(
      Self.lowest(normal, configuration.clientMemoryMax) ?? Self.togetherBytesMax, ordering: .relaxed)
    keepaliveSecondsValue.store(configuration.tcpKeepalive, ordering: .relaxed)
    clientsValue.store(configuration.maxclients, ordering: .relaxed)
    level.store(LogLevel.allCases.firstIndex(of: configuration.loglevel) ?? 0, ordering: .relaxed)
  }

  /// The lowest of several limits, of which 0 means none.
  private static func lowest(_ limits: Int...) -> Int? { limits.filter { $0 > 0 }.min() }

  var queryBytes: Int { queryBytesValue.load(ordering: .relaxed) }
  var keepaliveSeconds: Int { keepaliveSecondsValue.load(ordering: .relaxed) }
  var clients: Int { clientsValue.load(ordering: .relaxed) }

  /// How long a TLS handshake may take. Tests shorten it.
  var handshakeMilliseconds: Int64 {
    get { handshake.load(ordering: .relaxed) }
    set { handshake.store(newValue, ordering: .relaxed) }
  }

  /// With less output, no client can exceed its `client-output-buffer-limit`.
  var outputBytes: Int { outputBytesValue.load(ordering: .relaxed) }

  /// The number of reply bytes after which the first ones are sent. If clients have a limit for unsent output, the
  /// replies to one read count as a whole, as in Redis. Otherwise the size of the system's buffers would decide which
  /// client exceeds the limit.
  var togetherBytes: Int { togetherBytesValue.load(ordering: .relaxed) }

  /// The number of reply bytes that a connection may produce during one hold of the node's lock.
  var replyBytesPerLockHold: Int {
    togetherBytes == Self.togetherBytesMax ? Self.togetherBytesMax : Self.replyBytesPerLockHoldMax
  }

  /// See `ReadingPace`. Tests set it, as they cannot rely on time.
  var readingLooksMax: Int {
    get { readingLooks.load(ordering: .relaxed) }
    set { readingLooks.store(newValue, ordering: .relaxed) }
  }

  var isReplica: Bool {
    get { replica.load(ordering: .relaxed) }
    set { replica.store(newValue, ordering: .relaxed) }
  }

  var logLevel: LogLevel { LogLevel.allCases[level.load(ordering: .relaxed)] }
}
