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

  /// As declared.
  static var name: _Name { get }
  /// As declared.
  static var summary: _Summary { get }
  /// As declared.
  var keys: _Keys { get }
  /// As declared.
  static var keys: _StaticKeys { get }
}

/// Rejects declarations of a command that have an unusable type.
public protocol _CheckedCommandDeclarations: _CommandDeclarations, _CommandNearMisses, _CommandFunctions
where _Name: _MustBeString, _Summary: _MustBeString {}

/// Named for the compiler's error message. Commands and jobs conform too, as an enum's `case name` counts as a static
/// property of its type.
public protocol _MustBeString {}
extension String: _MustBeString {}

/// A collection that may hold keys.
public protocol _KeyList: Sequence {}
extension Array: _KeyList {}
extension Set: _KeyList {}

extension _CommandDeclarations {
  /// None.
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

/// The types of properties that look like settings of a ``CustomCommand``: see NearMiss.swift in the module Tern.
public protocol _CommandNearMisses {
  /// The type of a static `keys`.
  associatedtype _AnyKeys = Never
  /// The type of an instance's `keys`.
  associatedtype _InstanceKeys = Never
  /// The type of an instance's `name`.
  associatedtype _InstanceName = Never
  /// The type of an instance's `summary`.
  associatedtype _InstanceSummary = Never

  /// Never called.
  @_disfavoredOverload static var keys: _AnyKeys { get throws }
  /// Never called.
  @_disfavoredOverload var keys: _InstanceKeys { get throws }
  /// Never called.
  @_disfavoredOverload var name: _InstanceName { get throws }
  /// Never called.
  @_disfavoredOverload var summary: _InstanceSummary { get throws }
}

extension _CommandNearMisses {
  /// A placeholder.
  @_implements(_CommandNearMisses,keys)
  public static var _anyKeys: _AnyKeys { get throws { throw NearMiss() } }
  /// A placeholder.
  @_implements(_CommandNearMisses,keys)
  public var _instanceKeys: _InstanceKeys { get throws { throw NearMiss() } }
  /// A placeholder.
  @_implements(_CommandNearMisses,name)
  public var _instanceName: _InstanceName { get throws { throw NearMiss() } }
  /// A placeholder.
  @_implements(_CommandNearMisses,summary)
  public var _instanceSummary: _InstanceSummary { get throws { throw NearMiss() } }
}

/// The results of functions that look like settings of a ``CustomCommand``. One protocol cannot have a function and a
/// property of one name.
public protocol _CommandFunctions {
  /// The type of `name()`.
  associatedtype _NameResult: _MustBeString = Never
  /// The type of `keys()`.
  associatedtype _KeysResult: _KeyList = [Never]

  /// Never called.
  @_disfavoredOverload static func name() throws -> _NameResult
  /// Never called.
  @_disfavoredOverload func keys() throws -> _KeysResult
}

extension _CommandFunctions {
  /// A placeholder.
  @_implements(_CommandFunctions,name())
  public static func _nameFunction() throws -> _NameResult { throw NearMiss() }
  /// A placeholder.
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
