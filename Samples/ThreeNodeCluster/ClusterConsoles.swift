import Foundation
import SampleSupport

/// The web consoles of the members that have one.
struct ClusterConsoles: Sendable {
  private(set) var ports: [ClusterLayout.Member: Int] = [:]

  /// None.
  init() {}

  /// Leaves out members whose port is taken, as the sample does not need it.
  ///
  /// - Parameter basePort: of the first sentinel's console. The other sentinels and the servers follow.
  init(_ programs: [ClusterLayout.Member: String], _ layout: ClusterLayout, basePort: Int) {
    for (i, member) in (layout.sentinels + layout.redis).enumerated() {
      guard programs[member].map(ClusterPrograms.hasConsole) == true else { continue }
      if LoopbackPort.trouble(with: basePort + i) == nil { ports[member] = basePort + i }
    }
  }

  /// Where to look, for the terminal.
  func lines(_ layout: ClusterLayout) -> [String] {
    let sentinel: String? = layout.sentinels.lazy.compactMap { link(of: $0, layout) }.first
    let servers = layout.redis.compactMap { member in ports[member].map { "\(member.name) http://127.0.0.1:\($0)" } }
    var lines: [String] = []
    if let sentinel { lines.append("in a browser: \(sentinel)  shows the cluster") }
    if !servers.isEmpty {
      lines.append(
        "              \(servers.joined(separator: "  ·  "))     the password is '\(ClusterLayout.password)'")
    }
    return lines
  }

  /// A sentinel has no password, so its console needs the link with a token that it has logged at its latest start.
  private func link(of sentinel: ClusterLayout.Member, _ layout: ClusterLayout) -> String? {
    guard ports[sentinel] != nil else { return nil }
    let log: String? = try? String(contentsOfFile: layout.logFile(of: sentinel), encoding: .utf8)
    let line: Substring? = log?.split(separator: "\n").last { $0.contains("Web console: ") }
    return line?.split(separator: " ").last.map(String.init)
  }
}
