/// Linux's files in /proc and /sys. Other systems lack them, so every answer is optional.
enum KernelFiles {
  /// Whether the kernel filters this process's system calls, and may kill it for one.
  static let filtersSystemCalls: Bool = field("Seccomp:", in: "/proc/self/status").map { $0 != 0 } ?? false

  static func number(in path: String) -> Int? { SystemFile.beginning(of: path).flatMap { Int($0.prefix(while: \.isNumber)) } }

  /// The number after `name` at the beginning of a line.
  static func field(_ name: String, in path: String) -> Int? {
    let line: Substring? = SystemFile.beginning(of: path)?.split(separator: "\n").first { $0.hasPrefix(name) }
    return line.flatMap { Int($0.dropFirst(name.count).drop(while: \.isWhitespace).prefix(while: \.isNumber)) }
  }
}
