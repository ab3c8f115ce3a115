package import TernEngine

/// The hits of a query, which an aggregation reads.
package protocol RowSource: AnyObject {
  /// The hits, in their order.
  var count: Int { get }
  /// Also counts the hits that are left out, because they cannot be among those of `Aggregation.firstSort`.
  var total: Int { get }
  /// An estimate of its memory.
  var byteCount: Int { get }
  /// Distances and `__score`. Every row begins with them, and they are the columns from 0.
  var computedNames: [[UInt8]] { get }
  /// Returns nil for an unknown name.
  /// - Parameter isLoaded: LOAD names it, so it may be any field of a hash or any JSON path. Otherwise it is `__key` or
  ///   an attribute of the schema, and sortable texts are folded.
  func column(named: [UInt8], isLoaded: Bool) throws(CommandError) -> (number: Int, isSortable: Bool)?
  /// Values are read only where they are needed, so rows come in any order, and may come more than once.
  func value(ofColumn: Int, inRow: Int) -> RowValue?
  /// For `LOAD *`.
  func allValues(inRow: Int) -> [(name: [UInt8], value: RowValue)]
}
