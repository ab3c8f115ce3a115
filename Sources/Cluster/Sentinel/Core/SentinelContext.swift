import TernQuorum
import TernWire

/// State that all monitored groups share. A group's methods take it `inout`, and use it for everything outside of the
/// group.
struct SentinelContext: Sendable {
  var settings: SentinelSettings
  var timing = SentinelTiming()
  /// The highest epoch in any message so far.
  var currentEpoch: UInt64
  var clock = SentinelClock()
  /// When this sentinel stopped acting because its clock or its process was suspended (TILT); nil while it acts.
  var tiltSince: Int64?
  var random: SplitMix64
  var names = ResolvedNames()
  var links = LinkTable()
  /// Groups with news on a connection. They run before the present event ends.
  var touchedGroups: Set<String> = []
  var outbox: SentinelOutbox
  var scripts = ScriptQueue()
  var simulatedFailures = SimulatedFailures()
  var plants: QuorumPlants = []
  private var nextID: UInt64 = 1

  init(_ configuration: SentinelConfiguration, seed: UInt64) {
    var generator = SplitMix64(seed: seed)
    settings = SentinelSettings(configuration, myID: configuration.myID ?? generator.hexID())
    random = generator
    currentEpoch = configuration.currentEpoch
    outbox = SentinelOutbox(isStateChanged: configuration.myID == nil)
  }

  var now: Int64 { clock.now }
  var isTilted: Bool { tiltSince != nil }
  /// While the state cannot be saved, this sentinel must not vote or promise anything.
  var isStateUnsaved: Bool { outbox.persistRetry != nil }

  /// Ids are never reused.
  mutating func makeID() -> UInt64 {
    defer { nextID += 1 }
    return nextID
  }

  // MARK: effects of an event

  mutating func emit(_ action: SentinelAction) { outbox.emit(action) }
  mutating func log(_ level: LogLevel, _ text: String) { outbox.emit(.log(level, text)) }
  mutating func saveState() { outbox.saveState() }

  /// Logs an event, and publishes it to subscribers. At level warning, it also runs the notification script.
  mutating func event(_ level: LogLevel, _ type: String, _ text: String, script: String? = nil) {
    log(level, "\(type) \(text)")
    if level != .debug { emit(.publish(channel: type, message: text)) }
    if level == .warning, let script { schedule(script, [type, text]) }
  }

  /// Whether a replica's name must be looked up first. The group then discovers it when the answer has arrived.
  mutating func postponesDiscovery(of replica: ServerAddress, in group: String) -> Bool {
    isAwaited(replica.host) && names.wait(for: replica.host, .replica(replica, group: group))
  }

  func announced(_ address: SentinelAddress) -> String { address.announced(asHostname: settings.announceHostnames) }
  func announcedWithPort(_ address: SentinelAddress) -> String {
    address.announcedWithPort(asHostname: settings.announceHostnames)
  }
}

/// The crashes that SENTINEL SIMULATE-FAILURE has requested.
struct SimulatedFailures: Hashable, Sendable {
  var crashesAfterElection = false
  var crashesAfterPromotion = false
  /// The process was ordered to end.
  var isExiting = false
  var flags: Int { (crashesAfterElection ? 1 : 0) | (crashesAfterPromotion ? 2 : 0) }
}
