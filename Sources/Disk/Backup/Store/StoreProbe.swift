/// Lists the store and reads a small object now and then, while the node does not lead. Otherwise a wrong key or a
/// missing right would show only after a failover. A listing alone succeeds with any key if the names are not
/// encrypted.
final class StoreProbe {
  private let place: KnownBackupStore
  private var calls: BackupCalls { place.calls }
  private var attempts: Attempts = Attempts(pauseMax: 60_000)
  private var isAsking: Bool = false
  /// The object that is being read.
  private(set) var sample: BackupObject?

  /// Most nodes that will lead do so by then, and list the store anyway.
  private static let firstDelay: Int64 = 3000
  private static let period: Int64 = 600_000
  /// Any key fits an empty store, so look again when the leader has written to it.
  private static let periodWhileEmpty: Int64 = 15_000
  /// One object may be a cut upload, so others are tried after it.
  private static let samplesMax: Int = 3
  private static let sampleBytesMax: Int = 64 << 10

  init(_ place: KnownBackupStore) {
    self.place = place
    postpone()
  }

  var error: BackupError? { attempts.error }

  /// The node leads, so its writer reports on the store.
  func postpone() { attempts.note(nil, at: calls.steady, nextAfter: Self.firstDelay) }

  func step() {
    guard !isAsking, attempts.isDue(at: calls.steady) else { return }
    isAsking = true
    list { [self] (listing: [String: Int]) in
      let catalog: BackupCatalog = BackupCatalog(listing)
      if catalog.hasSnapshot { place.hasHadSnapshot = true }
      read(Self.samples(in: catalog), in: catalog, failures: [:])
    }
  }

  /// The last pieces of snapshots come first, because the leader keeps them longest. Then newer objects precede older
  /// ones.
  private static func samples(in catalog: BackupCatalog) -> ArraySlice<BackupObject> {
    func rank(_ object: BackupObject) -> (Int, Int64, Int64, String) {
      (object.kind == .snapshot ? 1 : 0, object.lastTime, object.part, object.kind.rawValue)
    }
    let small: [BackupObject] = catalog.objects.filter { $0.value > 0 && $0.value <= sampleBytesMax }.map(\.key)
    return small.sorted { rank($0) > rank($1) }.prefix(samplesMax)
  }

  /// Stops at the first intact object.
  private func read(
    _ samples: ArraySlice<BackupObject>, in catalog: BackupCatalog, failures: [BackupObject: BackupError]
  ) {
    sample = samples.first
    guard let object = samples.first else { return confirm(failures, in: catalog) }
    place.read(object, in: catalog) { [self] (answer: Result<[UInt8], BackupError>) in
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

  /// A failure only counts if its object is still listed with the same size. Otherwise the leader has removed it, or
  /// was writing it.
  private func confirm(_ failures: [BackupObject: BackupError], in catalog: BackupCatalog) {
    guard !failures.isEmpty else { return finish(nil, nextAfter: Self.periodWhileEmpty) }
    list { [self] (listing: [String: Int]) in
      let unchanged: BackupObject? = Self.samples(in: catalog).first { listing[$0.name] == catalog.objects[$0] }
      guard let unchanged, let cause = failures[unchanged] else { return finish(nil, nextAfter: Self.periodWhileEmpty) }
      finish(
        BackupError("its objects cannot be read. If they are encrypted, check the key. The cause: \(cause)", cause.kind)
      )
    }
  }

  /// A failure ends the attempt.
  private func list(then completion: @escaping ([String: Int]) -> Void) {
    calls.ask(.list, bytes: 1_500_000) { [self] (answer: Result<[String: Int], BackupError>) in
      switch answer {
      case .success(let listing): completion(listing)
      case .failure(let error): finish(error)
      }
    }
  }

  private func finish(_ error: BackupError?, nextAfter period: Int64 = 0) {
    isAsking = false
    sample = nil
    attempts.note(error, at: calls.steady, nextAfter: period)
  }
}
