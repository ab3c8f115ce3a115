import TernDocuments
import TernEngine
import TernNode
import TernQueryEngine

/// The declarations that everything is generated from.
enum Inputs {
  static let commands: [CommandSpec] = NodeCommands.all
  static let json: [CommandSpec] = JSONCommands.all
  /// Without those that are only refused, and the forms in the log.
  static let search: [CommandSpec] = SearchCommands.make().filter { !$0.flags.contains(.systemCommand) }
  static let directives: [Directive] = Directive.ownDirectives.filter { !$0.isIgnored }
}
