internal import Synchronization

/// The ids that a leader has reserved, and has not handed out yet. Its own tasks take them without the node's lock.
///
/// Such a task cannot see whether someone else has changed the counter's key, which ends its range. So its id carries the number of those
/// *breaks* so far, and is refused after another one.
final class IDRanges: Sendable {
  private struct State {
    var ranges: [Bytes: (last: Int, end: Int)] = [:]
    var breaks: Int = 0

    /// - Parameter stored: the counter's present value; nil if it holds no number
    mutating func intactRange(of counter: Bytes, stored: Int?) -> Dictionary<Bytes, (last: Int, end: Int)>.Index? {
      guard !ranges.isEmpty, let index = ranges.index(forKey: counter) else { return nil }
      if ranges.values[index].end == stored { return index }
      ranges.remove(at: index)
      breaks += 1
      return nil
    }
  }

  /// No other leadership has the same.
  let term: Int
  private let state: Mutex<State> = Mutex(State())

  init(term: Int) { self.term = term }

  /// The next id of the counter's range; nil if there is none left. `isIntact` must confirm it.
  func take(from counter: Bytes) -> IDUse? {
    state.withLock { state in
      guard let index = state.ranges.index(forKey: counter), case let (last, end) = state.ranges.values[index], last < end else {
        return nil
      }
      state.ranges.values[index].last += 1
      return IDUse(counter: counter, last: last + 1, granted: (last + 1, term), breaks: state.breaks)
    }
  }

  // MARK: under the node's lock

  func isIntact(_ use: IDUse, stored: Int?) -> Bool {
    state.withLock { state in
      _ = state.intactRange(of: use.counter, stored: stored)
      return use.breaks == state.breaks
    }
  }

  func add(_ counter: Bytes, after last: Int, upTo end: Int) { state.withLock { $0.ranges[counter] = (last, end) } }

  /// Returns the result of `next` for the last id that was handed out. The counter's range ends unless it has that id.
  func advance(_ counter: Bytes, stored: Int, to next: (_ last: Int) -> Int?) -> Int? {
    state.withLock { state in
      guard let index = state.intactRange(of: counter, stored: stored) else { return next(stored) }
      let last: Int = state.ranges.values[index].last
      guard let id: Int = next(last) else { return nil }
      if id <= stored, last < stored { state.ranges.values[index].last = max(last, id) } else { state.ranges.remove(at: index) }
      return id
    }
  }
}
