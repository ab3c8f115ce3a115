/// Lists the store now and then while the node does not lead. Otherwise a wrong key or a missing right would show only after a failover.
final class StoreProbe {
  private let calls: BackupCalls
  private var attempts: Attempts = Attempts(pauseMax: 60_000)
  private var isAsking: Bool = false

  /// Most nodes that will lead do so by then, and list the store anyway.
  private static let firstDelay: Int64 = 3000
  private static let period: Int64 = 600_000
  /// Any key fits an empty store, so look again when the leader has written to it.
  private static let periodWhileEmpty: Int64 = 15_000

  init(_ calls: BackupCalls) {
    self.calls = calls
    postpone()
  }

  var error: BackupError? { attempts.error }

  /// The node leads, so its writer reports on the store.
  func postpone() { attempts.note(nil, at: calls.steady, nextAfter: Self.firstDelay) }

  func step() {
    guard !isAsking, attempts.isDue(at: calls.steady) else { return }
    isAsking = true
    calls.ask(.list, bytes: 1_500_000) { [self] (answer: Result<[String: Int], BackupError>) in
      isAsking = false
      let isEmpty: Bool = (try? answer.get())?.isEmpty == true
      attempts.note(answer.failure, at: calls.steady, nextAfter: isEmpty ? Self.periodWhileEmpty : Self.period)
    }
  }
}
