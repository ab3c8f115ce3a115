import Foundation
import Synchronization
import Tern

enum Verb: String { case get = "GET", set = "SET", add = "SADD" }

struct Client: Sendable {
  /// The node's name.
  let own: String
  let name: String
  let verbs: [Verb]
  let add: @Sendable (_ key: String, _ member: String) async throws -> Bool
  let set: @Sendable (_ key: String, _ value: String) async throws -> Void
  let get: @Sendable (_ key: String) async throws -> String?

  func run() async {
    var turn = 0
    while !Task.isCancelled {
      let begun = orders.withLock { orders -> (id: Int, round: Int, set: String, register: String)? in
        guard orders.isOpen else { return nil }
        orders.busy += 1
        orders.nextID += 1
        return (orders.nextID, orders.round, orders.set, orders.register)
      }
      guard let begun else {
        try? await Task.sleep(for: .milliseconds(5))
        continue
      }
      turn += 1
      let isDone = await operate(verbs[turn % verbs.count], begun.id, begun.round, begun.set, begun.register)
      orders.withLock { orders in
        orders.busy -= 1
        answerPause(&orders)
      }
      try? await Task.sleep(for: .milliseconds(isDone ? 4 : 20))
    }
  }

  /// One attempt with one result.
  private func operate(_ verb: Verb, _ id: Int, _ round: Int, _ setKey: String, _ registerKey: String) async -> Bool {
    let value = "\(own):\(getpid()):\(id)"
    tell("begin \(id) \(name) \(round) \(verb.rawValue) \(verb == .get ? "-" : value) \(steadyTime())")
    var found: String?
    do {
      var isNew = true
      switch verb {
      case .add: isNew = try await add(setKey, value)
      case .set: try await set(registerKey, value)
      case .get: found = try await get(registerKey)
      }
      // Only this client adds this value, so a repeated attempt had already been applied.
      if !isNew { tell("applied twice: \(value)") }
      tell("end \(id) ok \(steadyTime()) \(found ?? "-")")
      return true
    } catch {
      let isUnknown = (error as? TernError)?.isOutcomeUnknown ?? true
      let text = (error as? TernError).map { "\($0.code.rawValue): \($0.message)" } ?? "\(error)"
      tell("error \(name) \(text.prefix(80).replacing("\n", with: " "))")
      tell("end \(id) \(isUnknown ? "unknown" : "refused") \(steadyTime()) -")
      return false
    }
  }
}
