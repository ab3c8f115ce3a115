internal import Foundation
internal import Tern
internal import TernEngine
internal import TernNode
internal import TernSimulation

/// Drives the reads of one run of a simulated node, with the same `ReadCall` and shortcuts as a real one. Virtual time
/// passes while they wait.
final class SimulatedReads: ReadHost, @unchecked Sendable {
  /// A read that waits for the answer to a question.
  private final class Waiter {
    var isAnswered: Bool = false
    var basis: ReadBasis?
  }

  let context: ReadContext
  // The core owns this object, and an observer may outlive all three.
  private weak var cluster: SimulatedCluster?
  private weak var node: SimulatedNode?
  private weak var core: NodeCore?
  private let name: String
  private var checksSlots: Bool = true
  private var questions: QuestionRounds<Waiter> = QuestionRounds()

  /// The caller holds the cluster's lock.
  static func of(_ node: SimulatedNode, in cluster: SimulatedCluster) throws -> SimulatedReads {
    guard let core: NodeCore = node.core else { throw TernError(.notRunning, "\(node.name) is down") }
    let reads: SimulatedReads = core.program.reads as? SimulatedReads ?? SimulatedReads(cluster, node, core)
    core.program.reads = reads
    return reads
  }

  private init(_ cluster: SimulatedCluster, _ node: SimulatedNode, _ core: NodeCore) {
    self.cluster = cluster
    self.node = node
    self.core = core
    name = node.name
    context = ReadContext(core, modules: cluster.world.modules(node), coder: cluster.coder, types: nil)
  }

  var isCurrent: Bool { core != nil && node?.core === core }
  var steadyTime: Int64 { cluster?.stateLock.withLock { core?.steadyTime } ?? 0 }
  var wallTime: Int64 { (try? withNode { $1 }) ?? 0 }
  var thread: UInt { 0 }
  var admitsCaller: Bool { isCurrent && cluster?.isInClosure == false }
  var hasSlotCheck: Bool { cluster?.slotCheck != .off }
  var hasOpenOutcomes: Bool { commits?.hasOpenOutcomes == true }
  private var commits: CommitState? { node.flatMap { cluster?.commitState(of: $0) } }
  private var notRunning: TernError { TernError(.notRunning, "\(name) is down or suspended") }

  func runClosure(for target: ReadTarget, _ body: (KeyTracker?) throws -> Void) throws {
    let site: CallSite = target.site
    guard let cluster else { throw notRunning }
    try cluster.stateLock.withLock {
      try cluster.running("\(site)") { try checksSlots ? cluster.checkingSlots("\(site)", body) : body(nil) }
    }
  }

  func withNode<Value>(_ body: (NodeCore, Int64) throws -> Value) throws -> Value {
    guard let cluster else { throw notRunning }
    return try cluster.stateLock.withLock {
      guard let node, isCurrent, let value: Value = try cluster.world.perform(in: node, body) else { throw notRunning }
      return value
    }
  }

  func underLock(_ body: @escaping @Sendable (NodeCore) -> Void) {
    cluster?.stateLock.withLock { if let core { body(core) } }
  }

  func relay(_ call: ProgramCall) { try? withNode { core, _ in core.relay?.begin(call) } }

  /// A read of the instance's program.
  ///
  /// - Parameter elapsed: the part of the limit that is already used, in milliseconds
  func begin(_ consistency: ReadConsistency, within limit: Duration, elapsed: Int64 = 0, _ target: ReadTarget)
    -> ReadCall
  {
    ReadCall(
      consistency, within: ReadCall.Limit(limit), target: target, context: context, commits: commits,
      now: steadyTime - elapsed)
  }

  /// A read of the test. It includes the writes that are under way, since the test may have sent them through any
  /// instance.
  func beginForTest(_ consistency: ReadConsistency, _ target: ReadTarget) -> ReadCall {
    var target: ReadTarget = target
    target.isAwaited = false
    var call = ReadCall(consistency, within: nil, target: target, context: context, commits: nil, now: 0)
    call.requireWholeLog()
    return call
  }

  /// As `finish`, for a read of the instance's program, which first tries the shortcut.
  func perform<Value>(_ call: ReadCall, _ body: (borrowing Reader) throws -> Value) throws -> Value? {
    var call: ReadCall = call
    var value: Value?
    if try finishAtOnce(&call, { value = .some(try body($0)) }) { return value }
    return try finish(call, after: value, body)
  }

  /// Returns nil if the call has declined, the node has ended, or the caller has lost interest. The caller has the
  /// cluster's lock.
  ///
  /// - Parameter earlier: the result of a run that has yet to be confirmed
  func finish<Value>(
    _ call: ReadCall, after earlier: Value? = nil, checksSlots: Bool = true, while isWanted: () -> Bool = { true },
    _ body: (borrowing Reader) throws -> Value
  ) throws -> Value? {
    guard let cluster else { throw notRunning }
    let instance = SimulatedInstance(cluster: cluster, name: name)
    let world: World = cluster.world
    var call: ReadCall = call
    var value: Value? = earlier
    while isCurrent, isWanted() {
      _ = try cluster.running(name)
      let end: Int64 = world.now + min(max(1, call.deadline - steadyTime), .max / 2)
      func wait(until isDone: () -> Bool) {
        while !isDone(), isCurrent, isWanted(), world.now < end { world.run(for: 1) }
      }
      switch try call.next(at: steadyTime) {
      case .done: return call.hasDeclined ? nil : value
      case .run:
        self.checksSlots = checksSlots
        defer { self.checksSlots = true }
        try call.run(on: self) { value = .some(try body($0)) }
      case .visit: do { try withNode { try call.visit($0, now: $1) } } catch { try call.failed(error) }
      case .relay(let request): call.take(try instance.relay(request, until: end))
      case .wait(let signal): wait { signal.isSet }
      case .pause: world.run(for: ReadCall.pauseMilliseconds)
      case .askForSnapshot:
        let waiter = Waiter()
        _ = questions.add(waiter)
        wait {
          if questions.isDue { sendQuestion() }
          return waiter.isAnswered
        }
        _ = questions.remove { $0 === waiter }
        call.take(waiter.basis)
      case .askPrimary:
        let askedAt: Int64 = steadyTime
        do {
          call.take(LeaderPosition(try instance.askPrimary(until: end), askedAt: askedAt))
        } catch {
          try call.failed(error)
        }
      }
    }
    return nil
  }

  private func sendQuestion() {
    try? withNode { core, _ in
      guard questions.send() else { return }
      guard let relay: Relay = core.relay else { return answer(nil) }
      relay.askForSnapshot { [weak self] in self?.answer($0) }
    }
  }

  private func answer(_ basis: ReadBasis?) {
    for waiter in questions.answer() {
      waiter.isAnswered = true
      waiter.basis = basis
    }
  }
}
