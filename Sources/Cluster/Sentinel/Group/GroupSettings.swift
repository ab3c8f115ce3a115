/// The configuration of a group. SENTINEL SET can change it.
package struct GroupSettings: Hashable, Sendable {
  /// The number of sentinels that must agree that the primary is down.
  package var quorum: Int
  /// The time in milliseconds after which an instance without replies counts as down.
  package var downAfter: Int64
  /// In milliseconds. Phases of a failover that wait for an instance end after this time. The next failover waits twice
  /// as long.
  package var failoverTimeout: Int64
  /// The number of replicas that are pointed to a new primary at the same time.
  package var parallelSyncs = 1
  package var authPass: [UInt8]?
  package var authUser: [UInt8]?
  package var notificationScript: String?
  package var clientReconfigScript: String?
  /// A restarted primary must answer a ping within this number of milliseconds; 0 is no limit.
  package var rebootDownAfter: Int64 = 0
  /// In order of declaration. The names of commands ignore case.
  package var renamedCommands: [RenamedCommand] = []

  package init(quorum: Int, timing: SentinelTiming = SentinelTiming()) {
    self.quorum = quorum
    downAfter = timing.defaultDownAfter
    failoverTimeout = timing.defaultFailoverTimeout
  }

  /// The name of `command` on this group's instances.
  func renamed(_ command: String) -> String {
    renamedCommands.first { $0.name.lowercased() == command.lowercased() }?.newName ?? command
  }
}

package struct RenamedCommand: Hashable, Sendable {
  package let name: String
  package let newName: String
  package init(name: String, newName: String) {
    self.name = name
    self.newName = newName
  }
}
