internal import TernEngine

/// A row on its way through the stages. It holds only computed values: those of its document are read where they are
/// needed.
struct PendingRow {
  /// The number of its hit or its group.
  var number: Int
  var values: [RowValue] = []
}

/// Where a stage finds a property.
enum Slot {
  case column(Int)
  case value(Int)
  case missing
}

/// What the stages of one aggregation share.
final class AggregationRun {
  let source: any RowSource
  let limit: WorkLimit
  /// See `RowTable.total`.
  @exclusivity(unchecked) var total: Int
  @exclusivity(unchecked) private var bytes: Int = 0
  let bytesMax: Int

  init(_ source: any RowSource, _ limit: WorkLimit, bytesMax: Int) {
    self.source = source
    self.limit = limit
    self.bytesMax = bytesMax
    total = source.total
  }

  @inline(never)
  func value(_ slot: Slot, _ row: PendingRow) throws(CommandError) -> RowValue? {
    let value: RowValue? =
      switch slot {
      case .column(let column): source.value(ofColumn: column, inRow: row.number)
      case .value(let index): row.values[index]
      case .missing: nil
      }
    try limit.spend(nanoseconds: 50 + (value?.bytes ?? 0))
    return value
  }

  /// Accounts for memory that is kept, or freed if `change` is negative.
  func hold(_ change: Int) throws(CommandError) {
    bytes += change
    try check(adding: 0)
  }

  /// For memory that is freed before the next row.
  func check(adding more: Int) throws(CommandError) {
    guard bytes + more <= bytesMax else {
      throw CommandError("The aggregation needs more than \(bytesMax) bytes of memory")
    }
  }
}

/// Rows are pushed from stage to stage. Only groups, sorts and the result keep any.
protocol Stage: AnyObject {
  func take(_ row: inout PendingRow) throws(CommandError) -> Verdict
  /// Passes on the rows that it has kept, until `body` returns false.
  func flush(_ body: (inout PendingRow) throws(CommandError) -> Bool) throws(CommandError)
}

enum Verdict {
  /// The row goes to the next stage.
  case pass
  /// The row was kept or dropped.
  case taken
  /// The row goes to the next stage, and this one needs no more.
  case passLast
}

extension Stage {
  func flush(_ body: (inout PendingRow) throws(CommandError) -> Bool) throws(CommandError) {}
}

/// APPLY or FILTER.
final class ExpressionStage: Stage {
  private let run: AggregationRun
  private let expression: Expression
  private let slots: [Slot]
  private let isFilter: Bool
  @exclusivity(unchecked) private var arguments: [RowValue?]
  @exclusivity(unchecked) private var evaluation: Expression.Evaluation = Expression.Evaluation()

  init(_ run: AggregationRun, _ expression: Expression, _ slots: [Slot], isFilter: Bool) {
    (self.run, self.expression, self.slots, self.isFilter) = (run, expression, slots, isFilter)
    arguments = Array(repeating: nil, count: slots.count)
  }

  func take(_ row: inout PendingRow) throws(CommandError) -> Verdict {
    var bytes: Int = 0
    for i in slots.indices {
      arguments[i] = try run.value(slots[i], row)
      bytes += arguments[i]?.bytes ?? 0
      try run.check(adding: bytes)
    }
    let result: RowValue = try expression.evaluate(arguments, &evaluation)
    for i in slots.indices { arguments[i] = nil }
    try run.limit.spend(nanoseconds: evaluation.work)
    if isFilter {
      if result.isTrue { return .pass }
      run.total -= 1
      return .taken
    }
    row.values.append(result)
    bytes = row.values.reduce(0) { $0 + $1.bytes }
    try run.check(adding: bytes)
    try run.limit.spend(nanoseconds: bytes / 16)
    return .pass
  }
}

/// A LIMIT without a sort.
final class LimitStage: Stage {
  private let range: Range<Int>
  private var seen: Int = 0

  init(_ range: Range<Int>) { self.range = range }

  func take(_ row: inout PendingRow) -> Verdict {
    seen += 1
    // `LIMIT 0 0` asks for the exact total, so the filters must see all rows.
    return !range.contains(seen - 1) ? .taken : seen < range.upperBound ? .pass : .passLast
  }
}
