package import TernEngine
package import TernNode

/// An optional family of commands, with its types of values: `.json` of the product TernJSON, or `.search` of
/// TernSearch. A program that does not use a module does not compile it. List the modules that your program uses in
/// ``Node/Configuration/modules``.
///
/// A node without a module refuses data that need it. So give the module to all nodes of a cluster before any of them
/// uses it.
public struct NodeModule: Sendable {
  /// The module's name, as `MODULE LIST` reports it.
  public let name: String
  fileprivate let commands: NodeModules.Source

  /// - Parameter commands: called once for each node
  package init(name: String, commands: @escaping @Sendable () -> [CommandSpec]) {
    (self.name, self.commands) = (name, commands)
  }
}

extension NodeModules {
  /// The commands that a program's node adds: those of its modules, and RECORDS. A module that is named twice counts
  /// once.
  package init(of modules: [NodeModule]) {
    var names: Set<String> = []
    self.init(modules.filter { names.insert($0.name).inserted }.map(\.commands) + [{ RecordCommands.all }])
  }
}
