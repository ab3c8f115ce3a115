/// The properties of a ``Record`` with the types that the program gave them: see `_CommandDeclarations`.
public protocol _RecordDeclarations {
  /// The type of `collectionName`.
  associatedtype _CollectionName = String
  /// The type of `indexes`.
  associatedtype _Indexes: _IndexList = [RecordIndex<Self>]

  /// The record type's `collectionName`, with whatever type the program has declared.
  static var collectionName: _CollectionName { get }
  /// The record type's `indexes`, with whatever type the program has declared.
  @_disfavoredOverload static var indexes: _Indexes { get }
}

/// Rejects declarations of a record that have an unusable type.
public protocol _CheckedRecordDeclarations: _RecordDeclarations, _RecordNearMisses, _RecordFunctions
where _CollectionName: _MustBeString {}

/// A type that `indexes` may have: an index, or an array or an optional of such types.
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

/// Lets Tern detect properties that look like settings of a ``Record`` but have the wrong name or type, or are not
/// static. See NearMiss.swift in the module Tern.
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

  /// Lets the compiler infer the type of a static `indexes`. It is never called.
  @_disfavoredOverload static var indexes: _AnyIndexes { get throws }
  /// Lets the compiler infer the type of a static `indices`. It is never called.
  @_disfavoredOverload static var indices: _AnyIndices { get throws }
  /// Lets the compiler infer the type of a static `isEvictable`. It is never called.
  @_disfavoredOverload static var isEvictable: _AnyIsEvictable { get throws }
  /// Lets the compiler infer the type of an instance's `indexes`. It is never called.
  @_disfavoredOverload var indexes: _InstanceIndexes { get throws }
  /// Lets the compiler infer the type of an instance's `collectionName`. It is never called.
  @_disfavoredOverload var collectionName: _InstanceCollectionName { get throws }
  /// Lets the compiler infer the type of an instance's `isEvictable`. It is never called.
  @_disfavoredOverload var isEvictable: _InstanceIsEvictable { get throws }
}

extension _RecordNearMisses {
  /// A placeholder that satisfies the requirement for a static `indexes`. It is never called.
  @_implements(_RecordNearMisses,indexes)
  public static var _anyIndexes: _AnyIndexes { get throws { throw NearMiss() } }
  /// A placeholder that satisfies the requirement for a static `indices`. It is never called.
  @_implements(_RecordNearMisses,indices)
  public static var _anyIndices: _AnyIndices { get throws { throw NearMiss() } }
  /// A placeholder that satisfies the requirement for a static `isEvictable`. It is never called.
  @_implements(_RecordNearMisses,isEvictable)
  public static var _anyIsEvictable: _AnyIsEvictable { get throws { throw NearMiss() } }
  /// A placeholder that satisfies the requirement for an instance's `indexes`. It is never called.
  @_implements(_RecordNearMisses,indexes)
  public var _instanceIndexes: _InstanceIndexes { get throws { throw NearMiss() } }
  /// A placeholder that satisfies the requirement for an instance's `collectionName`. It is never called.
  @_implements(_RecordNearMisses,collectionName)
  public var _instanceCollectionName: _InstanceCollectionName { get throws { throw NearMiss() } }
  /// A placeholder that satisfies the requirement for an instance's `isEvictable`. It is never called.
  @_implements(_RecordNearMisses,isEvictable)
  public var _instanceIsEvictable: _InstanceIsEvictable { get throws { throw NearMiss() } }
}

/// Lets Tern detect functions that look like settings of a ``Record``, which must be properties. It is a separate
/// protocol, because one protocol cannot have a function and a property of the same name.
public protocol _RecordFunctions {
  /// The result type of a static `indexes()`.
  associatedtype _IndexesResult: _IndexList = Never
  /// The result type of a static `collectionName()`.
  associatedtype _CollectionNameResult: _MustBeString = Never
  /// The result type of a static `isEvictable()`.
  associatedtype _IsEvictableResult: _MustBeBool = Never

  /// Lets the compiler infer the result type of a static `indexes()`. It is never called.
  @_disfavoredOverload static func indexes() throws -> _IndexesResult
  /// Lets the compiler infer the result type of a static `collectionName()`. It is never called.
  @_disfavoredOverload static func collectionName() throws -> _CollectionNameResult
  /// Lets the compiler infer the result type of a static `isEvictable()`. It is never called.
  @_disfavoredOverload static func isEvictable() throws -> _IsEvictableResult
}

/// Marks `Bool`, so that an `isEvictable()` with another result type is not taken for a misdeclared setting.
public protocol _MustBeBool {}
extension Bool: _MustBeBool {}
extension Never: _IndexList, _MustBeBool, _MustBeString {}

extension _RecordFunctions {
  /// A placeholder that satisfies the requirement for a static `indexes()`. It is never called.
  @_implements(_RecordFunctions,indexes())
  public static func _indexesFunction() throws -> _IndexesResult { throw NearMiss() }
  /// A placeholder that satisfies the requirement for a static `collectionName()`. It is never called.
  @_implements(_RecordFunctions,collectionName())
  public static func _collectionNameFunction() throws -> _CollectionNameResult { throw NearMiss() }
  /// A placeholder that satisfies the requirement for a static `isEvictable()`. It is never called.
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
