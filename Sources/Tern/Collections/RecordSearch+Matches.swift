internal import TernIndex

/// Visits the matches of a query in no order, each once, until `body` returns false or the budget is negative.
extension RecordSearch {
  /// The caller checks the result.
  func forEachMatch(_ plan: Plan, budget: inout Int, in view: IndexView, _ body: (IndexView.Hit, Value) -> Bool) {
    var seen: Set<[UInt8]> = []
    var goesOn: Bool = true
    for source in plan.sources where goesOn {
      walk(source, batch: .max, in: view) { hit in
        budget -= 1 + hit.value.count >> 10
        goesOn = budget >= 0
        if goesOn, !plan.mayRepeat || seen.insert(Array(hit.id)).inserted, let record: Value = match(hit.value) {
          goesOn = body(hit, record)
        }
        return goesOn
      }
    }
  }

  /// - Returns: false if the budget is not enough
  func forEachRecord(budget: inout Int, in view: IndexView, _ body: (Value) -> Bool) throws(TernError) -> Bool {
    let plan: Plan = plan(limit: .max, isOrdered: false, in: view)
    review(plan, limit: .max, in: view)
    forEachMatch(plan, budget: &budget, in: view) { body($1) }
    try checkResult(in: view, isOrdered: false)
    return budget >= 0
  }
}

extension RecordQuery {
  var unordered: RecordQuery { RecordQuery(condition: condition, skipsUnreadable: skipsUnreadable) }
}
