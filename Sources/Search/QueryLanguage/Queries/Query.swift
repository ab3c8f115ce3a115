/// A parsed query. It knows nothing of an index. Parameters are already replaced by their values, and escapes are
/// removed.
package struct Query: Sendable {
  package var root: QueryNode
  /// `root=>[KNN …]`
  package var nearest: VectorClause?

  package init(_ root: QueryNode, nearest: VectorClause? = nil) { (self.root, self.nearest) = (root, nearest) }
}

package struct QueryNode: Sendable {
  package enum Kind: Sendable {
    case everything
    case nothing
    /// Matches words of text fields. The pattern is folded.
    case word(TermPattern)
    /// Folded words, in this order and without gaps, which are not stemmed. It may be a single one, or the empty text.
    case phrase([[UInt8]])
    /// Any of these. The patterns are not folded, as that depends on the field.
    case tags(field: [UInt8], [TermPattern])
    case range(field: [UInt8], NumberRange)
    case circle(field: [UInt8], longitude: Double, latitude: Double, meters: Double)
    case vectorRange(VectorClause)
    case missing(field: [UInt8])
    case all([QueryNode])
    case any([QueryNode])
    indirect case not(QueryNode)
    /// Matches everything, and adds to the score where the node matches.
    indirect case optional(QueryNode)
  }

  package var kind: Kind
  /// Limits the words and phrases in this node to some text fields.
  package var fields: [[UInt8]]?
  package var weight: Double = 1
  /// For `all`: the number of other words that may stand between its words.
  package var slop: Int?
  package var isInOrder: Bool?

  package init(_ kind: Kind, fields: [[UInt8]]? = nil) { (self.kind, self.fields) = (kind, fields) }
}

package enum TermPattern: Hashable, Sendable {
  case exact([UInt8])
  case prefix([UInt8])
  case suffix([UInt8])
  case infix([UInt8])
  /// `?` stands for a character, and `*` for any number of them. A backslash escapes the next byte.
  case wildcard([UInt8])
  /// Within this Levenshtein distance, in characters.
  case fuzzy([UInt8], distance: Int)
}

package struct NumberRange: Hashable, Sendable {
  /// Both ends are included: an excluded one is moved to the next `Double`. Neither is NaN. The range is empty if
  /// `lower > upper`.
  package let lower: Double
  package let upper: Double

  package init(_ lower: Double, _ upper: Double) { (self.lower, self.upper) = (lower, upper) }
}

/// `KNN count @field $vector` or `@field:[VECTOR_RANGE radius $vector]`.
package struct VectorClause: Sendable {
  package enum Limit: Sendable {
    case count(Int)
    case radius(Double)
  }

  package var field: [UInt8]
  package var vector: [UInt8]
  package var limit: Limit
  /// AS, or `$YIELD_DISTANCE_AS`.
  package var distanceName: [UInt8]?
  /// EF_RUNTIME
  package var candidates: Int?
  package var epsilon: Double?
  /// `HYBRID_POLICY ADHOC_BF`: compares all documents that pass the filter.
  package var isExhaustive: Bool = false

  package init(field: [UInt8], vector: [UInt8], limit: Limit) {
    (self.field, self.vector, self.limit) = (field, vector, limit)
  }
}
