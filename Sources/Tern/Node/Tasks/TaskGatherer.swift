internal import Synchronization
internal import TernDrivers

/// Resumes the program's tasks in groups, and passes their next requests to the main loop together. Reads and writes
/// then share a wake-up and a packet.
///
/// It works in a task of its own. That runs after the tasks that are ready, so a request waits for those, and never for
/// a timer. If the pool keeps that task waiting, Tern's own threads do its work.
final class TaskGatherer: Sendable {
  typealias Work = @Sendable () -> Void

  private struct State {
    var resumptions: [Work] = []
    var requests: [Work] = []
    var isRunning: Bool = false
    /// Counts the task's starts and rounds.
    var progress: Int = 0
    var isStallCheckScheduled: Bool = false
  }

  private static let stallLimit: Duration = .milliseconds(5)

  private let host: NodeHost
  private let state: Mutex<State> = Mutex(State())
  /// That of the latest caller. With another priority, each answer would pass through a thread of another pool.
  private let priority: Atomic<UInt8> = Atomic(TaskPriority.medium.rawValue)

  init(_ host: NodeHost) { self.host = host }

  /// Runs `resume` in the pool. From outside, each resumption could wake a thread. The caller may hold the node's lock.
  func resumeTasks(_ resume: @escaping Work) { add { $0.resumptions.append(resume) } }

  /// Call this from a task that is about to wait.
  func noteCaller() { priority.store(max(Task.currentPriority, .medium).rawValue, ordering: .relaxed) }

  /// Runs `request` on the main loop when the ready tasks have run.
  func gather(_ request: @escaping Work) { add { $0.requests.append(request) } }

  /// More requests are probably about to be made.
  var isGathering: Bool { state.withLock { $0.isRunning } }

  private func add(_ change: (inout State) -> Void) {
    let (wasRunning, uncheckedProgress): (Bool, Int?) = state.withLock { state in
      change(&state)
      if !state.isRunning { state.progress &+= 1 }
      return (
        exchange(&state.isRunning, with: true),
        exchange(&state.isStallCheckScheduled, with: true) ? nil : state.progress
      )
    }
    if !wasRunning {
      Task.detached(priority: TaskPriority(rawValue: priority.load(ordering: .relaxed))) { await self.run() }
    }
    if let uncheckedProgress { scheduleStallCheck(from: uncheckedProgress) }
  }

  private func run() async {
    var goesOn: Bool = true
    while goesOn {
      let resumptions: [Work] = state.withLock { exchange(&$0.resumptions, with: []) }
      for resume in resumptions { resume() }
      if !resumptions.isEmpty { await Task.yield() }
      let requests: [Work] = state.withLock { state in
        goesOn = !state.resumptions.isEmpty
        state.isRunning = goesOn
        state.progress &+= 1
        return exchange(&state.requests, with: [])
      }
      send(requests)
    }
  }

  private func send(_ requests: [Work]) {
    guard !requests.isEmpty else { return }
    host.onMainLoop { [host] in
      host.effects.postponed { for request in requests { request() } }
      host.logAdvanced()
    }
  }

  private func scheduleStallCheck(from progress: Int) {
    TaskClock(host.clock).schedule(after: Self.stallLimit) { [self] in
      let present: Int? = state.withLock { state in
        state.isStallCheckScheduled = !state.resumptions.isEmpty || !state.requests.isEmpty
        return state.isStallCheckScheduled ? state.progress : nil
      }
      guard let present else { return }
      if present == progress { OwnThreads.shared.run { self.takeOver() } }
      scheduleStallCheck(from: present)
    }
  }

  private func takeOver() {
    for resume in state.withLock({ exchange(&$0.resumptions, with: []) }) { resume() }
    send(state.withLock { exchange(&$0.requests, with: []) })
  }
}
