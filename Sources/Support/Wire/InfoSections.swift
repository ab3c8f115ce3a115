/// The requested sections of INFO.
package struct InfoSections: Equatable, Sendable {
  /// The sections of `INFO` without arguments, in order.
  package static let standard: [String] = [
    "server", "clients", "memory", "persistence", "stats", "replication", "cpu", "modules", "errorstats", "cluster",
    "keyspace",
  ]
  /// The sections of `all` and `everything`.
  package static let order: [String] = [
    "server", "clients", "memory", "persistence", "stats", "replication", "cpu", "modules", "commandstats",
    "errorstats", "latencystats",
    "cluster", "keyspace", "tern",
  ]

  private let names: [String]

  /// - Parameter words: the arguments of INFO. Unknown ones select nothing
  package init(_ words: [String]) {
    var chosen: [String] = words.isEmpty ? Self.standard : []
    for word in words {
      for name in Self.names(word) where Self.order.contains(name) && !chosen.contains(name) { chosen.append(name) }
    }
    names = chosen
  }

  private static func names(_ word: String) -> [String] {
    let name: String = order.contains(word) ? word : word.lowercased()
    return name == "default" ? standard : name == "all" || name == "everything" ? order : [name]
  }

  /// The requested sections, in their order.
  package func selected() -> [String] { names.count == 1 ? names : Self.order.filter(names.contains) }
}
