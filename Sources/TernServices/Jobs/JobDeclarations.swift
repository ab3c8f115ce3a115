public import Tern

// Makes `static let limit = 2` work, and a setting of an unusable type an error. CommandDeclarations.swift in the
// module Tern explains how.

/// The settings of a ``Job``, with the types that the program gave them.
public protocol _JobDeclarations: _MustBeString, _MustBeIntOrJobRetries, _MustBeIntOrOptionalInt {
  /// The type of `queue`.
  associatedtype _Queue = String
  /// The type of `retries`.
  associatedtype _Retries = JobRetries
  /// The type of `limit`.
  associatedtype _Limit = Int?

  /// As declared.
  static var queue: _Queue { get }
  /// As declared.
  static var retries: _Retries { get }
  /// As declared.
  static var limit: _Limit { get }
}

/// Rejects settings of a job that have an unusable type.
public protocol _CheckedJobDeclarations: _JobDeclarations, _JobNearMisses, _JobFunctions
where _Queue: _MustBeString, _Retries: _MustBeIntOrJobRetries, _Limit: _MustBeIntOrOptionalInt {}

/// Named for the compiler's error message.
public protocol _MustBeIntOrJobRetries {}
extension Int: _MustBeIntOrJobRetries {}
extension JobRetries: _MustBeIntOrJobRetries {}

/// Named for the compiler's error message.
public protocol _MustBeIntOrOptionalInt {}
extension Int: _MustBeIntOrOptionalInt {}
extension Int?: _MustBeIntOrOptionalInt {}

// The type is checked first: with the requirement's type, the property is the default, which is the caller.
extension _JobDeclarations {
  static var retriesDeclaredAsInt: JobRetries? {
    _Retries.self == Int.self ? (retries as? Int).map { JobRetries(attempts: min($0, .max - 1) + 1) } : nil
  }
  static var limitDeclaredAsInt: Int? { _Limit.self == Int.self ? limit as? Int : nil }
}

/// The types of properties that look like settings of a ``Job``: see NearMiss.swift in the module Tern.
public protocol _JobNearMisses {
  /// The type of an instance's `queue`.
  associatedtype _InstanceQueue = Never
  /// The type of an instance's `retries`.
  associatedtype _InstanceRetries = Never
  /// The type of an instance's `limit`.
  associatedtype _InstanceLimit = Never

  /// Never called.
  @_disfavoredOverload var queue: _InstanceQueue { get throws }
  /// Never called.
  @_disfavoredOverload var retries: _InstanceRetries { get throws }
  /// Never called.
  @_disfavoredOverload var limit: _InstanceLimit { get throws }
}

extension _JobNearMisses {
  /// A placeholder.
  @_implements(_JobNearMisses,queue)
  public var _instanceQueue: _InstanceQueue { get throws { throw NearMiss() } }
  /// A placeholder.
  @_implements(_JobNearMisses,retries)
  public var _instanceRetries: _InstanceRetries { get throws { throw NearMiss() } }
  /// A placeholder.
  @_implements(_JobNearMisses,limit)
  public var _instanceLimit: _InstanceLimit { get throws { throw NearMiss() } }
}

/// The results of functions that look like settings of a ``Job``. One protocol cannot have a function and a property of
/// one name.
public protocol _JobFunctions {
  /// The type of `queue()`.
  associatedtype _QueueResult: _MustBeString = Never
  /// The type of `retries()`.
  associatedtype _RetriesResult: _MustBeIntOrJobRetries = Never
  /// The type of `limit()`.
  associatedtype _LimitResult: _MustBeIntOrOptionalInt = Never

  /// Never called.
  @_disfavoredOverload static func queue() throws -> _QueueResult
  /// Never called.
  @_disfavoredOverload static func retries() throws -> _RetriesResult
  /// Never called.
  @_disfavoredOverload static func limit() throws -> _LimitResult
}

extension Never: _MustBeIntOrJobRetries, _MustBeIntOrOptionalInt {}

extension _JobFunctions {
  /// A placeholder.
  @_implements(_JobFunctions,queue())
  public static func _queueFunction() throws -> _QueueResult { throw NearMiss() }
  /// A placeholder.
  @_implements(_JobFunctions,retries())
  public static func _retriesFunction() throws -> _RetriesResult { throw NearMiss() }
  /// A placeholder.
  @_implements(_JobFunctions,limit())
  public static func _limitFunction() throws -> _LimitResult { throw NearMiss() }
}

extension Job {
  // A number may hide a setting of a protocol's extension, which would then be the witness instead of the default.
  static var declaredLimit: Int? { limitDeclaredAsInt ?? limit }
  static var declaredRetries: JobRetries { retriesDeclaredAsInt ?? retries }

  static var nearMisses: [String] {
    [
      NearMiss.warning(forFunction: "queue", _QueueResult.self, of: self),
      NearMiss.warning(forFunction: "retries", _RetriesResult.self, of: self),
      NearMiss.warning(forFunction: "limit", _LimitResult.self, of: self),
      NearMiss.warning(forInstance: "queue", _InstanceQueue.self, of: self),
      NearMiss.warning(forInstance: "retries", _InstanceRetries.self, of: self),
      NearMiss.warning(forInstance: "limit", _InstanceLimit.self, of: self),
    ].compactMap { $0 }
  }
}
