package import TernEngine

/// The optional modules of a node, such as JSON and search. Only the program that makes the node links them.
package struct NodeModules: Sendable {
  /// Makes a module's commands. They may share state, so each node needs its own.
  package typealias Source = @Sendable () -> [CommandSpec]

  private let sources: [Source]
  package let commands: [CommandSpec]
  package let all: [Module]

  package init(_ sources: [Source] = []) {
    self.sources = sources
    commands = sources.flatMap { $0() }
    all = commands.modules
  }

  /// The same modules for another node.
  package func renewed() -> NodeModules { NodeModules(sources) }

  /// The table of a node with these modules.
  package var nodeCommands: [CommandSpec] { NodeCommands.all + commands }

  /// A node without files that holds values of this one, and has no use for search indexes.
  package func scratchCore(
    databases: Int = 1, random: some RandomNumberGenerator & Sendable, now: Int64,
    clock: @escaping @Sendable () -> Int64
  ) -> NodeCore {
    var configuration = Configuration()
    configuration.databases = databases
    // FLUSHALL would save a file.
    configuration.savePoints = SavePoints([])
    return NodeCore(
      configuration: configuration, identity: .init(runID: String(repeating: "0", count: 40)),
      commands: NodeCommands.all + commands.filter { $0.module?.definitions == nil }, random: random, now: now,
      monotonicNanoseconds: clock)
  }
}

extension CommandSpec {
  package var module: Module? { if case .module(let module) = group { module } else { nil } }
}

extension [CommandSpec] {
  package var modules: [Module] { compactMap(\.module).reduce(into: []) { if !$0.contains($1) { $0.append($1) } } }
}

extension [Module] {
  /// The commands that create the stored followers among these, in database 0.
  package func definitions(of followers: [any KeyFollower]) -> [[[UInt8]]] {
    flatMap { $0.definitions?.commands(of: followers) ?? [] }
  }
}

extension Engine {
  /// Definitions are data, also while there are no keys.
  package var definitionCount: Int { derived.followers.count(where: \.isStored) }
}
