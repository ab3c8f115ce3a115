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
      "proc/self/cgroup": "0::/", "sys/fs/cgroup/memory.max": "\(512 * Self.mb)", "sys/fs/cgroup/memory.current": "\(200 * Self.mb)",
      "sys/fs/cgroup/memory.stat": "anon 5\ninactive_file \(100 * Self.mb)\nactive_file 7",
    ])
    #expect(found == ControlGroupMemory(limit: 512 * Self.mb, left: 412 * Self.mb))
  }

  @Test func `the tightest limit of all groups above counts`() throws {
    let found = try read([
      "proc/self/cgroup": "0::/system.slice/tern-server.service",
      "sys/fs/cgroup/system.slice/memory.max": "\(300 * Self.mb)", "sys/fs/cgroup/system.slice/memory.current": "\(50 * Self.mb)",
      "sys/fs/cgroup/system.slice/tern-server.service/memory.max": "\(400 * Self.mb)",
      "sys/fs/cgroup/system.slice/tern-server.service/memory.current": "\(390 * Self.mb)",
    ])
    #expect(found == ControlGroupMemory(limit: 300 * Self.mb, left: 10 * Self.mb))
  }

  @Test func `version 1 has other names, and a path that only the host knows`() throws {
    let found = try read([
      "proc/self/cgroup": "3:cpu,cpuacct:/docker/a\n2:memory:/docker/a\n0::/docker/a",
      "sys/fs/cgroup/memory/memory.limit_in_bytes": "\(100 * Self.mb)", "sys/fs/cgroup/memory/memory.usage_in_bytes": "0",
    ])
    #expect(found == ControlGroupMemory(limit: 100 * Self.mb, left: 100 * Self.mb))
  }

  @Test(arguments: [
    [:], ["sys/fs/cgroup/memory.max": "max", "sys/fs/cgroup/memory.current": "1"],
    ["sys/fs/cgroup/memory/memory.limit_in_bytes": "9223372036854771712", "sys/fs/cgroup/memory/memory.usage_in_bytes": "1"],
  ])
  func `a missing limit is reported as none`(files: [String: String]) throws { #expect(try read(files) == nil) }

  @Test func `the log says what to set, unless maxmemory is below the limit`() throws {
    let group = ControlGroupMemory(limit: 512 * Self.mb, left: 512 * Self.mb)
    func advice(_ megabytes: Int) -> String? { group.advice(maxmemory: UInt64(megabytes * Self.mb), systemBytes: 8192 * Self.mb) }
    #expect(advice(384) == nil && advice(512) == nil)
    #expect(try #require(advice(0)).contains("maxmemory is not set, but this container or service may use 512mb of memory"))
    #expect(try #require(advice(0)).contains("'maxmemory 384mb'"))
    #expect(try #require(advice(1024)).contains("maxmemory is 1024mb"))
    // A limit above the machine's memory changes nothing.
    #expect(group.advice(maxmemory: 0, systemBytes: 256 * Self.mb) == nil)
  }
}
