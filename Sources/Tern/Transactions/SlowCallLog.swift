internal import Logging
internal import Synchronization
internal import TernDrivers
import TernEngine

/// Logs closures that hold the node's lock for long and so block every connection, and other slow calls. A call site is
/// logged again when it has become much worse.
final class SlowCallLog: Sendable {
  let limitNanoseconds: Int64
  let logger: Logger
  /// Whether closures may use keys of several slots.
  let slotCheck: SlotCheck
  let obstacles: ObstacleNotes = ObstacleNotes()
  /// The call sites that were logged. The number is limited, as generated code can have any number of call sites.
  private let known = Mutex<Set<String>>([])
  /// For each slow call site, the duration in nanoseconds that was last logged.
  private let logged: Mutex<[String: Int64]> = Mutex([:])
  private static let callSitesMax = 1024
  /// A busy machine can add this much to any call.
  private static let noiseNanoseconds: Int64 = 250_000_000
  /// A call without the lock delays only its caller.
  private static let unlockedNanosecondsMin: Int64 = 1_000_000_000
  /// The error of `time`.
  static var tickNanosecondsMax: Int64 { 10_000_000 }
  private struct RunningCommand {
    let name: String
    let began: Int64
    var isReported = false
  }
  /// The program's commands that are running. Each was called by the one before it.
  private let running = Mutex<[RunningCommand]>([])
  private let hasMonitor = Atomic(false)
  private let isOver = Atomic(false)
  /// A command that takes this long is reported while it is still running, as it may never return.
  private static let stuckNanoseconds: Int64 = 2_000_000_000

  init(limit: Duration?, slotCheck: SlotCheck, logger: Logger) {
    self.logger = logger
    self.slotCheck = slotCheck
    guard let limit else {
      limitNanoseconds = .max
      return
    }
    limitNanoseconds = limit > .seconds(1_000_000) ? .max : limit.wholeNanoseconds
  }

  /// Nanoseconds, to be compared with each other only; 0 if nothing is measured.
  @inline(__always)
  var time: Int64 {
    if limitNanoseconds == .max { return 0 }
    return limitNanoseconds >= Self.coarseLimit
      ? HostClock.coarseMonotonicNanoseconds() : HostClock.system.monotonicNanoseconds()
  }
  /// Beyond this, a few milliseconds do not matter.
  private static let coarseLimit: Int64 = 40_000_000

  /// Call this without the lock: the logger is the program's, and may do anything.
  @inline(__always)
  func note(_ nanoseconds: Int64, _ site: CallSite) {
    if nanoseconds >= limitNanoseconds { tell(nanoseconds, "\(site)") }
  }

  // MARK: commands of the program

  func began(_ command: String) {
    if !hasMonitor.load(ordering: .relaxed), !hasMonitor.exchange(true, ordering: .relaxed) {
      monitorRunningCommands()
    }
    let command = RunningCommand(name: command, began: HostClock.coarseMonotonicNanoseconds())
    running.withLock { $0.append(command) }
  }

  /// The last command that began has ended. Returns how long it ran.
  func ended() -> Int64 {
    let now = HostClock.coarseMonotonicNanoseconds()
    return running.withLock { $0.popLast() }.map { now - $0.began } ?? 0
  }

  /// Looks twice a second whether a command is stuck, from the first command on. This needs a thread of its own: all
  /// threads that run tasks may be waiting for the node.
  private func monitorRunningCommands() {
    BackgroundThread.run { [self] in
      repeat { HostThread.sleep(microseconds: 500_000) } while reportStuck()
    }
  }

  func stopMonitoring() {
    isOver.store(true, ordering: .relaxed)
    obstacles.setAnnouncer(nil)
  }

  /// Returns false when the node has stopped.
  private func reportStuck() -> Bool {
    guard !isOver.load(ordering: .relaxed) else { return false }
    let now = HostClock.coarseMonotonicNanoseconds()
    let stuck = running.withLock { running -> RunningCommand? in
      guard let i = running.firstIndex(where: { !$0.isReported && now - $0.began >= Self.stuckNanoseconds }) else {
        return nil
      }
      running[i].isReported = true
      return running[i]
    }
    guard let stuck else { return true }
    logger.error(
      """
      \(stuck.name) has been running for \((now - stuck.began) / 1_000_000_000) s and has not returned: all \
      clients are waiting for it.
      """,
      metadata: ["tern.closure.site": "\(stuck.name)"])
    return true
  }

  @inline(never)
  func tell(_ nanoseconds: Int64, _ site: String) {
    guard isWorthLogging(nanoseconds, at: site) else { return }
    logger.warning(
      "A closure held the node for \(nanoseconds / 1_000_000) ms: all clients had to wait.",
      metadata: ["tern.closure.site": "\(site)", "tern.closure.milliseconds": "\(nanoseconds / 1_000_000)"])
  }

  func noteUnlocked(
    _ nanoseconds: Int64, _ call: @autoclosure () -> String, at site: String, advice: @autoclosure () -> String?
  ) {
    guard nanoseconds >= max(limitNanoseconds, Self.unlockedNanosecondsMin),
      isWorthLogging(nanoseconds, at: "\(site) \(call())")
    else {
      return
    }
    logger.warning(
      "A call (\(call())) ran for \(nanoseconds / 1_000_000) ms. \(advice() ?? "RECORDS CALLS has its figures.")",
      metadata: ["tern.closure.site": "\(site)", "tern.closure.milliseconds": "\(nanoseconds / 1_000_000)"])
  }

  private func isWorthLogging(_ nanoseconds: Int64, at site: String) -> Bool {
    logged.withLock { logged in
      let isWorse: Bool? = logged[site].map { nanoseconds >= $0 + max($0, Self.noiseNanoseconds) }
      guard isWorse ?? (logged.count < Self.callSitesMax) else { return false }
      logged[site] = nanoseconds
      return true
    }
  }

  func forgetSlowCallSites() { logged.withLock { $0 = [:] } }

  /// Logs the first violation at each call site. In another thread, since the logger is the program's and may call the
  /// node.
  func tell(_ violation: SlotViolation) {
    guard known.withLock({ $0.count < SlowCallLog.callSitesMax && $0.insert("slots:" + violation.id).inserted })
    else { return }
    BackgroundThread.run { [logger] in logger.warning("\(violation.message)") }
  }

  /// How long something took; 0 if nothing is measured.
  @inline(__always)
  func timed<Value>(_ nanoseconds: inout Int64, _ body: () throws -> Value) rethrows -> Value {
    let started = time
    defer { nanoseconds = time - started }
    return try body()
  }
}
