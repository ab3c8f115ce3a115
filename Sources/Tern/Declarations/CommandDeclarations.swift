// Swift ignores a property whose type differs from the requirement's, and silently uses the default instead. So a
// protocol with defaults inherits a hidden one, which has the same properties with associated types, and so sees
// whatever a type declares. The defaults convert the types that make sense, and a constraint rejects the others.
//
// The constraint is in a second protocol: on the associated type itself, it would make the compiler ignore the property
// again.

/// The properties of a ``CustomCommand``, with the types that the program gave them.
public protocol _CommandDeclarations: _MustBeString {
  /// The type of `name`.
  associatedtype _Name = String
  /// The type of `summary`.
  associatedtype _Summary = String
  /// The type of `keys`. A property that is not a list is an ordinary argument, so it is not rejected.
  associatedtype _Keys: _KeyList = [Bytes]
  /// The type of a static `keys`.
  associatedtype _StaticKeys: _KeyList = [Bytes]

  /// The command's `name`, with whatever type the program has declared.
  static var name: _Name { get }
  /// The command's `summary`, with whatever type the program has declared.
  static var summary: _Summary { get }
  /// The command's `keys`, with whatever type the program has declared.
  var keys: _Keys { get }
  /// The command's static `keys`, with whatever type the program has declared.
  static var keys: _StaticKeys { get }
}

/// Rejects declarations of a command that have an unusable type.
public protocol _CheckedCommandDeclarations: _CommandDeclarations, _CommandNearMisses, _CommandFunctions
where _Name: _MustBeString, _Summary: _MustBeString {}

/// Marks the types that a setting such as `name` may have. The protocol's name appears in the compiler's error message
/// for any other type. Commands and jobs conform too, because an enum's `case name` counts as a static property of the
/// enum's type.
public protocol _MustBeString {}
extension String: _MustBeString {}

/// A type that a command's `keys` may have: an array or a set.
public protocol _KeyList: Sequence {}
extension Array: _KeyList {}
extension Set: _KeyList {}

extension _CommandDeclarations {
  /// The default for a command without a static `keys`, which is an empty list.
  @_documentation(visibility: internal)
  public static var keys: [Bytes] { [] }

  /// The keys that the type declares in another form than the requirement's.
  var otherwiseDeclaredKeys: [Bytes] {
    // With the requirement's type, `keys` is the default, which is the caller.
    Self.names(in: Self.keys as _StaticKeys) + (_Keys.self == [Bytes].self ? [] : Self.names(in: keys))
  }

  private static func names(in list: some _KeyList) -> [Bytes] {
    list.compactMap { element in (element as? any KeyspaceBytes).map { Bytes($0) } }
  }
}

/// Lets Tern detect properties that look like settings of a ``CustomCommand`` but have the wrong type, or are not
/// static. See NearMiss.swift in the module Tern.
public protocol _CommandNearMisses {
  /// The type of a static `keys`.
  associatedtype _AnyKeys = Never
  /// The type of an instance's `keys`.
  associatedtype _InstanceKeys = Never
  /// The type of an instance's `name`.
  associatedtype _InstanceName = Never
  /// The type of an instance's `summary`.
  associatedtype _InstanceSummary = Never

  /// Lets the compiler infer the type of a static `keys`. It is never called.
  @_disfavoredOverload static var keys: _AnyKeys { get throws }
  /// Lets the compiler infer the type of an instance's `keys`. It is never called.
  @_disfavoredOverload var keys: _InstanceKeys { get throws }
  /// Lets the compiler infer the type of an instance's `name`. It is never called.
  @_disfavoredOverload var name: _InstanceName { get throws }
  /// Lets the compiler infer the type of an instance's `summary`. It is never called.
  @_disfavoredOverload var summary: _InstanceSummary { get throws }
}

extension _CommandNearMisses {
  /// A placeholder that satisfies the requirement for a static `keys`. It is never called.
  @_implements(_CommandNearMisses,keys)
  public static var _anyKeys: _AnyKeys { get throws { throw NearMiss() } }
  /// A placeholder that satisfies the requirement for an instance's `keys`. It is never called.
  @_implements(_CommandNearMisses,keys)
  public var _instanceKeys: _InstanceKeys { get throws { throw NearMiss() } }
  /// A placeholder that satisfies the requirement for an instance's `name`. It is never called.
  @_implements(_CommandNearMisses,name)
  public var _instanceName: _InstanceName { get throws { throw NearMiss() } }
  /// A placeholder that satisfies the requirement for an instance's `summary`. It is never called.
  @_implements(_CommandNearMisses,summary)
  public var _instanceSummary: _InstanceSummary { get throws { throw NearMiss() } }
}

/// Lets Tern detect functions that look like settings of a ``CustomCommand``, which must be properties. It is a
/// separate protocol, because one protocol cannot have a function and a property of the same name.
public protocol _CommandFunctions {
  /// The result type of a static `name()`.
  associatedtype _NameResult: _MustBeString = Never
  /// The result type of an instance's `keys()`.
  associatedtype _KeysResult: _KeyList = [Never]

  /// Lets the compiler infer the result type of a static `name()`. It is never called.
  @_disfavoredOverload static func name() throws -> _NameResult
  /// Lets the compiler infer the result type of an instance's `keys()`. It is never called.
  @_disfavoredOverload func keys() throws -> _KeysResult
}

extension _CommandFunctions {
  /// A placeholder that satisfies the requirement for a static `name()`. It is never called.
  @_implements(_CommandFunctions,name())
  public static func _nameFunction() throws -> _NameResult { throw NearMiss() }
  /// A placeholder that satisfies the requirement for an instance's `keys()`. It is never called.
  @_implements(_CommandFunctions,keys())
  public func _keysFunction() throws -> _KeysResult { throw NearMiss() }
}

extension CustomCommand {
  static var nearMisses: [String] {
    let list: String = "an array of keys"
    var warnings: [String?] = [
      NearMiss.warning(forTypeOf: "keys", _AnyKeys.self, of: self, expected: list, accepted: _StaticKeys.self),
      NearMiss.warning(forInstance: "name", _InstanceName.self, of: self),
      NearMiss.warning(forInstance: "summary", _InstanceSummary.self, of: self),
      NearMiss.warning(forFunction: "name", _NameResult.self, of: self),
      NearMiss.warning(forFunction: "keys", _KeysResult.Element.self, of: self),
    ]
    if _InstanceKeys.self != _Keys.self, !NearMiss.isField("keys", of: self) {
      warnings.append(
        NearMiss.warning(forTypeOf: "keys", _InstanceKeys.self, of: self, expected: list, accepted: _Keys.self))
    }
    return warnings.compactMap { $0 }
  }
}
