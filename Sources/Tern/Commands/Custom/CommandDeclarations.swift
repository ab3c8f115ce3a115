// Swift ignores a property whose type differs from the requirement's, and silently uses the default instead. So a protocol with defaults
// inherits a hidden one, which has the same properties with associated types, and so sees whatever a type declares. The defaults convert the
// types that make sense, and a constraint rejects the others.
//
// The constraint is in a second protocol: on the associated type itself, it would make the compiler ignore the property again.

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
public protocol _CheckedCommandDeclarations: _CommandDeclarations where _Name: _MustBeString, _Summary: _MustBeString {}

/// Named for the compiler's error message. Commands and jobs conform too, as an enum's `case name` counts as a static property of its type.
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
