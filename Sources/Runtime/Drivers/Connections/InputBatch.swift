internal import TernEngine
internal import TernNode

// The path of a Redis client's command, such as `SET k v`, on a single node or a leader:
//
// 1. An event loop reads all of its ready sockets, and takes the node's lock once for all that input (this file).
// 2. The engine parses up to 64 commands at a time, and prefetches their keys into the processor's cache
//    (`Engine+Rounds.swift`).
// 3. The engine checks that each command may run (`Engine+Dispatch.swift`), and calls the command's handler. The
//    handler of SET is in `StringCommands+Set.swift`.
// 4. The database stores the value (`Database+Strings.swift`). It also appends the write's *effect* to the log
//    (`Log.swift`). An effect is a command that makes the same change on any node.
// 5. If the node's durability requires it, `Holding` keeps the reply back until a quorum or the disk has the write. The
//    connection then sends the reply (`ClientConnection+Output.swift`).
//
// `RelayFollower.swift` describes what a follower does with the same command.

/// Collects what the connections of a loop receive in one pass, and executes it together.
///
/// Executing each read by itself would take the lock, read the clock and start with cold caches every time. So all
/// ready sockets are read into one buffer. Then everything is executed during one hold of the lock, with its keys
/// prefetched (`Engine.execute`), and the replies are sent.
///
/// All state is the reactor's thread's, and touched for every read: no access to it overlaps another, which is not
/// checked at run time.
final class InputBatch: @unchecked Sendable {
  /// Limits the input that is executed during one hold of the node's lock. The engine also limits the time.
  static let bytesMax = 64 << 10
  static let clientsMax = 128
  /// A longer read ends the pass: it is enough work for one hold of the lock, and its client should not wait for
  /// others.
  private static let promptBytes = 8 << 10

  private let bytes = UnsafeMutableRawPointer.allocate(byteCount: InputBatch.bytesMax, alignment: 64)
  private let inputs = UnsafeMutablePointer<Engine.Input>.allocate(capacity: InputBatch.clientsMax)
  @exclusivity(unchecked) private var clients: [ClientConnection] = []
  @exclusivity(unchecked) private var byteCount = 0
  @exclusivity(unchecked) private var isRunning = false
  /// The batch must run now.
  @exclusivity(unchecked) private(set) var isFull = false

  init() {
    clients.reserveCapacity(InputBatch.clientsMax)
  }

  deinit {
    bytes.deallocate()
    inputs.deallocate()
  }

  /// Reads from the client's socket into the batch. Returns the result of the system call, with its errno.
  func read(_ client: ClientConnection, _ session: Session) -> Int {
    if byteCount + ClientConnection.readBytes > InputBatch.bytesMax || clients.count == InputBatch.clientsMax {
      run(client.host, client.loop)
    }
    let count = client.take(bytes + byteCount, ClientConnection.readBytes)
    guard count > 0 else { return count }
    if (bytes + byteCount).load(as: UInt8.self) == Handshake.recordType,
      !client.host.lock.withLock({ session.skipsInput })
    {
      return client.refuseTLS()
    }
    // `clients` retains the connection, and thereby its session, until `run` has finished.
    (inputs + clients.count).initialize(to: Engine.Input(session, bytes + byteCount, count, isTimed: true))
    byteCount += count
    clients.append(client)
    isFull = count > Self.promptBytes
    return count
  }

  /// A script is running for long, under the lock. Answers the clients whose requests were read together with it, or
  /// wait for it.
  func answerBesideScript(_ host: NodeHost) {
    let core = host.core
    // Replies to what was executed before the script may have to wait for the log.
    let mayShowEarlier = core.answeredOffset == .min && core.releasedOffset == .max
    for i in 0..<clients.count where clients[i].isOnlyGathered {
      let session = inputs[i].session
      if core.isMemberLink(session) { continue }
      guard session.held == nil, session.reply.count == 0 || mayShowEarlier, core.engine.executeBesideScript(inputs + i)
      else { continue }
      clients[i].sendBesideScript(session, core.engine)
      if inputs[i].consumed == inputs[i].count { clients[i].leaveBatch() }
    }
  }

  /// Executes the batch. A connection calls this before anything that must follow its input.
  func run(_ host: NodeHost, _ loop: ClientLoop) {
    guard !clients.isEmpty, !isRunning else { return }
    isRunning = true
    let now = host.clock.wallMilliseconds()
    let core = host.core
    let count = clients.count
    host.lock.lock()
    core.receive(UnsafeMutableBufferPointer(start: inputs, count: count), now: now)
    var writes = 0
    var replyBytes = 0
    for i in 0..<count {
      let bytes = clients[i].executed(inputs[i].session, inputs[i], core)
      replyBytes += bytes
      if bytes > 0 { writes += 1 }
    }
    loop.noteTraffic(core.engine, reads: count, writes: writes, bytes: replyBytes)
    let answered = core.answeredOffset
    host.leaveBeforeReplies(on: loop)
    host.writeLog(upTo: answered)
    // Send the replies first: the next request may be a long script.
    var isMorePending = false
    for i in 0..<count {
      if clients[i].hasPending { isMorePending = true } else { clients[i].executionEnded(began: now) }
    }
    if isMorePending { for i in 0..<count where clients[i].hasPending { clients[i].executionEnded(began: now) } }
    clients.removeAll(keepingCapacity: true)
    byteCount = 0
    isRunning = false
  }
}
