internal import TernEngine

/// Records what a follower's log has shown about one forwarded command or transaction.
///
/// A *receipt* is a log entry in which the leader stores a command's reply together with its effects. `LostReplies`
/// uses it if the leader's answer does not arrive.
final class ExpectedReceipt {
  enum Evidence {
    /// No receipt has appeared in the log so far.
    case absent
    /// The receipt has appeared. `database` is the client's selected database after the command.
    case applied(reply: [UInt8], database: Int)
    /// The log cannot supply the reply, because the reply was too long to be stored in the receipt or because the log
    /// was replaced.
    case inconclusive
  }

  /// The character that introduces the ticket in the `flags` argument of TERN-RUN.
  private static let ticketPrefix: UInt8 = UInt8(ascii: "#")

  /// Identifies the forwarded command by the link's ID and the run's number, such as `3.17`. It must not contain
  /// letters, because the leader would read them as flags.
  let ticket: [UInt8]
  var evidence: Evidence = .absent

  init(link: Int, run: Int64) { ticket = Array("\(link).\(run)".utf8) }

  var flags: [UInt8] { [Self.ticketPrefix] + ticket }

  /// Returns the text with which the leader begins the run's receipt: the follower's run ID, the client's ID and the
  /// ticket, separated by spaces. Returns nil if the run does not ask for a receipt.
  static func label(of run: RelayRequest.Run, from link: Session) -> [UInt8]? {
    guard let index: Int = run.flags.firstIndex(of: ticketPrefix), let origin: Origin = link.origin else { return nil }
    let ticket: ArraySlice<UInt8> = run.flags[(index + 1)...].prefix { $0 < UInt8(ascii: "A") }
    return origin.name + Array(" \(run.client) ".utf8) + ticket
  }
}
