/// The declaration of a directive (see `Directive.table`). The parser, CONFIG GET, SET and REWRITE, and all error texts
/// follow from it.
package struct Directive: Sendable {
  package struct Traits: OptionSet, Sendable {
    package let rawValue: Int
    package init(rawValue: Int) { self.rawValue = rawValue }

    /// Can only be set at the start.
    package static let immutable = Traits(rawValue: 1)
    /// SLOWLOG, MONITOR and similar commands do not show the value.
    package static let sensitive = Traits(rawValue: 2)
    /// CONFIG SET requires `enable-protected-configs`.
    package static let protected = Traits(rawValue: 4)
    /// CONFIG GET shows it only for its exact name.
    package static let hidden = Traits(rawValue: 8)
    /// CONFIG SET returns -LOADING while data are loaded.
    package static let deniedWhileLoading = Traits(rawValue: 16)
    /// Takes several arguments in a file. CONFIG SET splits its single value at spaces.
    package static let multipleArguments = Traits(rawValue: 32)
    /// Redis 7.2 lacks it, so lists of all parameters do not contain it.
    package static let newer = Traits(rawValue: 64)
    /// The file may have changed, so CONFIG SET has an effect even if the name stays the same.
    package static let namesFile = Traits(rawValue: 128)
    /// The value is a password. CONFIG GET shows it only to users who may set it. Includes `sensitive`.
    package static let password = Traits(rawValue: 256).union(.sensitive)
  }

  package enum Kind: Equatable, Sendable {
    case bool
    case integer(IntegerRule)
    case choice([String])
    case string
    /// A syntax of its own.
    case special
  }

  package let name: String
  /// Other names, which CONFIG GET shows as well.
  package let aliases: [String]
  package let kind: Kind
  package internal(set) var traits: Traits
  /// The value is parsed, validated and shown, but has no effect, and no property in `Configuration`.
  package let isIgnored: Bool

  /// Validates and stores the value. After an error, the configuration is unchanged.
  let assign: @Sendable (inout Configuration, [[UInt8]], AssignmentContext) throws(ConfigurationReason) -> Void
  /// The value for CONFIG GET.
  let value: @Sendable (Configuration) -> [UInt8]
  /// The lines for CONFIG REWRITE; none if the value is expressed by leaving out the directive.
  let lines: @Sendable (Configuration) -> [RewriteLine]

  package var defaultValue: [UInt8] { value(Configuration()) }
}

/// A line for CONFIG REWRITE. It is written even if the old file has none when `isForced` is set, as the value is not
/// the default.
struct RewriteLine: Sendable {
  var text: [UInt8]
  var isForced: Bool

  init(_ text: String, isForced: Bool) {
    self.text = Array(text.utf8)
    self.isForced = isForced
  }
}

/// Further inputs of an assignment.
package struct AssignmentContext: Sendable {
  /// Whether `save` adds to the earlier save points instead of replacing them.
  var appendsSavePoints = false
  /// See `ConfigurationEnvironment.enterDirectory`.
  var enterDirectory: @Sendable (_ path: String, _ current: String) throws(ConfigurationReason) -> String = { path, _ in
    path
  }
}

extension Directive {
  /// The index in `table` for a name or alias, in any case.
  package static func index(named name: some Sequence<UInt8>) -> Int? { indexes[lowercased(name)] }

  package static func named(_ name: some Sequence<UInt8>) -> Directive? { index(named: name).map { table[$0] } }

  /// Directives whose values SLOWLOG and MONITOR hide.
  package static let sensitiveNames = Set(indexes.filter { table[$0.value].traits.contains(.sensitive) }.keys)

  /// The names and aliases of the directives whose values are passwords.
  package static let passwordNames: Set<String> = Set(
    indexes.filter { table[$0.value].traits.contains(.password) }.keys)

