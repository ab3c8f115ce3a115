internal import TernEngine

/// Commands that are under way on a `ServerLink`. Used on its reactor's thread.
package final class LinkRequest: @unchecked Sendable {
  let bytes: [UInt8]
  let replyCount: Int
  var replies: [RESPValue] = []
  var isSent: Bool = false
  /// By the monotonic clock, in nanoseconds.
  var deadline: Int64 = .max
  var timer: ReactorTimer?
  private var completion: ServerLink.Completion?

  init(_ bytes: [UInt8], replies count: Int, _ completion: @escaping ServerLink.Completion) {
    self.bytes = bytes
    replyCount = count
    self.completion = completion
  }

  var isOver: Bool { completion == nil }

  /// Reports the result once. Later calls do nothing.
  func finish(_ outcome: Result<[RESPValue], LeaderLinkFailure>) {
    exchange(&timer, with: nil)?.cancel()
    exchange(&completion, with: nil)?(outcome)
  }

  /// The caller has stopped waiting. A request that has not been sent never will be.
  func giveUp(_ reason: String) { finish(.failure(isSent ? .lost(reason) : .notSent(reason))) }
}
