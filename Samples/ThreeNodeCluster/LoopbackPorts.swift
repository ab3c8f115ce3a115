import Foundation
import SampleSupport

enum LoopbackPorts {
  /// How long the servers of a run that was killed have to end (the watchdog gives them two seconds).
  private static let timeout = Duration.seconds(4)

  /// Redis's documentation uses 5000, but AirPlay has that port on most Macs. A folder keeps the choice of its first
  /// run.
  static func forSentinels(in directory: String, isFresh: Bool) async -> Int {
    let file: String? = isFresh ? nil : try? String(contentsOfFile: directory + "/sentinel-0.conf", encoding: .utf8)
    if let port: Int = [5000, 26379].first(where: { file?.split(separator: "\n").contains("port \($0)") == true }) {
      return port
    }
    let isFree: Bool? = try? await waitUntil("a free port", within: timeout) { () -> Attempt<Bool> in
      LoopbackPort.trouble(with: 5000).map { .missing($0) } ?? .done(true)
    }
    return isFree == true ? 5000 : 26379
  }

  /// Fails, naming every member whose port another program listens on.
  static func requireFree(_ members: [ClusterLayout.Member]) async throws {
    do {
      _ = try await waitUntil("free ports", within: timeout) { () -> Attempt<Bool> in
        var taken: [String] = []
        for member in members {
          if let trouble = LoopbackPort.trouble(with: member.port) {
            taken.append("\(member.port) (\(member.name)): \(trouble)")
          }
        }
        return taken.isEmpty ? .done(true) : .missing(taken.joined(separator: "\n  port "))
      }
    } catch let error as DeadlineExceeded {
      throw ClusterFailure(
        "cannot listen on\n  port " + error.missing
          + "\nStop the programs that use them, or choose other ports with --base-port and --sentinel-base-port.")
    }
  }
}
