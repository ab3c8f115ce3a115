/// The state of a client in the engine: a connection, an in-process caller or a replication link.
///
/// All access is under the node's lock. The driver keeps the session as long as the connection exists.
package final class Session {
  package struct Gates: OptionSet, Sendable {
    package let rawValue: UInt32
    package init(rawValue: UInt32) { self.rawValue = rawValue }
    /// The client must authenticate before it can use most commands.
    package static let unauthenticated = Self(rawValue: 1 << 0)
    package static let inMulti = Self(rawValue: 1 << 1)
    /// A RESP2 client with subscriptions, which may only use a few commands.
    package static let subscribed = Self(rawValue: 1 << 2)
    package static let monitor = Self(rawValue: 1 << 3)
    /// The link from the primary. Its commands pass every gate, and its replies are discarded.
    package static let primaryLink = Self(rawValue: 1 << 4)
    /// A replica's connection.
    package static let replica = Self(rawValue: 1 << 5)
    package static let replySkipped = Self(rawValue: 1 << 6)
    package static let replyOff = Self(rawValue: 1 << 7)
    /// The connection closes because of its own command, or CLIENT KILL.
    package static let closing = Self(rawValue: 1 << 8)
    /// The session waits, and its requests are not executed.
    package static let blocked = Self(rawValue: 1 << 9)
    /// EXEC will fail, as a command could not be queued.
    package static let execAborted = Self(rawValue: 1 << 10)
    /// EXEC will return null, as a watched key has changed.
    package static let watchBroken = Self(rawValue: 1 << 11)
    /// Loads a file or a snapshot at the start. Like the primary's link, but nothing is logged.
    package static let loader = Self(rawValue: 1 << 12)
    package static let noTouch = Self(rawValue: 1 << 13)
    package static let noEvict = Self(rawValue: 1 << 14)
    /// CLIENT REPLY SKIP is being executed, so the next command gets no reply.
    package static let replySkipArmed = Self(rawValue: 1 << 15)
    /// CLIENT TRACKING is on. Keys that its commands read are remembered, and its own writes are treated separately.
    package static let tracking = Self(rawValue: 1 << 16)
    /// A RESP3 client with subscriptions, which can receive messages while a command runs.
    package static let hearsMessages = Self(rawValue: 1 << 17)
    /// Receives invalidation messages for another connection.
    package static let hearsInvalidations = Self(rawValue: 1 << 18)
    /// The user has limited permissions: see `Engine.accessRefusal`.
    package static let restricted = Self(rawValue: 1 << 19)
    /// SCRIPT DEBUG was refused, and so is the next script.
    static let expectsDebugger: Self = Self(rawValue: 1 << 20)
    /// A command waits for the leader, and the following ones are set aside: see `Deferral`.
    package static let deferring: Self = Self(rawValue: 1 << 21)
    /// This follower has the leader's position for the present commands, so they may read.
    package static let confirmed: Self = Self(rawValue: 1 << 22)
    /// No leader was found in time, so the present commands get their errors.
    package static let undeferred: Self = Self(rawValue: 1 << 23)
    /// It stands for a client of a follower.
    package static let forwarded: Self = Self(rawValue: 1 << 24)
    /// It must not write any more: see `Origin`.
    package static let superseded: Self = Self(rawValue: 1 << 25)
    /// It has a `signature`.
    static let signsWrites: Self = Self(rawValue: 1 << 26)
    /// It has connected beyond `maxclients`: see `SurplusSession`.
    package static let surplus: Self = Self(rawValue: 1 << 27)
    /// It carries calls of a follower's program, there or on the leader, and does not count as a client.
    package static let program: Self = Self(rawValue: 1 << 28)
    /// A replica has closed its connection during a long script, after which the session will end.
    package static let hungUp: Self = Self(rawValue: 1 << 29)
    /// CLIENT FORCE-RECORDS is on: see `RecordChecks`.
    package static let forcesRecords: Self = Self(rawValue: 1 << 30)
    /// It comes from another machine, to a port with a `RemoteAccessPolicy`.
    package static let remote: Self = Self(rawValue: 1 << 31)
    /// The commands of such sessions need `Tracking.beginSpecial`.
    static let special: Self = [.tracking, .noTouch, .signsWrites]
  }

  /// Data that every request uses. They are behind a pointer, which avoids exclusivity checks.
  struct Hot {
    var databaseIndex = 0
    var gates: Gates = []
    var hasPartial = false
    var isOnFlushList = false
    var lastInteraction: Int64 = 0
    var lastCommand: UnsafeMutablePointer<CommandRecord>? = nil
    var inputBytes = 0
    var inputCapacity = 0
    var unsentBytes = 0
    var neededBytes = 0
    var committedBytes = 0
    var emptyLines = 0
    /// The flags of all commands since the last `forgetCommands`; see `hasTouchedData`.
    var commandFlags: UInt32 = 0
    var isAsynchronous = false
    /// A command of the session is being executed; see `push`.
    var isAnswering = false
    /// The rights of a restricted user; see `Engine.updateAccess`.
    var rights: CompiledRights? = nil
  }

  package let id: Int64
  /// An object of the driver.
  package var driver: AnyObject?
  package let reply = ReplyBuffer(capacity: 64)
  let hot: UnsafeMutablePointer<Hot>

  @inline(__always) package var databaseIndex: Int {
    get { hot.pointee.databaseIndex }
    set { hot.pointee.databaseIndex = newValue }
  }
  @inline(__always) package var gates: Gates {
    get { hot.pointee.gates }
    set { hot.pointee.gates = newValue }
  }

  package var name: [UInt8] = []
  package var libraryName: [UInt8] = []
  package var libraryVersion: [UInt8] = []
  /// nil for the server itself: calls of the embedding program and the primary's stream.
  @exclusivity(unchecked) package var user: User? { didSet { hot.pointee.rights = nil } }
  /// For a forwarded client: its user on its own member, if that has other rights than `user`. Both must allow a
  /// command.
  @exclusivity(unchecked) var secondUser: User?
  /// By AUTH, or because no login was required when the client connected.
  var hasLoggedIn = false
  /// On a sentinel: the groups whose password the client has sent.
  package var authenticatedGroups: [String] = []
  /// The hash of the password, if the member may have had outdated users at the login: see `UserRouting`.
  @exclusivity(unchecked) var unconfirmedLogin: [UInt8]?
  @exclusivity(unchecked) package var referral = ReplicaReferral()
  /// `ip:port`, or the path of a unix socket.
  package var address: String
  package var localAddress: String
  package var isUnixSocket = false
  package var fileDescriptor = -1
  /// Milliseconds since 1970.
  package var createdAt: Int64
  @inline(__always) package var lastInteraction: Int64 {
    get { hot.pointee.lastInteraction }
    set { hot.pointee.lastInteraction = newValue }
  }
  @inline(__always) package var lastCommand: UnsafeMutablePointer<CommandRecord>? {
    get { hot.pointee.lastCommand }
    set { hot.pointee.lastCommand = newValue }
  }
  @inline(__always) package var inputBytes: Int {
    get { hot.pointee.inputBytes }
    set { hot.pointee.inputBytes = newValue }
  }
  /// The size of the driver's input buffer, of which `inputBytes` are in use.
  @inline(__always) package var inputCapacity: Int {
    get { hot.pointee.inputCapacity }
    set { hot.pointee.inputCapacity = newValue }
  }
  @inline(__always) package var emptyLines: Int {
    get { hot.pointee.emptyLines }
    set { hot.pointee.emptyLines = newValue }
  }
  /// For the primary's link: the bytes of the last `execute` up to the last position outside of a transaction.
  @inline(__always) package internal(set) var committedBytes: Int {
    get { hot.pointee.committedBytes }
    set { hot.pointee.committedBytes = newValue }
  }
  /// Bytes that the socket has not accepted yet; see `Engine.noteBuffers`.
  @inline(__always) package var unsentBytes: Int {
    get { hot.pointee.unsentBytes }
    set { hot.pointee.unsentBytes = newValue }
  }

  /// For the primary's link: the selected database if it does not exist here. Its writes must not go to another one.
  @exclusivity(unchecked) package var missingDatabase: Int?
  @exclusivity(unchecked) package var transaction = Transaction()
  package var subscriptions = Subscriptions()
  package var tracking: SessionTracking?
  package var blocked: BlockedState?
  /// For a session without a connection: called under the lock when its wait is over and its reply is complete.
  package var onWake: (() -> Void)?
  /// Output that waits for durability.
  package var held: HeldOutput?
  /// Only for clients of a member of a quorum.
  @exclusivity(unchecked) package var deferral: Deferral?
  /// Only for a connection that carries the commands of another member's clients, or of its program.
  package var origin: Origin?
  /// Only for a forwarded client whose own member must recognize its writes in the log.
  package var signature: WriteSignature? {
    didSet { if signature == nil { gates.remove(.signsWrites) } else { gates.insert(.signsWrites) } }
  }
  /// Pushes that arrived while `isAnswering` was set.
  @exclusivity(unchecked) var latePushes: ReplyBuffer?
  /// The blocked command, for the statistics.
  var unfinished: UnfinishedCommand?
  /// A command whose first bytes have arrived; see `RequestParser`.
  var partial: PartialRequest? {
    didSet { hot.pointee.hasPartial = partial != nil }
  }
  /// The next bytes belong to a request that was refused.
  package var skipsInput: Bool { partial?.refusal != nil }
  /// The number of unconsumed bytes before which another execution is useless.
  @inline(__always) package internal(set) var neededBytes: Int {
    get { hot.pointee.neededBytes }
    set { hot.pointee.neededBytes = newValue }
  }
  /// The session is already in `SessionTable.touched`.
  @inline(__always) var isOnFlushList: Bool {
    get { hot.pointee.isOnFlushList }
    set { hot.pointee.isOnFlushList = newValue }
  }

  package init(id: Int64, address: String, localAddress: String, now: Int64) {
    self.id = id
    self.address = address
    self.localAddress = localAddress
    createdAt = now
    hot = .allocate(capacity: 1)
    hot.initialize(to: Hot(lastInteraction: now))
  }

  deinit {
    reply.destroy()
    latePushes?.destroy()
    hot.deinitialize(count: 1)
    hot.deallocate()
  }
}

