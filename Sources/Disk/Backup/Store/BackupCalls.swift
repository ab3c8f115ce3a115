/// The pending requests of a backup state machine, with their deadlines and completion handlers.
///
/// The state machines do no I/O themselves, and queue their requests here instead. A driver takes the requests,
/// executes them in any order, and delivers the answers. This class has no lock: the machine and the driver must use it
/// from a single thread, on which the completion handlers run as well.
package final class BackupCalls {
  package typealias Completion<Value> = (Result<Value, BackupError>) -> Void

  private struct Call {
    let deadline: Int64
    /// The answer that `completion` receives if the deadline passes before the driver has answered.
    let timeoutAnswer: BackupRequest.Answer
    let completion: Completion<any Sendable>
  }

  /// The current time in milliseconds of a monotonic clock, as last set by the driver.
  package private(set) var steady: Int64
  private var waiting: [Int: Call] = [:]
  private var outbox: [(id: Int, request: BackupRequest)] = []
  /// The IDs of the requests that the driver has not answered. Each request occupies a thread, even after it has timed
  /// out.
  private var unanswered: Set<Int> = []
  private var lastID: Int = 0

  /// With this many unanswered requests, further store requests fail without being sent. The limit keeps a hanging
  /// store from using up the threads of the process.
  private static let unansweredMax: Int = 64

  package init(steady: Int64) { self.steady = steady }

  // MARK: Called by the driver

  package func takeRequests() -> [(id: Int, request: BackupRequest)] { exchange(&outbox, with: []) }

  package func answer(_ id: Int, with answer: BackupRequest.Answer) {
    unanswered.remove(id)
    waiting.removeValue(forKey: id)?.completion(answer)
  }

  /// Sets the current time, and completes the calls whose deadline has passed, in the order in which they were made.
  package func advance(to steady: Int64) {
    self.steady = steady
    for id in waiting.filter({ $0.value.deadline <= steady }).keys.sorted() {
      if let call = waiting.removeValue(forKey: id) { call.completion(call.timeoutAnswer) }
    }
  }

  /// Discards all pending completion handlers. The handlers retain their state machine, which would otherwise leak.
  package func close() { waiting = [:] }

  // MARK: Called by the state machine

  /// Queues a request to the store. The request fails if the store does not answer in time.
  ///
  /// - Parameter bytes: The expected size of the transfer. The timeout is 30 seconds, plus one second for each 50 KB.
  func ask<Value>(_ request: BackupRequest, bytes: Int = 0, then completion: @escaping Completion<Value>) {
    let timeoutSeconds: Int64 = 30 + Int64(min(max(0, bytes), 1 << 28)) / 50_000
    let timeoutError: BackupError = BackupError("the store does not answer", kind: .store)
    let canSend: Bool = unanswered.count < Self.unansweredMax
    let deadline: Int64 = steady + (canSend ? timeoutSeconds * 1000 : 0)
    let id: Int = register(deadline: deadline, timeoutAnswer: .failure(timeoutError), completion: completion)
    if canSend { send(request, id: id) }
  }

  /// Asks the driver to run the slow computation `body`, possibly on another thread. There is no timeout.
  func compute<Value: Sendable>(
    _ body: @escaping @Sendable () throws(BackupError) -> Value, then completion: @escaping Completion<Value>
  ) {
    let id: Int = register(deadline: .max, timeoutAnswer: .success(()), completion: completion)
    send(.compute { () throws(BackupError) -> any Sendable in try body() }, id: id)
  }

  func after(_ milliseconds: Int64, run body: @escaping () -> Void) {
    _ = register(deadline: steady + milliseconds, timeoutAnswer: .success(())) { (_: Result<Void, BackupError>) in
      body()
    }
  }

  /// Runs the asynchronous operation `body` for each item, with at most `width` operations in flight. After the first
  /// error, no further operation starts, and `completion` receives that error once the running operations have ended.
  ///
  /// `body` must call its callback after it has returned. Otherwise `completion` could be called more than once.
  func forEach<Item>(
    _ items: [Item], width: Int = 4, body: @escaping (Item, @escaping (BackupError?) -> Void) -> Void,
    then completion: @escaping (BackupError?) -> Void
  ) {
    var remaining: ArraySlice<Item> = items[...]
    var running: Int = 0
    var failure: BackupError?
    func canStartAnother() -> Bool { running < width && failure == nil }
    func proceed() {
      while canStartAnother(), let item = remaining.popFirst() {
        running += 1
        body(item) { error in
          running -= 1
          failure = failure ?? error
          proceed()
        }
      }
      if running == 0 { completion(failure) }
    }
    proceed()
  }

  /// Stores a completion handler, and returns the ID of the new call.
  private func register<Value>(
    deadline: Int64, timeoutAnswer: BackupRequest.Answer, completion: @escaping Completion<Value>
  ) -> Int {
    lastID += 1
    waiting[lastID] = Call(deadline: deadline, timeoutAnswer: timeoutAnswer) { answer in
      completion(
        answer.flatMap { ($0 as? Value).map { .success($0) } ?? .failure(BackupError("an answer has the wrong type")) })
    }
    return lastID
  }

  private func send(_ request: BackupRequest, id: Int) {
    unanswered.insert(id)
    outbox.append((id, request))
  }
}

extension Result {
  var failure: Failure? { if case .failure(let error) = self { error } else { nil } }
}
