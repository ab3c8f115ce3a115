import TernEngine
import TernNode

/// The declarations that everything is generated from.
enum Inputs {
  static let commands: [CommandSpec] = NodeCommands.all
  static let directives: [Directive] = Directive.ownDirectives
}
