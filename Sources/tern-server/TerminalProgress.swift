import Synchronization
import TernDrivers
import TernNode

/// A progress bar on the terminal while a server that was started by hand loads its data. It appears after half a
/// second and disappears when loading ends. Log lines go above it.
final class TerminalProgress: @unchecked Sendable {
  private static let firstAfterMicroseconds: Int = 500_000
  private static let everyMicroseconds: Int = 100_000

  private struct State {
    var isShown = false
    var isOver = false

    mutating func clear() {
      guard isShown else { return }
      isShown = false
      ProcessLog.write("\r\u{1B}[K", to: Descriptor.standardError)
    }
  }
  private let state = Mutex(State())
  private var thread: BackgroundThread?

  /// Whether both output streams are terminals.
  static var hasTerminal: Bool {
    [Descriptor.standardOutput, Descriptor.standardError].allSatisfy { Descriptor.terminalColumns(of: $0) != nil }
  }

  /// - Parameter progress: nil until loading has begun
  func begin(_ progress: @escaping @Sendable () -> WorkProgress?) {
    thread = BackgroundThread { [self] in
      var waited: Int = 0
      while !state.withLock({ $0.isOver }) {
        HostThread.sleep(microseconds: TerminalProgress.everyMicroseconds)
        waited += TerminalProgress.everyMicroseconds
        guard waited >= TerminalProgress.firstAfterMicroseconds, let now = progress() else { continue }
        show(now)
      }
    }
  }

  /// Call this when loading has succeeded or failed.
  func end() {
    state.withLock {
      $0.isOver = true
      $0.clear()
    }
    thread?.join()
    thread = nil
  }

  /// Runs `write`, which prints lines, with the bar out of the way.
  func aside(_ write: () -> Void) {
    state.withLock {
      $0.clear()
      write()
    }
  }

  private func show(_ progress: WorkProgress) {
    state.withLock {
      guard !$0.isOver else { return }
      $0.isShown = true
      ProcessLog.write(
        "\r\u{1B}[K" + TerminalProgress.bar(progress, columns: TerminalProgress.columns), to: Descriptor.standardError)
    }
  }

  private static var columns: Int { Descriptor.terminalColumns(of: Descriptor.standardError) ?? 80 }

  /// `Loading [=======>      ] 42.0%, 210.0 MB at 105.0 MB/s, about 3 seconds left`, never longer than the line.
  static func bar(_ progress: WorkProgress, columns: Int) -> String {
    let text = " " + progress.text
    let room = columns - 1 - "Loading []".utf8.count - text.utf8.count
    guard room >= 10 else { return String(("Loading" + text).prefix(max(0, columns - 1))) }
    let width = min(room, 40)
    let done = min(width, Int(progress.percent / 100 * Double(width)))
    let head = done < width ? ">" : ""
    return "Loading [" + String(repeating: "=", count: done) + head
      + String(repeating: " ", count: width - done - head.utf8.count) + "]" + text
  }
}
