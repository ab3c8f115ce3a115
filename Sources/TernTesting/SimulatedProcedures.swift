internal import Foundation
internal import Tern
internal import TernEngine
internal import TernNode
internal import TernSimulation

/// The procedures of a simulated cluster's nodes.
///
/// A test keeps its values through a simulated restart, so a node keeps its procedures. A real program declares them
/// again at each start, so that is allowed, too. A deploy removes them.
struct SimulatedProcedures {
  private struct Declaration {
    let definition: ProcedureDefinition
    /// The run of the node in which it was declared.
    let incarnation: Int
  }

  /// By name. Every node has them, unless it has its own with that name.
  private var common: [String: ProcedureDefinition] = [:]
  /// By the name of the node, and then of the procedure.
  private var own: [String: [String: Declaration]] = [:]

  func definition(named name: String, on node: String) -> ProcedureDefinition? {
    own[node]?[name]?.definition ?? common[name]
  }

  func definitions(on node: String) -> [ProcedureDefinition] {
    let all = common.merging((own[node] ?? [:]).mapValues(\.definition)) { _, own in own }
    return all.values.sorted { $0.name < $1.name }
  }

  /// Returns false if the name is taken.
  ///
  /// - Parameter node: nil for all nodes
  mutating func add(_ definition: ProcedureDefinition, on node: SimulatedNode?) -> Bool {
    guard let node else {
      guard common[definition.name] == nil else { return false }
      common[definition.name] = definition
      return true
    }
    guard own[node.name]?[definition.name]?.incarnation != node.incarnation else { return false }
    own[node.name, default: [:]][definition.name] = Declaration(definition: definition, incarnation: node.incarnation)
    return true
  }

  mutating func removeAll(on node: String) { own[node] = nil }
}

extension SimulatedHost {
  func declare(_ procedure: ProcedureDefinition) -> TernError? {
    cluster.stateLock.withLock { cluster.declare(procedure, on: name) }
  }
}

extension SimulatedCluster {
  /// - Parameter name: that of a node; nil for all nodes
  fileprivate func declare(_ procedure: ProcedureDefinition, on name: String?) -> TernError? {
    if let problem: String = CommandTable.problem(withName: procedure.name) {
      return TernError(.configuration, problem)
    }
    let nodes: [SimulatedNode] = world.nodes.filter { name == nil || $0.name == name }
    let programs: [SimulatedProgram] = [deployments.common] + nodes.compactMap { deployments.byNode[$0.name] }
    let isCommand: Bool = programs.flatMap(\.commands).contains { $0.name.uppercased() == procedure.name }
    guard !isCommand, deployments.procedures.add(procedure, on: name == nil ? nil : nodes.first) else {
      return .declaredTwice(procedure.name)
    }
    prepare(SimulatedProgram())
    // The test's client only needs the name, which it may already have from another version's command.
    for command in commands(for: [procedure]) { _ = try? commands.add(command) }
    for node in nodes { node.core.map { installProcedures(of: node.name, in: $0) } }
    return nil
  }

  func installProcedures(of node: String, in core: NodeCore) {
    for command in commands(for: deployments.procedures.definitions(on: node)) {
      _ = try? core.engine.register(command)
    }
  }

  private func commands(for procedures: [ProcedureDefinition]) -> [CustomCommandSpec] {
    guard !procedures.isEmpty else { return [] }
    let own: [CustomCommandSpec] = procedures.map { procedure in
      procedure.command(for: self, identity: ObjectIdentifier(SimulatedProcedures.self)) {
        [weak self, name = procedure.name] engine in
        guard let self, let node: SimulatedNode = world.nodes.first(where: { $0.core?.engine === engine }) else {
          return nil
        }
        return deployments.procedures.definition(named: name, on: node.name)
      }
    }
    return [OnceRecord.definition(for: self)] + own
  }
}
