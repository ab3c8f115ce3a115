extension Node {
  /// A user who may connect to the node's port, and what they may do there. See <doc:Access>.
  ///
  ///     configuration.users = [
  ///       Node.User("shop", password: secret, .keys("shop:*"), .channels("shop:*"), .allow(.all), .refuse(.dangerous))
  ///     ]
  ///
  /// A user without rights may only log in. Later rights override earlier ones.
  public struct User: Sendable, Hashable, CustomStringConvertible {
    /// As in `AUTH`; without spaces.
    public var name: String
    /// Nil: any password will do.
    public var password: String?
    /// Applied in order.
    public var rights: [Right]

    /// A user who is switched on.
    public init(_ name: String, password: String?, _ rights: Right...) {
      self.name = name
      self.password = password
      self.rights = rights
    }

    /// Without the password.
    public var description: String { "user \(name) \(rights.map(\.rule).joined(separator: " "))" }

    /// One of Redis's ACL rules.
    public struct Right: Sendable, Hashable {
      let rule: String

      /// Any rule as Redis writes it, such as `+config|get` or `(+get ~public:*)`.
      public init(rule: String) { self.rule = rule }

      /// Keys that match a glob pattern.
      public static func keys(_ pattern: String) -> Self { Self(rule: "~" + pattern) }
      /// Keys that may be read, but not changed.
      public static func keysToRead(_ pattern: String) -> Self { Self(rule: "%R~" + pattern) }
      /// Keys that may be changed, but not read.
      public static func keysToWrite(_ pattern: String) -> Self { Self(rule: "%W~" + pattern) }
      /// Pub/sub channels that match a glob pattern.
      public static func channels(_ pattern: String) -> Self { Self(rule: "&" + pattern) }

      /// A command, or a subcommand as `config|get`.
      public static func allow(command name: String) -> Self { Self(rule: "+" + name) }
      /// The opposite of ``allow(command:)``.
      public static func refuse(command name: String) -> Self { Self(rule: "-" + name) }
      /// All commands of a category.
      public static func allow(_ category: Category) -> Self { Self(rule: "+@" + category.rawValue) }
      /// No command of a category.
      public static func refuse(_ category: Category) -> Self { Self(rule: "-@" + category.rawValue) }
    }

    /// Redis's groups of commands. `ACL CAT` lists the members of each.
    public enum Category: String, Sendable, CaseIterable {
      /// Every command.
      case all
      /// Commands that administer the server.
      case admin
      /// Commands for this type of data.
      case bitmap
      /// Commands that may wait.
      case blocking
      /// Commands about the connection itself.
      case connection
      /// Commands that can harm a server or its data, such as `FLUSHALL` and `KEYS`.
      case dangerous
      /// Commands whose time does not depend on the data.
      case fast
      /// Commands for this type of data.
      case geo
      /// Commands for this type of data.
      case hash
      /// Commands for this type of data.
      case hyperloglog
      /// Commands for keys of any type.
      case keyspace
      /// Commands for this type of data.
      case list
      /// Publishing and subscribing.
      case pubsub
      /// Commands that read keys.
      case read
      /// Scripts and functions.
      case scripting
      /// Commands for this type of data.
      case set
      /// All others than the fast ones.
      case slow
      /// Commands for this type of data.
      case sortedset
      /// Commands for this type of data.
      case stream
      /// Commands for this type of data.
      case string
      /// `MULTI`, `WATCH` and their kind.
      case transaction
      /// Commands that change keys.
      case write
    }

    /// The words of a `user` line.
    var words: [String] { [name, "on", password.map { ">" + $0 } ?? "nopass"] + rights.map(\.rule) }
  }
}