extension Session {
  /// Adopts the user and the database of `other`.
  func becomeAnother(of other: Session) {
    if user !== other.user { user = other.user }
    if secondUser !== other.secondUser { secondUser = other.secondUser }
    hot.pointee.rights = other.hot.pointee.rights
    missingDatabase = other.missingDatabase
  }

  /// Selects the database of the primary's stream. It may not exist here, if the primary has more of them.
  package func selectStreamed(_ index: Int, of databaseCount: Int) {
    let isHere = index >= 0 && index < databaseCount
    missingDatabase = isHere ? nil : index
    if isHere { databaseIndex = index }
  }
}

/// The reason why a session waits. Whatever unblocks it writes the reply.
package enum BlockedState: Sendable {
  /// WAIT: until `replicas` have the log up to `offset`. With `local`, WAITAOF: until this number of local files, 0 or
  /// 1, and those of `replicas` have it on disk. `deadline` is in `Engine.steadyTime`, or nil for none.
  case wait(offset: Int64, local: Int?, replicas: Int, deadline: Int64?)
  /// BLPOP and similar commands: until one of the keys can serve it.
  case keys(KeyWait)
  /// CLIENT PAUSE: the command is executed again afterwards.
  case paused
  /// A task of the driver, such as SAVE or a shutdown.
  case host(String)
}
