public import Tern

// Makes `static let limit = 2` work, and a setting of an unusable type an error. CommandDeclarations.swift in the module Tern explains how.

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
public protocol _CheckedJobDeclarations: _JobDeclarations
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
  static var retriesDeclaredAsInt: Int? { _Retries.self == Int.self ? retries as? Int : nil }
  static var limitDeclaredAsInt: Int? { _Limit.self == Int.self ? limit as? Int : nil }
}
