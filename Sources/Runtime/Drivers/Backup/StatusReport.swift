/// Gets the exit status of a child whatever the embedding program does with SIGCHLD.
///
/// If the program ignores that signal, or waits for any child, waitpid(2) has no status for Tern. So a shell runs the
/// command as a child of its own, and ends the standard error with the status.
enum StatusReport {
  static let shell: String = "/bin/sh"

  private static let label: String = "tern-exit-status "
  private static let script: String = #""$@"; status=$?; printf '\n\#(label)%d\n' $status >&2; exit $status"#

  /// The shell's path and arguments. It searches the `PATH` for the command, and reports 127 if that is missing.
  static func arguments(running command: [String]) -> [String] { [shell, "-c", script, "sh"] + command }

  /// Whether a shell passes this variable on. Most drop one whose name has a hyphen or a dot.
  static func preserves(variableNamed name: Substring) -> Bool {
    name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "_") }
  }

  /// Removes the report from the standard error, and returns the status as waitpid(2) has it; nil without a report.
  static func take(from errors: inout [UInt8]) -> Int32? {
    let newline: UInt8 = UInt8(ascii: "\n")
    guard errors.last == newline, let start: Int = errors.dropLast().lastIndex(of: newline) else { return nil }
    let line: String = String(decoding: errors[(start + 1)...].dropLast(), as: UTF8.self)
    guard line.hasPrefix(label), let code: UInt8 = UInt8(line.dropFirst(label.count)) else { return nil }
    errors.removeSubrange(start...)
    return Int32(code) << 8
  }
}
