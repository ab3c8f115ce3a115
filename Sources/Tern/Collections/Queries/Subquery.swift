internal import TernIndex

/// The values of one field in the records of a query, for use in the condition of another query. A query's `select`
/// creates one.
///
/// ```swift
/// let liked = Like.where(\.user == me).select(\.article)
/// let query = Article.where(.oneOf(\.id, liked) && .contains(\.tags, "swift")).order(by: \.created, .descending)
/// ```
///
/// Both queries read the same moment, and an observer notices changes to both. Each run reads all matches of the
/// subquery, unless the other conditions leave far fewer records.
public struct Subquery<Field: Indexable>: Sendable {
  let source: SubquerySource
}

extension RecordQuery {
  /// Returns a subquery for the values of a field in the matching records, to pass to `oneOf` or `containsAny`. No
  /// record is decoded if this field and the condition's fields are indexed.
  public func select<Field: Indexable>(_ field: KeyPath<Value, Field>) -> Subquery<Field> {
    Subquery(source: SubquerySource(unordered, RecordField(field)))
  }

  /// Returns a subquery for the elements of an array or set field in the matching records, to pass to `oneOf` or
  /// `containsAny`.
  @_disfavoredOverload
  public func select<Elements: IndexField & Sequence>(_ field: KeyPath<Value, Elements>) -> Subquery<Elements.Element>
  where Elements.Element: Indexable {
    Subquery(source: SubquerySource(unordered, RecordField(field)))
  }
}

extension RecordCondition {
  /// Matches the records whose field equals one of a subquery's values. As in Swift, nil equals nil.
  public static func oneOf<Field: Indexable>(_ field: KeyPath<Value, Field>, _ values: Subquery<Field>)
    -> RecordCondition
  {
    RecordCondition(node: .subquery(RecordField(field), values.source))
  }

  /// Matches the records whose field is not nil, and equals one of a subquery's values.
  @_disfavoredOverload
  public static func oneOf<Field: Indexable>(_ field: KeyPath<Value, Field?>, _ values: Subquery<Field>)
    -> RecordCondition
  {
    RecordCondition(node: .subquery(RecordField(field), values.source.converted(by: wrap, back: unwrap)))
  }

  /// Matches the records whose field equals one of a subquery's values. The subquery's nil values are ignored.
  @_disfavoredOverload
  public static func oneOf<Field: Indexable>(_ field: KeyPath<Value, Field>, _ values: Subquery<Field?>)
    -> RecordCondition
  {
    RecordCondition(node: .subquery(RecordField(field), values.source.converted(by: unwrap, back: wrap)))
  }

  /// Matches the records whose array or set contains at least one of a subquery's values.
  public static func containsAny<Elements: IndexField & Sequence>(
    _ field: KeyPath<Value, Elements>, _ values: Subquery<Elements.Element>
  )
    -> RecordCondition where Elements.Element: Indexable
  {
    RecordCondition(node: .subquery(RecordField(field), values.source))
  }
}

// Between the encodings of a type and of its optional: see `FieldValues`.
private func wrap(_ value: [UInt8]) -> [UInt8]? { [1] + value }
private func unwrap(_ value: [UInt8]) -> [UInt8]? { value.first == 1 ? Array(value.dropFirst()) : nil }
