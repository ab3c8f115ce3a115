import NIOCore
import Tern
import TernConsole
import TernDrivers
import TernEngine
import TernServices
import Testing

@testable import TernWeb

@Suite struct LiveTests {
  @Test func `the first state has the past, and later ones only the present`() async throws {
    let site = try Site()
    var events = try #require(await site.get("api/live").events).makeAsyncIterator()
    let first = try LiveEvent(try #require(await events.next()))
    #expect(first.name == "state" && first.data["history"]?["step"] == 10 && first.data["events"] != nil)
    #expect(first.data["info"]?["server"]?["tcp_port"] != nil)
    #expect(first.data["clusters"]?[0]?["nodes"]?[0]?["isSelf"] == true)
    #expect(first.data["warnings"]?.array?.contains { $0["id"] == "no-persistence" } == true)
    // On a busy machine a slow command may be reported in between.
    var second = try LiveEvent(try #require(await events.next()))
    while second.name == "log" { second = try LiveEvent(try #require(await events.next())) }
    #expect(second.name == "state" && second.data["history"] == nil)
    site.site.stop()
    var rest: [String] = []
    while let event: ByteBuffer = await events.next() { rest.append(try LiveEvent(event).name) }
    #expect(rest.count { $0 == "bye" } == 1)
    #expect(await site.get("api/live").status == 503)
  }

  @Test func `all viewers together cost one INFO for each look`() async throws {
    let site = try Site()
    var viewers: [AsyncStream<ByteBuffer>] = []
    for _ in 0..<20 { viewers.append(try #require(await site.get("api/live").events)) }
    var times: Set<JSON> = []
    for viewer in viewers {
      for await event in viewer.prefix(2) { times.insert(try #require(try LiveEvent(event).data["time"])) }
    }
    let calls = try await site.run("INFO", "commandstats")
    let count = try #require(calls.firstMatch(of: /cmdstat_info:calls=(\d+)/)?.output.1)
    // One without viewers at the start, and others after the events that are read here.
    #expect(try #require(Int(count)) <= times.count + 5)
  }

  @Test func `there is a limit for viewers, and a slow one is dropped`() async throws {
    let site = try Site(writes: false, { $0.viewersMax = 1 })
    let slow = try #require(await site.get("api/live").events)
    #expect(await site.get("api/live").status == 503)
    while site.node.clientCount == 0 { try await Task.sleep(for: .milliseconds(5)) }
    // It reads nothing.
    var first = slow.makeAsyncIterator()
    _ = await first.next()
    for i in 0..<100 { site.site.host.log(.warning, "line \(i)") }
    #expect(await site.get("api/live").status == 200)
  }

  @Test func `queues of the program are shown as it sees them`() async throws {
    struct Mail: Job { var to: String }
    let site = try Site(services: { Services($0.keyspace) })
    let services = Services(site.node.keyspace)
    let queue = services.jobs(Mail.self)
    for i in 0..<3 { try await queue.enqueue(Mail(to: "ada"), priority: i) }
    try await queue.enqueue(Mail(to: "bob"), delay: .seconds(1000))
    try await queue.pause()
    let counts = try await queue.counts()
    let watched = services.queueNames.all.map { name, _ in MonitoredQueue(name: name.array) { _ in nil } }
    let figures = try #require(
      await JobsProbe.look(watched, now: 0) { await site.site.feed.sources.ask(site.site.host, $0) }.first)
    #expect(
      JobCounts(waiting: figures.waiting, delayed: figures.delayed, running: figures.running, dead: figures.dead)
        == counts)
    #expect(counts == JobCounts(waiting: 3, delayed: 1, running: 0, dead: 0) && figures.isPaused)
  }
}

@Suite struct RoleMonitorTests {
  private func state(_ primary: String?, isConnected: Bool = true) -> RoleMonitor.State {
    .init(isReplica: primary != nil, isConnected: primary == nil || isConnected, primary: primary)
  }

  @Test func `a promoted replica reports how long there was no primary`() {
    var watch = RoleMonitor(own: "c:3")
    #expect(watch.look(state("a:1"), now: 0) == [])
    #expect(watch.look(state("a:1", isConnected: false), now: 100) == [.lostPrimary("a:1")])
    #expect(watch.look(state("a:1", isConnected: false), now: 200) == [])
    #expect(watch.look(state(nil), now: 1100) == [.leads, .failover(from: "a:1", to: "c:3", milliseconds: 1000)])
  }

  @Test func `so does one that follows the new primary, and a planned change takes no time`() {
    var watch = RoleMonitor(own: "c:3")
    _ = watch.look(state("a:1"), now: 0)
    _ = watch.look(state("a:1", isConnected: false), now: 100)
    #expect(watch.look(state("b:2", isConnected: false), now: 300) == [.follows("b:2")])
    #expect(
      watch.look(state("b:2"), now: 400) == [.connected("b:2"), .failover(from: "a:1", to: "b:2", milliseconds: 300)])
    #expect(
      watch.look(state("a:1"), now: 500) == [
        .follows("a:1"), .connected("a:1"), .failover(from: "b:2", to: "a:1", milliseconds: 0),
      ])
  }

  @Test func `an interruption and the first primary are no failovers`() {
    var watch = RoleMonitor(own: "c:3")
    _ = watch.look(state("a:1", isConnected: false), now: 0)
    #expect(watch.look(state("a:1"), now: 100) == [.connected("a:1")])
    #expect(watch.look(state("a:1", isConnected: false), now: 200) == [.lostPrimary("a:1")])
    #expect(watch.look(state("a:1"), now: 300) == [.connected("a:1")])
    var first = RoleMonitor(own: "c:3")
    _ = first.look(state("a:1", isConnected: false), now: 0)
    #expect(first.look(state(nil), now: 100) == [.leads])
    // A replica does not know its primary before its data are loaded.
    var replica = RoleMonitor(own: "c:3")
    _ = replica.look(state(nil), now: 0)
    _ = replica.look(state("a:1", isConnected: false), now: 100)
    #expect(replica.look(state("a:1"), now: 60_000) == [.connected("a:1")])
  }
}
