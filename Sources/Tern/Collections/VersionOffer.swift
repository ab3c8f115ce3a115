package import TernEngine
internal import TernIndex
package import TernNode
internal import TernReplication

/// Tells the leader which versions of records an instance reads, when a command has failed there on a newer one. The answer is whether that
/// instance should lead.
///
/// It should only if it reads all that the leader does, and more. So the role never passes back and forth.
package struct VersionOffer: CustomCommand {
  package static let name: String = "TERN.VERSIONS"
  package static let summary: String = "Returns whether an instance with these versions of records reads more than this one."
  /// For one call of a command. Another instance may be taking over at the same time.
  package static let triesMax: Int = 2

  /// By collection.
  var versions: [String: Int] = [:]

  package init(_ engine: Engine) {
    for case let set as IndexSet in engine.derived.followers {
      guard let version: Int = (set.schema as? any NamedSchema)?.version else { continue }
      versions[set.layout.name] = max(version, versions[set.layout.name] ?? 0)
    }
  }

  package func run(_ db: borrowing Writer) -> Bool {
    let own: [String: Int] = VersionOffer(db.database.engine).versions
    return own != versions && own.allSatisfy { versions[$0.key] ?? 0 >= $0.value }
  }

  /// The name by which a node can be made the leader; nil if it is in no quorum.
  package static func memberName(of core: NodeCore) -> String? { core.quorum?.configuration.own }
}

extension Leader {
  /// Makes this node the leader if it reads more records than the present one. If that is refused, nothing changes.
  func takeOverIfNewer() async {
    let own: (offer: VersionOffer, name: String?)? = try? node.enterCoreTyped { (VersionOffer($0.engine), VersionOffer.memberName(of: $0)) }
    guard let own, let name: String = own.name, (try? await run(.command(own.offer))) == true else { return }
    try? await handOver(to: name)
  }
}
