import TernEngine
import Testing

@testable import TernNode

/// How near a node is to its limits.
@Suite struct CapacityTests {
  @Test func `an alarm sounds once until the share was clearly lower`() {
    var alarm = Capacity.Alarm()
    let reports = [50, 74, 75, 90, 74, 76, 61, 80, 59, 74, 75].map { alarm.note($0) }
    #expect(reports == [false, false, true, false, false, false, false, false, false, false, true])
  }

  @Test func `the load is that of the last minute`() {
    var load = Capacity.Load()
    func run(seconds: Int64, busy: Double, from start: (time: Int64, busy: Int64)) -> (time: Int64, busy: Int64) {
      var (time, total) = start
      for _ in 0..<seconds * 10 {
        time += 100
        total += Int64(busy * 1e8)
        load.note(busyNanoseconds: total, now: time)
      }
      return (time, total)
    }
    let first = run(seconds: 5, busy: 1, from: (0, 0))
    #expect((1..<15).contains(load.percent))
    let second = run(seconds: 600, busy: 0.8, from: first)
    #expect(load.percent == 80)
    // The clock is set back.
    load.note(busyNanoseconds: second.busy, now: 0)
    _ = run(seconds: 600, busy: 0, from: (0, second.busy))
    #expect(load.percent == 0)
  }

  private func warnings(_ host: FailoverTests.Host) -> [String] {
    host.core.takeEffects().compactMap { if case .log(.warning, let text) = $0 { text } else { nil } }
  }

  @Test func `a busy event loop and full memory are logged once, and shown by INFO`() {
    let host = FailoverTests.Host { $0.maxmemory = 4 << 20 }
    let client = host.connect()
    _ = host.send(client, "SET", "k", String(repeating: "x", count: 3 << 20))
    _ = host.send(client, "GET", "missing")
    host.tick()
    #expect(warnings(host).contains { $0.hasPrefix("Memory is ") && $0.contains("of 4.00M") })
    for i in 0..<2000 {
      host.core.process.cpu.eventLoop.note(passes: Int64(i), busyNanoseconds: Int64(i) * 90_000_000, now: host.now)
      host.tick()
    }
    let logged = warnings(host)
    #expect(logged.count == 1 && logged[0].hasPrefix("The event loop was busy for 75 % of the last minute."))
    let info = host.core.info(InfoSections(["tern"]))
    #expect(info.contains("capacity_memory_bytes:4194304\r\n") && info.contains("capacity_load_percent:8"))
  }

  @Test func `a cache may be full`() {
    let host = FailoverTests.Host {
      $0.maxmemory = 4 << 20
      $0.maxmemoryPolicy = .allkeysLRU
    }
    _ = host.send(host.connect(), "SET", "k", String(repeating: "x", count: 3 << 20))
    host.tick()
    #expect(warnings(host).isEmpty)
  }
}
