import TernEngine
import TernNode

/// The declarations that everything is generated from.
enum Inputs {
  static let commands: [CommandSpec] = NodeCommands.all
  static let directives: [Directive] = Directive.ownDirectives

  /// Whether a command has hand-written Swift methods in place of generated ones.
  static func hasOwnMethods(_ name: String) -> Bool { name.hasPrefix("bf.") }
}
