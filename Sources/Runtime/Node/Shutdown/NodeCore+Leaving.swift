internal import TernEngine
internal import TernQuorum

/// The time between the notice of a stop and the shutdown. The program's other services still need the node, and the
/// process may be killed before they end. So the node gives away its duties now, and goes on serving.
extension NodeCore {
  package func beginLeaving(now: Int64) {
    guard shutdown.notice == nil else { return }
    setTime(now)
    shutdown.notice = Shutdown.Notice(time: steadyTime)
    coordination?.nextStep = .min
    afterEvent()
  }

  /// For a stop without a notice. No platform is removing the instance, so its directory stays (rule 18).
  package func keepSeat() { coordination?.coordinator.settings.instance.keepsSeat = true }

  /// Where the members elect, the coordinator moves the leadership and the seat.
  func tickLeaving() {
    guard let notice: Shutdown.Notice = shutdown.notice, shutdown.phase == .none else { return }
    if !membersElect, failover == nil, steadyTime < notice.time + shutdownMilliseconds { _ = seekSuccessor() }
    guard !persistence.isSaving, shutdown.notice?.takeDueSave(now: steadyTime) == true else { return }
    if !configuration.appendonly, !configuration.savePoints.points.isEmpty, engine.dirty > 0 { startSave() }
  }
}
