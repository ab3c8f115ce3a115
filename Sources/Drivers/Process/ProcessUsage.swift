internal import TernNode

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#elseif canImport(Darwin)
  import Darwin
#endif

/// CPU time and memory of this process, for INFO.
package struct ProcessUsage {
  var cpu = CPUUsage()
  var memory = ProcessMemory()

  static func current() -> ProcessUsage {
    var usage = rusage()
    #if canImport(Glibc)
      getrusage(__rusage_who_t(RUSAGE_SELF.rawValue), &usage)
    #else
      getrusage(RUSAGE_SELF, &usage)
    #endif
    var result = ProcessUsage()
    result.cpu.user = Double(usage.ru_utime.tv_sec) + Double(usage.ru_utime.tv_usec) / 1e6
    result.cpu.system = Double(usage.ru_stime.tv_sec) + Double(usage.ru_stime.tv_usec) / 1e6
    #if canImport(Darwin)
      result.memory.peakBytes = Int(usage.ru_maxrss)
    #else
      result.memory.peakBytes = Int(usage.ru_maxrss) * 1024
    #endif
    result.memory.residentBytes = residentBytes() ?? result.memory.peakBytes
    result.memory.systemBytes = systemBytes
    return result
  }

  private static let pageBytes = Int(sysconf(Int32(_SC_PAGESIZE)))
  package static let physicalBytes = Int(sysconf(Int32(_SC_PHYS_PAGES))) * pageBytes
  /// The machine's memory, or what this process may use of it.
  private static let systemBytes = min(physicalBytes, ControlGroupMemory.current()?.limit ?? .max)

  /// The second number in /proc/self/statm, in pages; nil where there is no such file.
  private static func residentBytes() -> Int? {
    guard let words = text(of: "/proc/self/statm")?.split(separator: " "), words.count > 1, let pages = Int(words[1]) else { return nil }
    return pages * pageBytes
  }

  /// The memory that is left for this process, and the total: those of the system or of the container, whichever is less. Nil if they are
  /// unknown.
  static func memoryLeft() -> (bytes: Int, total: Int)? {
    let available = text(of: "/proc/meminfo").flatMap { field("MemAvailable:", of: $0) }.map { $0 * 1024 }
    guard let group = ControlGroupMemory.current() else { return available.map { ($0, physicalBytes) } }
    return (min(available ?? .max, group.left), min(physicalBytes, group.limit))
  }

  /// Whether the kernel filters this process's system calls, and may kill it for one.
  static let isFiltered = text(of: "/proc/self/status").flatMap { field("Seccomp:", of: $0) }.map { $0 != 0 } ?? false

  static func number(in path: String) -> Int? { text(of: path).flatMap { number($0) } }
  private static func number(_ text: String) -> Int? { Int(text.prefix { $0.isNumber }) }

  /// The number after `name` at the beginning of a line.
  static func field(_ name: String, of text: String) -> Int? {
    let line = text.split(separator: "\n").first { $0.hasPrefix(name) }
    return line.flatMap { number(String($0.dropFirst(name.count).drop { $0 == " " || $0 == "\t" })) }
  }

  /// The beginning of a small file in /proc or /sys.
  static func text(of path: String) -> String? {
    let descriptor = posixOpen(path, O_RDONLY | O_CLOEXEC, 0)
    guard descriptor >= 0 else { return nil }
    defer { _ = posixClose(descriptor) }
    return withUnsafeTemporaryAllocation(byteCount: 4096, alignment: 1) { buffer in
      let count = read(descriptor, buffer.baseAddress, buffer.count)
      return count > 0 ? String(decoding: buffer.prefix(count), as: UTF8.self) : nil
    }
  }
}
