internal import TernEngine

/// A command that your program defines. It runs as one transaction on the leader, and its changes are replicated. A
/// ``Procedure`` does the same with less code. Use this protocol if you need to declare ``keys``, or to describe the
/// command to clients.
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
/// If ``run(_:)`` throws, its changes are undone. Redis clients call the command by its ``name``, and pass its
/// properties as arguments, in order: `SHOP.RELEASE report 7`. See <doc:CustomCommands>.
///
/// A structure in an argument or a result can have defaults and a version, but loses the fields that the leader does
/// not know. A `Date` that travels between instances may change by 0.2 µs. A command that takes longer than
/// ``Node/Configuration/longestClosure`` is logged.
public protocol CustomCommand<Output>: Codable, Sendable, _CheckedCommandDeclarations {
  /// The type of the command's result. Redis clients receive a `Bool` as 1 or 0; numbers, strings and ``Bytes`` as they
  /// are; nil as null; an array as an array; and a structure as JSON. A `Date` is a string of digits if a RESP3 double
  /// would round it.
  associatedtype Output: Codable & Sendable

  /// The name by which Redis clients call the command. It must contain a dot, and is not case-sensitive. The default is
  /// the module's name followed by the type's name, such as `SHOP.RELEASE`.
  static var name: String { get }

  /// A one-sentence description of the command, which `COMMAND DOCS` shows. It is empty by default.
  static var summary: String { get }

  /// The keys that the command reads or writes. To call the command, a user needs permission for each of these keys.
  /// `COMMAND GETKEYS` shows them to clients. By default there are none, and permission to call the command is enough.
  ///
  /// The property may also be static, or an array or a set of strings, of ``Key``s or of other ``KeyspaceBytes``.
  var keys: [Bytes] { get }

  /// Executes the command on the leader, while the node's lock is held. Keep it short, and access the data through `db`
  /// instead of the node. ``Writer/now`` does not change while the command runs.
  ///
  /// - Throws: any error. Everything is undone, and the caller gets a ``TernError`` with its text. To tell errors
  ///   apart, return an `enum` instead, or throw a ``TernError`` with a ``TernError/serverCode`` of your own.
  func run(_ db: borrowing Writer) throws -> Output
}

extension CustomCommand {
  /// The default name of a command, made of its module and its type: `SHOP.RELEASE` for the type `Release` of the
  /// module `Shop`.
  public static var name: String { CommandName.of(String(reflecting: Self.self)) }
  /// The default description of a command for `COMMAND DOCS`, which is empty.
  public static var summary: String { "" }
  /// The default keys of a command. The array is empty, unless the type declares `keys` in another form, such as a
  /// static property or an array of strings.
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
  /// Runs a custom command as part of this closure, like an ordinary function call. If the command throws and the
  /// closure catches the error, the changes that the command has already made are kept. The command need not be
  /// registered.
  @discardableResult
  public borrowing func run<Command: CustomCommand>(_ command: Command) throws -> Command.Output {
    try command.run(self)
  }

  /// The name of the user whose client called the current command, or nil if the program itself made the call. For a
  /// call that another node forwarded to the leader, this is the user that the nodes log in as.
  public var caller: String? { database.engine.caller.map { String(decoding: $0, as: UTF8.self) } }
}

extension KeyspaceCommand {
  /// Wraps a custom command, so that it can be passed to the calls that take a ``KeyspaceCommand``.
  ///
  /// - Throws: ``TernError/Code/notEncodable``.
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
