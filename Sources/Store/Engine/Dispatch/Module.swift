/// A family of commands and data types that Redis ships as a module. MODULE LIST reports its name and version, because
/// client libraries look for them. Each command names its module as its group, so a command table knows the types and
/// the definitions that its node can load.
package struct Module: Hashable, Sendable {
  package let name: String
  package let version: Int
  package let types: [any DataType.Type]
  package let definitions: (any DefinitionFormat.Type)?

  package init(
    _ name: String, version: Int, types: [any DataType.Type] = [], definitions: (any DefinitionFormat.Type)? = nil
  ) {
    (self.name, self.version, self.types, self.definitions) = (name, version, types, definitions)
  }

  package static func == (a: Module, b: Module) -> Bool { a.name == b.name }
  package func hash(into hasher: inout Hasher) { hasher.combine(name) }
}

/// Saves the followers that a module's commands define (`KeyFollower.isStored`). Files have the definitions in front of
/// the keys, but not the derived values. The functions ignore followers of other modules, and may be called on any
/// thread.
package protocol DefinitionFormat: Sendable {
  /// The name and the version in files: see `ModuleID`.
  static var id: UInt64 { get }
  /// Empty if there is nothing to save.
  static func items(of followers: [any KeyFollower]) -> [ValueItem]
  /// The items may come from anywhere.
  static func followers(of items: [ValueItem]) throws(CommandError) -> [any KeyFollower]
  /// The commands that create the followers in database 0. They do nothing where these exist.
  static func commands(of followers: [any KeyFollower]) -> [[[UInt8]]]
}

extension CommandTable {
  static func modules(of specs: [CommandSpec]) -> [Module] {
    specs.reduce(into: []) { modules, spec in
      if case .module(let module) = spec.group, modules.last != module { modules.append(module) }
    }
  }

  /// The reply of MODULE LIST.
  package func listModules(_ reply: ReplyBuffer) {
    reply.array(modules.count)
    for module in modules {
      reply.map(4)
      reply.bulk("name")
      reply.bulk(module.name)
      reply.bulk("ver")
      reply.integer(module.version)
      reply.bulk("path")
      reply.bulk("")
      reply.bulk("args")
      reply.array(0)
    }
  }
}
