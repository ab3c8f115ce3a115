package import TernWire

/// The replica's side: one link to a primary.
///
///     none ── replicate ──▶ waiting ── tick ──▶ connecting ── connected ──▶ handshake ─── +CONTINUE ───▶ connected
///      ▲                       ▲                    │                        │    │                       │  ▲
///      └─ becomePrimary ─ any  └──── refused, lost, timed out, garbage ──────┘    │ +FULLRESYNC, SYNC     │  │
///                              ▲                                                  ▼                       │  │
///                              └─────────────────────────────────────────── transfer ◀───────────────────┘──┘
///                                                                                                      loadFinished
///
/// The handshake: PING, then AUTH, REPLCONF listening-port, ip-address and capa in one write, then PSYNC with the
/// position at which the log ends. Unlike Redis, a failed full sync does not invalidate the old position: the data are
/// replaced only when the new ones are complete, so until then the old id and offset are true, and another primary may
/// continue from them.
///
/// Every length and line from the peer is bounded, and whatever breaks the protocol closes the link with a line in the
/// log.
package struct UpstreamMachine {
  package var configuration: UpstreamConfiguration
  package internal(set) var primary: ServerAddress?
  /// Where the data are: what PSYNC asks to continue. nil when nothing can be continued.
  package internal(set) var resume: ResumePoint?
  /// The offset up to which the append-only file is on disk; each ACK includes it as FACK. nil without a file.
  package internal(set) var fsyncedOffset: Int64?
  /// The applied offset at the primary's latest GETACK, if less than that was on disk.
  var syncOwed: Int64?
  /// When the link was last lost; nil if it is up or never was.
  package internal(set) var downSince: Int64?
  var state: State = .none
  /// The number of the present connection, or of the last one.
  package internal(set) var link = 0
  /// The bytes of all handshakes and full syncs so far.
  package internal(set) var setupBytes: Int64 = 0
  /// Attempts in a row that did not lead to a working link.
  var failures = 0
  /// The primary's latest refusal, which has been logged. It is repeated every second, often with the same text.
  package internal(set) var refusal: String?
  /// This node has no keys, whatever its offset is. A primary that has lost its data need not protect it.
  package var holdsNothing = false
  /// Lets a primary that has restarted from older files see whether this node has later writes. nil for a member.
  package var past: ReplicaPast?
  /// A link to the present address has worked, so the data are from there.
  var hasFollowedPrimary: Bool = false
  /// This node is a primary that takes its data back from a replica.
  package var reclaims: Bool = false
  /// FAILOVER: how far this node is with asking the primary-to-be to take over; see `prepareHandover`.
  package var handover = Handover.none
  var random: any RandomNumberGenerator & Sendable

  package enum Handover: Hashable, Sendable {
    case none
    /// The way to it is being made, while this node is a primary still.
    case preparing
    /// Only the request itself is missing.
    case ready
    /// The next PSYNC asks.
    case asking
    /// The request has left: the other one may have taken over, whatever becomes of the link.
    /// - Parameter isRepeated: the answer to an earlier one was lost.
    case asked(isRepeated: Bool)
    /// The answers stay here until the node has seen them.
    case accepted, refused(String)
  }

  package struct ResumePoint: Hashable, Sendable {
    package var replid: ReplicationID
    /// The position up to which the stream has been applied.
    package var offset: Int64
    package init(replid: ReplicationID, offset: Int64) {
      self.replid = replid
      self.offset = offset
    }
  }

  enum State: Sendable {
    /// This node is a primary.
    case none
    case waiting(until: Int64)
    case connecting(since: Int64)
    case handshake(Handshake)
    case transfer(Transfer)
    case connected(Live)
  }

  struct Handshake: Sendable {
    enum Step: Hashable, Sendable {
      case pong, auth, listeningPort, address, version, capabilities, member, release, admission, psync
    }
    /// Replies still to come, in order.
    var expected: [Step]
    var line = ReplyLine()
    var movedAt: Int64
    /// The position that PSYNC has asked for.
    var requested: ResumePoint?
    /// The `welcomed` action that is held back during the step `release`.
    var welcome: UpstreamAction?
  }

  struct Transfer: Sendable {
    enum Phase: Sendable {
      case header(ReplyLine)
      case sized(left: Int64)
      case marked(EOFMarkScanner)
      case loading
    }
    var phase: Phase
    /// nil when the primary knows only SYNC.
    var replid: ReplicationID?
    var offset: Int64
    var totalBytes: Int64?
    var readBytes: Int64 = 0
    var movedAt: Int64
    /// The time of the last empty line, which tells the primary that loading continues.
    var newlineAt: Int64
    /// Live stream that followed the RDB in the same reads.
    var early: [[UInt8]] = []
    var earlyByteCount = 0
    /// The primary disconnected after sending everything. Loading continues, and the stream is requested again
    /// afterwards.
    var isClosed = false
    var hasHeader: Bool { if case .header = phase { false } else { true } }
  }

  struct Live: Sendable {
    var movedAt: Int64
    var readOffset: Int64
    var appliedOffset: Int64
    var acknowledgedAt: Int64
    /// After the old SYNC there are no offsets to acknowledge.
    var isPrePSYNC: Bool
  }

  package init(configuration: UpstreamConfiguration, random: any RandomNumberGenerator & Sendable) {
    self.configuration = configuration
    self.random = random
  }
}

