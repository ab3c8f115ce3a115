import TernQuorum
internal import TernReplication

/// The part of the embedding program that notes its obstacles. It is called under the node's lock.
package protocol ObstacleSource: AnyObject, Sendable {
  /// As `Obstacle.text(of:)` returns them.
  var report: String { get }
  var isOn: Bool { get }
  func setNoting(_ isOn: Bool)
}

/// Collects what would fail after a mirror's switch, from the programs of all instances.
///
/// Each instance keeps its own obstacles in memory, and repeats them in its status. So any leader knows them, and they
/// end with the process whose code has them.
struct MirrorObstacles {
  private let node: NodeCore

  init(_ node: NodeCore) { self.node = node }

  /// A mirror that is being replaced has no status for a moment.
  private var hasMirror: Bool { node.mirror != nil || !node.configuration.mirrorTo.isEmpty }
  /// The mirror may have been started on the leader alone.
  var isNoting: Bool { hasMirror || node.coordination?.coordinator.seesMirror == true }

  /// One line for each obstacle, and for each instance whose obstacles are unknown.
  var lines: [String] {
    let own: String? = node.program.obstacles?.report
    var report: ObstacleReport = node.coordination?.coordinator.obstacleReport(own: own) ?? ObstacleReport(own)
    if node.coordination == nil, !node.status.isAlone {
      report.add(gap: "the calls of other instances are unknown: only members that elect their own leader report them")
    }
    // Only a mirror that has led has asked the target.
    let isUnsharded: Bool =
      node.program.isTargetUnsharded ?? node.coordination?.coordinator.seesUnshardedTarget ?? false
    return report.lines(isRedisCluster: !isUnsharded)
  }

  func describe(in outlook: inout Outlook) {
    let isNoting: Bool = self.isNoting
    outlook.hasMirror = hasMirror
    outlook.isTargetUnsharded = node.mirror != nil && node.program.isTargetUnsharded == true
    outlook.obstacles = node.program.obstacles.map { isNoting ? $0.report : "" }
    outlook.lacksProgram = isNoting && outlook.obstacles == nil
  }
}
