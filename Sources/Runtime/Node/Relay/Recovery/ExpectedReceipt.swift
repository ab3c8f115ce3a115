internal import TernEngine

/// What a follower's log has shown about one forwarded command or transaction: see `LostReplies`.
final class ExpectedReceipt {
  enum Evidence {
    case absent
    case applied(reply: [UInt8], database: Int)
    /// The reply was too long for its receipt, or the log was replaced.
    case inconclusive
  }

  /// In the flags of TERN-RUN, it precedes the ticket.
  private static let mark: UInt8 = UInt8(ascii: "#")

  /// `link.run`. It has no letters, which would count as flags.
  let ticket: [UInt8]
  var evidence: Evidence = .absent

  init(link: Int, run: Int64) { ticket = Array("\(link).\(run)".utf8) }

  var flags: [UInt8] { [Self.mark] + ticket }

  /// On the leader: `member client ticket`, if the run asks for a receipt.
  static func label(of run: RelayRequest.Run, from link: Session) -> [UInt8]? {
    guard let index: Int = run.flags.firstIndex(of: mark), let origin: Origin = link.origin else { return nil }
    let ticket: ArraySlice<UInt8> = run.flags[(index + 1)...].prefix { $0 < UInt8(ascii: "A") }
    return origin.name + Array(" \(run.client) ".utf8) + ticket
  }
}
