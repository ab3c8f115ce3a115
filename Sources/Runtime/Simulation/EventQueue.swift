/// Events by time; events of one time in the order in which they were scheduled. A binary heap.
package struct EventQueue<Event> {
  private var heap: [EventPosition] = []
  /// Apart from the heap: other modules use this type unspecialized, which makes each move of an event slow.
  private var events: [Event?] = []
  private var freeSlots: [Int] = []
  private var sequence: UInt64 = 0

  package init() {}

  var isEmpty: Bool { heap.isEmpty }
  package var nextTime: Int64? { heap.first?.time }

  package mutating func schedule(_ event: Event, at time: Int64) {
    let slot: Int = freeSlots.popLast() ?? events.count
    if slot == events.count { events.append(event) } else { events[slot] = event }
    heap.append(EventPosition(time: time, sequence: sequence, slot: slot))
    sequence += 1
    var i = heap.count - 1
    while i > 0, before(i, (i - 1) / 2) {
      heap.swapAt(i, (i - 1) / 2)
      i = (i - 1) / 2
    }
  }

  package mutating func next() -> (time: Int64, event: Event)? {
    guard let first = heap.first else { return nil }
    let last = heap.removeLast()
    if !heap.isEmpty {
      heap[0] = last
      var i = 0
      while true {
        var least = i
        for child in 2 * i + 1...2 * i + 2 where child < heap.count && before(child, least) { least = child }
        if least == i { break }
        heap.swapAt(i, least)
        i = least
      }
    }
    freeSlots.append(first.slot)
    return events[first.slot].take().map { (first.time, $0) }
  }

  private func before(_ a: Int, _ b: Int) -> Bool {
    (heap[a].time, heap[a].sequence) < (heap[b].time, heap[b].sequence)
  }
}

private struct EventPosition {
  let time: Int64
  let sequence: UInt64
  let slot: Int
}
