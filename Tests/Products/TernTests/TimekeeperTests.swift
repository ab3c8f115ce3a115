#if os(Linux)
  import Foundation
  import Synchronization
  import TernDrivers
  import TestSupport
  import Testing
  import VirtualClock

  /// Virtual time waits for work during which all threads sleep.
  @Suite(.timeLimit(.minutes(5))) struct TimekeeperTests {
    @Test(arguments: [false, true]) func `time waits for a packet that must be sent again`(closes: Bool) async throws {
      let clock = VirtualClock()
      let (listener, port) = try LoopbackSocket.listen()
      var sender = try LoopbackSocket(port: port) as LoopbackSocket?
      try await clock.sleep(for: .seconds(1))
      let receiver = try #require(listener.accept())
      try await clock.sleep(for: .seconds(1))
      func dropPackets(withFewerHopsLeft count: Int32) {
        #expect(setsockopt(receiver.descriptor, Int32(IPPROTO_IP), IP_MINTTL, [count], 4) == 0)
      }
      dropPackets(withFewerHopsLeft: 255)
      if closes { sender = nil } else { sender?.write([7]) }
      dropPackets(withFewerHopsLeft: 0)
      try await clock.sleep(for: .milliseconds(1))
      #expect(receiver.read(waitMilliseconds: 0) == (closes ? nil : [7]))
      withExtendedLifetime(sender) {}
    }

    @Test func `time waits for a thread that pauses its work`() async throws {
      let clock = VirtualClock()
      let isDone = Mutex(false)
      Thread.detachNewThread {
        HostThread.sleep(microseconds: 50_000)
        isDone.withLock { $0 = true }
      }
      try await clock.sleep(for: .milliseconds(1))
      #expect(isDone.withLock { $0 })
    }
  }
#endif
