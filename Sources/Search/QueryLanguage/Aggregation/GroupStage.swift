internal import TernEngine

/// GROUPBY with its reducers. Groups keep the order of their first rows. A row whose key is a list belongs to a group
/// for each element.
final class GroupStage: Stage {
  typealias Input = (reducer: Reducer, value: Slot, sortKey: Slot)

  private let run: AggregationRun
  private let keySlots: [Slot]
  private let inputs: [Input]
  @exclusivity(unchecked) private var numbers: [[RowValue]: Int] = [:]
  @exclusivity(unchecked) private var keys: [[RowValue]] = []
  /// For each group, one for each reducer.
  @exclusivity(unchecked) private var states: [Reducer.State] = []
  /// The current row's.
  @exclusivity(unchecked) private var key: [RowValue] = []

  init(_ run: AggregationRun, keys: [Slot], _ inputs: [Input]) {
    (self.run, keySlots, self.inputs) = (run, keys, inputs)
  }

  func take(_ row: inout PendingRow) throws(CommandError) -> Verdict {
    key.removeAll(keepingCapacity: true)
    var lists: [(index: Int, elements: [RowValue], position: Int)] = []
    var bytes: Int = 0
    for slot in keySlots {
      var value: RowValue = try run.value(slot, row) ?? .null
      bytes += value.bytes
      try run.check(adding: bytes)
      if case .list(let elements) = value {
        if elements.count > 1 { lists.append((key.count, elements, 0)) }
        value = elements.first ?? .null
      }
      key.append(value)
    }
    // Counts through all combinations of the lists' elements.
    combinations: while true {
      try add(row)
      for i in lists.indices {
        lists[i].position = (lists[i].position + 1) % lists[i].elements.count
        key[lists[i].index] = lists[i].elements[lists[i].position]
        if lists[i].position > 0 { continue combinations }
      }
      return .taken
    }
  }

  private func add(_ row: PendingRow) throws(CommandError) {
    let keyBytes: Int = key.reduce(0) { $0 + $1.bytes }
    try run.limit.spend(nanoseconds: 100 + keyBytes)
    let group: Int = numbers[key] ?? keys.count
    if group == keys.count {
      try run.hold(96 + keyBytes + 64 * inputs.count)
      numbers[key] = group
      keys.append(key)
      states += repeatElement(Reducer.State(), count: inputs.count)
    }
    for i in inputs.indices {
      let (value, sortKey): (RowValue?, RowValue?) = (
        try run.value(inputs[i].value, row), try run.value(inputs[i].sortKey, row)
      )
      try run.hold(inputs[i].reducer.add(value, sortKey: sortKey, to: &states[group * inputs.count + i]))
    }
  }

  func flush(_ body: (inout PendingRow) throws(CommandError) -> Bool) throws(CommandError) {
    run.total = keys.count
    for group in keys.indices {
      var row: PendingRow = PendingRow(number: group, values: keys[group])
      for i in inputs.indices {
        row.values.append(try inputs[i].reducer.result(states[group * inputs.count + i], run.limit))
      }
      guard try body(&row) else { return }
    }
  }
}
