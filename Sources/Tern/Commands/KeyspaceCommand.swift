internal import TernEngine

/// A command with its arguments, and the type of its result: `.incr("visits")`, `.set("name", "Ada")`. A
/// pipeline of a ``TernKeyspace`` takes several commands. They have the same names and labels as the keyspace's
/// methods.
public struct KeyspaceCommand<Value>: Sendable {
  /// Makes the command with the coder of the keyspace that runs it.
  typealias Binding = @Sendable (any ValueCoder) throws -> KeyspaceCommand

  package var request: KeyspaceRequest
  /// Throws only `TernError`. The compiler does not infer that for a closure, so it is not declared here.
  private let decode: @Sendable (Reply) throws -> Value
  /// Set for a command with a ``Key``. Such a command is only a placeholder for the result of `bound(to:)`.
  private var binding: Binding?

  package init(_ request: KeyspaceRequest, _ decode: @escaping @Sendable (Reply) throws -> Value) {
    self.request = request
    self.decode = decode
  }

  init(binding: @escaping Binding) {
    self.init(KeyspaceRequest(word: "")) { _ in throw TernError(.other, "the command has no coder") }
    self.binding = binding
  }

  /// The command that `store` sends.
  ///
  /// - Throws: ``TernError/Code/notEncodable``
  func bound(to store: TernKeyspace) throws -> KeyspaceCommand { try binding?(store.coder) ?? self }

  func result(of reply: Reply) throws(TernError) -> Value {
    do { return try decode(reply) } catch let error as TernError { throw error } catch {
      throw TernError(.other, "\(error)")
    }
  }

  /// Converts the reply. As the command has run by now, an error of a command that writes says that the outcome is
  /// unknown.
  package func decoded(_ reply: Result<Reply, TernError>?, writes: () -> Bool) -> Result<Value, TernError> {
    let problem: TernError
    switch reply {
    case .failure(let error)?: return .failure(error)
    case .success(let reply)?:
      do throws(TernError) { return .success(try result(of: reply)) } catch { problem = error }
    case nil: problem = TernError(.other, "the command gave no reply")
    }
    return .failure(problem.after(write: writes()))
  }
}

extension KeyspaceCommand where Value == Reply {
  /// Returns any command, given its name and arguments: `.command("OBJECT", "FREQ", key)`.
  public static func command(_ name: String, _ arguments: any KeyspaceBytes...) -> KeyspaceCommand<Reply> {
    KeyspaceCommand(KeyspaceRequest(name: name, arguments: arguments)) { $0 }
  }
}

extension KeyspaceCommand {
  /// Returns a command that converts this command's result with `transform`. The closure runs once, after the command.
  /// An error that it throws undoes nothing, and has ``TernError/isOutcomeUnknown`` set if the command writes.
  public func map<Other>(_ transform: @escaping @Sendable (Value) throws(TernError) -> Other) -> KeyspaceCommand<Other>
  {
    if let binding { return KeyspaceCommand<Other> { coder in try binding(coder).map(transform) } }
    let decode = self.decode
    return KeyspaceCommand<Other>(request) { try transform(try decode($0)) }
  }
}

extension KeyspaceReading where Self: ~Copyable {
  /// The typed methods call this. The command must not need a coder, since nothing binds it here.
  package func run<Value>(_ command: KeyspaceCommand<Value>) throws(TernError) -> Value {
    try command.result(of: try execute(command.request))
  }
}
