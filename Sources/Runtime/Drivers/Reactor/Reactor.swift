internal import Synchronization
internal import TernEngine

/// An event loop: one thread that waits for sockets, and runs immediate and delayed tasks.
///
/// Each pass serves the ready sockets, calls `afterReading` once, and then runs tasks in their order, and timers that
/// are due.
///
/// Tern has its own event loop because it is a large part of the cost of a short request: the same handlers on
/// SwiftNIO's channels took a quarter of the processor time of a GET.
final class Reactor: @unchecked Sendable {
  /// The maximum number of sockets in a pass. Others wait for the next one.
  private static let readyMax = 256

  let clock: HostClock
  let names: NameCache = NameCache()
  private let poller: any Poller
  private let lock = HostLock()
  private let number = Atomic<UInt>(0)
  private var thread: BackgroundThread?
  private var wakePipe: WakePipe?
  // Guarded by the lock.
  private var tasks: [@Sendable () -> Void] = []
  /// The thread is asleep, and must be woken for a new task.
  private var isAsleep = false
  private var isOver = false
  // Used on the thread.
  private var timers = DeadlineHeap<Due>()
  /// At this number of timers, cancelled ones are removed. Otherwise they would stay until they are due.
  private var timersUntilPurge = 64
  private var timerCount: UInt64 = 0
  /// Indexed by descriptor.
  private var sources: ContiguousArray<EventSource?> = []
  /// No descriptor is closed while sockets are being served. Otherwise the system could reuse its number, and an old
  /// event would be assigned to a new connection.
  private var isServing = false
  private var closed: [Int32] = []
  /// A buffer for input that is processed immediately.
  let room = UnsafeMutableRawBufferPointer.allocate(byteCount: 64 << 10, alignment: 64)
  /// Buffers for the encrypted input and output of all connections. Each is used only within one call.
  let sealedRoom = UnsafeMutableRawBufferPointer.allocate(byteCount: 64 << 10, alignment: 64)
  let records = ReplyBuffer(capacity: 64)
  private var handshakePass: Int64 = -1
  /// Sources that hold input.
  private var heldBack: [EventSource] = []
  private var passes: Int64 = 0
  /// Called when the sockets of a pass have been served. Set before the first connection.
  var afterReading: () -> Void = {}

  /// Why the reactor failed to start. It ignores all tasks then.
  private(set) var failure: SystemError?

  /// Starts the thread if the system has the resources.
  init(poller: (any Poller)? = nil, clock: HostClock = .system) {
    self.clock = clock
    self.poller = poller ?? KernelPoller() ?? PollPoller()
    do throws(SystemError) {
      let pipe: WakePipe = try WakePipe()
      wakePipe = pipe
      let code: Int32 = self.poller.setInterest(pipe.reader, for: .reading, insteadOf: [])
      guard code == 0 else { throw SystemError(code) }
      thread = BackgroundThread { self.run() }
      guard thread != nil else { throw SystemError(Errno.again) }
    } catch {
      failure = error
      isOver = true
    }
  }

  deinit {
    room.deallocate()
    sealedRoom.deallocate()
    records.destroy()
    wakePipe?.close()
  }

  /// Whether this is the reactor's thread.
  var isCurrent: Bool { number.load(ordering: .relaxed) == HostThread.current }

  /// Runs `body` on the reactor's thread, after earlier tasks, and never within this call. Does nothing after `stop()`.
  func execute(_ body: @escaping @Sendable () -> Void) { _ = order(body) }

  /// Returns false after `stop()`.
  private func order(_ body: @escaping @Sendable () -> Void) -> Bool {
    lock.lock()
    guard !isOver else {
      lock.unlock()
      return false
    }
    tasks.append(body)
    let wakes = isAsleep
    isAsleep = false
    lock.unlock()
    if wakes, !isCurrent { wake() }
    return true
  }

  /// Like `execute`, but waits until `body` has finished. Do not call this on the reactor's thread.
  func executeAndWait(_ body: @escaping @Sendable () -> Void) {
    let end = EndSignal()
    let isOrdered = order {
      body()
      end.set()
    }
    if isOrdered { end.wait() }
  }

