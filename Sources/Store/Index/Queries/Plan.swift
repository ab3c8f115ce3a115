/// A condition as the planner sees it. A query is a list of these, which must all hold.
package enum Filter: Sendable {
  /// One of the field's values is in the ranges.
  case field(Int, ValueRanges)
  /// None of an array's elements is in the ranges.
  case lacks(Int, ValueRanges)
  /// One of the lists holds.
  case either([[Filter]])
  /// Only the document's value can tell.
  case opaque

  package var hasOpaquePart: Bool {
    switch self {
    case .field, .lacks: false
    case .either(let branches): branches.joined().contains(where: \.hasOpaquePart)
    case .opaque: true
    }
  }

  /// The fields that it tests, with `SortField.unindexed` for each opaque part.
  package var fields: [Int] {
    switch self {
    case .field(let field, _), .lacks(let field, _): [field]
    case .either(let branches): branches.joined().flatMap(\.fields)
    case .opaque: [SortField.unindexed]
    }
  }
}

/// A field of an order.
package struct SortField: Hashable, Sendable {
  /// Stands for the document's id where the position of a field is expected.
  package static let id: Int = -1
  /// A field that is in no index.
  package static let unindexed: Int = -2

  package var field: Int
  package var isDescending: Bool

  package init(_ field: Int, isDescending: Bool) {
    self.field = field
    self.isDescending = isDescending
  }
}

/// Where a query finds its documents: a superset of them is in the sources.
package struct Plan: Sendable {
  /// A range of one tree.
  package struct Source: Sendable {
    package let tree: Int
    package var range: ByteRange
    /// The bytes that all its keys have before the fields of the query's order; nil if it has another order.
    var fixed: [UInt8]?
    package var isDescending: Bool = false

    package var sortKeyStart: Int? { fixed?.count }
    package var isOrdered: Bool { if case .some = fixed { true } else { false } }

    /// O(log n).
    package func entryCount(in view: IndexView) -> Int { view.tree(tree).count(in: range) }

    /// The part after a sort key, or the part up to and including it. A source with another order stays as it is, and a
    /// long key leaves entries that begin like it.
    ///
    /// - Parameter sortKey: with inverted bytes if the order is descending
    package func part(_ side: Side, _ sortKey: [UInt8]) -> Source {
      guard let fixed else { return self }
      let bound: [UInt8] = isDescending ? fixed + sortKey.map(~) : fixed + sortKey + [ByteRange.last]
      let isUpperPart: Bool = (side == .after) != isDescending
      var part: Source = self
      let half: ByteRange =
        isUpperPart ? ByteRange(lower: bound, upper: range.upper) : ByteRange(lower: [], upper: bound)
      part.range = range.intersection(half.widened)
      return part
    }
  }

  package enum Side { case after, through }

  package var sources: [Source] = []
  /// The filters that documents of the sources may fail.
  package var rest: [Filter] = []
  /// The sources may have a document more than once.
  package var mayRepeat: Bool = false
  /// The number of filters that the sources use.
  var usedFilters: Int = 0
  /// No index narrows the search, so that the query may read all documents.
  package var scans: Bool = false

  package var isExact: Bool { rest.isEmpty }
  package var isOrdered: Bool { sources.allSatisfy(\.isOrdered) }

  /// See `Source.part`.
  func part(_ side: Side, _ sortKey: [UInt8]) -> Plan {
    var part: Plan = self
    part.sources = sources.map { $0.part(side, sortKey) }
    return part
  }

  /// The number of entries in the sources. O(log n) for each.
  package func entryCount(in view: IndexView) -> Int { sources.reduce(0) { $0 + $1.entryCount(in: view) } }

  /// For indexes that cannot be counted at hand: each filter is assumed to leave a thirtieth.
  package var estimatedEntryCount: Int { sources.count * max(1, 1_000_000 >> (5 * min(usedFilters, 4))) }

  /// `(owner, opened)`, `(id)`
  package func indexNames(_ layout: DocumentLayout) -> [String] {
    Set(sources.map(\.tree)).sorted().map {
      $0 == IndexRoot.documents ? "(id)" : layout.name(of: layout.indexes[$0 - IndexRoot.firstIndex])
    }
  }
}
