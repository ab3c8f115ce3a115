internal import TernEngine

/// The message `REPLCONF TERN-PEER busy=<run>`, which tells the other instances that a member is alive although a long
/// command holds its lock. `<run>` identifies the sender's process.
///
/// The driver sends the message ten times a second, without taking the node's lock.
package enum BusySignal {
  private static let prefix: String = "busy="

  package static func request(of identity: NodeCore.Identity) -> [UInt8] {
    RESPCommand.encode("REPLCONF", "TERN-PEER", prefix + identity.shortRunID)
  }

  /// Returns the short run id of the sender if this `REPLCONF TERN-PEER` call is a busy signal. Returns nil if the call
  /// carries an ordinary status message instead.
  static func run(in call: Call) -> String? {
    call.count == 3 && call[2].buffer.starts(with: prefix.utf8) ? String(call.text(2).dropFirst(prefix.count)) : nil
  }
}

extension NodeCore.Identity {
  /// The first 16 digits of the run id, by which the other members identify this start of the process.
  var shortRunID: String { String(runID.prefix(16)) }
}
