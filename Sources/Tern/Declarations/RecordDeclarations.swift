/// The properties of a ``Record`` with the types that the program gave them: see `_CommandDeclarations`.
public protocol _RecordDeclarations {
  /// The type of `collectionName`.
  associatedtype _CollectionName = String
  /// The type of `indexes`.
  associatedtype _Indexes: _IndexList = [RecordIndex<Self>]

  /// As declared.
  static var collectionName: _CollectionName { get }
  /// As declared.
  @_disfavoredOverload static var indexes: _Indexes { get }
}

/// Rejects declarations of a record that have an unusable type.
public protocol _CheckedRecordDeclarations: _RecordDeclarations, _RecordNearMisses, _RecordFunctions
where _CollectionName: _MustBeString {}

/// A value that may hold indexes.
public protocol _IndexList {}
extension RecordIndex: _IndexList {}
extension Array: _IndexList where Element: _IndexList {}
extension Optional: _IndexList where Wrapped: _IndexList {}

extension _RecordDeclarations {
  /// nil if `indexes` has the requirement's type, or an unusable one.
  static var otherwiseDeclaredIndexes: [RecordIndex<Self>]? {
    // With the requirement's type, `indexes` may be the default, which is the caller.
    _Indexes.self == [RecordIndex<Self>].self ? nil : flattened(indexes)
  }

  private static func flattened(_ value: Any) -> [RecordIndex<Self>]? {
    if let index = value as? RecordIndex<Self>? { return index.map { [$0] } ?? [] }
    guard let parts: [[RecordIndex<Self>]?] = (value as? [Any])?.map(flattened), parts.allSatisfy({ $0 != nil }) else {
      return nil
    }
    return parts.flatMap { $0 ?? [] }
  }
}

/// The types of properties that look like settings of a ``Record``: see NearMiss.swift in the module Tern.
public protocol _RecordNearMisses {
  /// The type of a static `indexes`.
  associatedtype _AnyIndexes = Never
  /// The type of a static `indices`.
  associatedtype _AnyIndices = Never
  /// The type of a static `isEvictable`.
  associatedtype _AnyIsEvictable = Never
  /// The type of an instance's `indexes`.
  associatedtype _InstanceIndexes = Never
  /// The type of an instance's `collectionName`.
  associatedtype _InstanceCollectionName = Never
  /// The type of an instance's `isEvictable`.
  associatedtype _InstanceIsEvictable = Never

  /// Never called.
  @_disfavoredOverload static var indexes: _AnyIndexes { get throws }
  /// Never called.
  @_disfavoredOverload static var indices: _AnyIndices { get throws }
  /// Never called.
  @_disfavoredOverload static var isEvictable: _AnyIsEvictable { get throws }
  /// Never called.
  @_disfavoredOverload var indexes: _InstanceIndexes { get throws }
  /// Never called.
  @_disfavoredOverload var collectionName: _InstanceCollectionName { get throws }
  /// Never called.
  @_disfavoredOverload var isEvictable: _InstanceIsEvictable { get throws }
}

extension _RecordNearMisses {
  /// A placeholder.
  @_implements(_RecordNearMisses,indexes)
  public static var _anyIndexes: _AnyIndexes { get throws { throw NearMiss() } }
  /// A placeholder.
  @_implements(_RecordNearMisses,indices)
  public static var _anyIndices: _AnyIndices { get throws { throw NearMiss() } }
  /// A placeholder.
  @_implements(_RecordNearMisses,isEvictable)
  public static var _anyIsEvictable: _AnyIsEvictable { get throws { throw NearMiss() } }
  /// A placeholder.
  @_implements(_RecordNearMisses,indexes)
  public var _instanceIndexes: _InstanceIndexes { get throws { throw NearMiss() } }
  /// A placeholder.
  @_implements(_RecordNearMisses,collectionName)
  public var _instanceCollectionName: _InstanceCollectionName { get throws { throw NearMiss() } }
  /// A placeholder.
  @_implements(_RecordNearMisses,isEvictable)
  public var _instanceIsEvictable: _InstanceIsEvictable { get throws { throw NearMiss() } }
}

/// The results of functions that look like settings of a ``Record``. One protocol cannot have a function and a property
/// of one name.
public protocol _RecordFunctions {
  /// The type of `indexes()`.
  associatedtype _IndexesResult: _IndexList = Never
  /// The type of `collectionName()`.
  associatedtype _CollectionNameResult: _MustBeString = Never
  /// The type of `isEvictable()`.
  associatedtype _IsEvictableResult: _MustBeBool = Never

  /// Never called.
  @_disfavoredOverload static func indexes() throws -> _IndexesResult
  /// Never called.
  @_disfavoredOverload static func collectionName() throws -> _CollectionNameResult
  /// Never called.
  @_disfavoredOverload static func isEvictable() throws -> _IsEvictableResult
}

/// Keeps functions with other results apart.
public protocol _MustBeBool {}
extension Bool: _MustBeBool {}
extension Never: _IndexList, _MustBeBool, _MustBeString {}

extension _RecordFunctions {
  /// A placeholder.
  @_implements(_RecordFunctions,indexes())
  public static func _indexesFunction() throws -> _IndexesResult { throw NearMiss() }
  /// A placeholder.
  @_implements(_RecordFunctions,collectionName())
  public static func _collectionNameFunction() throws -> _CollectionNameResult { throw NearMiss() }
  /// A placeholder.
  @_implements(_RecordFunctions,isEvictable())
  public static func _isEvictableFunction() throws -> _IsEvictableResult { throw NearMiss() }
}

extension Record {
  /// Also finds a single index that hides the list of a protocol's extension.
  static var declaredIndexes: [RecordIndex<Self>] { otherwiseDeclaredIndexes ?? indexes }

  /// Names indexes that cannot take effect. One of them may be unique, so the type is refused. It continues "Ticket
  /// has".
  static var ignoredIndexes: String? {
    guard declaredIndexes.isEmpty else { return nil }
    var forms: [(text: String, type: Any.Type)] = [
      ("`indices`", _AnyIndices.self), ("`indexes` that are not static", _InstanceIndexes.self),
      ("`indexes()` as a function", _IndexesResult.self),
    ]
    if _AnyIndexes.self != [RecordIndex<Self>].self, otherwiseDeclaredIndexes == nil {
      forms.append(("`indexes` of the type \(_AnyIndexes.self)", _AnyIndexes.self))
    }
    return forms.first { "\($0.type)".contains("RecordIndex<") }.map {
      "\($0.text): write `static let indexes = [index(…), …]`"
    }
  }

  static var nearMisses: [String] {
    [
      NearMiss.warning(
        forTypeOf: "indexes", _AnyIndexes.self, of: self, expected: "`[index(…), …]`", accepted: _Indexes.self),
      NearMiss.warning(
        forTypeOf: "isEvictable", _AnyIsEvictable.self, of: self, expected: "a Bool", accepted: Bool.self),
      NearMiss.warning(forInstance: "collectionName", _InstanceCollectionName.self, of: self),
      NearMiss.warning(forInstance: "isEvictable", _InstanceIsEvictable.self, of: self),
      NearMiss.warning(forFunction: "collectionName", _CollectionNameResult.self, of: self),
      NearMiss.warning(forFunction: "isEvictable", _IsEvictableResult.self, of: self),
    ].compactMap { $0 }
  }
}
