/// SIGTERM in a process that belongs to another program.
package enum TerminationSignal {
  /// The same on every system.
  package static let number: Int32 = 15

  /// Whether a Dispatch source for the signal leaves the program's handling of it unchanged.
  ///
  /// On Darwin, a source only observes. On Linux, the first one installs a handler and opens a signalfd, which later
  /// ones share. So both must exist already.
  package static var isObservable: Bool { Machine.operatingSystem.hasPrefix("Darwin") || hasDispatchSource() }

  /// - Parameter process: tests pass a directory with files of their own
  package static func hasDispatchSource(in process: String = "/proc/self") -> Bool {
    let bit: UInt64 = 1 << UInt64(number - 1)
    guard mask("SigCgt:", in: process + "/status") & bit != 0 else { return false }
    let descriptors: [String] = (try? SystemFile.entries(of: process + "/fdinfo")) ?? []
    return descriptors.contains { mask("sigmask:", in: "\(process)/fdinfo/\($0)") == bit }
  }

  private static func mask(_ name: String, in path: String) -> UInt64 {
    let line: Substring? = SystemFile.beginning(of: path)?.split(separator: "\n").first { $0.hasPrefix(name) }
    return line.flatMap { UInt64($0.dropFirst(name.count).drop(while: \.isWhitespace), radix: 16) } ?? 0
  }
}
