internal import TernEngine
internal import TernNode
internal import TernSharding

/// The switch: writes pause, the rest is sent, both sides are compared, and clients are sent to the target.
final class MirrorHandover: @unchecked Sendable {
  enum Stage {
    /// Writes continue until the mirror reaches this end of the log soon after it was the end.
    case approaching(Int64, since: Int64)
    /// Writes are paused, and the log ends here.
    case draining(Int64)
    case comparing
  }

  var stage = Stage.approaching(0, since: 0)
  let deadline: Int64
  var pausedAt: Int64 = 0
  private var completion: (@Sendable (Result<MirrorSwitch, ServerFailure>) -> Void)?

  init(deadline: Int64, _ completion: @escaping @Sendable (Result<MirrorSwitch, ServerFailure>) -> Void) {
    self.deadline = deadline
    self.completion = completion
  }

  func finish(_ outcome: Result<MirrorSwitch, ServerFailure>) {
    let tell = completion
    completion = nil
    tell?(outcome)
  }
}

/// How a switch went.
package struct MirrorSwitch: Hashable, Sendable {
  /// How long writes were paused.
  package var pauseMilliseconds: Int64
  package var keys: Int
  /// Keys whose values were compared, besides the numbers of all keys.
  package var keysCompared: Int
}

extension Mirror {
  /// About this long is needed for what is left to read while writes are paused.
  private static let restNanoseconds: Int64 = 100_000_000
  private static let restKeysMax = 1000
  /// Writes are not paused longer than this, whatever the time limit is.
  private static let pauseNanosecondsMax: Int64 = 5_000_000_000

  /// - Parameter limit: for all of it. If it takes longer, everything stays as it was.
  func switchOver(withinMilliseconds limit: Int64, _ completion: @escaping @Sendable (Result<MirrorSwitch, ServerFailure>) -> Void) {
    reactor.execute { [self] in
      guard isRunning, status.phase == .following, handover == nil, !owesPass else {
        let phase: MirrorStatus.Phase = owesPass ? .copying : status.phase
        let state = handover == nil ? "its state is '\(phase.rawValue)'" : "a switch is under way"
        return completion(
          .failure(ServerFailure(description: "the mirror cannot switch: \(state)\(status.problem.map { ", \($0)" } ?? "")")))
      }
      handover = MirrorHandover(deadline: now + min(limit, Self.millisecondsMax) * 1_000_000, completion)
      advanceHandover()
    }
  }

  func advanceHandover() {
    guard let handover else { return }
    if now >= handover.deadline {
      return abandonHandover("it took too long: \(ledger.openCount) commands are open, and \(refused.count) keys are refused")
    }
    if handover.pausedAt > 0, now - handover.pausedAt > Self.pauseNanosecondsMax {
      return abandonHandover("the target did not take the rest in 5 s")
    }
    if let problem = lines.values.compactMap(\.functionsProblem).first { return abandonHandover(problem) }
    switch handover.stage {
    case .approaching(let end, let since):
      guard cursor >= end else { return }
      guard status.phase == .following, sweepDebt == nil, lost.isEmpty, refused.isEmpty, ledger.uncertainCount < Self.restKeysMax,
        now - since < Self.restNanoseconds
      else {
        handover.stage = .approaching(host.withCore { $0.engine.log.endOffset }, since: now)
        return
      }
      handover.pausedAt = now
      let end = host.withCore { core in
        core.pauseWrites(now: host.clock.wallMilliseconds())
        return core.engine.log.endOffset
      }
      status.phase = .switching
      handover.stage = .draining(end)
      schedulePump()
    case .draining(let end):
      if cursor >= end { spreadFunctions() }
      guard cursor >= end, copies == nil, ledger.openCount == 0 else {
        for line in lines.values { line.confirm(isUrgent: true) }
        return
      }
      handover.stage = .comparing
      compare { [self] in
        guard self.handover === handover else { return }
        switch $0 {
        case .success(let compared): leave(handover, compared)
        case .failure(let failure): abandonHandover(failure.description)
        }
      }
    case .comparing: break
    }
  }

  /// Both sides are equal, and nothing is written: from here on, the way back needs only the changes.
  private func leave(_ handover: MirrorHandover, _ compared: MirrorComparison.Outcome) {
    storedPlace = nil
    markSwitched { [self] isMarked in
      guard self.handover === handover else { return }
      guard isMarked else { return abandonHandover("the target cannot be marked") }
      let path = ReturnPath(self)
      path.open { [self] in
        guard self.handover === handover else { return path.close() }
        complete(handover, compared, path)
      }
    }
  }

  private func complete(_ handover: MirrorHandover, _ compared: MirrorComparison.Outcome, _ path: ReturnPath) {
    guard let map = pool.map else {
      path.close()
      return abandonHandover("the target is gone")
    }
    self.handover = nil
    returnPath = path
    let wall = host.clock.wallMilliseconds()
    host.withCore { $0.relocate(to: map.relocation, now: wall) }
    let pause = (now - handover.pausedAt) / 1_000_000
    status.pauseMilliseconds = pause
    status.canReturn = path.isComplete
    status.phase = .switched
    status.problem = nil
    endReading()
    host.log(.notice, "Clients are sent to \(status.target) now. Writes were paused for \(pause) ms.")
    // The caller may read the status as soon as it has the result.
    publish()
    handover.finish(.success(MirrorSwitch(pauseMilliseconds: pause, keys: compared.keys, keysCompared: compared.compared)))
  }

  private func abandonHandover(_ reason: String) {
    guard let handover else { return }
    self.handover = nil
    if status.phase == .switching { status.phase = .following }
    host.withCore { $0.resumeWrites(now: host.clock.wallMilliseconds()) }
    host.log(.warning, "The switch to \(status.target) was abandoned, and writes continue here: \(reason).")
    handover.finish(.failure(ServerFailure(description: "the switch was abandoned, and writes continue here: \(reason)")))
  }

  private func compare(_ completion: @escaping @Sendable (Result<MirrorComparison.Outcome, ServerFailure>) -> Void) {
    MirrorComparison(self, completion).start()
  }
}
