package import TernEngine
internal import TernNode
package import TernSharding

/// Copies the data of a node to another server or a Redis Cluster, keeps the copy up to date, sends the clients there,
/// and takes them back.
///
///     waiting ──▶ starting ──▶ forwarding ──(SwitchAttempt)──▶ switched ──(ReturnAttempt)──▶ waiting
///                 MirrorStart  Forwarder                       ReturnPath
///
/// Each state is an object that is closed when the state ends, so late replies cannot reach the next one. A refusal
/// leads back to `waiting`, and so does the end of the node's leadership. A node that has switched before, or takes
/// over from one that has, begins in `switched`.
///
/// The machine has no sockets, threads or clock, only its `MirrorEnvironment`. All calls come from one thread. It takes
/// the node's lock only to read the log, to take a snapshot and to look up keys.
package final class MirrorMachine: @unchecked Sendable {
  private enum State {
    case waiting(until: Int64)
    case starting(MirrorStart)
    case forwarding(Forwarder)
    case switched(ReturnPath)
    case stopped
  }

  /// The network gives this name to all connections, so that a later mirror finds them in `CLIENT LIST`.
  package static let clientName: String = "tern-mirror"
  /// A program may ask for any time. This is 35 years, and can be counted in nanoseconds.
  private static let millisecondsMax: Int64 = 1 << 40
  private static let tickMilliseconds: Int64 = 20

  private let context: MirrorContext
  private var state: State = .waiting(until: .min)
  private var switchAttempt: SwitchAttempt?

  /// The node shows the mirror's status from here on.
  package init(_ environment: any MirrorEnvironment, to targets: [ServerAddress], limits: MirrorLimits = MirrorLimits())
  {
    context = MirrorContext(environment, targets, limits)
    context.publish()
    environment.soon { self.tick() }
  }

  package func stop() {
    context.status.problem = "the mirror was stopped"
    enter(.stopped)
    context.pool.close("the mirror was stopped")
    context.withCore { $0.mirror = nil }
  }

  private func enter(_ next: State) {
    let former: State = state
    state = next
    switchAttempt?.abandon(context.status.problem ?? "the mirror has begun anew")
    switch former {
    case .starting(let start): start.cancel()
    case .forwarding(let forwarder): forwarder.close()
    case .switched(let path): path.close()
    case .waiting, .stopped: break
    }
  }

  private func wait(milliseconds: Int64, because problem: String?) {
    context.status.problem = problem
    enter(.waiting(until: context.now + milliseconds * 1_000_000))
  }

  /// The target cannot take the data as they are. It is asked again from time to time.
  private func refuse(_ reason: String) {
    wait(milliseconds: 5000, because: reason)
    context.status.phase = .refused
  }

  private func tick() {
    if case .stopped = state { return }
    context.pool.network.schedule(inMilliseconds: Self.tickMilliseconds) { self.tick() }
    let (leads, hasSwitched) = context.withCore {
      ($0.leaderAddress == .here && $0.loading == nil, $0.engine.relocation != nil)
    }
    switch state {
    case _ where !leads:
      wait(milliseconds: 0, because: nil)
      context.status.phase = .idle
    case .switched(let path): path.tick()
    case _ where hasSwitched:
      let path: ReturnPath = ReturnPath(context)
      enter(.switched(path))
      path.beginAdoption()
      context.status.phase = .switched
    case .forwarding(let forwarder):
      switchAttempt?.advance()
      forwarder.tick(isSwitching: switchAttempt != nil)
    case .waiting(let time) where context.now >= time:
      if context.status.phase != .refused { context.status.phase = .connecting }
      let start: MirrorStart = MirrorStart(context) { [weak self] in self?.started($0) }
      enter(.starting(start))
      start.run()
    case .waiting, .starting, .stopped: break
    }
    context.publish()
  }

  private func started(_ outcome: MirrorStart.Outcome) {
    switch outcome {
    case .retry(let reason): wait(milliseconds: 500, because: reason)
    case .refused(let reason): refuse(reason)
    case .switched: wait(milliseconds: 0, because: nil)
    case .ready(let target, let feed):
      let forwarder: Forwarder = Forwarder(context, target) { [weak self] in
        if let refusal = $0 { self?.refuse(refusal) } else { self?.switchAttempt?.advance() }
      }
      enter(.forwarding(forwarder))
      if let feed { forwarder.resume(feed) } else { forwarder.copyAll(sweeps: target.checkpoint != nil) }
    }
  }

  private func deadline(in milliseconds: Int64) -> Int64 {
    context.now + min(milliseconds, Self.millisecondsMax) * 1_000_000
  }

  /// Sends the clients to the target.
  ///
  /// - Parameters:
  ///   - limit: for all of it. If it takes longer, everything stays as it was.
  ///   - isForced: ignores `MirrorStatus.obstacles`
  package func switchOver(
    withinMilliseconds limit: Int64, isForced: Bool = false,
    _ completion: @escaping @Sendable (Result<MirrorSwitch, ServerFailure>) -> Void
  ) {
    func refuse(_ reason: String) {
      completion(
        .failure(
          ServerFailure(
            description: "the mirror cannot switch: \(reason)\(context.status.problem.map { ", \($0)" } ?? "")")))
    }
    guard switchAttempt == nil else { return refuse("a switch is under way") }
    guard case .forwarding(let forwarder) = state, context.status.phase == .following else {
      return refuse("its state is '\(context.status.phase.rawValue)'")
    }
    guard forwarder.servers.dataLoss == nil else { return refuse("its state is 'copying'") }
    switchAttempt = SwitchAttempt(forwarder, deadline: deadline(in: limit), isForced: isForced) { [self] outcome in
      switchAttempt = nil
      if case .success(let (_, path)) = outcome {
        enter(.switched(path))
        path.beginAdoption()
        // The caller may read the status as soon as it has the result.
        context.publish()
      }
      completion(outcome.map(\.report))
    }
    switchAttempt?.advance()
  }

  /// Serves the clients here again, with everything that was written to the target.
  ///
  /// - Parameters:
  ///   - limit: for all of it. If it takes longer, clients stay there.
  ///   - hold: for this long afterwards, clients that still write to the target wait.
  ///   - acceptsLoss: also if the target may have lost data, or the data of the switch cannot be saved
  ///   - completion: takes for how many milliseconds writes were paused
  package func returnHere(
    withinMilliseconds limit: Int64, holdingMilliseconds hold: Int64, acceptsLoss: Bool = false,
    _ completion: @escaping @Sendable (Result<Int64, ServerFailure>) -> Void
  ) {
    func refuse(_ reason: String) { completion(.failure(ServerFailure(description: reason))) }
    guard case .switched(let path) = state else {
      return refuse("nothing has to return, or this instance does not lead")
    }
    if let obstacle = context.returnObstacle { return refuse(obstacle) }
    guard path.attempt == nil else { return refuse("a return is under way") }
    let hold: Int64 = min(hold, Self.millisecondsMax)
    path.attempt = ReturnAttempt(path, deadline: deadline(in: limit), holdMilliseconds: hold, acceptsLoss: acceptsLoss)
    { [self] outcome in
      if case .success(let pause) = outcome {
        wait(
          milliseconds: hold,
          because: hold == 0 ? nil : "writes to the target are paused for clients that have not returned yet")
        context.status.phase = .connecting
        context.status.handover.pauseMilliseconds = pause
        context.publish()
      }
      completion(outcome)
    }
    path.advance()
  }
}
