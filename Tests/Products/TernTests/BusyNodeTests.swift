import Foundation
import Tern
import TernDrivers
import TestSupport
import Testing

/// Calls that meet a closure which holds the node's lock.
@Suite(.timeLimit(.minutes(3))) struct BusyNodeTests {
  /// Runs blocking work outside of Swift's pool.
  private func onThread<Value: Sendable>(_ body: @escaping @Sendable () -> Value) async -> Value {
    await withCheckedContinuation { continuation in Thread.detachNewThread { continuation.resume(returning: body()) } }
  }

  @Test(arguments: [false, true]) func `a probe is answered beside a closure`(wasProbedBefore: Bool) async throws {
    let node = try started()
    defer { node.stop() }
    if wasProbedBefore { try await waitUntil("the node is not ready") { try node.health.isReady } }
    let (hasEntered, hasProbed) = (DispatchSemaphore(value: 0), DispatchSemaphore(value: 0))
    async let wasProbedMeanwhile = onThread {
      try? node.standalone().write { _ in
        hasEntered.signal()
        return hasProbed.wait(timeout: .now() + 20) == .success
      }
    }
    let isReady = await onThread {
      hasEntered.wait()
      defer { hasProbed.signal() }
      return try? node.health.isReady
    }
    #expect(await wasProbedMeanwhile == true)
    #expect(isReady == wasProbedBefore)
  }

  @Test func `a closure that reads without the lock takes part in no deadlock`() async throws {
    let (read, written) = (try started(), try started())
    defer { for node in [read, written] { node.stop() } }
    try read.standalone().set("k", "v")
    let (isReading, isWriting) = (DispatchSemaphore(value: 0), DispatchSemaphore(value: 0))
    async let reader = onThread { () -> TernError.Code? in
      // Many reads in a row open the keyspace to readers without the lock.
      for _ in 0..<10_000 { _ = try? read.standalone().get("k", as: String.self) }
      let outcome = try? read.standalone().withBytes(at: "k") { _ -> [TernError.Code?] in
        isReading.signal()
        isWriting.wait()
        return [code { try written.standalone().set("k", "v") }]
      }
      return outcome?.first ?? .other
    }
    async let writer = onThread {
      isReading.wait()
      return code {
        try written.standalone().write { _ in
          isWriting.signal()
          try read.standalone().set("k", "w")
        }
      }
    }
    #expect(Set(await [reader, writer]) == [nil, .reentrant])
  }

  @Test(arguments: [false, true])
  func `of two closures without the lock that write to each other's nodes, one throws`(isContested: Bool) async throws {
    let nodes = [try started(), try started()]
    defer { for node in nodes { node.stop() } }
    for node in nodes { try node.standalone().set("k", "v") }
    let hasEntered = [DispatchSemaphore(value: 0), DispatchSemaphore(value: 0)]
    @Sendable func nest(_ own: Int) -> TernError.Code? {
      // Many reads in a row open the keyspace to readers without the lock.
      for _ in 0..<10_000 { _ = try? nodes[own].standalone().get("k", as: String.self) }
      let outcome = try? nodes[own].standalone().withBytes(at: "k") { _ -> [TernError.Code?] in
        hasEntered[own].signal()
        hasEntered[1 - own].wait()
        // The other node's event loop takes its lock at the next tick, and waits for its reader.
        while isContested, nodes[1 - own].host.reserveLock() { nodes[1 - own].host.endReservation() }
        return [code { try nodes[1 - own].standalone().set("k", "w") }]
      }
      return outcome?.first ?? .other
    }
    async let first = onThread { nest(0) }
    async let second = onThread { nest(1) }
    #expect(Set(await [first, second]) == [nil, .reentrant])
  }

  enum Call: CaseIterable { case get, set, write, command }

  @Test(arguments: Call.allCases)
  func `of two closures that call each other's nodes, one throws and the other finishes`(call: Call) async throws {
    let nodes = [try started(), try started()]
    defer { for node in nodes { node.stop() } }
    let hasEntered = [DispatchSemaphore(value: 0), DispatchSemaphore(value: 0)]
    @Sendable func nest(_ own: Int) -> TernError.Code? {
      let other = nodes[1 - own]
      return code {
        try nodes[own].standalone().write { _ in
          hasEntered[own].signal()
          hasEntered[1 - own].wait()
          switch call {
          case .get: _ = try other.standalone().get("k", as: String.self)
          case .set: try other.standalone().set("k", "v")
          case .write: try other.standalone().write { try $0.set("k", "v") }
          case .command: _ = try other.standalone().command("INCR", "n")
          }
        }
      }
    }
    async let first = onThread { nest(0) }
    async let second = onThread { nest(1) }
    #expect(Set(await [first, second]) == [nil, .reentrant])
  }
}
