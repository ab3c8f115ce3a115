internal import Synchronization
package import TernEngine

/// The latest changes of a node in their order, for any thread. It keeps one to two megabytes of them.
package final class ChangeLog: Sendable {
  /// A place between two changes: the numbers of keys and of bytes of entries before it.
  package struct Mark: Equatable, Sendable {
    fileprivate var keys: Int = 0
    fileprivate var entries: Int = 0
  }

  private struct State {
    var changes: ChangeSet = ChangeSet()
    var start: Mark = Mark()
    /// The next trim ends here.
    var middle: Mark = Mark()

    var end: Mark { Mark(keys: start.keys + changes.keys.count, entries: start.entries + changes.entries.count) }

    mutating func trim() {
      guard 8 * (end.keys - middle.keys) + end.entries - middle.entries > ChangeRecorder.bytesMax else { return }
      changes.keys.removeFirst(middle.keys - start.keys)
      changes.entries.removeFirst(middle.entries - start.entries)
      start = middle
      middle = end
    }
  }

  private let state: Mutex<State> = Mutex(State())

  /// Returns the new end.
  func append(_ changes: ChangeSet) -> Mark {
    guard !changes.isUnbounded else { return addGap() }
    return state.withLock { state in
      state.trim()
      state.changes.keys += changes.keys
      state.changes.entries += changes.entries
      return state.end
    }
  }

  /// Unknown changes follow all earlier marks. Returns the new end.
  func addGap() -> Mark {
    state.withLock { state in
      let next = Mark(keys: state.end.keys + 1, entries: state.end.entries)
      state = State(start: next, middle: next)
      return next
    }
  }

  /// The result is unbounded if some of them are no longer known.
  package func changes(from first: Mark, to last: Mark) -> ChangeSet {
    var found = ChangeSet()
    guard first.keys < last.keys || first.entries < last.entries else { return found }
    state.withLock { state in
      let start: Mark = state.start
      guard first.keys >= start.keys, first.entries >= start.entries else {
        found.isUnbounded = true
        return
      }
      found.keys += state.changes.keys[first.keys - start.keys..<last.keys - start.keys]
      found.entries += state.changes.entries[first.entries - start.entries..<last.entries - start.entries]
    }
    return found
  }
}
