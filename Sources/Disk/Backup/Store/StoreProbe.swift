/// Checks periodically that a node that does not lead can access the backup store.
///
/// Without this check, a wrong encryption key or a missing permission would only be discovered after a failover. The
/// probe lists the store and also reads a small object, because a listing succeeds with any key if the object names are
/// not encrypted. Only the thread that steps the `BackupMachine` uses this class.
final class StoreProbe {
  private let store: KnownBackupStore
  private var calls: BackupCalls { store.calls }
  private var retries: RetrySchedule = RetrySchedule(pauseMax: 60_000)
  private var isProbing: Bool = false
  /// The object that the probe is currently reading, if any.
  private(set) var sample: BackupObject?

  /// Milliseconds before the first probe. A node that is about to become the leader usually does so within this time,
  /// and then needs no probe, because its takeover lists the store.
  private static let firstDelay: Int64 = 3000
  /// Milliseconds between successful probes.
  private static let period: Int64 = 600_000
  /// Milliseconds between probes while the store has no object to read. An empty store cannot reveal a wrong key, so
  /// the probe repeats soon, when the leader has probably uploaded something.
  private static let periodWhileEmpty: Int64 = 15_000
  /// How many objects one probe tries to read. A single unreadable object may just be a truncated upload.
  private static let samplesMax: Int = 3
  private static let sampleBytesMax: Int = 64 << 10

  init(_ store: KnownBackupStore) {
    self.store = store
    postpone()
  }

  var error: BackupError? { retries.error }

  /// Clears the probe's error and delays the next probe. A leader calls this at each step, because its own uploads
  /// already reveal problems with the store.
  func postpone() { retries.record(nil, at: calls.steady, nextAfter: Self.firstDelay) }

  func step() {
    guard !isProbing, retries.isDue(at: calls.steady) else { return }
    isProbing = true
    list { [self] (listing: [String: Int]) in
      store.lossDetector.review(listing)
      if let loss: BackupError = store.lossDetector.error { return finish(loss) }
      let catalog: BackupCatalog = BackupCatalog(listing)
      read(Self.samples(in: catalog), in: catalog, failures: [:])
    }
  }

  /// Chooses the small objects that the probe tries to read. The last pieces of snapshots come first, because the
  /// leader keeps those objects longest. Apart from that, newer objects come before older objects.
  private static func samples(in catalog: BackupCatalog) -> ArraySlice<BackupObject> {
    func rank(_ object: BackupObject) -> (Int, Int64, Int64, String) {
      (object.kind == .snapshot ? 1 : 0, object.lastTime, object.part, object.kind.rawValue)
    }
    let small: [BackupObject] = catalog.objects.filter { $0.value > 0 && $0.value <= sampleBytesMax }.map(\.key)
    return small.sorted { rank($0) > rank($1) }.prefix(samplesMax)
  }

  /// Reads the samples one after another. The probe succeeds as soon as one sample is intact.
  private func read(
    _ samples: ArraySlice<BackupObject>, in catalog: BackupCatalog, failures: [BackupObject: BackupError]
  ) {
    sample = samples.first
    guard let object = samples.first else { return confirm(failures, in: catalog) }
    store.read(object, in: catalog) { [self] (answer: Result<[UInt8], BackupError>) in
      do throws(BackupError) {
        _ = try object.unpack(try answer.get())
        finish(nil, nextAfter: Self.period)
      } catch {
        var extended: [BackupObject: BackupError] = failures
        extended[object] = error
        read(samples.dropFirst(), in: catalog, failures: extended)
      }
    }
  }

  /// Lists the store again to decide whether the failed reads indicate a real problem. A failed read counts only if the
  /// object is still listed with the same size. Otherwise the leader has removed the object, or was still uploading it.
  private func confirm(_ failures: [BackupObject: BackupError], in catalog: BackupCatalog) {
    guard !failures.isEmpty else { return finish(nil, nextAfter: Self.periodWhileEmpty) }
    list { [self] (listing: [String: Int]) in
      let unchanged: BackupObject? = Self.samples(in: catalog).first { listing[$0.name] == catalog.objects[$0] }
      guard let unchanged, let cause = failures[unchanged] else { return finish(nil, nextAfter: Self.periodWhileEmpty) }
      let problem: String = "its objects cannot be read. If they are encrypted, check the key. The cause: \(cause)"
      finish(BackupError(problem, kind: cause.kind))
    }
  }

  /// Lists the store. If the listing fails, the probe ends with that error, and `completion` is not called.
  private func list(then completion: @escaping ([String: Int]) -> Void) {
    calls.ask(.list, bytes: 1_500_000) { [self] (answer: Result<[String: Int], BackupError>) in
      switch answer {
      case .success(let listing): completion(listing)
      case .failure(let error): finish(error)
      }
    }
  }

  private func finish(_ error: BackupError?, nextAfter period: Int64 = 0) {
    isProbing = false
    sample = nil
    retries.record(error, at: calls.steady, nextAfter: period)
  }
}
