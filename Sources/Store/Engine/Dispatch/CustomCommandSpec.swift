internal import Synchronization

/// A command defined by the embedding program. Like a script, it runs as one transaction on the leader, and its effects
/// are logged.
package final class CustomCommandSpec: Sendable {
  /// The name for clients, in upper case.
  package let name: String
  package let summary: String
  package let arguments: [Argument]
  /// The number of arguments, including the name; negative: at least that many.
  package let arity: Int
  /// The type that defined it. Adding the same one again is not an error.
  let identity: ObjectIdentifier
  /// The keys that a call uses, to check the user's rights. Empty if the arguments are invalid; `run` then throws the
  /// reason.
  let keys: @Sendable (Call) -> [[UInt8]]
  /// Runs a call within `Engine.runCustom`.
  let run: @Sendable (Call) throws(CommandError) -> RESPValue

  package struct Argument: Sendable {
    package var name: String
    package var type: StaticString
    package var isOptional: Bool
    package init(_ name: String, _ type: StaticString, isOptional: Bool) {
      self.name = name
      self.type = type
      self.isOptional = isOptional
    }
  }

  package init(
    _ name: String, summary: String, arguments: [Argument], arity: Int, identity: ObjectIdentifier,
    keys: @escaping @Sendable (Call) -> [[UInt8]], run: @escaping @Sendable (Call) throws(CommandError) -> RESPValue
  ) {
    self.name = name
    self.summary = summary
    self.arguments = arguments
    self.arity = arity
    self.identity = identity
    self.keys = keys
    self.run = run
  }

  /// The part of the name before its last dot, which COMMAND reports as the module.
  package var module: String { name.lastIndex(of: ".").map { name[..<$0].lowercased() } ?? "" }

  fileprivate var spec: CommandSpec {
    CommandSpec(
      "", arity: arity, flags: [.write, .denyOOM, .noScript], group: .generic, since: "", summary: "", complexity: "",
      handler: { call throws(CommandError) in
        guard let custom = call.command.pointee.custom else { throw .syntax }
        call.reply.value(try custom.run(call))
      })
  }
}

extension CommandTable {
  /// How many commands a program can define.
  package static let customCommandsMax = 512

  package var customRecords: Slice<UnsafeMutableBufferPointer<CommandRecord>> { records[declaredCount...] }

  /// Why clients could not call a command by this name; nil if they can. The dot keeps it apart from the commands of
  /// later Redis versions.
  package static func problem(withName name: String) -> String? {
    let isPlain = name.utf8.allSatisfy { $0 > UInt8(ascii: " ") && $0 < 0x7f && !"\"'|@~&%()\\".utf8.contains($0) }
    guard isPlain, !name.isEmpty, name.utf8.count <= 128 else {
      return "'\(name)' cannot be the name of a command: use letters, digits and dots, as in SHOP.RELEASE"
    }
    guard name.dropFirst().dropLast().contains(".") else {
      return "'\(name)' cannot be the name of a command: it needs a dot, as in SHOP.\(name)"
    }
    return nil
  }

  /// Adds a command of the program. Other threads may use the table at the same time.
  @discardableResult
  package func add(_ command: CustomCommandSpec) throws(CommandError) -> UnsafeMutablePointer<CommandRecord> {
    if let problem = Self.problem(withName: command.name) { throw CommandError("ERR \(problem)") }
    let name = Array(command.name.utf8).map(uppercased)
    let outcome = custom.withLock { custom -> Result<Int, CommandError> in
      if let id = custom[name] {
        guard storage[id].custom?.identity == command.identity else {
          return .failure(CommandError("ERR two commands are called '\(command.name)'"))
        }
        return .success(id)
      }
      let id = recordCount.load(ordering: .relaxed)
      guard id < capacity else {
        return .failure(CommandError("ERR a program can define \(Self.customCommandsMax) commands at most"))
      }
      let spec = command.spec
      var record = CommandRecord(
        spec: spec, handler: spec.handler, flags: spec.flags, arity: spec.arity, id: id,
        fullName: command.name.lowercased(),
        hasSubcommands: false, memberArgument: 0, onlyKey: nil, changedKey: nil)
      record.custom = command
      (storage + id).initialize(to: record)
      recordCount.store(id + 1, ordering: .releasing)
      custom[name] = id
      return .success(id)
    }
    hasOthers.store(true, ordering: .relaxed)
    return storage + (try outcome.get())
  }
}
