/// The memory that the kernel allows this process's control group: that of a container (`docker run --memory`) or of a systemd unit
/// (`MemoryMax=`). The kernel kills a process that needs more.
package struct ControlGroupMemory: Hashable, Sendable {
  /// In bytes.
  package var limit: Int
  package var left: Int

  package init(limit: Int, left: Int) {
    self.limit = limit
    self.left = left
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
    var limit: String
    var used: String
    /// Control groups version 2.
    static let unified = Names(limit: "/memory.max", used: "/memory.current")
    /// Version 1.
    static let separate = Names(limit: "/memory.limit_in_bytes", used: "/memory.usage_in_bytes")
  }

  /// A line is `number:controllers:path`, without controllers in version 2.
  private static func path(in groups: String, controller: String) -> Substring {
    for line in groups.split(separator: "\n") {
      let fields = line.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false)
      guard fields.count == 3 else { continue }
      if fields[1].split(separator: ",", omittingEmptySubsequences: false).contains(Substring(controller)) { return fields[2] }
    }
    return ""
  }

  /// The limits of all parent groups apply as well. In a container the path may be the host's. Then the mount is the container's own group.
  private static func tightest(_ mount: String, _ path: Substring, _ names: Names) -> ControlGroupMemory? {
    var found: ControlGroupMemory?
    var path = path
    while true {
      if let level = level(mount + path, names) {
        found = ControlGroupMemory(limit: min(found?.limit ?? .max, level.limit), left: min(found?.left ?? .max, level.left))
      }
      guard let end = path.lastIndex(of: "/") else { return found }
      path = path[..<end]
    }
  }

  private static func level(_ directory: String, _ names: Names) -> ControlGroupMemory? {
    // In version 1, "no limit" is a number larger than the memory of any machine.
    guard let limit = KernelFiles.number(in: directory + names.limit), limit < 1 << 60,
      let used = KernelFiles.number(in: directory + names.used)
    else { return nil }
    // The kernel frees cached files before it kills a process.
    let spare = KernelFiles.field("inactive_file", in: directory + "/memory.stat") ?? 0
    return ControlGroupMemory(limit: limit, left: max(0, limit - max(0, used - spare)))
  }

  /// Advice for an administrator, as a line for the log; nil if all is well.
  ///
  /// - Parameters:
  ///   - maxmemory: in bytes; 0: no limit
  ///   - systemBytes: the machine's memory
  package func advice(maxmemory: UInt64, systemBytes: Int = Machine.physicalBytes) -> String? {
    guard limit < systemBytes, maxmemory == 0 || maxmemory > limit else { return nil }
    let problem = maxmemory == 0 ? "maxmemory is not set" : "maxmemory is \(maxmemory >> 20)mb"
    return "WARNING \(problem), but this container or service may use \(limit >> 20)mb of memory. "
      + "The kernel ends a server that needs more. Set 'maxmemory \((limit >> 20) * 3 / 4)mb', for example, and a maxmemory-policy."
  }
}
