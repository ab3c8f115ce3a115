import Foundation
import Synchronization
import TernEngine
import Testing

@testable import TernDrivers

@Suite(.timeLimit(.minutes(5))) struct WorkSampleTests {
  enum Occupant: CaseIterable { case closure, conversion, sharedRead }

  /// Uses 5 ms of a processor between two samples.
  private static func showsWork(_ host: NodeHost) -> Bool {
    let own = ThreadClock()
    let (before, end) = (WorkSample(host, main: own), own.nanoseconds + 5_000_000)
    while own.nanoseconds < end {}
    return WorkSample(host, main: own).showsWork(since: before)
  }

  private static func occupy(_ host: NodeHost, as occupant: Occupant, _ body: () -> Void) {
    switch occupant {
    case .closure:
      _ = host.enterClosure(writes: true, thread: HostThread.current)
      body()
      host.holder.store(0, ordering: .relaxed)
      host.exitCore()
    case .conversion:
      guard host.beginOperation(writes: true, isTimed: false) != nil else { return }
      body()
      _ = host.endOperation()
    case .sharedRead:
      while true {
        switch Array("key".utf8).withUnsafeBytes({ host.beginRead($0, .string) }) {
        case .shared(let read)?:
          body()
          return read.end()
        case .locked?: host.endRead()
        case nil: break
        }
      }
    }
  }

  private static func awaitStall(of host: NodeHost) {
    while !host.loops[0].isWaitingForLock, !host.lock.sharedReads.awaitsReader { usleep(1000) }
  }

  @Test(arguments: Occupant.allCases) func `code that blocks is a hang while another thread computes`(
    occupant: Occupant
  ) throws {
    let server = try TestHost()
    defer { withExtendedLifetime(server) {} }
    let (host, entered, release, left) = (
      server.host, DispatchSemaphore(value: 0), DispatchSemaphore(value: 0), DispatchSemaphore(value: 0)
    )
    host.gate.setServing(true)
    Thread.detachNewThread {
      Self.occupy(host, as: occupant) {
        host.soon { _ in }
        entered.signal()
        release.wait()
      }
      left.signal()
    }
    entered.wait()
    Self.awaitStall(of: host)
    #expect((0..<20).contains { _ in !Self.showsWork(host) })
    release.signal()
    left.wait()
  }

  @Test func `a closure that computes is work`() throws {
    let server = try TestHost()
    Self.occupy(server.host, as: .closure) {
      server.host.soon { _ in }
      Self.awaitStall(of: server.host)
      #expect((0..<200).contains { _ in Self.showsWork(server.host) })
    }
  }
}