/// One line of the primary, gathered over reads. A bound keeps a peer that never ends its line from filling the memory.
struct ReplyLine: Sendable {
  static let bytesMax = 1024
  private var bytes: [UInt8] = []

  enum Outcome {
    case incomplete
    /// Without CRLF or LF.
    case line([UInt8])
    case tooLong
  }

  /// Takes bytes from `index` on, up to the line's end at most.
  mutating func take(_ source: UnsafeRawBufferPointer, _ index: inout Int) -> Outcome {
    while index < source.count {
      let byte = source[index]
      index += 1
      if byte == 10 {
        if bytes.last == 13 { bytes.removeLast() }
        defer { bytes = [] }
        return .line(bytes)
      }
      guard bytes.count < Self.bytesMax else { return .tooLong }
      bytes.append(byte)
    }
    return .incomplete
  }
}

extension UpstreamMachine {
  package var isReplica: Bool { primary != nil }
  /// `master_link_status:up`.
  package var isConnected: Bool { if case .connected = state { true } else { false } }
  package var wasRefused: Bool { refusal != nil }
  /// `master_sync_in_progress`.
  package var isSyncing: Bool { if case .transfer = state { true } else { false } }
  package var isLoading: Bool {
    if case .transfer(let transfer) = state, case .loading = transfer.phase { true } else { false }
  }

  /// As ROLE names it.
  package var stateName: String {
    switch state {
    case .none: "none"
    case .waiting: "connect"
    case .connecting: "connecting"
    case .handshake: "handshake"
    case .transfer: "sync"
    case .connected: "connected"
    }
  }

  /// Bytes of the stream that have arrived; of them, `appliedOffset` are executed.
  package var readOffset: Int64? {
    if case .connected(let live) = state { live.readOffset } else { resume?.offset }
  }
  package var appliedOffset: Int64? {
    if case .connected(let live) = state { live.appliedOffset } else { resume?.offset }
  }

  /// When the primary last sent anything on a working link.
  package var lastIO: Int64? {
    if case .connected(let live) = state { live.movedAt } else { nil }
  }

  /// A full sync in progress: its size (nil before the header, 0 if it ends with a mark, as in Redis), and the received
  /// bytes.
  package var transferProgress: (totalBytes: Int64?, readBytes: Int64, movedAt: Int64)? {
    guard case .transfer(let transfer) = state else { return nil }
    return (transfer.hasHeader ? transfer.totalBytes ?? 0 : nil, transfer.readBytes, transfer.movedAt)
  }
}