  /// Directives of older versions, which redis-server ignores if they have exactly one argument.
  static let retired: Set<String> = ["list-max-ziplist-entries", "list-max-ziplist-value", "lua-replicate-commands"]

  private static let indexes: [String: Int] = {
    var indexes: [String: Int] = [:]
    for (index, directive) in table.enumerated() {
      for name in [directive.name] + directive.aliases { indexes[name] = index }
    }
    for (name, known) in newerNames { indexes[name] = indexes[known] }
    return indexes
  }()

  typealias ListedName = (name: [UInt8], index: Int)

  /// The names that patterns of CONFIG GET match, in the table's order.
  static let listedNames: [ListedName] = listed(names { !$0.traits.contains(.hidden) && !$0.traits.contains(.newer) })
  /// Directives that Redis 7.2 lacks.
  static let newerListedNames: [ListedName] = listed(names { $0.traits.contains(.newer) } + newerNames.keys.sorted())

  private static func names(_ isListed: (Directive) -> Bool) -> [String] {
    table.filter(isListed).flatMap { [$0.name] + $0.aliases }
  }

  private static func listed(_ names: [String]) -> [ListedName] {
    names.compactMap { name in indexes[name].map { (Array(name.utf8), $0) } }
  }

  static func lowercased(_ bytes: some Sequence<UInt8>) -> String {
    String(decoding: lowercasedBytes(bytes), as: UTF8.self)
  }

  static func lowercasedBytes(_ bytes: some Sequence<UInt8>) -> [UInt8] {
    bytes.map { $0 >= UInt8(ascii: "A") && $0 <= UInt8(ascii: "Z") ? $0 | 0x20 : $0 }
  }
}

/// Reads and writes the value of one directive in a `Configuration`.
struct Accessor<Value: Sendable>: Sendable {
  let get: @Sendable (Configuration) -> Value
  let set: @Sendable (inout Configuration, Value) -> Void

  init(get: @escaping @Sendable (Configuration) -> Value, set: @escaping @Sendable (inout Configuration, Value) -> Void)
  {
    self.get = get
    self.set = set
  }

  init(_ path: any SettingPath<Value>) {
    set = { $0[keyPath: path] = $1 }
    // A key path would copy the whole configuration to read one property.
    if let offset: Int = MemoryLayout<Configuration>.offset(of: path) {
      get = {
        withUnsafePointer(to: $0) { (UnsafeRawPointer($0) + offset).assumingMemoryBound(to: Value.self).pointee }
      }
    } else {
      get = { $0[keyPath: path] }
    }
  }

  /// Returns an accessor for the same directive that reads and writes its value as another type.
  func converted<Other>(_ read: @escaping @Sendable (Value) -> Other, _ write: @escaping @Sendable (Other) -> Value?)
    -> Accessor<Other>
  {
    Accessor<Other>(get: { read(get($0)) }, set: { if let value: Value = write($1) { set(&$0, value) } })
  }
}

/// The value of a directive that is accepted and has no effect.
enum PassiveValue: Sendable {
  case bool(Bool)
  case integer(Int128)
  case string(String?)
}

extension Accessor where Value == Bool {
  static func passive(_ name: String, default fallback: Bool) -> Self {
    Accessor(
      get: { if case .bool(let value)? = $0.passive[name] { value } else { fallback } },
      set: { $0.passive[name] = .bool($1) })
  }
}

extension Accessor where Value == Int128 {
  static func passive(_ name: String, default fallback: Int128) -> Self {
    Accessor(
      get: { if case .integer(let value)? = $0.passive[name] { value } else { fallback } },
      set: { $0.passive[name] = .integer($1) })
  }
}

extension Accessor where Value == String? {
  static func passive(_ name: String, default fallback: String?) -> Self {
    Accessor(
      get: { if case .string(let value)? = $0.passive[name] { value } else { fallback } },
      set: { $0.passive[name] = .string($1) })
  }
}

typealias SettingPath<Value> = WritableKeyPath<Configuration, Value> & Sendable
