import TernNode
import TestSupport
import Testing

@testable import TernDrivers

/// The memory limit of a container or a systemd unit, from files like those of Linux.
@Suite struct ControlGroupMemoryTests {
  private static let mb = 1 << 20

  /// - Parameter files: paths and contents
  private func read(_ files: [String: String]) throws -> ControlGroupMemory? {
    let root = try TemporaryDirectory()
    for (path, text) in files { try root.write(Array("\(text)\n".utf8), to: path) }
    return withExtendedLifetime(root) { ControlGroupMemory.current(root: root.path) }
  }

  @Test func `in a container the limit is at the mount, and cached files count as free`() throws {
    let found = try read([
      "proc/self/cgroup": "0::/", "sys/fs/cgroup/memory.max": "\(512 * Self.mb)",
      "sys/fs/cgroup/memory.current": "\(200 * Self.mb)",
      "sys/fs/cgroup/memory.stat": "anon 5\ninactive_file \(100 * Self.mb)\nactive_file 7",
    ])
    #expect(found == ControlGroupMemory(limit: 512 * Self.mb, left: 412 * Self.mb + 7, anonymous: 5))
  }

  @Test func `the tightest limit of all groups above counts`() throws {
    let found = try read([
      "proc/self/cgroup": "0::/system.slice/tern-server.service",
      "sys/fs/cgroup/system.slice/memory.max": "\(300 * Self.mb)",
      "sys/fs/cgroup/system.slice/memory.current": "\(50 * Self.mb)",
      "sys/fs/cgroup/system.slice/tern-server.service/memory.max": "\(400 * Self.mb)",
      "sys/fs/cgroup/system.slice/tern-server.service/memory.current": "\(390 * Self.mb)",
    ])
    #expect(found == ControlGroupMemory(limit: 300 * Self.mb, left: 10 * Self.mb))
  }

  @Test func `version 1 has other names, and a path that only the host knows`() throws {
    let found = try read([
      "proc/self/cgroup": "3:cpu,cpuacct:/docker/a\n2:memory:/docker/a\n0::/docker/a",
      "sys/fs/cgroup/memory/memory.limit_in_bytes": "\(100 * Self.mb)",
      "sys/fs/cgroup/memory/memory.usage_in_bytes": "0",
    ])
    #expect(found == ControlGroupMemory(limit: 100 * Self.mb, left: 100 * Self.mb))
  }

  @Test(arguments: [("max", "300", 300), ("400", "300", 300), ("200", "300", 200), ("200", "max", 200)])
  func `the throttling limit counts too`(max: String, high: String, limit: Int) throws {
    let found = try read([
      "sys/fs/cgroup/memory.max": max, "sys/fs/cgroup/memory.high": high, "sys/fs/cgroup/memory.current": "0",
    ])
    #expect(found?.limit == limit)
  }

  @Test func `version 1 reports hidden parents, and the totals of its children`() throws {
    let found = try read([
      "sys/fs/cgroup/memory/memory.limit_in_bytes": "9223372036854771712",
      "sys/fs/cgroup/memory/memory.usage_in_bytes": "900",
      "sys/fs/cgroup/memory/memory.stat":
        "inactive_file 1\nhierarchical_memory_limit 1000\ntotal_rss_huge 2\ntotal_rss 250\n"
        + "total_shmem 50\ntotal_inactive_file 200\ntotal_active_file 400",
    ])
    #expect(found == ControlGroupMemory(limit: 1000, left: 700, anonymous: 300))
  }

  @Test func `the gauge follows the limit, and counts neighbours and locked pages but no mapped files`() throws {
    let root = try TemporaryDirectory()
    func put(_ name: String, _ text: String) throws {
      try root.write(Array(text.utf8), to: "sys/fs/cgroup/memory." + name)
    }
    try root.write(Array("VmLck:\t   10240 kB\nRssFile:\t  102400 kB\n".utf8), to: "proc/self/status")
    try put("current", "0")
    let gauge = MemoryGauge(root: root.path)
    for (second, limit, anonymous, charged) in [(0, 200, 20, 30), (1, 400, 80, 80), (2, 100, 20, 30)] {
      try put("max", "\(limit * Self.mb)")
      try put("stat", "anon \(anonymous * Self.mb)")
      let memory = withExtendedLifetime(root) {
        gauge.measure(residentBytes: 120 * Self.mb, now: Int64(second) * 1_000_000_000)
      }
      #expect(memory.systemBytes == limit * Self.mb)
      #expect(memory.chargedBytes == charged * Self.mb)
    }
  }

  @Test(arguments: [
    [:], ["sys/fs/cgroup/memory.max": "max", "sys/fs/cgroup/memory.current": "1"],
    [
      "sys/fs/cgroup/memory/memory.limit_in_bytes": "9223372036854771712",
      "sys/fs/cgroup/memory/memory.usage_in_bytes": "1",
    ],
  ])
  func `a missing limit is reported as none`(files: [String: String]) throws { #expect(try read(files) == nil) }

  @Test func `the log says what to set, unless maxmemory is below the limit`() throws {
    let group = ControlGroupMemory(limit: 512 * Self.mb, left: 512 * Self.mb)
    func advice(_ megabytes: Int) -> String? {
      group.advice(maxmemory: UInt64(megabytes * Self.mb), systemBytes: 8192 * Self.mb)
    }
    #expect(advice(384) == nil && advice(512) == nil)
    #expect(try #require(advice(0)).contains("maxmemory is 0, but this container or service may use 512mb of memory"))
    #expect(try #require(advice(0)).contains("'maxmemory 341mb'"))
    #expect(try #require(advice(1024)).contains("maxmemory is 1024mb"))
    // A limit above the machine's memory changes nothing.
    #expect(group.advice(maxmemory: 0, systemBytes: 256 * Self.mb) == nil)
  }
}
