internal import Synchronization

/// Tasks that wait for the same elements, in order of arrival. Only the first of a line asks the leader, so that one
/// new element does not cause a request from each task.
final class WaiterQueues: Sendable {
  /// A task's place. Its signal is set when it is the first.
  final class Place: Sendable {
    fileprivate let line: [Bytes]?
    let turn: WakeSignal = WakeSignal()

    fileprivate init(_ line: [Bytes]?) { self.line = line }
  }

  private let lines: Mutex<[[Bytes]: [Place]]> = Mutex([:])

  /// - Parameter line: nil for a task that competes with nobody
  func join(_ line: [Bytes]?) -> Place {
    let place: Place = Place(line)
    let isFirst: Bool = lines.withLock { lines in
      guard let line else { return true }
      lines[line, default: []].append(place)
      return lines[line]?.count == 1
    }
    if isFirst { place.turn.set() }
    return place
  }

  func leave(_ place: Place) {
    guard let line: [Bytes] = place.line else { return }
    let first: Place? = lines.withLock { lines in
      lines[line]?.removeAll { $0 === place }
      if lines[line]?.isEmpty == true { lines[line] = nil }
      return lines[line]?.first
    }
    first?.turn.set()
  }
}
