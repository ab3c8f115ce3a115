/// How many cores this process can use: those of the machine, unless `taskset` or a container's limits allow fewer.
package enum ProcessorCount {
  /// - Parameter root: tests pass a directory with files of their own
  package static func current(online: Int = Machine.onlineProcessors, root: String = "") -> Int {
    max(1, min(online, allowed(root) ?? .max, quota(root) ?? .max))
  }

  /// From a line such as `Cpus_allowed: ff,000000ff`, which has a bit for each core.
  private static func allowed(_ root: String) -> Int? {
    let line: Substring? = SystemFile.beginning(of: root + "/proc/self/status")?.split(separator: "\n").first {
      $0.hasPrefix("Cpus_allowed:")
    }
    return line?.dropFirst("Cpus_allowed:".count).reduce(0) { $0 + ($1.hexDigitValue?.nonzeroBitCount ?? 0) }
  }

  /// A container may use so many microseconds in each period (`docker run --cpus`). Without a limit, the first is `max`
  /// in version 2 of control groups, and -1 in version 1.
  private static func quota(_ root: String) -> Int? {
    let mount: String = root + "/sys/fs/cgroup/"
    let text: String =
      SystemFile.beginning(of: mount + "cpu.max")
      ?? ["cpu/cpu.cfs_quota_us", "cpu/cpu.cfs_period_us"].compactMap { SystemFile.beginning(of: mount + $0) }.joined(
        separator: " ")
    let numbers: [Int] = text.split(whereSeparator: \.isWhitespace).compactMap { Int($0) }
    guard numbers.count == 2, numbers[0] > 0, numbers[1] > 0 else { return nil }
    return numbers[0] / numbers[1]
  }
}
