internal import TernEngine
internal import TernIndex

/// Describes the related records, or facts about them, to read for each record of a page. See
/// ``TernSelecting/page(_:after:including:fileID:line:)``.
public struct RecordRelation<Value: Record, Related: Sendable>: @unchecked Sendable {
  /// It only holds key paths and queries.
  let read: (Value, borrowing Reader) throws -> Related
  /// For a store that cannot read all at one moment.
  let fetch: (Value, TernKeyspace) async throws -> Related

  /// Relates each record to the record whose id is in `field`: `.one(Project.self, by: \.project)`. The related value
  /// is nil if that record does not exist.
  public static func one<Target: Record>(_ type: Target.Type, by field: KeyPath<Value, Target.ID>) -> RecordRelation
  where Related == Target? {
    RecordRelation {
      try $1.get(type, id: $0[keyPath: field])
    } fetch: {
      try await $1.records(type).get($0[keyPath: field])
    }
  }

  /// Relates each record to the record whose id is in an optional `field`. The related value is nil if the field is
  /// nil, or if that record does not exist.
  public static func one<Target: Record>(_ type: Target.Type, by field: KeyPath<Value, Target.ID?>) -> RecordRelation
  where Related == Target? {
    RecordRelation { record, db in
      guard let id: Target.ID = record[keyPath: field] else { return nil }
      return try db.get(type, id: id)
    } fetch: { record, keyspace in
      guard let id: Target.ID = record[keyPath: field] else { return nil }
      return try await keyspace.records(type).get(id)
    }
  }

  /// Relates each record to the results of a query: `.many { Issue.where(\.project == $0.id) }`.
  ///
  /// - Parameter limit: the maximum number of results for each record, or nil for all results.
  public static func many<Target: Record>(
    limit: Int? = nil, _ query: @escaping @Sendable (Value) -> RecordQuery<Target>
  ) -> RecordRelation
  where Related == [Target] {
    RecordRelation {
      try $1.page(query($0), size: limit ?? .max).records
    } fetch: {
      try await TernSelection(collection: $1.records(Target.self), query: query($0)).page(limit ?? .max).records
    }
  }

  /// The number of a query's results for each record: `.count { Comment.where(\.article == $0.id) }`.
  public static func count<Target: Record>(_ query: @escaping @Sendable (Value) -> RecordQuery<Target>)
    -> RecordRelation
  where Related == Int {
    RecordRelation {
      try $1.count(of: query($0))
    } fetch: {
      try await TernSelection(collection: $1.records(Target.self), query: query($0)).count()
    }
  }

  /// Whether a query has a result, for each record: `.exists { Like.where(\.user == me && \.article == $0.id) }`.
  public static func exists<Target: Record>(_ query: @escaping @Sendable (Value) -> RecordQuery<Target>)
    -> RecordRelation
  where Related == Bool {
    RecordRelation {
      try $1.exists(query($0))
    } fetch: {
      try await TernSelection(collection: $1.records(Target.self), query: query($0).unordered).first()
        != nil
    }
  }

  /// Combines two relations. The related value is a tuple of their results.
  public static func both<First, Second>(_ first: RecordRelation<Value, First>, _ second: RecordRelation<Value, Second>)
    -> RecordRelation
  where Related == (First, Second) {
    RecordRelation {
      (try first.read($0, $1), try second.read($0, $1))
    } fetch: {
      (try await first.fetch($0, $1), try await second.fetch($0, $1))
    }
  }

  /// Combines three relations. The related value is a tuple of their results.
  public static func all<First, Second, Third>(
    _ first: RecordRelation<Value, First>, _ second: RecordRelation<Value, Second>,
    _ third: RecordRelation<Value, Third>
  ) -> RecordRelation where Related == (First, Second, Third) {
    RecordRelation {
      try (first.read($0, $1), second.read($0, $1), third.read($0, $1))
    } fetch: {
      try await (first.fetch($0, $1), second.fetch($0, $1), third.fetch($0, $1))
    }
  }

  /// Combines four relations. The related value is a tuple of their results.
  public static func all<First, Second, Third, Fourth>(
    _ first: RecordRelation<Value, First>, _ second: RecordRelation<Value, Second>,
    _ third: RecordRelation<Value, Third>,
    _ fourth: RecordRelation<Value, Fourth>
  ) -> RecordRelation where Related == (First, Second, Third, Fourth) {
    RecordRelation {
      try (first.read($0, $1), second.read($0, $1), third.read($0, $1), fourth.read($0, $1))
    } fetch: {
      try await (first.fetch($0, $1), second.fetch($0, $1), third.fetch($0, $1), fourth.fetch($0, $1))
    }
  }
}

/// A page of records, each with the related value that a ``RecordRelation`` has read for it.
public struct RelatedPage<Value: Record, Related: Sendable>: RandomAccessCollection, Sendable {
  let page: RecordPage<Value>
  let related: [Related]

  /// The cursor for the next page, which continues after the last record; nil if there are no more records.
  public var next: RecordCursor? { page.next }
  /// The position of the first record, which is always 0.
  public var startIndex: Int { 0 }
  /// The position after the last record, which equals the number of records on this page.
  public var endIndex: Int { related.count }
  /// The record at `position`, with its related value. Traps if the position is out of range, like an array.
  public subscript(position: Int) -> (record: Value, related: Related) { (page[position], related[position]) }
}
