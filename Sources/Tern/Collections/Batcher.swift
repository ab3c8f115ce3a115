internal import Synchronization

/// Joins the calls that tasks make at about the same time.
///
/// The first call starts a task, and those that come before it runs go with it. So no call waits for a timer or for another's answer, and
/// batches are only as large as the program's threads are busy. A caller that is cancelled does not affect the others.
final class Batcher<Item: Sendable, Answer: Sendable>: Sendable {
  /// Returns an answer for each item.
  typealias Perform = @Sendable ([Item]) async throws -> [Answer]

  /// Guarded by the batcher's mutex.
  private final class Call: @unchecked Sendable {
    enum Stage { case waiting, sent, cancelled }

    let item: Item
    var stage: Stage = .waiting
    var continuation: CheckedContinuation<Answer, any Error>?

    init(_ item: Item) { self.item = item }
  }

  private let countMax: Int
  /// The error for a caller that is cancelled after its item has left.
  private let lateCancellation: any Error
  private let waiting: Mutex<[Call]> = Mutex([])

  init(countMax: Int, lateCancellation: any Error) {
    self.countMax = countMax
    self.lateCancellation = lateCancellation
  }

  /// - Parameter perform: that of any caller may be used for all of a batch
  nonisolated(nonsending) func answer(to item: Item, _ perform: @escaping Perform) async throws -> Answer {
    let call: Call = Call(item)
    return try await withTaskCancellationHandler {
      try await withCheckedThrowingContinuation { add(call, $0, perform) }
    } onCancel: {
      cancel(call)
    }
  }

  private func add(_ call: Call, _ continuation: CheckedContinuation<Answer, any Error>, _ perform: @escaping Perform) {
    let place: Int? = waiting.withLock { waiting in
      guard call.stage == .waiting else { return nil }
      call.continuation = continuation
      waiting.append(call)
      return waiting.count - 1
    }
    guard let place else { return continuation.resume(throwing: CancellationError()) }
    if place.isMultiple(of: countMax) { Task.detached { await self.runBatch(perform) } }
  }

  private func cancel(_ call: Call) {
    let (continuation, isSent): (CheckedContinuation<Answer, any Error>?, Bool) = waiting.withLock { _ in
      defer { call.stage = .cancelled }
      return (call.continuation.take(), call.stage == .sent)
    }
    continuation?.resume(throwing: isSent ? lateCancellation : CancellationError())
  }

  private func runBatch(_ perform: Perform) async {
    let calls: [Call] = waiting.withLock { waiting in
      let calls: [Call] = waiting.prefix(countMax).filter { $0.stage == .waiting }
      waiting.removeFirst(min(countMax, waiting.count))
      for call in calls { call.stage = .sent }
      return calls
    }
    guard !calls.isEmpty else { return }
    let result: Result<[Answer], any Error>
    do { result = .success(try await perform(calls.map(\.item))) } catch { result = .failure(error) }
    let continuations: [CheckedContinuation<Answer, any Error>?] = waiting.withLock { _ in calls.map { $0.continuation.take() } }
    for (i, continuation) in continuations.enumerated() { continuation?.resume(with: result.map { $0[i] }) }
  }
}
