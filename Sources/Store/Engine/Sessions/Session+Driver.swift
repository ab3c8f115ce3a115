/// Exchanges data between a driver and a session at the end of a time slice, which is one hold of the node's lock by
/// the session. There is a single call, since calls between modules are expensive.
extension Session {
  package struct TimeSliceEnd {
    /// The size of the replies in the driver's buffer.
    package let replyBytes: Int
    /// The same as in the session.
    package let neededBytes: Int
    /// The session is blocked or closing.
    package let isStopped: Bool
  }

  /// - Parameter output: receives the replies, unless they are held
  package func endTimeSlice(output: ReplyBuffer) -> TimeSliceEnd {
    let replyBytes = held == nil ? reply.move(to: output) : 0
    return TimeSliceEnd(
      replyBytes: replyBytes, neededBytes: hot.pointee.neededBytes,
      isStopped: !hot.pointee.gates.isDisjoint(with: [.blocked, .closing]))
  }
}
