import CRaces
import Foundation
import Synchronization
import TernEngine
import Testing

@testable import TernDrivers

/// ThreadSanitizer accepts each kind of lock, and reports the same accesses without it. Each case runs in a process of
/// its own.
@Suite(.enabled(if: tern_detects_races(), "needs --sanitize thread")) struct PlantedRaceTests {
  private final class Counter: @unchecked Sendable {
    let mutex = Mutex(())
    var value = 0
  }

  /// Calls `first` and then `second` on two threads. A relaxed flag orders them in time, which does not count as
  /// synchronization.
  private static func inTurn(_ first: @escaping @Sendable (_ done: () -> Void) -> Void, _ second: () -> Void) {
    let isDone = Atomic(false)
    let end = DispatchSemaphore(value: 0)
    Thread.detachNewThread {
      first { isDone.store(true, ordering: .relaxed) }
      end.signal()
    }
    while !isDone.load(ordering: .relaxed) { sched_yield() }
    second()
    end.wait()
  }

  private static func count(locking: Bool) {
    let counter = Counter()
    for _ in 0..<20 {
      inTurn { done in
        counter.mutex.withLock { _ in
          counter.value += 1
          done()
          // Makes the other thread wait in the kernel.
          for _ in 0..<2000 { sched_yield() }
        }
      } _: {
        if locking { counter.mutex.withLock { _ in counter.value += 1 } } else { counter.value += 1 }
      }
    }
  }

  private static func readKeyspace(locking: Bool) throws {
    let server = try TestHost()
    let host = server.host
    host.gate.setServing(true)
    let key = Array("key".utf8)
    nonisolated(unsafe) let database = try #require(host.beginOperation(writes: false, isTimed: false))
    _ = host.endOperation()
    func read() { key.withUnsafeBytes { _ = try? database.string(at: $0) } }
    inTurn { done in
      host.lock.withLock { key.withUnsafeBytes { try? database.set($0, $0, expiry: nil) } }
      done()
    } _: {
      if locking { host.lock.withLock(read) } else { read() }
    }
    withExtendedLifetime(server) {}
  }

  private func isRace(_ result: ExitTest.Result?, in name: String) -> Bool {
    let report = String(decoding: result?.standardErrorContent ?? [], as: UTF8.self)
    return report.contains(/ThreadSanitizer: (data|Swift access) race/) && report.contains(name)
  }

  @Test func `a contended Mutex orders its holders`() async {
    await #expect(processExitsWith: .success) { Self.count(locking: true) }
    let result = await #expect(processExitsWith: .failure, observing: [\.standardErrorContent]) {
      Self.count(locking: false)
    }
    #expect(isRace(result, in: "PlantedRace"))
  }

  @Test func `a read of the keyspace without the node's lock is reported`() async {
    await #expect(processExitsWith: .success) { try Self.readKeyspace(locking: true) }
    let result = await #expect(processExitsWith: .failure, observing: [\.standardErrorContent]) {
      try Self.readKeyspace(locking: false)
    }
    #expect(isRace(result, in: "TernEngine"))
  }
}
