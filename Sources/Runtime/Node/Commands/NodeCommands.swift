internal import TernDataTypes
package import TernEngine
internal import TernServerCommands

/// The command table of a node: the engine's families and the node's own.
package enum NodeCommands {
  package static let all: [CommandSpec] = [
    EngineCommands.all, Modules.commands, AdministrationCommands.all, DumpCommands.all, ReplicationCommands.all,
    PersistenceCommands.all,
    ConfigurationCommands.all, InfoCommands.all, MemoryCommands.all, QuorumCommands.all,
  ].flatMap { $0 }

  /// The commands that a sentinel has, too.
  package static var ofSentinels: [CommandSpec] {
    all.compactMap { spec in
      guard spec.flags.contains(.sentinel) else { return nil }
      var spec = spec
      spec.subcommands = spec.subcommands.filter { $0.flags.contains(.sentinel) }
      return spec
    }
  }
}

extension ReplyBuffer {
  func lines(_ lines: [String]) {
    array(lines.count)
    for line in lines { bulk(line) }
  }

  func fields(_ fields: [(String, String)]) {
    map(fields.count)
    for word in fields.flatMap({ [$0, $1] }) { bulk(word) }
  }
}
