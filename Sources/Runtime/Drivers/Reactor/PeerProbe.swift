internal import TernEngine

/// A question that a server must answer before it gets a password.
///
/// Addresses are reused, so another service may now listen where a node was, and may log what it receives. The probe
/// prevents that accident. Only TLS stops an impostor.
package enum PeerProbe: Sendable {
  /// For the members of a cluster.
  case tern
  /// For nodes and sentinels that may also run Redis or Valkey.
  case redis

  enum Verdict: Equatable {
    case accepted
    /// The server is full, or in protected mode. Its reply is passed to the connection's owner, which handles it.
    case unavailable
    case wrongService
  }

  static let replyBytesMax: Int = 4096

  var request: [UInt8] { self == .tern ? RESPCommand.encode("TERN", "IDENTIFY") : RESPCommand.encode("PING") }

  /// - Parameter line: the first line of the reply
  func verdict(on line: String) -> Verdict {
    if line.hasPrefix("-DENIED") { return .unavailable }
    switch self {
    case .tern:
      // Release 0.7.0 lacks the subcommand, and says so before it asks for a login.
      if line == "+TERN" || line.hasPrefix("-ERR unknown subcommand") && line.hasSuffix("Try TERN HELP.") {
        return .accepted
      }
      return line.hasPrefix("-ERR max number") ? .unavailable : .wrongService
    case .redis:
      return line == "+PONG" || line.hasPrefix("-") ? .accepted : .wrongService
    }
  }

  /// The reason for ending the connection to another service.
  var failure: SystemError {
    SystemError("it does not answer as \(self == .tern ? "Tern" : "a Redis server"), so it gets no password")
  }
}
