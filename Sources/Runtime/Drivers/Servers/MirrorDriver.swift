package import TernEngine
internal import TernFormats
package import TernMirror
internal import TernNode
package import TernSharding

/// Runs the mirror that `mirror-to` asks for. Its `MirrorMachine` has an event loop of its own, so that clients do not
/// wait while values are encoded, and so that it may wait for the disk.
package final class MirrorDriver: @unchecked Sendable {
  /// The directives that a mirror is made from.
  private struct Settings: Equatable {
    let targets: String
    let user: String?
    let password: [UInt8]?
    let isEncrypted: Bool
  }

  private struct Environment: MirrorEnvironment {
    let host: NodeHost
    let reactor: Reactor
    let network: any ServerNetwork

    var wallMilliseconds: Int64 { host.clock.wallMilliseconds() }
    func withCore<Value>(_ body: (NodeCore) throws -> Value) rethrows -> Value { try host.withCore(body) }
    func hasLed(until time: Int64) -> Bool { host.withCore { $0.status.hasLed(until: time) } }
    func soon(_ body: @escaping @Sendable () -> Void) { reactor.execute(body) }
    func readLogFile(from offset: Int64, limit: Int) -> [UInt8]? {
      try? host.persistence?.logIndex?.read(from: offset, limit: limit)
    }
    func log(_ level: LogLevel, _ text: String) { host.log(level, text) }

    func saveSnapshot(_ completion: @escaping @Sendable (Result<String?, ServerFailure>) -> Void) {
      guard let persistence: PersistenceDriver = host.persistence else { return soon { completion(.success(nil)) } }
      persistence.onSaverThread {
        do throws(FileSystemError) {
          let path: String? = try persistence.saveSwitch()
          soon { completion(.success(path.map { "\($0) on \(Machine.hostName)" })) }
        } catch {
          soon { completion(.failure(ServerFailure(description: "\(error)"))) }
        }
      }
    }
  }

  private static let switchMilliseconds: Int64 = 30_000
  private static let holdMilliseconds: Int64 = 60_000

  /// Held while the mirror is replaced. Guards `settings`.
  private let updateLock: HostLock = HostLock()
  private var settings: Settings?
  /// Guards `running`.
  private let lock: HostLock = HostLock()
  private var running: (machine: MirrorMachine, reactor: Reactor)?

  /// Starts, replaces or stops the mirror, as the host's configuration says. Blocks.
  package func update(_ host: NodeHost) {
    updateLock.lock()
    defer { updateLock.unlock() }
    let configuration: Configuration = host.withCore { $0.configuration }
    // The certificates for a change of `tls-cluster` are still being read. Another call follows.
    guard configuration.tls.cluster == (host.security.migrationIdentity != nil) else { return }
    let wanted: Settings = Settings(
      targets: configuration.mirrorTo, user: configuration.mirrorUser, password: configuration.mirrorAuth,
      isEncrypted: configuration.tls.cluster)
    guard wanted != settings else { return }
    settings = wanted
    stopMachine()
    guard !host.companions.hasStopped, let targets = try? ServerAddress.list(wanted.targets), !targets.isEmpty else {
      return
    }
    let access: ServerAccess = Self.access(as: MirrorMachine.clientName, configuration, host)
    let reactor: Reactor = Reactor(clock: host.clock)
    let machine: MirrorMachine = MirrorMachine(
      Environment(host: host, reactor: reactor, network: SocketNetwork(reactor, targets, access)), to: targets)
    lock.withLock { running = (machine, reactor) }
  }

  private static func access(as name: String, _ configuration: Configuration, _ host: NodeHost) -> ServerAccess {
    var access: ServerAccess = ServerAccess(
      name: name, user: configuration.mirrorUser.map { Array($0.utf8) }, password: configuration.mirrorAuth)
    access.identity = { [security = host.security] in security.migrationIdentity }
    access.source = configuration.bindSourceAddress
    return access
  }

  /// A client of the target for the embedding program, which logs in as the mirror does.
  ///
  /// - Parameter server: one that `MOVED` has named
  package static func client(of host: NodeHost, knowing server: ServerAddress) -> ServerClient {
    let (configuration, known): (Configuration, [String]) = host.withCore {
      ($0.configuration, $0.engine.relocation?.addresses ?? [])
    }
    let seeds: [ServerAddress] =
      ((try? ServerAddress.list(configuration.mirrorTo)) ?? []) + known.compactMap { ServerAddress($0) }
    return ServerClient([server] + seeds, access(as: "tern-client", configuration, host))
  }

  /// Blocks.
  func stop() { updateLock.withLock { stopMachine() } }

  private func stopMachine() {
    guard let (machine, reactor) = lock.withLock({ running.take() }) else { return }
    reactor.executeAndWait { machine.stop() }
    reactor.stop()
  }

  /// Runs `body` on the mirror's thread, or fails if there is no mirror.
  private func withMachine<Value>(
    _ completion: @Sendable (Result<Value, ServerFailure>) -> Void, _ body: @escaping @Sendable (MirrorMachine) -> Void
  ) {
    guard let (machine, reactor) = lock.withLock({ running }) else {
      return completion(.failure(ServerFailure(description: "there is no mirror")))
    }
    reactor.execute { body(machine) }
  }

  package func switchOver(
    withinMilliseconds limit: Int64, isForced: Bool,
    _ completion: @escaping @Sendable (Result<MirrorSwitch, ServerFailure>) -> Void
  ) {
    withMachine(completion) { $0.switchOver(withinMilliseconds: limit, isForced: isForced, completion) }
  }

  package func returnHere(
    withinMilliseconds limit: Int64, holdingMilliseconds hold: Int64, acceptsLoss: Bool,
    _ completion: @escaping @Sendable (Result<Int64, ServerFailure>) -> Void
  ) {
    withMachine(completion) {
      $0.returnHere(withinMilliseconds: limit, holdingMilliseconds: hold, acceptsLoss: acceptsLoss, completion)
    }
  }

  /// Serves clients here again without the target, with what has come from there, and ends the mirror.
  package func abandonTarget(_ host: NodeHost, _ completion: @escaping @Sendable (Result<Void, ServerFailure>) -> Void)
  {
    host.elsewhere { [self] in
      guard host.withCore({ $0.ownWriteRefusal == nil }) else {
        return completion(.failure(ServerFailure(description: "this member does not lead: ask the leader")))
      }
      let hasSwitched: Bool = host.withCore { core in
        guard core.engine.relocation != nil else { return false }
        core.setMirror(to: "", user: nil, password: nil)
        return true
      }
      guard hasSwitched else {
        return completion(.failure(ServerFailure(description: "clients are served here; nothing has to return")))
      }
      // This comes first, as a mirror would send them there again.
      update(host)
      host.withCore { $0.relocate(to: nil, abandons: true, now: host.clock.wallMilliseconds()) }
      host.log(
        .warning,
        "Clients are served here again, without the servers that they were sent to. These may have newer data.")
      completion(.success(()))
    }
  }

  /// Carries out `TERN MIRROR SWITCH` or `RETURN`, whose arguments the node has checked.
  func perform(_ words: [[UInt8]], for sessionID: Int64, _ host: NodeHost) {
    @Sendable func answer<Value>(_ outcome: Result<Value, ServerFailure>) {
      host.withCore { core in
        core.completeHostWait(sessionID: sessionID, now: host.clock.wallMilliseconds()) {
          if case .failure(let failure) = outcome { $0.error("ERR \(failure)") } else { $0.ok() }
        }
      }
    }
    let names: [String] = words.map { String(decoding: $0, as: UTF8.self).uppercased() }
    let number: Int64? = words.compactMap { Decimal.parse($0) }.last
    if names.first == "SWITCH" {
      switchOver(withinMilliseconds: number ?? Self.switchMilliseconds, isForced: names.contains("FORCE"), answer)
    } else if names.contains("FORCE") {
      abandonTarget(host, answer)
    } else {
      returnHere(
        withinMilliseconds: Self.switchMilliseconds, holdingMilliseconds: number ?? Self.holdMilliseconds,
        acceptsLoss: names.contains("ACCEPTLOSS"), answer)
    }
  }
}