  /// Runs `body` on the reactor's thread after this number of milliseconds or a little later. Any thread may call it.
  @discardableResult
  func schedule(inMilliseconds milliseconds: Int64, _ body: @escaping @Sendable () -> Void) -> ReactorTimer {
    let timer = ReactorTimer(body)
    let deadline = clock.monotonicNanoseconds() &+ max(0, min(milliseconds, 1 << 40)) * 1_000_000
    if isCurrent { insert(timer, deadline) } else { execute { self.insert(timer, deadline) } }
    return timer
  }

  /// Stops the thread after it has finished its tasks, and closes all sockets. Blocks; do not call it on the reactor's
  /// thread.
  func stop() {
    lock.lock()
    isOver = true
    lock.unlock()
    wake()
    thread?.join()
    thread = nil
  }

  private func wake() { wakePipe?.wake() }

  // MARK: sockets

  /// Registers `source` for events of its descriptor. Like all methods of this section, call it on the reactor's
  /// thread.
  func add(_ source: EventSource) {
    let index = Int(source.descriptor)
    guard index >= 0 else { return }
    while sources.count <= index { sources.append(nil) }
    sources[index] = source
  }

  func monitor(_ source: EventSource, for readiness: Readiness, insteadOf former: Readiness) -> Int32 {
    poller.setInterest(source.descriptor, for: readiness, insteadOf: former)
  }

  /// Removes a source that is no longer monitored.
  func forget(_ descriptor: Int32) { if sources.indices.contains(Int(descriptor)) { sources[Int(descriptor)] = nil } }

  /// Like `forget`, but also closes the descriptor.
  func remove(_ descriptor: Int32) {
    forget(descriptor)
    if isServing { closed.append(descriptor) } else { Descriptor.close(descriptor) }
  }

  /// Serves a source in the next pass as if its descriptor were readable. Encrypted connections need this, because the
  /// system does not report input that has already been read from the descriptor.
  func serveAgain(_ source: EventSource) {
    guard !source.isServedAgain else { return }
    source.isServedAgain = true
    heldBack.append(source)
  }

  private func serveHeldBack() {
    let sources = heldBack
    heldBack.removeAll(keepingCapacity: true)
    for source in sources {
      source.isServedAgain = false
      if source.isOpen { source.isReady(.reading) }
    }
  }

  /// Whether a handshake may continue in this pass. Only one may: its arithmetic takes up to a millisecond, and a
  /// thousand clients that connect at once must not keep the others waiting.
  func takeHandshakePermit() -> Bool {
    guard handshakePass != passes else { return false }
    handshakePass = passes
    return true
  }

  /// For callers that serve sources outside of passes.
  func resetHandshakePermit() { handshakePass = -1 }

  // MARK: the thread

  private func run() {
    number.store(HostThread.current, ordering: .relaxed)
    let ready = UnsafeMutableBufferPointer<ReadyDescriptor>.allocate(capacity: Self.readyMax)
    defer { ready.deallocate() }
    HostThread.sharpenTimers()
    var gathering = Gathering()
    var count = 0
    while true {
      let timeout = heldBack.isEmpty ? untilDue() : 0
      lock.lock()
      if isOver, tasks.isEmpty {
        lock.unlock()
        break
      }
      isAsleep = tasks.isEmpty && timeout != 0
      let milliseconds = isAsleep ? timeout : 0
      lock.unlock()
      let pause = milliseconds != 0 && clock.virtual == nil ? gathering.wait(behind: count) : 0
      if pause > 0 {
        let due: Int64 = clock.monotonicNanoseconds() + Int64(pause)
        wakePipe?.linger(nanoseconds: pause)
        gathering.noteWait(due: due, now: clock.monotonicNanoseconds())
      }
      count =
        milliseconds > 0 && clock.virtual != nil
        ? waitInVirtualTime(ready) : poller.wait(milliseconds: milliseconds, ready)
      passes &+= 1
      isServing = true
      for i in 0..<count {
        gathering.note(ready[i].descriptor, clock: clock.monotonicNanoseconds)
        serve(ready[i])
      }
      if !heldBack.isEmpty { serveHeldBack() }
      afterReading()
      isServing = false
      for descriptor in closed { Descriptor.close(descriptor) }
      if !closed.isEmpty { closed.removeAll(keepingCapacity: true) }
      runTasks()
      runTimers()
    }
    for source in sources { source?.reactorEnded() }
    sources = []
    // Breaks reference cycles between timers and the objects that hold them.
    while let due = timers.popMin() { due.timer.cancel() }
    afterReading = {}
    heldBack = []
    // The system may give the number to another thread.
    number.store(0, ordering: .relaxed)
  }

