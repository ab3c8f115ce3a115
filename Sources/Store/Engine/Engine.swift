/// The keyspace and its commands, without I/O: takes the bytes of requests, and returns the bytes of replies.
///
/// Not thread-safe: all calls are made under the node's lock. Each call gets the time as `now`. The only clock is
/// `monotonicNanoseconds`, which is an input, too.
package final class Engine {
  struct Hot {
    unowned(unsafe) let engine: Engine
    let effects: Effects
    /// Milliseconds since 1970, for the present batch.
    var now: Int64 = 0
    /// See `Databases.now`.
    var leaderClockOffset: Int64 = 0
    /// The value that an access writes to the entry: the LRU clock, or the LFU field of the entry that was looked up
    /// last.
    var accessClock: UInt32 = 0
    var accessMode = AccessMode.clock
    /// The number of changes since the last save.
    var dirty: Int64 = 0
    var hits: Int64 = 0
    var misses: Int64 = 0
    var expired: Int64 = 0
    var commands: Int64 = 0
    /// Operations and closures of the embedding program.
    var programCalls: Int64 = 0
    var gates: Gates = []
    /// The number of sessions that watch keys. While it is 0, changes skip the search for them.
    var watchers = 0 { didSet { observe() } }
    /// The number of sessions that are blocked on keys. While it is 0, changes skip the search for them.
    var keyWaits = 0 { didSet { observe() } }
    /// Some blocked sessions may be served at the end of the unit.
    var hasReadyKeys = false
    /// `notify-keyspace-events` is set.
    var notifies = false { didSet { observe() } }
    /// The number of sessions that track keys for client-side caching.
    var trackers = 0 { didSet { observe() } }
    /// Whether anything observes changes of keys. Every change checks only this flag.
    private(set) var isObserved = false
    private(set) var isObservedByClients = false
    private mutating func observe() {
      isObservedByClients = watchers > 0 || keyWaits > 0 || notifies || trackers > 0
      isObserved = isObservedByClients || followedKeys != 0 || recordsChanges
    }
    /// When the heap exceeds this, keys are evicted; see `MemoryUse`.
    var heapBytesMax = Int.max
    /// The times of commands are added to histograms.
    var tracksLatency = true
    /// A transaction of the embedding program may still be rolled back, so notifications wait.
    var keepsNotices = false
    /// false on a replica, which hides expired keys until the primary's DEL arrives.
    var expiresKeys = true
    /// Set for commands from a stream or a file, which contain all deletions. They can access expired keys.
    var sparesExpired = false
    /// The limits up to which collections have their small encoding.
    var limits = EncodingLimits()
    /// A copy of the setting.
    var bulkBytesMax = 512 << 20
    /// The number of bytes by which a session's replies may grow in one time slice; see `setTimeSliceReplyBytesMax`.
    var timeSliceReplyBytesMax = Int.max / 2
    /// Smaller requests and replies are not noted in COMMANDLOG.
    var largeBytesMin: Int = 1 << 20
    /// The bytes that the last execution has consumed.
    var consumedBytes = 0
    /// The settings of an LFU policy; nil with any other.
    var frequency: AccessFrequency? = nil
    var random: RandomSource
    /// The `DerivedData.bit` of each followed prefix.
    var followedKeys: UInt64 = 0 { didSet { observe() } }
    /// The `DerivedData.bit` of each collection that has rules, or that references lead to.
    var ruledKeys: UInt64 = 0
    /// The `DerivedData.bit` of each collection in which clients must not leave unreadable records.
    var guardedKeys: UInt64 = 0
    /// See `ChangeRecorder`.
    var recordsChanges: Bool = false { didSet { observe() } }
    var hasRecordedChanges: Bool = false
  }

  /// Conditions that force commands to take the slow path, for all sessions.
  package struct Gates: OptionSet, Sendable {
    package let rawValue: UInt32
    package init(rawValue: UInt32) { self.rawValue = rawValue }
    package static let readOnlyReplica = Self(rawValue: 1 << 0)
    package static let loading = Self(rawValue: 1 << 1)
    /// A replica without its primary, which must not serve stale data.
    package static let stale = Self(rawValue: 1 << 2)
    package static let diskError = Self(rawValue: 1 << 3)
    package static let tooFewReplicas = Self(rawValue: 1 << 4)
    package static let monitors = Self(rawValue: 1 << 5)
    package static let paused = Self(rawValue: 1 << 6)
    package static let outOfMemory = Self(rawValue: 1 << 7)
    /// Every command is measured individually (SLOWLOG with a threshold below a millisecond).
    package static let timed = Self(rawValue: 1 << 8)
    /// In a group with a quorum, only the leader may serve reads, except for connections that accept Redis's
    /// guarantees.
    package static let notLeader = Self(rawValue: 1 << 9)
    /// A primary that has started empty, or with older data than a replica has. Even PING is refused, so that sentinels
    /// fail over.
    package static let emptyStart = Self(rawValue: 1 << 10)
    /// A primary that has lost its data, but serves its clients. Sentinels must consider it down, and promote its
    /// replica.
    package static let passedOver = Self(rawValue: 1 << 12)
    /// A replica loads newer data of the same history (`repl-diskless-load swapdb`). Commands that would interfere are
    /// refused.
    package static let asyncLoading = Self(rawValue: 1 << 13)
    /// A script has been running for long, and a request of another client is being answered.
    package static let busy = Self(rawValue: 1 << 14)
    /// A replica that accepts writes from clients. It removes keys that they have let expire.
    package static let localWrites = Self(rawValue: 1 << 11)
    /// The leader of a quorum without a recent confirmation, so another node may lead. Replies to clients wait for the
    /// quorum anyway.
    package static let noLease = Self(rawValue: 1 << 15)
    /// The data are on other servers now (`Relocation`).
    package static let moved = Self(rawValue: 1 << 16)
    /// The other members of the quorum have different data, and none has confirmed those of this member.
    package static let contradicted = Self(rawValue: 1 << 17)

    /// The gates that refuse reads and writes of the embedding program (`Engine.hostRefusal`).
    static let hostReads: Self = [.loading, .stale, .emptyStart, .moved, .contradicted]
    static let hostWrites: Self = [
      hostReads, .readOnlyReplica, .outOfMemory, .diskError, .tooFewReplicas, .paused, .noLease,
    ]
  }

  /// Only `relocate` changes it.
  package internal(set) var relocation: Relocation?
  package let table: CommandTable
  package let access: AccessControl
  package let effects: Effects
  let hot: UnsafeMutablePointer<Hot>
  let heap: Heap
  let byteHash: ByteHash
  let tables: UnsafeMutableBufferPointer<KeyTable>
  let round = Round()

  /// A monotonic clock. That of the simulator is virtual.
  package let monotonicNanoseconds: @Sendable () -> Int64
  /// The source of secrets (ACL GENPASS). A server uses the system's generator.
  package var secret: any RandomNumberGenerator
  /// The node that owns the engine.
  package unowned(unsafe) var delegate: (any EngineDelegate)?

  // The parts. Each class sees only what its initializer gets.
  package let sessions: SessionTable = SessionTable()
  package let watches: Watches
  package let tracking: Tracking
  package let scripting: Scripting = Scripting()
  let clientMemory: ClientMemory
  let eviction: Eviction
  let expiry: ActiveExpiry
  let reclaimer: Reclaimer
  package let compactor: Compactor
  package let derived: DerivedData
  package var pubsub: PubSub = PubSub()
  package var pause: Pause = Pause()
  package internal(set) var blocking: BlockedKeys = BlockedKeys()
  @exclusivity(unchecked) package var deferring: DeferralRules = DeferralRules()
  @exclusivity(unchecked) var hostTransaction: HostTransaction

  package var statistics: EngineStatistics = EngineStatistics()
  package var commandLogs: CommandLogs = CommandLogs()
  @exclusivity(unchecked) package var latency: LatencyMonitor = LatencyMonitor()
  /// Memory outside of the heap: see `measureMemory`.
  package var memory: MemoryUse = MemoryUse()

  @exclusivity(unchecked) package var settings = EngineSettings() {
    didSet {
      hot.pointee.notifies = settings.notifications != nil
      if settings.memory != oldValue.memory { adoptMemorySettings() }
      if settings.trackingKeysMax != oldValue.trackingKeysMax { tracking.setKeysMax(settings.trackingKeysMax) }
      hot.pointee.limits = settings.encodingLimits
      hot.pointee.bulkBytesMax = settings.bulkBytesMax
      hot.pointee.largeBytesMin = min(settings.largeRequests.bytesMin, settings.largeReplies.bytesMin)
    }
  }

  package convenience init(
    databases: Int = 16, commands: [CommandSpec], renames: [(from: [UInt8], to: [UInt8])] = [],
    random: some RandomNumberGenerator,
    now: Int64, monotonicNanoseconds: @escaping @Sendable () -> Int64
  ) {
    var random = random
    let hash = ByteHash(using: &random)
    self.init(
      databases: databases, table: CommandTable(commands, renames: renames), hash: hash, random: random, now: now,
      monotonicNanoseconds: monotonicNanoseconds)
  }

  init(
    databases: Int, table: CommandTable, hash: ByteHash, random: some RandomNumberGenerator, now: Int64,
    monotonicNanoseconds: @escaping @Sendable () -> Int64
  ) {
    self.table = table
    access = AccessControl(table)
    heap = Heap()
    byteHash = hash
    secret = random
    self.monotonicNanoseconds = monotonicNanoseconds
    effects = Effects(log: Log())
    hot = .allocate(capacity: 1)
    tables = .allocate(capacity: max(1, databases))
    for i in tables.indices { tables.initializeElement(at: i, to: KeyTable(heap: heap, hash: byteHash)) }
    let databases: Databases = Databases(tables: tables, hot: hot)
    let notices: PendingNotices = PendingNotices()
    hostTransaction = HostTransaction(notices: notices)
    (reclaimer, compactor) = (Reclaimer(heap), Compactor(heap, databases))
    derived = DerivedData(databases)
    expiry = ActiveExpiry(databases)
    watches = Watches(databases, notices)
    clientMemory = ClientMemory(sessions)
    tracking = Tracking(sessions, clientMemory, notices, hot)
    eviction = Eviction(databases, reclaimer, clock: monotonicNanoseconds)
    hot.initialize(to: Hot(engine: self, effects: effects, now: now, random: RandomSource(random)))
  }

  deinit {
    for table in tables { table.destroy() }
    tables.deallocate()
    heap.destroy()
    log.destroy()
    effects.destroy()
    round.destroy()
    hostTransaction.journal.destroy()
    hot.deinitialize(count: 1)
    hot.deallocate()
  }

  /// The maximum length of keys and values, whatever `proto-max-bulk-len` is, as entries store lengths in 32 bits.
  package static let valueBytesMax = Int(UInt32.max) - 1024

  package var databaseCount: Int { tables.count }
  var databases: Databases { Databases(tables: tables, hot: hot) }
  @inline(__always) package var routing: Routing { Routing(engine: self) }
  @inline(__always) package var log: Log { effects.log }
  package var random: RandomSource {
    get { hot.pointee.random }
    _modify { yield &hot.pointee.random }
  }
  /// The driver has to send output, close connections, or resume them.
  package var hasOutboxes: Bool { sessions.needDriver }

  @inline(__always)
  package func database(_ index: Int) -> Database { Database(index: index, table: tables[index], hot: hot) }

  @inline(__always)
  package func hash(_ bytes: UnsafeRawPointer, _ count: Int) -> UInt64 { byteHash(bytes, count) }

  @inline(__always) package var now: Int64 { hot.pointee.now }
  /// The time by which keys expire: see `Databases.now`.
  @inline(__always) package var dataTime: Int64 { databases.now }
  package var leaderClockOffset: Int64 {
    get { hot.pointee.leaderClockOffset }
    set { hot.pointee.leaderClockOffset = newValue }
  }
  @inline(__always) package var gates: Gates {
    get { hot.pointee.gates }
    set { hot.pointee.gates = newValue }
  }
  package var dirty: Int64 {
    get { hot.pointee.dirty }
    set { hot.pointee.dirty = newValue }
  }
  /// Whether this node decides about expiry, or waits for its primary.
  package var expiresKeys: Bool {
    get { hot.pointee.expiresKeys }
    set { hot.pointee.expiresKeys = newValue }
  }
  package var keyspaceHits: Int64 { hot.pointee.hits }
  package var keyspaceMisses: Int64 { hot.pointee.misses }
  package var expiredKeys: Int64 { hot.pointee.expired }
  package var evictedKeys: Int64 {
    get { eviction.evictedKeys }
    set { eviction.evictedKeys = newValue }
  }
  package var commandsProcessed: Int64 { hot.pointee.commands }
  package var programCalls: Int64 {
    get { hot.pointee.programCalls }
    set { hot.pointee.programCalls = newValue }
  }
  package var consumedBytes: Int { hot.pointee.consumedBytes }
  package var usedBytes: Int { heap.usedBytes }
  /// Resident memory of the heap that is free for new data.
  package var sparedBytes: Int { heap.sparedBytes }

  /// Sets the time for commands. Called at the start of every batch and tick.
  @inline(__always)
  package func setTime(_ now: Int64) {
    hot.pointee.now = now
    hot.pointee.accessClock =
      hot.pointee.accessMode == .clock
      ? UInt32(truncatingIfNeeded: now / 1000) & 0x00ff_ffff : AccessFrequency.new(at: now)
    noteMemory()
  }

  @inline(__always)
  func noteMemory() { if heap.liveBytes > hot.pointee.heapBytesMax { gates.insert(.outOfMemory) } }

  /// `latency-tracking`. Switching it off deletes the histograms.
  package func setTracksLatency(_ tracks: Bool) {
    hot.pointee.tracksLatency = tracks
    guard !tracks else { return }
    for i in table.records.indices {
      table.records[i].histogram?.destroy()
      table.records[i].histogram = nil
    }
  }

  /// Limits the growth of a session's replies in one time slice, which is one hold of the node's lock by the session.
  /// The session's further requests wait for its next time slice (`Input.isFull`), so that short requests for long
  /// values do not fill the memory. For drivers that send between time slices.
  package func setTimeSliceReplyBytesMax(_ bytes: Int) { hot.pointee.timeSliceReplyBytesMax = bytes }

  package var limits: EncodingLimits { @inline(__always) get { hot.pointee.limits } }
  package func setNotifies(_ notifies: Bool) { hot.pointee.notifies = notifies }

  /// An EXEC is being executed, in which nothing may block.
  package var isExecutingTransaction: Bool { hostTransaction.depth > 0 }
}
