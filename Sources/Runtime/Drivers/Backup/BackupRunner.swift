package import TernBackup
package import TernEngine
internal import TernNode

/// Runs the requests of the backup's state machines, each on a thread of its own. So a call that hangs delays no other.
package final class BackupRunner: Sendable {
  private let store: any ObjectStore
  /// nil only ends a wait.
  private let answers: Mailbox<(id: Int, answer: BackupRequest.Answer)?> = Mailbox()
  private let isCancelled: Flag?

  package convenience init(_ store: any ObjectStore) { self.init(store, isCancelled: nil) }

  init(_ store: any ObjectStore, isCancelled: Flag?) {
    self.store = store
    self.isCancelled = isCancelled
  }

  /// Starts the new requests, and waits a tenth of a second at most for answers.
  ///
  /// - Parameter yields: long computations let clients go first
  func serve(_ calls: BackupCalls, yields: Bool) {
    for (id, request) in calls.takeRequests() {
      let isLong: Bool = if case .compute = request { true } else { false }
      let isRunning: Bool = BackgroundThread.run(yields: yields && isLong) { [store, answers] in
        answers.post((id, request.perform(on: store)))
      }
      if !isRunning { answers.post((id, .failure(BackupError("the system has no more threads", kind: .store)))) }
    }
    let arrived: [(id: Int, answer: BackupRequest.Answer)?] = answers.wait(milliseconds: 100)
    calls.advance(to: FileClock.monotonicMilliseconds)
    for case let (id, answer)? in arrived { calls.answer(id, with: answer) }
  }

  func wake() { answers.post(nil) }

  /// Blocks.
  package func survey(withinMilliseconds limit: Int64? = nil) throws(BackupError) -> BackupCatalog {
    try run(limit: limit) { $0.survey(then: $1) }
  }

  /// The same, for showing the periods that can be restored.
  package func surveyPeriods() throws(BackupError) -> BackupCatalog {
    try run(limit: nil) { $0.survey(listsPeriods: true, then: $1) }
  }

  /// Blocks.
  ///
  /// - Parameters:
  ///   - say: gets warnings, and the progress every few seconds
  ///   - moved: gets the progress in bytes, often
  package func read(
    _ target: RestoreTarget, into sink: any RestoreSink, say: (LogLevel, String) -> Void,
    moved: (_ done: Int, _ total: Int) -> Void = { _, _ in }
  ) throws(BackupError) -> BackupReader.Outcome {
    var reader: BackupReader?
    let startedAt: Int64 = FileClock.monotonicMilliseconds
    var (movedAt, saidAt): (Int64, Int64) = (0, -2000)
    let outcome: BackupReader.Outcome = try run(limit: nil) {
      reader = BackupReader($0, target: target, into: sink, then: $1)
    } meanwhile: {
      let elapsed: Int64 = FileClock.monotonicMilliseconds - startedAt
      guard elapsed - movedAt >= 100, let (done, total) = reader?.progress else { return }
      movedAt = elapsed
      moved(done, total)
      guard elapsed - saidAt >= 3000 else { return }
      saidAt = elapsed
      say(
        .notice,
        "Reading the backup: \(WorkProgress(done: Int64(done), total: Int64(total), milliseconds: elapsed).text)")
    }
    for name in outcome.damaged { say(.warning, "The backup's object \(name) is damaged or cut, and was passed over") }
    if let time = outcome.plan.unconfirmedAfter {
      say(
        .warning,
        "The backup has been idle since \(Moment.text(time)). If its node could not reach it, later writes are missing."
      )
    }
    return outcome
  }

  private func run<Value>(
    limit: Int64?, _ begin: (KnownBackupStore, @escaping BackupCalls.Completion<Value>) -> Void,
    meanwhile: () -> Void = {}
  ) throws(BackupError) -> Value {
    let calls: BackupCalls = BackupCalls(steady: FileClock.monotonicMilliseconds)
    let deadline: Int64 = limit.map { calls.steady + $0 } ?? .max
    defer { calls.close() }
    var result: Result<Value, BackupError>?
    begin(KnownBackupStore(calls)) { result = $0 }
    while true {
      if let result { return try result.get() }
      guard isCancelled?.isUp != true else { throw BackupError("the server was stopped") }
      guard calls.steady < deadline else { throw BackupError("the store does not answer", kind: .store) }
      serve(calls, yields: false)
      meanwhile()
    }
  }
}
