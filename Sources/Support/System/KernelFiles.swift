/// Linux's files in /proc and /sys. Other systems lack them, so every answer is optional.
enum KernelFiles {
  /// Whether the kernel filters this process's system calls, and may kill it for one.
  static let filtersSystemCalls: Bool = field("Seccomp:", in: "/proc/self/status").map { $0 != 0 } ?? false

  static func number(in path: String) -> Int? {
    SystemFile.beginning(of: path).flatMap { Int($0.prefix(while: \.isNumber)) }
  }

  /// The number after `name` at the beginning of a line.
  static func field(_ name: String, in path: String) -> Int? {
    SystemFile.beginning(of: path).flatMap { field(name, ofText: $0) }
  }

  /// Compares bytes instead of characters, since it runs at each tick.
  static func field(_ name: String, ofText text: String) -> Int? {
    let prefix: [UInt8] = Array(name.utf8)
    var rest: ArraySlice<UInt8> = Array(text.utf8)[...]
    while !rest.starts(with: prefix) {
      guard let end: Int = rest.firstIndex(of: UInt8(ascii: "\n")) else { return nil }
      rest = rest[(end + 1)...]
    }
    let space = UInt8(ascii: " ")
    let digits: ArraySlice<UInt8> = rest.dropFirst(prefix.count).drop { $0 <= space }.prefix { $0 > space }
    return Int(String(decoding: digits, as: UTF8.self))
  }
}
