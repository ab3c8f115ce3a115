internal import TernEngine
internal import TernNode
internal import TernSharding

/// The mirror that `mirror-to` asks for.
extension NodeHost {
  /// Starts, replaces or stops the mirror, as the configuration says. Blocks.
  package func updateMirror() {
    mirrorLock.lock()
    defer { mirrorLock.unlock() }
    let configuration = withCore { $0.configuration }
    // The certificates for a change of `tls-cluster` are still being read. Another call follows.
    guard configuration.tls.cluster == (security.migrationIdentity != nil) else { return }
    let settings = MirrorSettings(configuration)
    guard settings != mirrorSettings else { return }
    mirrorSettings = settings
    replaceMirror(by: settings.flatMap { makeMirror($0, source: configuration.bindSourceAddress) })
  }

  private func makeMirror(_ settings: MirrorSettings, source: String?) -> Mirror? {
    let stopped = listenLock.withLock { hasStopped }
    let targets = (try? ServerAddress.list(settings.targets)) ?? []
    guard !stopped, !targets.isEmpty else { return nil }
    var access = ServerAccess(name: "tern-mirror", user: settings.user, password: settings.password)
    access.identity = { [security] in security.migrationIdentity }
    access.source = source
    return Mirror(self, targets, access)
  }

  private func replaceMirror(by next: Mirror?) {
    let former = lock.withLock { () -> Mirror? in
      defer { mirror = next }
      return mirror
    }
    former?.stop()
    next?.start()
  }

  /// Blocks.
  func stopMirror() {
    mirrorLock.lock()
    defer { mirrorLock.unlock() }
    mirrorSettings = nil
    replaceMirror(by: nil)
  }

  package func switchToMirror(
    withinMilliseconds limit: Int64, _ completion: @escaping @Sendable (Result<MirrorSwitch, ServerFailure>) -> Void
  ) {
    guard let mirror = lock.withLock({ mirror }) else { return completion(.failure(ServerFailure(description: "there is no mirror"))) }
    mirror.switchOver(withinMilliseconds: limit, completion)
  }

  /// `TERN MIRROR SWITCH` and `RETURN`.
  func obeyMirrorCommand(_ sessionID: Int64, _ words: [[UInt8]]) {
    let action = words.first.map { String(decoding: $0, as: UTF8.self).uppercased() }
    let number = words.count > 2 ? Decimal.parse(words[2]) : nil
    let answer: @Sendable (String?) -> Void = { [self] error in
      let now = clock.wallMilliseconds()
      withCore { core in
        core.completeHostWait(sessionID: sessionID, now: now) { if let error { $0.error("ERR \(error)") } else { $0.ok() } }
      }
    }
    if action == "SWITCH" {
      switchToMirror(withinMilliseconds: number ?? Self.switchMilliseconds) {
        if case .failure(let failure) = $0 { answer("\(failure)") } else { answer(nil) }
      }
    } else if words.count == 2 {
      abandonMirrorTarget { if case .failure(let failure) = $0 { answer("\(failure)") } else { answer(nil) } }
    } else {
      returnFromMirror(withinMilliseconds: Self.switchMilliseconds, holdingMilliseconds: number ?? Self.holdMilliseconds) {
        if case .failure(let failure) = $0 { answer("\(failure)") } else { answer(nil) }
      }
    }
  }

  package static let switchMilliseconds: Int64 = 30_000
  package static let holdMilliseconds: Int64 = 60_000

  /// Serves clients here again, with everything that was written to the target.
  ///
  /// - Parameter completion: takes for how many milliseconds writes were paused
  package func returnFromMirror(
    withinMilliseconds limit: Int64, holdingMilliseconds hold: Int64,
    _ completion: @escaping @Sendable (Result<Int64, ServerFailure>) -> Void
  ) {
    guard let mirror = lock.withLock({ mirror }) else { return completion(.failure(ServerFailure(description: "there is no mirror"))) }
    mirror.returnHere(withinMilliseconds: limit, holdingMilliseconds: hold, completion)
  }

  /// Serves clients here again without the target, with what has come from there, and ends the mirror.
  package func abandonMirrorTarget(_ completion: @escaping @Sendable (Result<Void, ServerFailure>) -> Void) {
    elsewhere { [self] in
      let hasSwitched = withCore { core in
        guard core.engine.relocation != nil else { return false }
        core.setMirror(to: "", user: nil, password: nil)
        return true
      }
      guard hasSwitched else { return completion(.failure(ServerFailure(description: "clients are served here; nothing has to return"))) }
      // First, as a mirror would send them there again.
      updateMirror()
      withCore { $0.relocate(to: nil, abandons: true, now: clock.wallMilliseconds()) }
      log(.warning, "Clients are served here again, without the servers that they were sent to. These may have newer data.")
      completion(.success(()))
    }
  }
}

/// The directives that a mirror is made from.
struct MirrorSettings: Equatable {
  let targets: String
  let user: [UInt8]?
  let password: [UInt8]?
  let isEncrypted: Bool

  init?(_ configuration: Configuration) {
    guard !configuration.mirrorTo.isEmpty else { return nil }
    targets = configuration.mirrorTo
    user = configuration.mirrorUser.map { Array($0.utf8) }
    password = configuration.mirrorAuth
    isEncrypted = configuration.tls.cluster
  }
}
