internal import Dispatch
internal import Synchronization
internal import TernDrivers

/// Tells observers once that a stop has begun. Times are those of `TaskClock.uptime`.
package final class StopNotice: Sendable {
  package typealias Observer = @Sendable (_ since: Duration) -> Void

  private struct State {
    var since: Duration?
    var firstServiceStop: Duration?
    var observers: [Int: Observer] = [:]
    var lastID: Int = 0
  }

  /// Services that are shut down within this time belong to one stop.
  private static let sequenceMax: Duration = .seconds(30)

  private let state: Mutex<State> = Mutex(State())

  package init() {}

  package var isGiven: Bool { state.withLock { $0.since != nil } }

  package func give(since time: Duration) {
    let observers: [Int: Observer] = state.withLock { state in
      state.since = state.since ?? time
      return exchange(&state.observers, with: [:])
    }
    for observer in observers.values { observer(time) }
  }

  /// Calls `observer` at once if the notice was given before. The result ends the observation.
  package func observe(_ observer: @escaping Observer) -> () -> Void {
    let (id, since): (Int, Duration?) = state.withLock { state in
      state.lastID += 1
      if state.since == nil { state.observers[state.lastID] = observer }
      return (state.lastID, state.since)
    }
    if let since { observer(since) }
    return { _ = self.state.withLock { $0.observers.removeValue(forKey: id) } }
  }

  /// A service is shut down without a notice. Returns when the first one was, so that their grace periods do not add
  /// up.
  package func noteServiceStop(runningSince start: Duration, now: Duration) -> Duration {
    state.withLock { state in
      if let first: Duration = state.firstServiceStop, first > start, now - first < Self.sequenceMax { return first }
      state.firstServiceStop = now
      return now
    }
  }

  /// Calls `handler` on SIGTERM, unless that would change how the program handles the signal. The result ends the
  /// observation.
  package static func observeTermination(_ handler: @escaping @Sendable () -> Void) -> () -> Void {
    guard TerminationSignal.isObservable else { return {} }
    // A serial queue gets a thread even while the pool is busy.
    let source: any DispatchSourceSignal = DispatchSource.makeSignalSource(
      signal: TerminationSignal.number, queue: DispatchQueue(label: "tern.stop"))
    source.setEventHandler(handler: handler)
    source.activate()
    return { source.cancel() }
  }
}
