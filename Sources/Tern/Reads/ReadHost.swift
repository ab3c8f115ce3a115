package import TernNode

/// What a read needs from its node. `NodeReads` implements this for a real `Node`, and `SimulatedReads` for a simulated
/// instance. ReadCall.swift describes the path of a read.
package protocol ReadHost: AnyObject, Sendable {
  var context: ReadContext { get }
  /// The time in milliseconds on the node's steady clock, which `NodeCore.steadyTime` also uses.
  var steadyTime: Int64 { get }
  /// The wall-clock time, in milliseconds since 1970.
  var wallTime: Int64 { get }
  /// An identifier of the calling thread. A simulation always reports the same thread.
  var thread: UInt { get }
  /// Whether the calling thread may start a read: the node is running, and the thread is not already inside another
  /// call to this node.
  var admitsCaller: Bool { get }
  /// Whether Tern checks that the keys of each closure would be in one slot of a Redis Cluster. That check needs a
  /// `Reader`, so it rules out decoding directly from a snapshot.
  var hasSlotCheck: Bool { get }
  /// Whether an earlier write of this instance has an unknown outcome, so that a linearizable read must wait for the
  /// leader's whole log. See `OpenOutcomes`.
  var hasOpenOutcomes: Bool { get }

  /// Runs the program's closure, which must not call the node again. If slots are checked, `body` gets the `KeyTracker`
  /// that collects the keys for that check.
  func runClosure(for target: ReadTarget, _ body: (KeyTracker?) throws -> Void) throws
  /// Blocks until it has the node's lock, and runs `body` under it. This may also be called from inside `runClosure`.
  func withNode<Value>(_ body: (NodeCore, _ now: Int64) throws -> Value) throws -> Value
  /// Runs `body` under the node's lock: at once if the lock is available, and otherwise later.
  func underLock(_ body: @escaping @Sendable (NodeCore) -> Void)
  /// Sends a call to the leader, and returns without waiting for the answer. The caller must not hold the node's lock.
  func relay(_ call: ProgramCall)
}

extension ReadHost {
  /// Collects the calls that would fail after a mirror has switched the program to its target server. nil unless a
  /// mirror is running, and so always nil in a simulation.
  var obstacles: ObstacleNotes? { (self as? NodeReads).map(\.closures.obstacles).flatMap { $0.isOn ? $0 : nil } }
}

/// The options of one read: its database, its call site, and how it is called.
package struct ReadTarget: Sendable {
  let database: Int
  package let site: CallSite
  /// Whether the caller awaits the read. Only an awaited read is interrupted when its task is cancelled or its deadline
  /// passes.
  package var isAwaited: Bool = true
  var kind: CallKind = .read
  /// Whether the caller would run this closure on the mirror's target after a switch. If so, the read is only reported
  /// as a blocker for the switch if its keys do not suit the target.
  var followsSwitch: Bool = false

  /// - Parameter site: where the program made the call. Line 0 marks a closure that belongs to Tern itself.
  package init(database: Int = 0, site: CallSite = CallSite("Tern/", 0)) {
    self.database = database
    self.site = site
  }
}
