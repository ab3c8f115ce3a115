/// The state of a session that is blocked on keys: BLPOP, BZPOPMIN, XREAD and similar commands, also in the typed API.
///
/// A wait ends once, with one of the results in `Outcome`. Until then, the session has the gate `blocked`, and
/// `session.blocked` is `.keys` with this object.
package final class KeyWait: @unchecked Sendable {
  /// Tries the command again with the key `ready` and no other one, at the end of the unit that has changed it. On
  /// success, writes the reply and returns true. Otherwise changes nothing and returns false, and the wait continues.
  /// An error ends the wait.
  package typealias Attempt = (_ ready: KeyView) throws(CommandError) -> Bool

  package enum Outcome: Sendable {
    case served
    case timedOut
    case failed(CommandError)
    /// The session was closed, or is about to be (CLIENT KILL).
    case closed
  }

  /// The engine's `sessions` owns it. Closing the session ends the wait.
  unowned let session: Session
  /// The blocked command; nil for the typed API.
  let command: UnsafeMutablePointer<CommandRecord>?
  /// That command's arguments.
  let arguments: OwnedArguments?
  let type: ValueType
  /// Also tries again when a key is removed or gets another type, for which XREADGROUP has errors.
  let wakesOnRemoval: Bool
  /// In `Engine.steadyTime`; nil: for ever.
  package let deadline: Int64?
  let attempt: Attempt
  /// When to try again even if no key has changed, in `Engine.steadyTime`. For results that depend on time.
  let nextTry: (() -> Int64?)?
  /// Called with the result, under the node's lock. Then the session gets no reply, as the typed API has no connection.
  let completion: ((Outcome) -> Void)?
  /// Each key once.
  fileprivate(set) var queues: [WaitQueue] = []
  fileprivate(set) var isOver = false
  fileprivate var heapIndex = -1
  /// The deadline, or an earlier time for the next attempt.
  fileprivate var due: Int64?
  /// The order in which waits began.
  fileprivate var ticket: UInt64 = 0

  init(
    _ session: Session, command: UnsafeMutablePointer<CommandRecord>?, arguments: OwnedArguments?, type: ValueType,
    wakesOnRemoval: Bool,
    deadline: Int64?, attempt: @escaping Attempt, nextTry: (() -> Int64?)?, completion: ((Outcome) -> Void)?
  ) {
    self.session = session
    self.command = command
    self.arguments = arguments
    self.type = type
    self.wakesOnRemoval = wakesOnRemoval
    self.deadline = deadline
    self.attempt = attempt
    self.nextTry = nextTry
    self.completion = completion
  }
}

/// Waits for a key, in order of arrival.
final class WaitQueue {
  let database: Int
  let key: [UInt8]
  let hash: UInt64
  /// Completed waits stay until there are many, so that ending one of ten thousand does not visit all of them.
  private(set) var waits: [KeyWait] = []
  private(set) var head = 0
  private(set) var liveCount = 0
  private var wantedTypes: UInt8 = 0
  /// The number of live waits that wake when the key is removed.
  private var removalCount: Int = 0
  var wakesOnRemoval: Bool { removalCount > 0 }
  /// The key is in the list of ready keys.
  var isReady = false
  /// Another queue with the same hash.
  var next: WaitQueue?

  init(database: Int, key: KeyView) {
    self.database = database
    self.key = key.copy
    hash = key.hash
  }

  func isOf(_ key: KeyView, in database: Int) -> Bool {
    self.database == database && hash == key.hash && self.key.withUnsafeBytes { $0.elementsEqual(key.buffer) }
  }

  func wants(_ type: ValueType) -> Bool { wantedTypes & (1 << type.rawValue) != 0 }

  var firstTicket: UInt64 { waits[head...].first { !$0.isOver }?.ticket ?? .max }

  fileprivate func append(_ wait: KeyWait) {
    waits.append(wait)
    liveCount += 1
    wantedTypes |= 1 << wait.type.rawValue
    if wait.wakesOnRemoval { removalCount += 1 }
  }

  fileprivate func noteEnd(of wait: KeyWait) {
    liveCount -= 1
    if wait.wakesOnRemoval { removalCount -= 1 }
    while head < waits.count, waits[head].isOver { head += 1 }
    guard waits.count > 32, waits.count > liveCount * 2 else { return }
    waits = waits[head...].filter { !$0.isOver }
    head = 0
  }

  func withKeyView(_ body: (KeyView) -> Void) {
    key.withUnsafeBytes { body(KeyView(bytes: $0.baseAddress ?? emptyBytes, count: $0.count, hash: hash)) }
  }
}

