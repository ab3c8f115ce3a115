internal import Synchronization

/// What the runs of one worker in the lanes of a partitioned queue share: which lanes have jobs, and the room for
/// running them.
///
/// Lanes with jobs get the room in the order in which they have asked, so a busy partition cannot starve the others.
final class LaneBoard: Sendable {
  private struct Lane {
    /// nil while the worker has no run there.
    var bell: Bell?
    var hasJobs: Bool = false
    /// Its running jobs, and those that it has asked for.
    var held: Int = 0
    /// It waits for an answer, which may take long. Others go first meanwhile.
    var isAsking: Bool = false
    var abandoned: [OtherWorker] = []
  }

  private struct State {
    var lanes: [Lane]
    var free: Int
    var waitingLanes: [Int] = []
    var isHeld: Bool = false

    var next: Int? { free > 0 && !isHeld ? waitingLanes.first { !lanes[$0].isAsking } : nil }

    mutating func hold(_ count: Int, in lane: Int) {
      free += lanes[lane].held - count
      lanes[lane].held = count
    }
  }

  private let state: Mutex<State>

  init(lanes: Int, room: Int) { state = Mutex(State(lanes: Array(repeating: Lane(), count: lanes), free: room)) }

  /// Applies `body` to the state, and then wakes the lane that is next to get room.
  private func change<Value: Sendable>(_ body: (inout State) -> Value) -> Value {
    let (value, bell): (Value, Bell?) = state.withLock { state in
      (body(&state), state.next.flatMap { state.lanes[$0].bell })
    }
    bell?.ring()
    return value
  }

  /// No lane gets room while the queue is held.
  func setHeld(_ isHeld: Bool) { change { $0.isHeld = isHeld } }

  /// Returns a bell if the lane needs a new run.
  func note(hasJobs: Bool, abandoned: [OtherWorker], in lane: Int) -> Bell? {
    guard hasJobs || !abandoned.isEmpty else { return nil }
    return change { state in
      state.lanes[lane].hasJobs = state.lanes[lane].hasJobs || hasJobs
      if hasJobs, !state.waitingLanes.contains(lane) { state.waitingLanes.append(lane) }
      if !abandoned.isEmpty { state.lanes[lane].abandoned = abandoned }
      guard state.lanes[lane].bell == nil else { return nil }
      state.lanes[lane].bell = Bell()
      return state.lanes[lane].bell
    }
  }

  /// What a run may ask for now. It must then call `answered`, with or without a request.
  ///
  /// - Returns: `isWaiting` is true if the lane has jobs, but must wait for room
  func allowance(of lane: Int, running: Int) -> (room: Int, isWaiting: Bool, abandoned: [OtherWorker]) {
    change { state in
      state.hold(running, in: lane)
      let abandoned: [OtherWorker] = state.lanes[lane].abandoned
      state.lanes[lane].abandoned = []
      guard state.next == lane else { return (0, state.lanes[lane].hasJobs && !state.isHeld, abandoned) }
      let room: Int = max(1, state.free / state.waitingLanes.count)
      state.hold(running + room, in: lane)
      state.waitingLanes.removeAll { $0 == lane }
      // Before the request, so that a job which comes meanwhile is not forgotten.
      state.lanes[lane].hasJobs = false
      return (room, false, abandoned)
    }
  }

  func asks(in lane: Int) { change { $0.lanes[lane].isAsking = true } }

  /// - Parameter isFull: the lane has given all that was asked for
  func answered(in lane: Int, running: Int, isFull: Bool) {
    change { state in
      state.lanes[lane].isAsking = false
      state.hold(running, in: lane)
    }
    _ = note(hasJobs: isFull, abandoned: [], in: lane)
  }

  /// The run takes no more jobs.
  func leaves(_ lane: Int) {
    change { state in
      state.lanes[lane].isAsking = true
      state.waitingLanes.removeAll { $0 == lane }
    }
  }

  func ended(_ lane: Int) {
    change { state in
      state.hold(0, in: lane)
      state.lanes[lane] = Lane()
      state.waitingLanes.removeAll { $0 == lane }
    }
  }
}
