internal import Foundation
internal import Synchronization
internal import TernDrivers

/// The thread that advances all virtual clocks whenever the rest of the process is idle.
final class Timekeeper: Sendable {
  static let shared: Timekeeper = Timekeeper()

  private struct Entry: Sendable { weak var time: VirtualTime? }
  private let entries: Mutex<[Entry]> = Mutex([])
  private let added: DispatchSemaphore = DispatchSemaphore(value: 0)

  private init() { Thread { self.run() }.start() }

  /// The clock runs until its last node is gone, since stopping a node can take time.
  func add(_ time: VirtualTime) {
    entries.withLock { $0.append(Entry(time: time)) }
    added.signal()
  }

  private func run() {
    while true {
      let times: [VirtualTime] = entries.withLock { entries in
        entries.removeAll { $0.time == nil }
        return entries.compactMap(\.time)
      }
      if times.isEmpty {
        added.wait()
      } else if !times.contains(where: \.hasAlarms) {
        usleep(2000)
      } else if Self.isProcessIdle() {
        for time in times { time.advance() }
      } else {
        usleep(50)
      }
    }
  }

  #if os(Linux)
    private static let traffic: Mutex<Traffic> = Mutex(Traffic())

    /// Whether all other threads sleep, and only virtual time can wake them. A thread that waits for a processor or the
    /// disk does not sleep. The kernel marks a thread as runnable in the call that wakes it, so work that passes from
    /// thread to thread leaves no gap.
    private static func isProcessIdle() -> Bool {
      let switches: Int = contextSwitches()
      guard awakeThreads() == 1, !HostThread.isAnyPausing, !traffic.withLock({ $0.isUnderWay() }) else { return false }
      // A thread may wake one that was already seen and then go to sleep itself. That counts as a switch.
      return awakeThreads() == 1 && contextSwitches() == switches
    }

    /// Leaves out preemptions. A preempted thread stays awake, and on a busy machine this thread's own would stop the
    /// time.
    private static func contextSwitches() -> Int {
      var usage: rusage = rusage()
      getrusage(RUSAGE_SELF.rawValue, &usage)
      return usage.ru_nvcsw
    }

    /// Includes the caller.
    private static func awakeThreads() -> Int {
      guard let folder: OpaquePointer = opendir("/proc/self/task") else { return 0 }
      defer { closedir(folder) }
      var count: Int = 0
      var text: [CChar] = Array(repeating: 0, count: 64)
      while count < 2, let entry: UnsafeMutablePointer<dirent> = readdir(folder) {
        let thread: Int32 = withUnsafePointer(to: &entry.pointee.d_name.0) { atoi($0) }
        guard thread > 0 else { continue }
        let file: Int32 = openat(dirfd(folder), "\(thread)/stat", O_RDONLY | O_CLOEXEC)
        defer { if file >= 0 { close(file) } }
        let length: Int = read(file, &text, text.count - 3)
        text[max(0, length)] = 0
        // `7 (name) S 1 …`. A thread that is ending counts as awake.
        let state: CChar? = text.withUnsafeBufferPointer { $0.baseAddress.flatMap { strrchr($0, 0x29) }?[2] }
        if state != 0x53 { count += 1 }
      }
      return count
    }
  #else
    /// Other systems do not show their threads, so each step gets a little real time.
    private static func isProcessIdle() -> Bool { usleep(2000) == 0 }
  #endif
}