/// Sessions that are blocked on keys, by key and by deadline.
package struct BlockedKeys {
  private var queues: [UInt64: WaitQueue] = [:]
  /// A binary heap, sorted by due time, then by the order of waiting.
  private var heap: [KeyWait] = []
  private var nextTicket: UInt64 = 0
  /// The number of queues with waits that wake when their key is removed. While it is 0, removals skip the search.
  fileprivate(set) var removalQueues = 0
  package private(set) var waitCount = 0
  package private(set) var keyCount = 0
  /// In the order in which they became ready.
  var ready: [WaitQueue] = []
  var isServing = false
  /// A blocked command is being executed again. Where it would block again, it sets this instead.
  var isTryingAgain = false
  var mustWaitOn = false

  package var timedCount: Int { heap.count }
  /// When `Engine.endOverdueWaits` has something to do.
  package var nextDeadline: Int64? { heap.first?.due }

  private static func slot(_ hash: UInt64, _ database: Int) -> UInt64 {
    hash ^ (UInt64(truncatingIfNeeded: database) &* 0x9e37_79b9_7f4a_7c15)
  }

  @inline(__always)
  func queue(_ key: KeyView, in database: Int) -> WaitQueue? {
    var queue = queues[Self.slot(key.hash, database)]
    while let candidate = queue, !candidate.isOf(key, in: database) { queue = candidate.next }
    return queue
  }

  /// Sorted by the first wait of each queue.
  func queues(inDatabases databases: Set<Int>) -> [WaitQueue] {
    var found: [WaitQueue] = []
    for first in queues.values {
      var queue: WaitQueue? = first
      while let candidate = queue {
        if databases.contains(candidate.database) { found.append(candidate) }
        queue = candidate.next
      }
    }
    return found.sorted { $0.firstTicket < $1.firstTicket }
  }

  mutating func add(_ wait: KeyWait, on keys: [KeyView], in database: Int) {
    wait.ticket = nextTicket
    nextTicket += 1
    waitCount += 1
    for key in keys {
      let queue = queue(key, in: database) ?? newQueue(key, in: database)
      // The command has repeated a key, so this wait is already the last one in the queue. A search among thousands of
      // keys would take too long.
      if queue.waits.last === wait { continue }
      let hadRemovals = queue.wakesOnRemoval
      queue.append(wait)
      if queue.wakesOnRemoval, !hadRemovals { removalQueues += 1 }
      wait.queues.append(queue)
    }
    schedule(wait)
  }

  private mutating func schedule(_ wait: KeyWait) {
    wait.due = [wait.deadline, wait.nextTry?()].compactMap { $0 }.min()
    guard wait.due != nil else { return }
    wait.heapIndex = heap.count
    heap.append(wait)
    siftUp(wait.heapIndex)
  }

  private mutating func newQueue(_ key: KeyView, in database: Int) -> WaitQueue {
    let queue = WaitQueue(database: database, key: key)
    let slot = Self.slot(key.hash, database)
    queue.next = queues[slot]
    queues[slot] = queue
    keyCount += 1
    return queue
  }

  mutating func remove(_ wait: KeyWait) {
    guard !wait.isOver else { return }
    wait.isOver = true
    waitCount -= 1
    for queue in wait.queues {
      queue.noteEnd(of: wait)
      if wait.wakesOnRemoval, !queue.wakesOnRemoval { removalQueues -= 1 }
      if queue.liveCount == 0 { remove(queue) }
    }
    wait.queues = []
    if wait.heapIndex >= 0 { removeFromHeap(wait.heapIndex) }
  }

  private mutating func remove(_ queue: WaitQueue) {
    let slot = Self.slot(queue.hash, queue.database)
    keyCount -= 1
    guard let first = queues[slot] else { return }
    if first === queue {
      queues[slot] = queue.next
      return
    }
    var before = first
    while let after = before.next, after !== queue { before = after }
    before.next = queue.next
  }

  // MARK: deadlines

  /// The wait that is due first, if its time has come.
  func due(at now: Int64) -> KeyWait? {
    guard let first = heap.first, let due = first.due, due <= now else { return nil }
    return first
  }

  /// The wait has tried again without success.
  mutating func postpone(_ wait: KeyWait) {
    if wait.heapIndex >= 0 { removeFromHeap(wait.heapIndex) }
    schedule(wait)
  }

  private func precedes(_ a: Int, _ b: Int) -> Bool {
    let (x, y) = (heap[a].due ?? .max, heap[b].due ?? .max)
    return x != y ? x < y : heap[a].ticket < heap[b].ticket
  }

  private mutating func swapAt(_ a: Int, _ b: Int) {
    heap.swapAt(a, b)
    heap[a].heapIndex = a
    heap[b].heapIndex = b
  }

  private mutating func siftUp(_ index: Int) {
    var index = index
    while index > 0, precedes(index, (index - 1) / 2) {
      swapAt(index, (index - 1) / 2)
      index = (index - 1) / 2
    }
  }

  private mutating func siftDown(_ index: Int) {
    var index = index
    while true {
      var least = index
      for child in [index * 2 + 1, index * 2 + 2] where child < heap.count && precedes(child, least) { least = child }
      if least == index { return }
      swapAt(index, least)
      index = least
    }
  }

  private mutating func removeFromHeap(_ index: Int) {
    heap[index].heapIndex = -1
    let last = heap.removeLast()
    guard index < heap.count else { return }
    heap[index] = last
    last.heapIndex = index
    siftUp(index)
    siftDown(last.heapIndex)
  }
}
