internal import Synchronization
package import TernEngine

/// Passes a copy of each log line on to one receiver.
package final class LogFollower: Sendable {
  package typealias Receiver = @Sendable (LogLevel, String) -> Void
  private let receiver = Mutex<Receiver?>(nil)

  init() {}

  /// Sets the receiver, which is called outside the node's lock, from any thread. nil ends the calls.
  package func follow(_ receiver: Receiver?) { self.receiver.withLock { $0 = receiver } }

  func log(_ level: LogLevel, _ text: String) { receiver.withLock { $0 }?(level, text) }
}
