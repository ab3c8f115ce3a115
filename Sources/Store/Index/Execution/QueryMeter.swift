/// Counts the work of a query, and ends it when its budget is spent or its caller has left.
package final class QueryMeter {
  // Rough costs: the next entry of a range, a descent of a tree, and decoding a kilobyte.
  static let entry: Int = 1
  static let lookup: Int = 12
  static let document: Int = 64

  private let notes: QueryNotes?
  /// In documents. It is negative once the result is incomplete for lack of it.
  @exclusivity(unchecked) package private(set) var budget: Int
  @exclusivity(unchecked) private var unbooked: Int = 0
  @exclusivity(unchecked) private(set) var proceeds: Bool = true

  init(budget: Int, _ notes: QueryNotes?) {
    self.budget = budget
    self.notes = notes
  }

  /// Returns `proceeds`.
  @inline(__always) @discardableResult
  func spend(_ cost: Int) -> Bool {
    unbooked &+= cost
    if unbooked >= Self.document { book() }
    return proceeds
  }

  private func book() {
    let documents: Int = unbooked / Self.document
    unbooked %= Self.document
    budget -= documents
    proceeds = budget >= 0 && notes?.proceeds(after: documents) != false
  }
}
