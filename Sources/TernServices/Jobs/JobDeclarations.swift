public import Tern

// Makes `static let limit = 2` work, and a setting of an unusable type an error. CommandDeclarations.swift in the
// module Tern explains how.

/// Captures the settings of a ``Job`` with the types that the program declared for them. Do not use this protocol
/// directly.
public protocol _JobDeclarations: _MustBeString, _MustBeIntOrJobRetries, _MustBeIntOrOptionalInt {
  /// The type with which the job declares its static `queue`.
  associatedtype _Queue = String
  /// The type with which the job declares its static `retries`.
  associatedtype _Retries = JobRetries
  /// The type with which the job declares its static `limit`.
  associatedtype _Limit = Int?

  /// The job's `queue` setting, with the type that the program declared.
  static var queue: _Queue { get }
  /// The job's `retries` setting, with the type that the program declared.
  static var retries: _Retries { get }
  /// The job's `limit` setting, with the type that the program declared.
  static var limit: _Limit { get }
}

/// Makes the compiler reject a job whose `queue`, `retries` or `limit` has an unusable type.
public protocol _CheckedJobDeclarations: _JobDeclarations, _JobNearMisses, _JobFunctions
where _Queue: _MustBeString, _Retries: _MustBeIntOrJobRetries, _Limit: _MustBeIntOrOptionalInt {}

/// Marks the types that a job's `retries` may have. The protocol's name explains the mistake in the compiler's error
/// message.
public protocol _MustBeIntOrJobRetries {}
extension Int: _MustBeIntOrJobRetries {}
extension JobRetries: _MustBeIntOrJobRetries {}

/// Marks the types that a job's `limit` may have. The protocol's name explains the mistake in the compiler's error
/// message.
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

/// Detects instance properties that have the name of a static setting of a ``Job``, so that Tern can warn about them.
/// NearMiss.swift in the module Tern explains the technique.
public protocol _JobNearMisses {
  /// The type of the job's instance property `queue`; `Never` if it has no such property.
  associatedtype _InstanceQueue = Never
  /// The type of the job's instance property `retries`; `Never` if it has no such property.
  associatedtype _InstanceRetries = Never
  /// The type of the job's instance property `limit`; `Never` if it has no such property.
  associatedtype _InstanceLimit = Never

  /// Matches an instance property named `queue`, so that the compiler infers its type. Tern never reads it.
  @_disfavoredOverload var queue: _InstanceQueue { get throws }
  /// Matches an instance property named `retries`, so that the compiler infers its type. Tern never reads it.
  @_disfavoredOverload var retries: _InstanceRetries { get throws }
  /// Matches an instance property named `limit`, so that the compiler infers its type. Tern never reads it.
  @_disfavoredOverload var limit: _InstanceLimit { get throws }
}

extension _JobNearMisses {
  /// Satisfies the requirement for a job without an instance property `queue`. It always throws.
  @_implements(_JobNearMisses,queue)
  public var _instanceQueue: _InstanceQueue { get throws { throw NearMiss() } }
  /// Satisfies the requirement for a job without an instance property `retries`. It always throws.
  @_implements(_JobNearMisses,retries)
  public var _instanceRetries: _InstanceRetries { get throws { throw NearMiss() } }
  /// Satisfies the requirement for a job without an instance property `limit`. It always throws.
  @_implements(_JobNearMisses,limit)
  public var _instanceLimit: _InstanceLimit { get throws { throw NearMiss() } }
}

/// Detects static functions that have the name of a setting of a ``Job``, so that Tern can warn about them. This is a
/// separate protocol, because one protocol cannot have a function and a property with the same name.
public protocol _JobFunctions {
  /// The result type of the job's static function `queue()`; `Never` if it has no such function.
  associatedtype _QueueResult: _MustBeString = Never
  /// The result type of the job's static function `retries()`; `Never` if it has no such function.
  associatedtype _RetriesResult: _MustBeIntOrJobRetries = Never
  /// The result type of the job's static function `limit()`; `Never` if it has no such function.
  associatedtype _LimitResult: _MustBeIntOrOptionalInt = Never

  /// Matches a static function named `queue`, so that the compiler infers its result type. Tern never calls it.
  @_disfavoredOverload static func queue() throws -> _QueueResult
  /// Matches a static function named `retries`, so that the compiler infers its result type. Tern never calls it.
  @_disfavoredOverload static func retries() throws -> _RetriesResult
  /// Matches a static function named `limit`, so that the compiler infers its result type. Tern never calls it.
  @_disfavoredOverload static func limit() throws -> _LimitResult
}

extension Never: _MustBeIntOrJobRetries, _MustBeIntOrOptionalInt {}

extension _JobFunctions {
  /// Satisfies the requirement for a job without a static function `queue()`. It always throws.
  @_implements(_JobFunctions,queue())
  public static func _queueFunction() throws -> _QueueResult { throw NearMiss() }
  /// Satisfies the requirement for a job without a static function `retries()`. It always throws.
  @_implements(_JobFunctions,retries())
  public static func _retriesFunction() throws -> _RetriesResult { throw NearMiss() }
  /// Satisfies the requirement for a job without a static function `limit()`. It always throws.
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
