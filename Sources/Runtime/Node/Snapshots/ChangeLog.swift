internal import Synchronization
package import TernEngine

/// The keys and index entries that a node has changed most recently, in order. A read uses it to find out whether an
/// uncommitted change touches the data that it has read. The log keeps the last one to two megabytes of changes. A
/// mutex guards them, so any thread may read the log.
package final class ChangeLog: Sendable {
  /// A position between two changes, given as the number of keys and the number of bytes of index entries that precede
  /// it.
  package struct Mark: Equatable, Sendable {
    fileprivate var keys: Int = 0
    fileprivate var entries: Int = 0
  }

  private struct State {
    var changes: ChangeSet = ChangeSet()
    var start: Mark = Mark()
    /// The next trim discards the changes before this mark. It happens once a megabyte of changes follows the mark.
    var middle: Mark = Mark()

    var end: Mark { Mark(keys: start.keys + changes.keys.count, entries: start.entries + changes.entries.count) }

    mutating func trim() {
      let bytesAfterMiddle: Int = 8 * (end.keys - middle.keys) + end.entries - middle.entries
      guard bytesAfterMiddle > ChangeRecorder.bytesMax else { return }
      changes.keys.removeFirst(middle.keys - start.keys)
      changes.entries.removeFirst(middle.entries - start.entries)
      start = middle
      middle = end
    }
  }

  private let state: Mutex<State> = Mutex(State())

  /// Adds changes to the log, and returns the mark that follows them.
  func append(_ changes: ChangeSet) -> Mark {
    guard !changes.isUnbounded else { return addGap() }
    return state.withLock { state in
      state.trim()
      state.changes.keys += changes.keys
      state.changes.entries += changes.entries
      return state.end
    }
  }

  /// Records that unknown changes have happened, so that any range that starts at an earlier mark is reported as
  /// unbounded. Returns the mark that follows the gap.
  func addGap() -> Mark {
    state.withLock { state in
      let next = Mark(keys: state.end.keys + 1, entries: state.end.entries)
      state = State(start: next, middle: next)
      return next
    }
  }

  /// Returns the changes between two marks. If the log no longer has all of them, the result is unbounded, which means
  /// that anything may have changed.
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
