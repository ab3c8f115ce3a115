package import TernNode

/// A node as its reads need it: that of a `Node`, or of a simulated instance.
package protocol ReadHost: AnyObject, Sendable {
  var context: ReadContext { get }
  /// `NodeCore.steadyTime`
  var steadyTime: Int64 { get }
  /// Milliseconds since 1970.
  var wallTime: Int64 { get }
  /// Identifies the calling thread. A simulation has only one.
  var thread: UInt { get }
  /// The node serves, and the caller is not within one of its calls.
  var admitsCaller: Bool { get }
  /// The program's keys are checked for their slots, which needs a `Reader`.
  var hasSlotCheck: Bool { get }
  /// See `OpenOutcomes`.
  var hasOpenOutcomes: Bool { get }

  /// Runs the program's closure, which must not call the node. `body` gets a watch if slots are checked.
  func runClosure(for target: ReadTarget, _ body: (KeyTracker?) throws -> Void) throws
  /// Runs `body` under the node's lock, and blocks until it has that. It also works within `runClosure`.
  func withNode<Value>(_ body: (NodeCore, _ now: Int64) throws -> Value) throws -> Value
  /// Runs `body` under the lock, now or later.
  func underLock(_ body: @escaping @Sendable (NodeCore) -> Void)
  /// Begins a call to the leader, without waiting for it. The caller does not hold the lock.
  func relay(_ call: ProgramCall)
}

extension ReadHost {
  /// nil unless a mirror runs, which it never does in a simulation.
  var obstacles: ObstacleNotes? { (self as? NodeReads).map(\.closures.obstacles).flatMap { $0.isOn ? $0 : nil } }
}

/// What the caller of a read has chosen.
package struct ReadTarget: Sendable {
  let database: Int
  package let site: CallSite
  /// The cancellation of its task interrupts it.
  package var isAwaited: Bool = true
  var kind: CallKind = .read
  /// After a mirror's switch, the caller runs the closure on the mirror's target, so only its keys can be an obstacle.
  var followsSwitch: Bool = false

  /// - Parameter site: has line 0 for a closure of Tern's own
  package init(database: Int = 0, site: CallSite = CallSite("Tern/", 0)) {
    self.database = database
    self.site = site
  }
}
