/// The calls of a queue by their numbers. The number of a call that has ended is used again.
struct CallTable {
  private var slots: [CommitCall?] = []
  private var free: [Int] = []

  var count: Int { slots.count - free.count }
  var all: [CommitCall] { slots.compactMap { $0 } }

  mutating func add(_ make: (_ number: Int) -> CommitCall) -> CommitCall {
    let call: CommitCall = make(free.popLast() ?? slots.count)
    if call.number < slots.count { slots[call.number] = call } else { slots.append(call) }
    return call
  }

  mutating func remove(_ call: CommitCall) {
    slots[call.number] = nil
    free.append(call.number)
  }
}
