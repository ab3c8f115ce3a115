import TernWire

/// A call or a declaration of the embedding program that would fail after a mirror's switch.
package struct Obstacle: Hashable, Sendable {
  /// An instance reports this many that are about slots, and as many others. Together they fit into one word of a
  /// status.
  package static let countMax: Int = 25
  private static let bytesMax: Int = 300

  /// A description in printable ASCII, which begins with the call site in the program.
  package let text: String
  /// It only fails on a Redis Cluster, and not on a single server.
  package let isAboutSlots: Bool

  package init(_ text: String, isAboutSlots: Bool) {
    self.text = String(printable(text.utf8, count: Self.bytesMax).prefix(Self.bytesMax))
    self.isAboutSlots = isAboutSlots
  }
}

/// The form on the wire: one line for each obstacle, with `slots` or another word, a space and the text.
extension Obstacle {
  package static func text(of obstacles: [Obstacle]) -> String {
    obstacles.map { "\($0.isAboutSlots ? "slots" : "any") \($0.text)" }.joined(separator: "\n")
  }

  /// A malformed line is an obstacle, too.
  static func list(in text: String) -> [Obstacle] {
    text.split(separator: "\n").prefix(2 * countMax).map { line in
      let parts: [Substring] = line.split(separator: " ", maxSplits: 1)
      return Obstacle(String(parts.last ?? line), isAboutSlots: parts.count == 2 && parts.first == "slots")
    }
  }
}

/// The obstacles of several instances.
package struct ObstacleReport: Sendable {
  private var noted: [(obstacle: Obstacle, instance: String?)] = []
  /// Why some instances' obstacles are unknown.
  private var gaps: [String] = []
  /// An instance is known to embed a program. Among servers alone, a silent one hides nothing.
  fileprivate var hasProgram: Bool = false

  /// - Parameter text: as `Obstacle.text(of:)` returns it; nil without a program
  package init(_ text: String?, of instance: String? = nil) { if let text { add(text, of: instance) } }

  fileprivate mutating func add(_ text: String, of instance: String?) {
    hasProgram = true
    noted += Obstacle.list(in: text).map { ($0, instance) }
  }

  package mutating func add(gap: String) { gaps.append(gap) }

  /// One line for each obstacle, with the instances that have noted it, and one for each gap.
  package func lines(isRedisCluster: Bool) -> [String] {
    var instances: [String: [String]] = [:]
    for (obstacle, instance) in noted where isRedisCluster || !obstacle.isAboutSlots {
      instances[obstacle.text, default: []] += instance.map { [$0] } ?? []
    }
    let lines: [String] = instances.map {
      $0.value.isEmpty ? $0.key : "\($0.key) [on \($0.value.sorted().joined(separator: ", "))]"
    }
    return lines.sorted() + (hasProgram ? gaps : [])
  }
}

extension Coordinator {
  /// Whether an instance that answers has a mirror.
  package var seesMirror: Bool { present.contains { $0.status.outlook.hasMirror } }
  package var seesUnshardedTarget: Bool { present.contains { $0.status.outlook.isTargetUnsharded } }

  /// Covers the same instances as `recordReport`.
  ///
  /// - Parameter text: the obstacles of this instance, whose own status may be older
  package func obstacleReport(own text: String?) -> ObstacleReport {
    var report = ObstacleReport(text, of: title(of: state.name))
    for name in otherInstances {
      guard let outlook: Outlook = status(of: name)?.outlook else {
        report.add(
          gap: "\(title(of: name)) does not answer, so its calls are unknown: start it, or remove it from the cluster")
        continue
      }
      if let listed: String = outlook.obstacles {
        report.add(listed, of: title(of: name))
      } else if !outlook.lacksProgram {
        if outlook.collections?.isEmpty == false { report.hasProgram = true }
        report.add(gap: "\(title(of: name)) does not report its calls: it runs an earlier release of Tern")
      }
    }
    return report
  }
}
