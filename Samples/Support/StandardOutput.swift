import Foundation
import TernSystem

/// Writes to standard output without buffering: a pipe receives each line immediately, and a reader that has closed the
/// pipe (`| head`) does not cause a crash.
package enum StandardOutput {
  package static var isTerminal: Bool { isatty(STDOUT_FILENO) == 1 }

  package static func write(_ text: String) { write(text, to: STDOUT_FILENO) }
  package static func writeError(_ text: String) { write(text, to: STDERR_FILENO) }

  private static func write(_ text: String, to descriptor: Int32) {
    try? Descriptor.writeAll(descriptor, Array(text.utf8))
  }

  /// Columns and lines of the terminal; 100 × 40 when it does not say.
  package static var size: (columns: Int, lines: Int) {
    var size = winsize()
    guard ioctl(STDOUT_FILENO, UInt(TIOCGWINSZ), &size) == 0, size.ws_col > 0, size.ws_row > 0 else { return (100, 40) }
    return (Int(size.ws_col), Int(size.ws_row))
  }
}
