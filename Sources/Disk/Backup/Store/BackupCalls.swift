/// The requests that a state machine has made, and their time limits. Its driver takes them, runs them in any order,
/// and brings the answers.
package final class BackupCalls {
  package typealias Completion<Value> = (Result<Value, BackupError>) -> Void

  private struct Call {
    let deadline: Int64
    /// The answer at the deadline.
    let expiry: BackupRequest.Answer
    let completion: Completion<any Sendable>
  }

  /// Milliseconds of a monotonic clock.
  package private(set) var steady: Int64
  private var waiting: [Int: Call] = [:]
  private var outbox: [(id: Int, request: BackupRequest)] = []
  /// Requests that the driver has not answered. Each occupies a thread, even after its deadline.
  private var unanswered: Set<Int> = []
  private var lastID: Int = 0

  private static let unansweredMax: Int = 64

  package init(steady: Int64) { self.steady = steady }

  // MARK: the driver

  package func takeRequests() -> [(id: Int, request: BackupRequest)] { exchange(&outbox, with: []) }

  package func answer(_ id: Int, _ answer: BackupRequest.Answer) {
    unanswered.remove(id)
    waiting.removeValue(forKey: id)?.completion(answer)
  }

  package func advance(to steady: Int64) {
    self.steady = steady
    for id in waiting.filter({ $0.value.deadline <= steady }).keys.sorted() {
      if let call = waiting.removeValue(forKey: id) { call.completion(call.expiry) }
    }
  }

  /// Forgets all completions, which keep their machine alive.
  package func close() { waiting = [:] }

  // MARK: the machine

  /// - Parameter bytes: how much is transferred. The limit allows for 50 KB a second.
  func ask<Value>(_ request: BackupRequest, bytes: Int = 0, _ completion: @escaping Completion<Value>) {
    let seconds: Int64 = 30 + Int64(min(max(0, bytes), 1 << 28)) / 50_000
    let silence: BackupError = BackupError("the store does not answer", .store)
    let isPossible: Bool = unanswered.count < Self.unansweredMax
    let id: Int = wait(until: steady + (isPossible ? seconds * 1000 : 0), expiry: .failure(silence), completion)
    if isPossible { send(request, id) }
  }

  func compute<Value: Sendable>(
    _ body: @escaping @Sendable () throws(BackupError) -> Value, then completion: @escaping Completion<Value>
  ) {
    let id: Int = wait(until: .max, expiry: .success(()), completion)
    send(.compute { () throws(BackupError) -> any Sendable in try body() }, id)
  }

  func after(_ milliseconds: Int64, _ body: @escaping () -> Void) {
    _ = wait(until: steady + milliseconds, expiry: .success(())) { (_: Result<Void, BackupError>) in body() }
  }

  /// Runs `body` for several items at a time, and stops at the first error. `body` must complete later, not at once.
  func forEach<Item>(
    _ items: [Item], width: Int = 4, _ body: @escaping (Item, @escaping (BackupError?) -> Void) -> Void,
    then completion: @escaping (BackupError?) -> Void
  ) {
    var rest: ArraySlice<Item> = items[...]
    var running: Int = 0
    var failure: BackupError?
    func proceed() {
      while running < width, failure == nil, let item = rest.popFirst() {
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

  private func wait<Value>(
    until deadline: Int64, expiry: BackupRequest.Answer, _ completion: @escaping Completion<Value>
  ) -> Int {
    lastID += 1
    waiting[lastID] = Call(deadline: deadline, expiry: expiry) { answer in
      completion(
        answer.flatMap { ($0 as? Value).map { .success($0) } ?? .failure(BackupError("an answer has the wrong type")) })
    }
    return lastID
  }

  private func send(_ request: BackupRequest, _ id: Int) {
    unanswered.insert(id)
    outbox.append((id, request))
  }
}

extension Result {
  var failure: Failure? { if case .failure(let error) = self { error } else { nil } }
}
