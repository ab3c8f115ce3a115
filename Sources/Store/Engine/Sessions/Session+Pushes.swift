/// Messages, keyspace events, invalidations and MONITOR's lines are not replies. If one were written while a command
/// runs, it would precede the reply, or become an element of EXEC's reply. The client would then assign all further
/// replies to the wrong commands.
extension Session {
  /// Writes output that is not a reply, after the reply that is being written, if any. CLIENT REPLY does not apply to
  /// it.
  ///
  /// A connection that is being closed gets none. Its user may have been removed, and its remaining output is still
  /// sent.
  func push(_ write: (ReplyBuffer) -> Void) {
    guard !gates.contains(.closing), held?.closesAfterwards != true else { return }
    guard hot.pointee.isAnswering else { return reply.unmuted { write(reply) } }
    let pushes = latePushes ?? ReplyBuffer(capacity: 256)
    latePushes = pushes
    pushes.isRESP3 = reply.isRESP3
    write(pushes)
  }

  /// Begins the reply to a command of the session. Returns false within EXEC, whose own reply is under way. After true,
  /// call `endAnswer`.
  func beginAnswer() -> Bool {
    if hot.pointee.isAnswering { return false }
    hot.pointee.isAnswering = true
    return true
  }

  func endAnswer() {
    hot.pointee.isAnswering = false
    guard let pushes = latePushes else { return }
    latePushes = nil
    reply.unmuted { reply.raw(pushes.bytes) }
    pushes.destroy()
  }
}
