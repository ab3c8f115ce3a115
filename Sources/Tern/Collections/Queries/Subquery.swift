internal import TernIndex

/// The values of one field in the records of a query, for the condition of another. A query's `select` makes one.
///
/// ```swift
/// let liked = Like.where(\.user == me).select(\.article)
/// let query = Article.where(.oneOf(\.id, liked) && .contains(\.tags, "swift")).order(by: \.created, .descending)
/// ```
///
/// Both queries read the same moment, and an observer follows both. Each run reads all matches of the subquery, unless
/// the other conditions leave far fewer records.
public struct Subquery<Field: Indexable>: Sendable {
  let source: SubquerySource
}

extension RecordQuery {
  /// The values of a field, for `oneOf` and `containsAny`. No record is decoded if the field and those of the condition
  /// are indexed.
  public func select<Field: Indexable>(_ field: KeyPath<Value, Field>) -> Subquery<Field> {
    Subquery(source: SubquerySource(unordered, RecordField(field)))
  }

  /// The elements of an array or a set, for `oneOf` and `containsAny`.
  @_disfavoredOverload
  public func select<Elements: IndexField & Sequence>(_ field: KeyPath<Value, Elements>) -> Subquery<Elements.Element>
  where Elements.Element: Indexable {
    Subquery(source: SubquerySource(unordered, RecordField(field)))
  }
}

extension RecordSelection {
  /// The values of a field, for `oneOf` and `containsAny`: see ``Subquery``.
  public func select<Field: Indexable>(_ field: KeyPath<Value, Field>) -> Subquery<Field> { query.select(field) }

  /// The elements of an array or a set, for `oneOf` and `containsAny`.
  @_disfavoredOverload
  public func select<Elements: IndexField & Sequence>(_ field: KeyPath<Value, Elements>) -> Subquery<Elements.Element>
  where Elements.Element: Indexable { query.select(field) }
}

extension RecordCondition {
  /// The field equals one of a subquery's values. As in Swift, nil equals nil.
  public static func oneOf<Field: Indexable>(_ field: KeyPath<Value, Field>, _ values: Subquery<Field>)
    -> RecordCondition
  {
    RecordCondition(node: .subquery(RecordField(field), values.source))
  }

  /// The field is not nil, and equals one of a subquery's values.
  @_disfavoredOverload
  public static func oneOf<Field: Indexable>(_ field: KeyPath<Value, Field?>, _ values: Subquery<Field>)
    -> RecordCondition
  {
    RecordCondition(node: .subquery(RecordField(field), values.source.converted(by: wrap, back: unwrap)))
  }

  /// The field equals one of a subquery's values that are not nil.
  @_disfavoredOverload
  public static func oneOf<Field: Indexable>(_ field: KeyPath<Value, Field>, _ values: Subquery<Field?>)
    -> RecordCondition
  {
    RecordCondition(node: .subquery(RecordField(field), values.source.converted(by: unwrap, back: wrap)))
  }

  /// The array or the set has at least one of a subquery's values.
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
