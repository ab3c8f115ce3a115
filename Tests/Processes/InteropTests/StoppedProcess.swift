import Foundation
import SampleSupport

extension ChildProcess {
  /// After SIGSTOP. Each thread stops when it gets its turn, which on a busy machine is not at once. Waits for two
  /// seconds at most.
  func waitUntilStopped() {
    for _ in 0..<2000 {
      let threads = (try? FileManager.default.contentsOfDirectory(atPath: "/proc/\(pid)/task")) ?? []
      let states = threads.compactMap { thread -> Character? in
        // `7 (tern-server) T 1 …`
        let status = try? String(contentsOfFile: "/proc/\(pid)/task/\(thread)/stat", encoding: .utf8)
        return status?.split(separator: ")").last?.dropFirst().first
      }
      if states.allSatisfy({ $0 == "T" }) { return }
      usleep(1000)
    }
  }
}
