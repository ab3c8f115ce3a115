import TernEngine
import TestSupport
import Testing

@testable import TernDrivers

#if canImport(Glibc)
  import Glibc
#elseif canImport(Darwin)
  import Darwin
#endif

/// Tests of the reactor alone. `usesPoll`: with poll(2), for systems without epoll(7).
@Suite(.timeLimit(.minutes(1))) struct ReactorTests {
  private static func reactor(_ usesPoll: Bool) -> Reactor { Reactor(poller: usesPoll ? PollPoller() : nil) }

  @Test(arguments: [false, true]) func `tasks of many threads are done on one, each thread's in its order`(
    usesPoll: Bool
  ) {
    let reactor = Self.reactor(usesPoll)
    let seen = Seen()
    let threads = (0..<4).compactMap { thread in
      BackgroundThread {
        for i in 0..<500 { reactor.execute { seen.note(thread * 1000 + i, isCurrent: reactor.isCurrent) } }
      }
    }
    for thread in threads { thread.join() }
    reactor.stop()
    #expect(seen.values.count == 2000)
    #expect(seen.isAlwaysCurrent && !reactor.isCurrent)
    for thread in 0..<4 {
      let own = seen.values.filter { $0 / 1000 == thread }
      #expect(own == own.sorted())
    }
  }

  @Test func `delayed work runs in the order of its time, unless it is cancelled`() {
    let reactor = Self.reactor(false)
    let seen = Seen()
    let end = EndSignal()
    reactor.executeAndWait {
      reactor.schedule(inMilliseconds: 60) { seen.note(3) }
      reactor.schedule(inMilliseconds: 20) { seen.note(1) }
      reactor.schedule(inMilliseconds: 40) { seen.note(2) }
      reactor.schedule(inMilliseconds: 30) { seen.note(99) }.cancel()
      reactor.schedule(inMilliseconds: 80) { end.set() }
      reactor.schedule(inMilliseconds: 0) { seen.note(0) }
    }
    end.wait()
    reactor.stop()
    #expect(seen.values == [0, 1, 2, 3])
  }

  @Test func `stop completes the work that was scheduled before, and nothing later`() {
    let reactor = Self.reactor(false)
    let seen = Seen()
    for i in 0..<100 { reactor.execute { seen.note(i) } }
    reactor.stop()
    #expect(seen.values == Array(0..<100))
    reactor.execute { seen.note(100) }
    reactor.executeAndWait { seen.note(101) }
    #expect(seen.values.count == 100)
  }

  /// A listener that echoes its input, and a link to it.
  @Test(arguments: [false, true]) func `bytes go both ways between two sockets, however many they are`(usesPoll: Bool)
    throws
  {
    let reactor = Self.reactor(usesPoll)
    let listener = try Echo.listen(reactor)
    let port = try #require(listener.port)
    // As text, since a loop over nine million bytes takes a minute under emulation. The pattern's length is odd.
    let text = String(repeating: (1...100).map { "\($0)" }.joined() + ".", count: 49_000)
    let sent = Array(text.utf8)
    let got = Received()
    let end = EndSignal()
    reactor.execute {
      Connector.connect(reactor, to: "localhost", port: port, as: nil, withinMilliseconds: 10_000) {
        guard case .success(let socket) = $0 else { return end.set() }
        socket.start(
          received: { bytes in
            got.bytes += bytes
            if got.bytes.count >= sent.count { socket.close() }
            if got.bytes.count >= sent.count { end.set() }
          }, ended: { _ in end.set() })
        socket.send(sent) { error in if error == nil { got.isSent = true } }
      }
    }
    end.wait()
    reactor.stop()
    #expect(got.isSent)
    let isSame = String(decoding: got.bytes, as: UTF8.self) == text
    #expect(isSame)
  }

  @Test func `a connection that cannot be had says why, and not at once`() throws {
    let reactor = Self.reactor(false)
    let listener = try Echo.listen(reactor)
    let port = try #require(listener.port)
    reactor.executeAndWait { listener.closeDescriptor() }
    #expect(Self.failure(reactor, "127.0.0.1", port) == "Connection refused")
    #expect(Self.failure(reactor, "localhost", port) == "Connection refused")
    #expect(Self.failure(reactor, "no-such-host.invalid", port) != nil)
    reactor.stop()
  }

  /// Lowers the process's descriptor limit, so nothing else may run in this process during the test. Earlier tests may
  /// close descriptors late, though; then a connection is accepted after all, and the test begins again.
  @Test func `without a descriptor for them, connections wait until there is one`() throws {
    var counts = (accepted: 1, refusals: [Int]())
    for _ in 0..<20 where counts.accepted > 0 { counts = try Self.acceptWithoutDescriptors() }
    #expect(counts.accepted == 0)
    #expect(counts.refusals == [Int(EMFILE)], "once, however often it is tried")
  }

  /// Returns how many of two connections were accepted while there was no free descriptor, and the errors. When there
  /// are descriptors again, both must be accepted.
  private static func acceptWithoutDescriptors() throws -> (accepted: Int, refusals: [Int]) {
    let reactor = Self.reactor(false)
    defer { reactor.stop() }
    let address = try #require(SocketAddress.numeric("127.0.0.1", port: 0))
    let accepted = Seen()
    let refusals = Seen()
    let tried = EndSignal()
    let both = EndSignal()
    let listener = try ListeningSocket(
      reactor, address, backlog: 16,
      accepted: { descriptor, _ in
        close(descriptor)
        accepted.note(1)
        tried.set()
        if accepted.values.count == 2 { both.set() }
      },
      refused: { error in
        refusals.note(Int(error.code))
        tried.set()
      })
    let port = try #require(listener.port)
    let clients = try [TestClient(port: port), TestClient(port: port)]
    let next = dup(0)
    close(next)
    var before = rlimit()
    try #require(Self.limit(nil, &before))
    var lowered = before
    lowered.rlim_cur = rlim_t(next)
    try #require(Self.limit(lowered, &lowered))
    reactor.execute { listener.begin(for: .reading) }
    tried.wait()
    usleep(250_000)
    let counts = (accepted.values.count, refusals.values)
    try #require(Self.limit(before, &before))
    both.wait()
    _ = clients
    return counts
  }

  /// Sets the soft limit on descriptors, if there is a new one; the present one is in `limit` then.
  private static func limit(_ new: rlimit?, _ limit: inout rlimit) -> Bool {
    #if canImport(Glibc)
      let resource = __rlimit_resource_t(RLIMIT_NOFILE.rawValue)
    #else
      let resource = RLIMIT_NOFILE
    #endif
    if var new { return setrlimit(resource, &new) == 0 }
    return getrlimit(resource, &limit) == 0
  }

  private static func failure(_ reactor: Reactor, _ name: String, _ port: Int) -> String? {
    let outcome = Outcome<String?>()
    reactor.execute {
      var isReturned = false
      Connector.connect(reactor, to: name, port: port, as: nil, withinMilliseconds: 20_000) {
        if case .failure(let error) = $0 {
          outcome.set(isReturned ? error.description : "at once")
        } else {
          outcome.set(nil)
        }
      }
      isReturned = true
    }
    return outcome.wait()
  }

  /// Like a connection attempt: it retains its timer, whose closure retains it.
  @Test func `what waits for its time when the reactor stops is not kept alive`() {
    final class Waiting: @unchecked Sendable { var timer: ReactorTimer? }
    weak var held: Waiting?
    let reactor = Self.reactor(false)
    do {
      let waiting = Waiting()
      held = waiting
      reactor.executeAndWait { waiting.timer = reactor.schedule(inMilliseconds: 60_000) { waiting.timer = nil } }
    }
    #expect(held != nil)
    reactor.stop()
    #expect(held == nil)
  }

  @Test func `addresses are read and written as the system does`() throws {
    #expect(SocketAddress.numeric("127.0.0.1", port: 6379)?.ip == "127.0.0.1")
    #expect(SocketAddress.numeric("127.0.0.1", port: 6379)?.port == 6379)
    #expect(SocketAddress.numeric("::1", port: 65535)?.ip == "::1")
    #expect(SocketAddress.numeric("::1", port: 65535)?.port == 65535)
    #expect(SocketAddress.numeric("localhost", port: 1) == nil)
    #expect(throws: SystemError.self) { try SocketAddress(unixPath: String(repeating: "a", count: 200)) }
    let path = try SocketAddress(unixPath: "/tmp/a.sock")
    #expect(path.ip == nil && path.port == nil)
  }

  /// More descriptors are ready than fit into one result; none may starve.
  @Test func `poll reports all descriptors, a few at a time`() throws {
    let poller = PollPoller()
    var ends: [Int32] = []
    defer { for end in ends { close(end) } }
    for _ in 0..<20 {
      var pair: [Int32] = [0, 0]
      try #require(pipe(&pair) == 0)
      ends += pair
      #expect(write(pair[1], "x", 1) == 1)
      #expect(poller.setInterest(pair[0], for: .reading, insteadOf: []) == 0)
    }
    let room = UnsafeMutableBufferPointer<ReadyDescriptor>.allocate(capacity: 3)
    defer { room.deallocate() }
    var seen: Set<Int32> = []
    for _ in 0..<20 {
      let count = poller.wait(milliseconds: 0, room)
      #expect(count > 0 && count <= 3)
      for event in room[..<count] { seen.insert(event.descriptor) }
    }
    #expect(seen.count == 20)
    for end in ends { #expect(poller.setInterest(end, for: [], insteadOf: .reading) == 0) }
    #expect(poller.wait(milliseconds: 0, room) == 0)
  }
}

/// Notes of tasks, which all run on one thread.
private final class Seen: @unchecked Sendable {
  private(set) var values: [Int] = []
  private(set) var isAlwaysCurrent = true
  func note(_ value: Int, isCurrent: Bool = true) {
    values.append(value)
    if !isCurrent { isAlwaysCurrent = false }
  }
}

private final class Received: @unchecked Sendable {
  var bytes: [UInt8] = []
  var isSent = false
}

private enum Echo {
  static func listen(_ reactor: Reactor) throws -> ListeningSocket {
    let address = try #require(SocketAddress.numeric("127.0.0.1", port: 0))
    let listener = try ListeningSocket(
      reactor, address, backlog: 16,
      accepted: { descriptor, _ in
        let socket = LinkSocket(reactor, descriptor)
        socket.start(received: { socket.send(Array($0)) }, ended: { _ in })
      }, refused: { _ in })
    reactor.execute { listener.begin(for: .reading) }
    return listener
  }
}
