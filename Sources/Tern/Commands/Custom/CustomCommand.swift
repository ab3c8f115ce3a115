internal import TernEngine

/// A command that your program defines. It runs as one transaction on the leader, and its changes are replicated.
/// A ``Procedure`` is the shorter spelling. Use this one to declare ``keys``, or to describe a command to clients.
///
/// ```swift
/// struct Release: CustomCommand {
///   static let name = "SHOP.RELEASE"
///   var lock: String
///   var token: Int
///
///   func run(_ db: borrowing Writer) throws -> Bool {
///     guard try db.get("lock:\(lock)", as: Int.self) == token else { return false }
///     return db.delete("lock:\(lock)")
///   }
/// }
/// ```
///
/// Register it on every instance, and run it from any:
///
/// ```swift
/// store.register(Release.self)
/// let isReleased = try await store.run(Release(lock: "report", token: 7))
/// ```
///
/// If ``run(_:)`` throws, its changes are undone. Redis clients call it by its ``name``, with the properties as
/// arguments in their order: `SHOP.RELEASE report 7`. See <doc:CustomCommands>.
///
/// A structure in an argument or a result can have defaults and a version, but loses the fields that the leader does
/// not know. A `Date` that travels between instances may change by 0.2 µs. A command that takes longer than
/// ``Node/Configuration/longestClosure`` is logged.
public protocol CustomCommand<Output>: Codable, Sendable, _CheckedCommandDeclarations {
  /// The result. Clients get a `Bool` as 1 or 0, numbers, texts and ``Bytes`` as they are, nil as null, an array as an
  /// array, and a structure as JSON.
  associatedtype Output: Codable & Sendable

  /// The name for clients, which is not case-sensitive. It needs a dot. The default is the type's name with its module:
  /// `SHOP.RELEASE`.
  static var name: String { get }

  /// One sentence for `COMMAND DOCS`. Empty by default.
  static var summary: String { get }

  /// The keys that the command reads or writes. To call it, a user needs the right to each of them. `COMMAND GETKEYS`
  /// shows them to clients. None by default: then the right to call the command is enough.
  ///
  /// The property may also be static, or an array or a set of strings, of ``Key``s or of other ``KeyspaceBytes``.
  var keys: [Bytes] { get }

  /// Does the work, on the leader, under the node's lock. Keep it short, and use `db` instead of the node.
  /// ``Writer/now`` does not change while it runs.
  ///
  /// - Throws: any error. Everything is undone, and the caller gets a ``TernError`` with its text. To tell errors
  ///   apart, return an `enum` instead, or throw a ``TernError`` with a ``TernError/serverCode`` of your own.
  func run(_ db: borrowing Writer) throws -> Output
}

extension CustomCommand {
  /// `SHOP.RELEASE` for the type `Release` of the module `Shop`.
  public static var name: String { CommandName.of(String(reflecting: Self.self)) }
  /// Nothing.
  public static var summary: String { "" }
  /// None, unless the type declares `keys` in another form.
  public var keys: [Bytes] { otherwiseDeclaredKeys }
}

enum CommandName {
  /// - Parameter type: as `String(reflecting:)` describes it; a private one is `Shop.(Release in _3A…)`, a local one
  ///   `Shop.(unknown context at $1a2b).Release`
  static func of(_ type: String) -> String {
    let parts = type.split(separator: ".").compactMap { part -> Substring? in
      guard part.hasPrefix("(") else { return part }
      return part.hasPrefix("(unknown context") ? nil : part.dropFirst().prefix { $0 != " " }
    }
    return parts.joined(separator: ".").uppercased()
  }
}

extension Writer {
  /// Runs a command of the program as a part of this closure, like a function: if it throws and the closure catches the
  /// error, what the command has changed before stays. It need not be registered.
  @discardableResult
  public borrowing func run<Command: CustomCommand>(_ command: Command) throws -> Command.Output {
    try command.run(self)
  }

  /// The name of the user whose client called the current command; nil if the program itself did. For calls that
  /// another node forwarded to the leader, it is the user that the nodes log in as.
  public var caller: String? { database.engine.caller.map { String(decoding: $0, as: UTF8.self) } }
}

extension KeyspaceCommand {
  /// A command of the program, for the calls that take a ``KeyspaceCommand``.
  ///
  /// - Throws: ``TernError/Code/notEncodable``.
  @_disfavoredOverload
  public static func command<Command: CustomCommand>(_ command: Command) throws(TernError) -> KeyspaceCommand
  where Command.Output == Value {
    KeyspaceCommand(try KeyspaceRequest(command)) { try CommandValue.output(Value.self, in: $0, of: Command.name) }
  }
}

extension KeyspaceRequest {
  init(_ command: some CustomCommand) throws(TernError) {
    self.init(words: try ArgumentEncoder.words(of: command))
  }

  init(words: [Bytes]) {
    self.init(word: words.first ?? "")
    for word in words.dropFirst() { add(word) }
  }
}
