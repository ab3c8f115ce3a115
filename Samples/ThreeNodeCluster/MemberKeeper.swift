import Foundation
import SampleSupport

/// Brings one member back after somebody has killed, frozen or shut it down, and reports each step.
///
/// A member stays out for `downTime`, so that the sentinels have time to react. The only error is a member that cannot
/// start: its process fails before it has loaded its data and answered a request.
struct MemberKeeper {
  private enum State {
    case running
    /// Started again or thawed, but not yet in its role.
    case rejoining
    case frozen(until: ContinuousClock.Instant)
    case ended(until: ContinuousClock.Instant)
  }

  private let member: ClusterLayout.Member
  private let processes: ClusterProcesses
  private let observer: ClusterObserver
  private let console: Console
  private let downTime: Duration
  private var state: State = .running
  /// The pid of the member's latest process that has started successfully.
  private var startedPID: Int32?

  /// The signals by which people end a process. Any other signal is a crash.
  private static let deliberateSignals: Set<Int32> = [SIGKILL, SIGTERM, SIGINT, SIGHUP, SIGQUIT]

  init(
    member: ClusterLayout.Member, processes: ClusterProcesses, observer: ClusterObserver, console: Console,
    downTime: Duration
  ) {
    self.member = member
    self.processes = processes
    self.observer = observer
    self.console = console
    self.downTime = downTime
  }

  /// Runs until the task is cancelled.
  ///
  /// - Throws: `ClusterFailure` if the member cannot start.
  mutating func run() async throws {
    while true {
      if let child: ChildProcess = await processes.supervisedChild(of: member) {
        state = try await nextState(of: child)
      } else {
        state = .running
      }
      try await Task.sleep(for: .milliseconds(100))
    }
  }

  private mutating func nextState(of child: ChildProcess) async throws -> State {
    if let status: ChildProcess.ExitStatus = child.exitStatus { return try await nextState(of: child, ended: status) }
    if child.isFrozen { return nextState(ofFrozen: child) }
    if startedPID != child.pid, await observer.hasStarted(member) { startedPID = child.pid }
    if case .running = state { return .running }
    guard let role: String = await observer.snapshot().settledRole(of: member) else { return .rejoining }
    console.event("\(member.name) has rejoined as \(role)")
    return .running
  }

  private func nextState(of child: ChildProcess, ended status: ChildProcess.ExitStatus) async throws -> State {
    if case .ended(let until) = state {
      guard ContinuousClock.now >= until else { return state }
      console.event("starting \(member.name) again with its old files")
      try await processes.restart(member, after: child)
      return .rejoining
    }
    // A round may have killed the child since this keeper asked for it.
    guard await processes.supervisedChild(of: member) === child else { return .running }
    let news: String = "\(member.name) (pid \(child.pid)) has ended with \(status)"
    if !isDeliberate(status) {
      guard startedPID == child.pid else {
        throw ClusterFailure("\(news), so it cannot start. " + endOfLog.joined(separator: "\n"))
      }
      endOfLog.forEach(console.event)
    }
    console.event("\(news); it starts again in \(downTime.seconds(0))")
    return .ended(until: .now + downTime)
  }

  private func nextState(ofFrozen child: ChildProcess) -> State {
    guard case .frozen(let until) = state else {
      console.event("\(member.name) (pid \(child.pid)) is frozen; it continues in \(downTime.seconds(0))")
      return .frozen(until: .now + downTime)
    }
    guard ContinuousClock.now >= until else { return state }
    console.event("kill -CONT \(child.pid)  (\(member.name))")
    child.signal(SIGCONT)
    return .rejoining
  }

  private func isDeliberate(_ status: ChildProcess.ExitStatus) -> Bool {
    switch status {
    // SHUTDOWN and SIGTERM give the status 0, but so does a program that is not a server at all.
    case .exited(let code): code == 0 && startedPID != nil
    case .signalled(let signal): Self.deliberateSignals.contains(signal)
    }
  }

  private var endOfLog: [String] {
    let log: String = processes.layout.logFile(of: member)
    return ["The end of \(log):"] + FileTail.lastLines(of: log, count: 8).map { "  " + $0 }
  }
}
