/// The sender of a connection on which another member passes on writes.
///
/// A connection that its sender has given up can still deliver, even much later. An old write would then overwrite a
/// newer one that was sent after the sender had reported UNCERTAIN. So the sender numbers its connections, and each one
/// supersedes those with lower numbers. The end of a leadership supersedes them all, as newer writes may go to the next
/// leader.
///
/// Such a connection serves many callers, so the limits of a single client do not apply to it.
package struct Origin {
  /// The beginning of the error for writes on a superseded connection.
  package static let refusal: String = "NOLEADER this connection is superseded"

  /// Unique to a run of a process.
  package let name: [UInt8]
  let number: Int64

  package init(name: [UInt8], number: Int64) { (self.name, self.number) = (name, number) }
}

extension SessionTable {
  package func introduce(_ session: Session, as origin: Origin) {
    session.origin = origin
    for other in values {
      guard let known: Origin = other.origin, known.number != origin.number, known.name == origin.name else { continue }
      (known.number < origin.number ? other : session).gates.insert(.superseded)
    }
  }

  /// This node does not take writes any more.
  package func supersedeAll() {
    for session in values where session.origin != nil { session.gates.insert(.superseded) }
  }
}
