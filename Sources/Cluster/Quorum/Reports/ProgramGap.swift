import TernWire

/// The record types and commands of other instances that one instance lacks. As the leader, it would refuse the
/// calls that need them.
package struct ProgramGap: Sendable {
  private static let shownMax: Int = 4

  let name: MemberName
  private let collections: Set<String>
  private let commands: Set<String>

  /// The form on the wire; nil if it would be too long for a status. Tern's own commands are left out.
  package static func text(ofCommands names: [String]) -> String? {
    let text: String = names.filter { !$0.hasPrefix("TERN.") }.joined(separator: " ")
    return text.utf8.count < PeerLink.limits.bulkBytesMax - 100 ? text : nil
  }

  /// One for each instance that may vote and lacks something. An instance that does not say lacks nothing.
  static func all(among statuses: [PeerStatus]) -> [ProgramGap] {
    let collections: [[CollectionStatus]?] = statuses.map { $0.outlook.collections.flatMap(CollectionStatus.list) }
    let commands: [[String]?] = statuses.map { $0.outlook.commands?.split(separator: " ").map { String($0) } }
    let allCollections: [CollectionStatus] = collections.flatMap { $0 ?? [] }
    let allCommands: Set<String> = Set(commands.flatMap { $0 ?? [] })
    return statuses.indices.filter { statuses[$0].instance.votes }.compactMap { at in
      let declared: Set<String> = Set((collections[at] ?? allCollections).map(\.name))
      let missing: [CollectionStatus] = allCollections.filter { !declared.contains($0.name) }
      let gap = ProgramGap(
        name: statuses[at].state.name, collections: Set(missing.map(\.name)),
        commands: commands[at].map { allCommands.subtracting($0) } ?? [])
      return gap.collections.isEmpty && gap.commands.isEmpty ? nil : gap
    }
  }

  /// As a predicate.
  var finding: String {
    func list(_ kind: String, _ names: Set<String>) -> [String] {
      let shown: String = names.sorted().prefix(Self.shownMax).map { "'\(printable($0.utf8))'" }.joined(separator: ", ")
      let rest: String = names.count > Self.shownMax ? " and \(names.count - Self.shownMax) more" : ""
      return names.isEmpty ? [] : ["the \(kind)\(names.count > 1 ? "s" : "") \(shown)\(rest)"]
    }
    let missing: String = (list("collection", collections) + list("command", commands)).joined(separator: " and ")
    return "lacks \(missing), and can lead. Declare the same types there, or set tern-votes no"
  }
}
