import SampleSupport

/// Chooses the program of each member.
enum ClusterPrograms {
  /// The Swift program that embeds a node, in Samples/SampleNode.
  private static let sampleNode: String = "SampleNode"
  /// The Swift program that embeds a sentinel, in Samples/SampleSentinel.
  private static let sampleSentinel: String = "SampleSentinel"

  private static func name(of path: String) -> String { String(path.split(separator: "/").last ?? "") }

  static func embedsLibrary(_ path: String) -> Bool { [sampleNode, sampleSentinel].contains(name(of: path)) }
  static func isTern(_ path: String) -> Bool { embedsLibrary(path) || name(of: path).contains("tern") }
  static func hasConsole(_ path: String) -> Bool { isTern(path) && name(of: path) != sampleNode }

  /// Returns the path for each member.
  ///
  /// - Parameters:
  ///   - servers: the values of `--server`: none, one for all three, or one for each
  ///   - sentinels: the values of `--sentinel-server`, likewise
  static func paths(
    for layout: ClusterLayout, servers: [String], sentinels: [String]
  ) throws -> [ClusterLayout.Member: String] {
    var paths: [ClusterLayout.Member: String] = [:]
    for (data, sentinel) in zip(layout.redis, layout.sentinels) {
      let server: String = try path(of: choice(for: data, in: servers), default: sampleNode, option: "--server")
      // SampleNode cannot run as a sentinel; the other servers can.
      let sentinelName: String? = choice(for: sentinel, in: sentinels) ?? (embedsLibrary(server) ? nil : server)
      paths[data] = server
      paths[sentinel] = try path(of: sentinelName, default: sampleSentinel, option: "--sentinel-server")
    }
    return paths
  }

  private static func choice(for member: ClusterLayout.Member, in names: [String]) -> String? {
    names.indices.contains(member.index) ? names[member.index] : names.first
  }

  /// A name is looked up in PATH, and then among the programs that were built with this one.
  private static func path(of name: String?, default builtName: String, option: String) throws -> String {
    guard let name else {
      if let path: String = ChildProcess.sibling(builtName) { return path }
      throw ClusterFailure(
        "there is no \(builtName) next to this program; build it (swift build --product \(builtName)), "
          + "or use \(option)")
    }
    guard let path: String = ChildProcess.locate(name) ?? ChildProcess.sibling(name) else {
      throw ClusterFailure("\(option) \(name): program not found")
    }
    return path
  }
}
