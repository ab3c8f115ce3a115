internal import TernEngine

/// Makes stages of an aggregation's steps, resolving their properties, and runs them.
struct Pipeline {
  private let run: AggregationRun
  private var stages: [any Stage] = []
  /// What a row has after the steps so far, in the order of the reply.
  private var properties: [(name: [UInt8], slot: Slot)] = []
  private var positions: [[UInt8]: Int] = [:]
  private var valueCount: Int = 0
  /// The number of properties that precede those of `LOAD *`.
  private var loadAllPosition: Int?
  /// The rows are groups, which have no document.
  private var isGrouped: Bool = false

  init(_ run: AggregationRun) {
    self.run = run
    for (column, name) in run.source.computedNames.enumerated() { define(name, .column(column)) }
  }

  @_optimize(none)
  mutating func add(_ step: Aggregation.Step) throws(CommandError) {
    switch step {
    case .loadAll: loadAllPosition = loadAllPosition ?? properties.count
    case .load(let path, let name):
      let column: Int? = try fieldColumn(path)
      if column != nil || positions[name] == nil { define(name, column.map { .column($0) } ?? .missing) }
    case .apply(let expression, let name):
      stages.append(ExpressionStage(run, expression, try slots(of: expression), isFilter: false))
      defineValue(name)
    case .filter(let expression):
      stages.append(ExpressionStage(run, expression, try slots(of: expression), isFilter: true))
    case .group(let keys, let reducers): try addGroup(keys, reducers)
    case .arrange(let arrangement):
      var keys: [(slot: Slot, isAscending: Bool)] = []
      for key in arrangement.keys {
        keys.append((try slot(key.name, "Property", " not loaded nor in schema"), key.isAscending))
      }
      stages.append(keys.isEmpty ? LimitStage(arrangement.range) : SortStage(run, keys, arrangement.range))
    }
  }

  private func fieldColumn(_ path: [UInt8]) throws(CommandError) -> Int? {
    if let column: Int = run.source.computedNames.firstIndex(of: path) { return column }
    return try run.source.column(named: path, isLoaded: true)?.number
  }

  @_optimize(none)
  private mutating func addGroup(_ keys: [[UInt8]], _ reducers: [Reducer]) throws(CommandError) {
    var keySlots: [Slot] = []
    for key in keys { keySlots.append(try slot(key, "No such property", "")) }
    var inputs: [GroupStage.Input] = []
    for reducer in reducers {
      var input: GroupStage.Input = (reducer, .missing, .missing)
      let problem: String = " not present in document or pipeline"
      if let name: [UInt8] = reducer.property { input.value = try slot(name, "Property", problem) }
      if let name: [UInt8] = reducer.order?.property { input.sortKey = try slot(name, "Property", problem) }
      inputs.append(input)
    }
    stages.append(GroupStage(run, keys: keySlots, inputs))
    properties = []
    positions = [:]
    valueCount = 0
    loadAllPosition = nil
    isGrouped = true
    for name in keys + reducers.map(\.name) {
      guard positions[name] == nil else { throw CommandError("Property `\(excerpt(name))` specified more than once") }
      defineValue(name)
    }
  }

  private mutating func defineValue(_ name: [UInt8]) {
    define(name, .value(valueCount))
    valueCount += 1
  }

  @inline(never)
  private mutating func define(_ name: [UInt8], _ slot: Slot) {
    if let position: Int = positions[name] {
      properties[position].slot = slot
      return
    }
    positions[name] = properties.count
    properties.append((name, slot))
  }

  @_optimize(none)
  private mutating func slots(of expression: Expression) throws(CommandError) -> [Slot] {
    var slots: [Slot] = []
    for name in expression.properties {
      slots.append(try slot(name, "Property", " not loaded nor in pipeline", mustBeSortable: true))
    }
    return slots
  }

  /// An attribute of the schema becomes part of the reply when a step first names it. `before` and `after` surround the
  /// name in the error.
  @_optimize(none)
  private mutating func slot(_ name: [UInt8], _ before: String, _ after: String, mustBeSortable: Bool = false)
    throws(CommandError) -> Slot
  {
    if let position: Int = positions[name] { return properties[position].slot }
    try run.limit.spend(nanoseconds: 500)
    if loadAllPosition != nil, let column: Int = try fieldColumn(name) { return .column(column) }
    guard !isGrouped, let column = try run.source.column(named: name, isLoaded: false),
      column.isSortable || !mustBeSortable
    else {
      throw CommandError("\(before) `\(excerpt(name))`\(after)")
    }
    define(name, .column(column.number))
    return .column(column.number)
  }

  func finish(rowsMax: Int) throws(CommandError) -> PendingRows {
    var result: PendingRows = PendingRows(run, properties: properties, loadAllPosition: loadAllPosition)
    var row: PendingRow = PendingRow(number: 0)
    for hit in 0..<run.source.count {
      row.number = hit
      row.values.removeAll(keepingCapacity: true)
      guard try push(&row, from: 0, into: &result, rowsMax) else { break }
    }
    for i in stages.indices {
      try stages[i].flush { (row: inout PendingRow) throws(CommandError) -> Bool in
        try push(&row, from: i + 1, into: &result, rowsMax)
      }
    }
    result.total = run.total
    return result
  }

  /// Returns false if no more rows are needed.
  @inline(never)
  private func push(_ row: inout PendingRow, from first: Int, into result: inout PendingRows, _ rowsMax: Int)
    throws(CommandError) -> Bool
  {
    try run.limit.spend(nanoseconds: 20 * (stages.count - first + 1))
    var needsMore: Bool = true
    for i in first..<stages.count {
      let verdict: Verdict = try stages[i].take(&row)
      if verdict == .taken { return needsMore }
      if verdict == .passLast { needsMore = false }
    }
    guard result.count < rowsMax else {
      throw CommandError("The aggregation has more than \(rowsMax) rows: add a LIMIT")
    }
    try run.hold(result.append(row))
    return needsMore
  }
}
