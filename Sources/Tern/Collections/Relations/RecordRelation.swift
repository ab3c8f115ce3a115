internal import TernEngine
internal import TernIndex

/// The records that belong to one of another collection: see ``RecordSelecting/page(_:after:including:)``.
public struct RecordRelation<Value: Record, Related: Sendable>: @unchecked Sendable {
  /// It only holds key paths and queries.
  let read: (Value, borrowing Reader) throws -> Related
  /// For a store that cannot read all at one moment.
  let fetch: (Value, any KeyspaceLeading) async throws -> Related

  /// The record whose id is in a field: `.one(Project.self, by: \.project)`. It is nil if that record does not exist.
  public static func one<Target: Record>(_ type: Target.Type, by field: KeyPath<Value, Target.ID>) -> RecordRelation
  where Related == Target? {
    RecordRelation {
      try $1.get(type, id: $0[keyPath: field])
    } fetch: {
      try await $1.collection(type).get($0[keyPath: field], .leader)
    }
  }

  /// The same for a field that may be nil.
  public static func one<Target: Record>(_ type: Target.Type, by field: KeyPath<Value, Target.ID?>) -> RecordRelation
  where Related == Target? {
    RecordRelation { record, db in
      guard let id: Target.ID = record[keyPath: field] else { return nil }
      return try db.get(type, id: id)
    } fetch: { record, cluster in
      guard let id: Target.ID = record[keyPath: field] else { return nil }
      return try await cluster.collection(type).get(id, .leader)
    }
  }

  /// The first results of a query for each record: `.many { Issue.where(\.project == $0.id) }`.
  ///
  /// - Parameter limit: for each record; nil: all.
  public static func many<Target: Record>(
    limit: Int? = nil, _ query: @escaping @Sendable (Value) -> RecordQuery<Target>
  ) -> RecordRelation
  where Related == [Target] {
    RecordRelation {
      try $1.page(query($0), size: limit ?? .max).records
    } fetch: {
      try await RecordSelection(collection: $1.collection(Target.self), query: query($0)).page(limit ?? .max, .leader)
        .records
    }
  }

  /// The number of a query's results for each record: `.count { Comment.where(\.article == $0.id) }`.
  public static func count<Target: Record>(_ query: @escaping @Sendable (Value) -> RecordQuery<Target>)
    -> RecordRelation
  where Related == Int {
    RecordRelation {
      try $1.count(of: query($0))
    } fetch: {
      try await RecordSelection(collection: $1.collection(Target.self), query: query($0)).count(.leader)
    }
  }

  /// Whether a query has a result, for each record: `.exists { Like.where(\.user == me && \.article == $0.id) }`.
  public static func exists<Target: Record>(_ query: @escaping @Sendable (Value) -> RecordQuery<Target>)
    -> RecordRelation
  where Related == Bool {
    RecordRelation {
      try $1.exists(query($0))
    } fetch: {
      try await RecordSelection(collection: $1.collection(Target.self), query: query($0).unordered).first(.leader)
        != nil
    }
  }

  /// Two relations at once.
  public static func both<First, Second>(_ first: RecordRelation<Value, First>, _ second: RecordRelation<Value, Second>)
    -> RecordRelation
  where Related == (First, Second) {
    RecordRelation {
      (try first.read($0, $1), try second.read($0, $1))
    } fetch: {
      (try await first.fetch($0, $1), try await second.fetch($0, $1))
    }
  }

  /// Three relations at once.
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

  /// Four relations at once.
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

/// A page of records, each with those that belong to it.
public struct RelatedPage<Value: Record, Related: Sendable>: RandomAccessCollection, Sendable {
  let page: RecordPage<Value>
  let related: [Related]

  /// Continues after the last record; nil if there are no more.
  public var next: RecordCursor? { page.next }
  /// 0.
  public var startIndex: Int { 0 }
  /// The number of records.
  public var endIndex: Int { related.count }
  /// One record with its related ones. Traps if the position is out of range, like an array.
  public subscript(position: Int) -> (record: Value, related: Related) { (page[position], related[position]) }
}

extension RecordSelecting {
  /// Up to `size` records of this instance's data with their related ones, all at one moment.
  ///
  /// - Throws: as ``RecordSelection/page(_:after:)``, for both collections.
  @_disfavoredOverload
  public func page<Related>(
    _ size: Int, after cursor: RecordCursor? = nil, including relation: RecordRelation<Value, Related>
  ) throws
    -> RelatedPage<Value, Related>
  { try page(size, after: cursor, including: relation, fileID: #fileID) }

  @_documentation(visibility: internal)
  public func page<Related>(
    _ size: Int, after cursor: RecordCursor? = nil, including relation: RecordRelation<Value, Related>,
    fileID: StaticString = #fileID,
    line: UInt = #line
  ) throws -> RelatedPage<Value, Related> {
    let selection: RecordSelection<Value> = self.where(.all)
    selection.collection.noteLocalRead(fileID, line)
    return try selection.collection.query(.query, fileID, line) { db in
      db.exemptCall(of: selection.collection.schema, isSynchronous: true)
      return try db.page(selection.query, size: size, after: cursor, including: relation)
    }
  }

  /// The same, as fresh as asked for. It waits for indexes that are being built. On a Redis Cluster, the related
  /// records are read after the page.
  @_disfavoredOverload
  public func page<Related>(
    _ size: Int, after cursor: RecordCursor? = nil, including relation: RecordRelation<Value, Related>,
    _ consistency: ReadConsistency
  ) async throws -> RelatedPage<Value, Related> {
    try await page(size, after: cursor, including: relation, consistency, fileID: #fileID)
  }

  @_documentation(visibility: internal)
  public func page<Related>(
    _ size: Int, after cursor: RecordCursor? = nil, including relation: RecordRelation<Value, Related>,
    _ consistency: ReadConsistency,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> RelatedPage<Value, Related> {
    let selection: RecordSelection<Value> = self.where(.all)
    let search: RecordSearch<Value> = try RecordSearch(selection.query, selection.collection.schema)
    let wanted = RecordAggregate(query: search, rows: .page(size: size, after: cursor)) {
      try $0.page(size, after: cursor, in: $1)
    } gather: {
      try search.page(size, of: try await $0.find(size, after: cursor))
    }
    let found: (page: RecordPage<Value>, related: [Related]) = try await selection.collection.withStore(
      meter: selection.collection.meter(.query, fileID, line)
    ) {
      try await $0.page(wanted, including: relation, consistency)
    }
    return RelatedPage(page: found.page, related: found.related)
  }
}
