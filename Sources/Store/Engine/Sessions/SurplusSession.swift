/// A connection beyond `maxclients` that may still turn out to be another member or a probe. It can only say which it
/// is.
package enum SurplusSession {
  package static let refusal: CommandError = CommandError("ERR max number of clients reached")

  /// Returns true if it has answered the request with `refusal`.
  static func refuses(
    _ session: Session, _ record: UnsafeMutablePointer<CommandRecord>?, _ arguments: UnsafePointer<ArgumentView>,
    _ count: Int
  ) -> Bool {
    let name: String = record?.pointee.fullName ?? ""
    if name == "auth" || name == "replconf" { return false }
    if name == "tern", count > 1,
      ["READY", "DOCTOR", "IDENTIFY"].contains(
        String(decoding: arguments[1].buffer.prefix(9), as: UTF8.self).uppercased())
    {
      return false
    }
    session.reply.error(refusal)
    // A member's handshake begins with PING, and goes on after this error.
    if name != "ping" { session.gates.insert(.closing) }
    return true
  }
}
