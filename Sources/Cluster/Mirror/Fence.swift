internal import TernEngine
internal import TernSharding

/// Ends the other connections of mirrors to a server. One that was closed or lost may still deliver commands, which
/// must not be executed after later ones: an old write would change a key that was copied since, and an old
/// `CLIENT UNPAUSE` would end a later pause.
enum Fence {
  /// A server that forbids `CLIENT LIST` or `CLIENT KILL` is used without a fence.
  ///
  /// - Parameter completion: takes nil, or why a server did not answer
  static func raise(through links: [any ServerChannel], _ completion: @escaping @Sendable (String?) -> Void) {
    let open: Countdown = Countdown(links.count, completion)
    for link in links {
      let problem: String = "\(link.address) did not answer"
      link.ask([["CLIENT", "LIST"]], withinMilliseconds: 5000) { outcome in
        guard let reply = try? outcome.get().first else { return open.step(problem: problem) }
        let kills: [[String]] = mirrors(in: reply.text ?? "").filter { $0 != link.clientID }.map {
          ["CLIENT", "KILL", "ID", "\($0)"]
        }
        guard !kills.isEmpty else { return open.step() }
        link.ask(kills, withinMilliseconds: 5000) { open.step(problem: (try? $0.get()) == nil ? problem : nil) }
      }
    }
  }

  /// The ids in lines such as `id=7 addr=10.0.0.1:50112 name=tern-mirror age=3`.
  private static func mirrors(in list: String) -> [Int64] {
    let name: Substring = "name=\(MirrorMachine.clientName)"
    return list.split(separator: "\n").compactMap { line in
      let fields: [Substring] = line.split(separator: " ")
      return fields.contains(name) ? fields.first { $0.hasPrefix("id=") }.flatMap { Int64($0.dropFirst(3)) } : nil
    }
  }
}