  /// Waits for sockets and tasks, and for the next timer's time on the virtual clock.
  @inline(never)
  private func waitInVirtualTime(_ ready: UnsafeMutableBufferPointer<ReadyDescriptor>) -> Int {
    guard let time: VirtualTime = clock.virtual, let next: Due = timers.min else { return 0 }
    let alarm: VirtualTime.Alarm = time.setAlarm(atNanoseconds: next.deadline) { self.wake() }
    defer { time.cancel(alarm) }
    return poller.wait(milliseconds: -1, ready)
  }

  private func serve(_ event: ReadyDescriptor) {
    let index = Int(event.descriptor)
    if index < sources.count, let source = sources[index] {
      source.isReady(event.readiness)
    } else if event.descriptor == wakePipe?.reader {
      wakePipe?.drain()
    }
  }

  private func runTasks() {
    lock.lock()
    isAsleep = false
    if tasks.isEmpty { return lock.unlock() }
    let present = tasks
    tasks = []
    lock.unlock()
    for task in present { task() }
  }

  // MARK: time

  /// Since the thread began.
  struct Totals: Sendable {
    var passes: Int64 = 0
    /// Processor time.
    var busyNanoseconds: Int64 = 0
  }

  /// Read this on the thread.
  var totals: Totals { Totals(passes: passes, busyNanoseconds: SystemClock.callingThread.nanoseconds) }

  private struct Due: Comparable {
    let deadline: Int64
    /// The order of timers for the same moment.
    let number: UInt64
    let timer: ReactorTimer
    static func < (a: Due, b: Due) -> Bool { a.deadline != b.deadline ? a.deadline < b.deadline : a.number < b.number }
    static func == (a: Due, b: Due) -> Bool { a.number == b.number }
  }

  private func insert(_ timer: ReactorTimer, _ deadline: Int64) {
    guard timer.isPending else { return }
    timerCount += 1
    timers.insert(Due(deadline: deadline, number: timerCount, timer: timer))
    guard timers.count > timersUntilPurge else { return }
    timers = DeadlineHeap(timers.unordered.filter(\.timer.isPending))
    timersUntilPurge = max(64, 2 * timers.count)
  }

  /// Milliseconds until the next timer, rounded up; -1 without timers.
  private func untilDue() -> Int32 {
    while let next = timers.min, !next.timer.isPending { timers.popMin() }
    guard let next = timers.min else { return -1 }
    let left = next.deadline - clock.monotonicNanoseconds()
    return left <= 0 ? 0 : Int32(clamping: (left + 999_999) / 1_000_000)
  }

  private func runTimers() {
    guard let first = timers.min else { return }
    let now = clock.monotonicNanoseconds()
    guard first.deadline <= now else { return }
    // New timers that are already due wait for the next pass.
    let last = timerCount
    while let next = timers.min, next.deadline <= now, next.number <= last {
      timers.popMin()
      next.timer.fire()
    }
  }
}

/// A task that a reactor runs later, unless it is cancelled.
final class ReactorTimer: @unchecked Sendable {
  private var body: (@Sendable () -> Void)?

  fileprivate init(_ body: @escaping @Sendable () -> Void) { self.body = body }

  fileprivate var isPending: Bool { body != nil }

  /// Call this on the reactor's thread.
  func cancel() { body = nil }

  fileprivate func fire() {
    let body = self.body
    self.body = nil
    body?()
  }
}
