extension Node {
  /// A user who may connect to the node's port, and what they may do there. See <doc:Access>.
  ///
  ///     configuration.users = [
  ///       Node.User("shop", password: secret, .keys("shop:*"), .channels("shop:*"), .allow(.all), .refuse(.dangerous))
  ///     ]
  ///
  /// A user without rights may only log in. Later rights override earlier ones.
  ///
  /// The members of a cluster share their users. Any member accepts `ACL SETUSER` and `ACL DELUSER`,
  /// even without `tern-forward`. Members store and exchange only the SHA-256 hashes of these users' passwords. A
  /// client that logs in sends the password itself, so use TLS to keep the password secret.
  ///
  /// In a Swift program, a follower sends your calls to the leader as its `masteruser`. Besides the rights of a member,
  /// that user therefore needs these rights:
  ///
  /// - For the commands of a ``TernKeyspace``: those commands and their keys.
  /// - For transactions, and any write that must be applied once through a failover: `TERN.COMMIT`, the commands of the
  ///   changes, and all keys.
  /// - For records: the rights for transactions, and `INCRBY`.
  /// - For procedures, custom commands and services: their commands, such as `JOBS.ADD` (`COMMAND LIST` has all).
  ///   Workers also need the commands of locks, and a call with an id also needs `TERN.ONCE`.
  /// - Without `TERN.COMMIT`: also `MULTI`, `EXEC`, `GET` and `TERN.PUT`. Without a quorum, that case also needs
  ///   `INFO`.
  /// - For messages: `PUBLISH` and the channels.
  /// - For the statistics of calls, which members request from each other: `+records|calls +records|resetcalls`.
  ///
  /// `TERN.COMMIT` and `TERN.PUT` skip the checks of records, because their sender may have newer types. So they work
  /// only for a member, for a user with `+psync`, or for a user who may force such writes anyway.
  public struct User: Sendable, Hashable, CustomStringConvertible {
    /// The name with which the user logs in by `AUTH`. It must not contain spaces.
    public var name: String
    /// The user's password. A node refuses to start if it is nil or empty, as after a missing environment variable. For
    /// a user who needs none, use ``withoutPassword(_:_:)``.
    public var password: String? {
      get { concealedPassword.value }
      set { concealedPassword.value = newValue }
    }
    private var concealedPassword: Concealed<String?> = Concealed(nil)
    /// The user's rights. They are applied in order, so later rights override earlier ones.
    public var rights: [Right]
    private var needsNoPassword: Bool = false

    /// Creates an enabled user with the given password and rights.
    public init(_ name: String, password: String?, _ rights: Right...) {
      self.name = name
      self.rights = rights
      self.password = password
    }

    /// Returns a user that accepts any password, so everybody who reaches the port can log in with its name.
    public static func withoutPassword(_ name: String, _ rights: Right...) -> User {
      var user = User(name, password: nil)
      user.rights = rights
      user.needsNoPassword = true
      return user
    }

    func checkPassword() throws(TernError) {
      // A right may give the password as a hash.
      let hasOtherLogin: Bool = needsNoPassword || rights.contains(where: \.isAboutPassword)
      guard password?.isEmpty == false || password == nil && hasOtherLogin else {
        throw TernError(
          .configuration,
          """
          the password of the user '\(name)' is \(password == nil ? "missing" : "empty"). Is its variable set? For a \
          user who needs no password, write Node.User.withoutPassword
          """)
      }
      try Configuration.check(password: password, of: "the user '\(name)'")
    }

    /// The user's name and rights as text. The password is omitted.
    public var description: String { "user \(name) \(rights.map(\.shown).joined(separator: " "))" }

    /// A rule that grants or denies a user access to commands, keys or channels. It is one of Redis's ACL rules.
    public struct Right: Sendable, Hashable {
      private let concealedRule: Concealed<String>
      var rule: String { concealedRule.value }
      var isAboutPassword: Bool { rule.hasPrefix(">") || rule.hasPrefix("#") }
      var shown: String { isAboutPassword ? "\(concealedRule)" : rule }

      /// Creates a right from any rule in Redis's ACL syntax, such as `+config|get` or `(+get ~public:*)`.
      public init(rule: String) { concealedRule = Concealed(rule) }

      /// Allows reading and changing the keys that match a glob pattern.
      public static func keys(_ pattern: String) -> Self { Self(rule: "~" + pattern) }
      /// Allows reading, but not changing, the keys that match a glob pattern.
      public static func keysToRead(_ pattern: String) -> Self { Self(rule: "%R~" + pattern) }
      /// Allows changing, but not reading, the keys that match a glob pattern.
      public static func keysToWrite(_ pattern: String) -> Self { Self(rule: "%W~" + pattern) }
      /// Allows using the pub/sub channels that match a glob pattern.
      public static func channels(_ pattern: String) -> Self { Self(rule: "&" + pattern) }

      /// Allows a command, or a subcommand that is written as `config|get`.
      public static func allow(command name: String) -> Self { Self(rule: "+" + name) }
      /// Forbids a command, or a subcommand that is written as `config|get`.
      public static func refuse(command name: String) -> Self { Self(rule: "-" + name) }
      /// Allows all commands of a category.
      public static func allow(_ category: Category) -> Self { Self(rule: "+@" + category.rawValue) }
      /// Forbids all commands of a category.
      public static func refuse(_ category: Category) -> Self { Self(rule: "-@" + category.rawValue) }
    }

    /// One of Redis's categories of commands, which a right can allow or forbid as a whole. `ACL CAT` lists the
    /// commands of each category.
    public enum Category: String, Sendable, CaseIterable {
      /// Every command.
      case all
      /// Commands that administer the server.
      case admin
      /// Commands for bitmaps.
      case bitmap
      /// Commands that may block the client while they wait for data.
      case blocking
      /// Commands about the connection itself.
      case connection
      /// Commands that can harm a server or its data, such as `FLUSHALL` and `KEYS`.
      case dangerous
      /// Commands whose time does not depend on the data.
      case fast
      /// Commands for geographic positions.
      case geo
      /// Commands for hashes.
      case hash
      /// Commands for HyperLogLogs.
      case hyperloglog
      /// Commands for keys of any type.
      case keyspace
      /// Commands for lists.
      case list
      /// Commands that publish messages or subscribe to them.
      case pubsub
      /// Commands that read keys.
      case read
      /// Commands that run or manage scripts and functions.
      case scripting
      /// Commands for sets.
      case set
      /// All commands that are not in the category `fast`.
      case slow
      /// Commands for sorted sets.
      case sortedset
      /// Commands for streams.
      case stream
      /// Commands for strings.
      case string
      /// Commands that control transactions, such as `MULTI` and `WATCH`.
      case transaction
      /// Commands that change keys.
      case write
    }

    /// The words of a `user` line.
    var words: [String] {
      let login: [String] = password.map { [">" + $0] } ?? (needsNoPassword ? ["nopass"] : [])
      return [name, "on"] + login + rights.map(\.rule)
    }
  }
}
