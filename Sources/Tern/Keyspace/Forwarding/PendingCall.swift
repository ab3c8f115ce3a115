internal import Synchronization
internal import TernDrivers
internal import TernEngine
internal import TernNode

/// A task's wait for the leader. It always ends in time, and at once when the task is cancelled or the node stops.
enum PendingCall {
  private typealias Completion<Value> = @Sendable (Result<Value, LeaderLinkFailure>) -> Void
  private typealias GiveUp = @Sendable (_ reason: String) -> Void

  static func forward(
    _ commands: ForwardedCommands, _ route: RemoteLeader, from node: Node, withinMilliseconds limit: Int64
  ) async
    -> Result<[RESPValue], LeaderLinkFailure>
  {
    if route.isRelayed {
      return ProgramCall.replies(in: await relay(.commands(commands), from: node, withinMilliseconds: limit))
    }
    return await wait(on: node) { [host = node.host] completion in
      let request: LinkRequest = host.forward(commands, to: route.address, withinMilliseconds: limit, completion)
      return { host.giveUp(request, $0) }
    }
  }

  static func relay(_ request: ProgramCall.Request, from node: Node, withinMilliseconds limit: Int64) async
    -> ProgramCall.Outcome
  {
    await wait(on: node) { [host = node.host] completion in
      let call: ProgramCall = ProgramCall(request, withinMilliseconds: limit, completion)
      host.relay(call)
      return { reason in host.soon { $0.relay?.giveUp(call, reason: reason) } }
    }
  }

  private static func wait<Value: Sendable>(on node: Node, begin: (@escaping Completion<Value>) -> GiveUp) async
    -> Result<Value, LeaderLinkFailure>
  {
    let first: FirstOutcome<Result<Value, LeaderLinkFailure>> = FirstOutcome()
    guard let waiter = node.waiters.add({ _ in first.finish(.failure(.lost("this node stops"))) }) else {
      return .failure(.notSent("this node has stopped"))
    }
    defer { node.waiters.remove(waiter) }
    let giveUp: GiveUp = begin { first.finish($0) }
    return await withTaskCancellationHandler {
      await withCheckedContinuation { first.resume($0) }
    } onCancel: {
      giveUp("the task was cancelled")
    }
  }
}

/// Keeps the first of several outcomes for one waiting task.
final class FirstOutcome<Outcome: Sendable>: Sendable {
  private let state: Mutex<(outcome: Outcome?, continuation: CheckedContinuation<Outcome, Never>?)> = Mutex((nil, nil))

  var outcome: Outcome? { state.withLock { $0.outcome } }
  var isPending: Bool { state.withLock { $0.outcome == nil } }

  func resume(_ continuation: CheckedContinuation<Outcome, Never>) {
    let outcome: Outcome? = state.withLock { state in
      if state.outcome == nil { state.continuation = continuation }
      return state.outcome
    }
    if let outcome { continuation.resume(returning: outcome) }
  }

  func finish(_ outcome: Outcome) {
    let continuation: CheckedContinuation<Outcome, Never>? = state.withLock { state in
      guard state.outcome == nil else { return nil }
      state.outcome = outcome
      return state.continuation.take()
    }
    continuation?.resume(returning: outcome)
  }
}
