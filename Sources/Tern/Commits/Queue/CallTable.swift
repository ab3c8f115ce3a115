/// The unfinished calls of a `CommitQueue`, indexed by call number. The number of a finished call is reused for a later
/// call. The lock of `CommitState` guards the table.
struct CallTable {
  private var slots: [CommitCall?] = []
  private var freeNumbers: [Int] = []

  var count: Int { slots.count - freeNumbers.count }
  var all: [CommitCall] { slots.compactMap { $0 } }

  mutating func add(_ make: (_ number: Int) -> CommitCall) -> CommitCall {
    let call: CommitCall = make(freeNumbers.popLast() ?? slots.count)
    if call.number < slots.count {
      slots[call.number] = call
    } else {
      slots.append(call)
    }
    return call
  }

  mutating func remove(_ call: CommitCall) {
    slots[call.number] = nil
    freeNumbers.append(call.number)
  }
}
