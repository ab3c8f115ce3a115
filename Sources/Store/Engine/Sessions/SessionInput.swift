/// The input of a session, and how much of it was executed.
package struct SessionInput {
  package unowned(unsafe) let session: Session
  package let bytes: UnsafeRawPointer
  package let count: Int
  /// The number of executed bytes. Pass the rest again later.
  package internal(set) var consumed = 0
  /// The replies have reached `timeSliceReplyBytesMax`, or the time is up. Nothing more is executed in this time slice
  /// (this hold of the node's lock).
  package internal(set) var isFull = false
  /// The session's gates before the first of these requests ran.
  package internal(set) var initialGates: Session.Gates = []
  /// Where the replies to these requests begin in the session's buffer.
  package internal(set) var replyStart: Int = 0
  /// Some bytes were skipped as the rest of a refused request, so the input cannot be parsed a second time.
  package internal(set) var hasSkippedBytes: Bool = false
  var replyCountMax = Int.max
  var nanosecondsLeft: Int64

  /// The length of a time slice in milliseconds. After this time, the rest of a pipeline waits for other clients.
  package static var timeSliceMilliseconds: Int64 { 5 }

  /// - Parameter isTimed: execution stops after `timeSliceMilliseconds`, between two commands
  @inline(__always)
  package init(_ session: Session, _ bytes: UnsafeRawPointer, _ count: Int, isTimed: Bool = false) {
    self.session = session
    self.bytes = bytes
    self.count = count
    nanosecondsLeft = isTimed ? Self.timeSliceMilliseconds * 1_000_000 : .max
  }

  @inline(__always)
  mutating func spend(_ nanoseconds: Int64) {
    nanosecondsLeft &-= nanoseconds
    if nanosecondsLeft < 0 { isFull = true }
  }
}
