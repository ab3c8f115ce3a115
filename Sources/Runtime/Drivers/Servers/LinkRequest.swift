internal import TernEngine

/// Commands that are under way on a `ServerLink`. Used on its reactor's thread.
package final class LinkRequest: @unchecked Sendable {
  let bytes: [UInt8]
  let replyCount: Int
  var replies: [RESPValue] = []
  var isSent: Bool = false
  /// All replies have arrived, even if nobody waits for them any more.
  var isAnswered: Bool = false
  /// Called before the completion if the request was sent, and ends without its replies.
  var onLoss: ((LinkRequest) -> Void)?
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
    if let onLoss = exchange(&onLoss, with: nil), case .failure(.lost) = outcome { onLoss(self) }
    exchange(&completion, with: nil)?(outcome)
  }

  /// The caller has stopped waiting. A request that has not been sent never will be.
  func giveUp(_ reason: String) { finish(.failure(isSent ? .lost(reason) : .notSent(reason))) }
}
