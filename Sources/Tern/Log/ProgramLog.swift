internal import Logging
internal import Synchronization
internal import TernDrivers
internal import TernEngine
internal import TernNode
internal import TernQuorum

/// The log of a node in a program: the server's lines by their `LogRelevance`, and those of a `ClusterNarrator`.
final class ProgramLog: LogSink {
  private static let periodMilliseconds: Int64 = 250

  private let logger: Logger
  /// Why the latest attempt to follow has failed.
  private let linkFailure: Mutex<String?> = Mutex(nil)

  init(_ logger: Logger) { self.logger = logger }

  /// For a program that passes no logger. It is created at each use, since the program may bootstrap swift-log late.
  static var defaultLogger: Logger { Logger(label: "tern") }

  static func report(_ slips: [SettingSlip], to logger: Logger) {
    for slip in slips { logger.log(level: slip.reaction == .warn ? .warning : .info, "\(slip.text)") }
  }

  static func warn(_ text: String, to logger: Logger = defaultLogger) { logger.warning("\(text)") }

  func log(_ level: LogLevel, _ role: LogLine.Role, _ text: String) {
    if LogRelevance.isLinkFailure(text) { linkFailure.withLock { $0 = text } }
    write(LogRelevance.level(level, role, text), role, text)
  }

  /// Reports the start of a node, and then its situation in the cluster until it stops.
  func follow(_ host: NodeHost) {
    let settings: TernNode.Configuration = host.withCore { $0.configuration }
    let port: String = host.listeners.boundPort.map { "on port \($0)" } ?? "without a port"
    let storage: String = settings.keepsData ? settings.dataDirectory : "memory only"
    say(.info("Started \(port), with its data in \(storage)"), of: host)
    let narrator: ClusterNarrator = ClusterNarrator(isMember: settings.isMember)
    host.onMainLoop { self.monitor(host, narrator) }
  }

  private func monitor(_ host: NodeHost, _ former: ClusterNarrator) {
    guard host.isServing else { return }
    var narrator: ClusterNarrator = former
    let failure: String? = linkFailure.withLock { $0 }
    let situation: ClusterNarrator.Situation = host.withCore { Self.situation(of: $0, linkFailure: failure) }
    if case .working = situation { linkFailure.withLock { $0 = nil } }
    for line in narrator.observe(situation, now: host.clock.monotonicNanoseconds() / 1_000_000) { say(line, of: host) }
    host.onMainLoop(inMilliseconds: Self.periodMilliseconds) { [narrator] in self.monitor(host, narrator) }
  }

  private static func situation(of core: NodeCore, linkFailure: String?) -> ClusterNarrator.Situation {
    let leader: String? = core.primaryEndpoint.map { "\(ServerAddress(host: $0.host, port: $0.port))" }
    if core.isReplica, !core.isConnectedToPrimary {
      guard let leader else { return .waiting(reason: core.clusterWait ?? "an election is under way") }
      if let reason = core.clusterWait { return .waiting(reason: reason) }
      if core.isReceivingSync { return .syncing(leader: leader) }
      return .waiting(reason: "this node is not connected to \(leader)" + (linkFailure.map { ". \($0)" } ?? ""))
    }
    guard let report: ClusterReport = core.clusterReport else { return .working(leader: leader, shortage: nil) }
    guard report.members.contains(where: { $0.role == .leader && $0.isUp }) else {
      return .waiting(reason: core.clusterWait ?? "no leader reaches a majority of the voters")
    }
    let absent: [String] = report.members.filter { $0.role == .voter && !$0.isUp }.map { voter in
      voter.address.map { "\($0)" } ?? voter.name
    }
    return .working(
      leader: leader,
      shortage: absent.isEmpty ? nil : "Voters that are down or out of sync: \(absent.joined(separator: ", "))")
  }

  private func say(_ line: ClusterNarrator.Line, of host: NodeHost) {
    let (threshold, role): (LogLevel, LogLine.Role) = host.withCore {
      ($0.configuration.loglevel, $0.isReplica ? .replica : .primary)
    }
    switch line {
    case .info(let text): if threshold <= .notice { write(.info, role, text) }
    case .warning(let text): if threshold <= .warning { write(.warning, role, text) }
    }
  }

  private func write(_ level: Logger.Level, _ role: LogLine.Role, _ text: String) {
    logger.log(level: level, "\(text)", metadata: ["tern.role": "\(role.rawValue)"])
  }
}
