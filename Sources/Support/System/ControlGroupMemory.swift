/// The memory that the kernel allows this process's control group: that of a container (`docker run --memory`) or of a
/// systemd unit (`MemoryMax=`). The kernel kills a process that needs more. Above `memory.high` it nearly stops the
/// process, so that is a limit, too. Of nested control groups, the lowest limit applies.
///
/// The group's other processes and its tmpfs files count towards the limit. Memory-mapped files count only if they are
/// locked in memory.
package struct ControlGroupMemory: Hashable, Sendable {
  /// In bytes.
  package var limit: Int
  package var left: Int
  /// The memory without a file on disk, of all processes that share `limit`.
  package var anonymous: Int

  package init(limit: Int, left: Int, anonymous: Int = 0) {
    self.limit = limit
    self.left = left
    self.anonymous = anonymous
  }

  /// Nil without a limit.
  ///
  /// - Parameter root: tests pass a directory with files of their own
  package static func current(root: String = "") -> ControlGroupMemory? {
    let groups = SystemFile.beginning(of: root + "/proc/self/cgroup") ?? ""
    let mount = root + "/sys/fs/cgroup"
    return tightest(mount, path(in: groups, controller: ""), .unified)
      ?? tightest(mount + "/memory", path(in: groups, controller: "memory"), .separate)
  }

  private struct Names {
    var limits: [String]
    var used: String
    /// Fields of memory.stat.
    var cached: [String]
    var anonymous: [String]
    /// Control groups version 2.
    static let unified = Names(
      limits: ["/memory.max", "/memory.high"], used: "/memory.current", cached: ["inactive_file", "active_file"],
      anonymous: ["anon", "shmem"])
    /// Version 1.
    static let separate = Names(
      limits: ["/memory.limit_in_bytes"], used: "/memory.usage_in_bytes",
      cached: ["total_inactive_file", "total_active_file"],
      anonymous: ["total_rss", "total_shmem"])
  }

  /// A line is `number:controllers:path`, without controllers in version 2.
  private static func path(in groups: String, controller: String) -> Substring {
    for line in groups.split(separator: "\n") {
      let fields = line.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false)
      guard fields.count == 3 else { continue }
      if fields[1].split(separator: ",", omittingEmptySubsequences: false).contains(Substring(controller)) {
        return fields[2]
      }
    }
    return ""
  }

  /// The limits of all parent groups apply as well. In a container the path may be the host's. Then the mount is the
  /// container's own group.
  private static func tightest(_ mount: String, _ path: Substring, _ names: Names) -> ControlGroupMemory? {
    var found: ControlGroupMemory?
    var path = path
    while true {
      if let level = level(mount + path, names) {
        let left: Int = min(found?.left ?? .max, level.left)
        if level.limit <= found?.limit ?? .max { found = level }
        found?.left = left
      }
      guard let end = path.lastIndex(of: "/") else { return found }
      path = path[..<end]
    }
  }

  private static func level(_ directory: String, _ names: Names) -> ControlGroupMemory? {
    guard let own: Int = names.limits.compactMap({ KernelFiles.number(in: directory + $0) }).min() else { return nil }
    let statistics: String = SystemFile.beginning(of: directory + "/memory.stat") ?? ""
    func field(_ name: String) -> Int? { KernelFiles.field(name + " ", ofText: statistics) }
    func sum(_ fields: [String]) -> Int { fields.compactMap(field).reduce(0, &+) }
    // Version 1 also names the limit of parents that a container cannot see. Its "no limit" is more than the memory of
    // any machine.
    let limit: Int = min(own, field("hierarchical_memory_limit") ?? .max)
    guard limit < 1 << 60, let used: Int = KernelFiles.number(in: directory + names.used) else { return nil }
    // The kernel frees cached files before it kills a process, also those in use.
    return ControlGroupMemory(
      limit: limit, left: max(0, limit - max(0, used - sum(names.cached))), anonymous: sum(names.anonymous))
  }

  /// Advice for an administrator, as a line for the log; nil if all is well.
  ///
  /// - Parameters:
  ///   - maxmemory: as stated, in bytes; 0: no limit
  ///   - systemBytes: the machine's memory
  package func advice(maxmemory: UInt64, systemBytes: Int = Machine.physicalBytes) -> String? {
    guard limit < systemBytes, maxmemory == 0 || maxmemory > limit else { return nil }
    let problem = maxmemory == 0 ? "maxmemory is 0" : "maxmemory is \(maxmemory >> 20)mb"
    return """
      WARNING \(problem), but this container or service may use \(limit >> 20)mb of memory. \
      The kernel ends a server that needs more. Remove maxmemory, or set 'maxmemory \((limit >> 20) * 2 / 3)mb', for \
      example.
      """
  }
}
