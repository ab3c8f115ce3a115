internal import TernEngine

/// `REPLCONF TERN-PEER busy=<run>`: the sign of life of a member whose lock is held by a long command. The driver sends
/// it to the other instances, without the lock, ten times a second. Earlier releases answer with an error.
package enum BusySignal {
  private static let prefix: String = "busy="

  package static func request(of identity: NodeCore.Identity) -> [UInt8] {
    RESPCommand.encode("REPLCONF", "TERN-PEER", prefix + identity.shortRunID)
  }

  /// The sender; nil if the call is a status.
  static func run(in call: Call) -> String? {
    call.count == 3 && call[2].buffer.starts(with: prefix.utf8) ? String(call.text(2).dropFirst(prefix.count)) : nil
  }
}

extension NodeCore.Identity {
  /// As the other members know this run.
  var shortRunID: String { String(runID.prefix(16)) }
}
