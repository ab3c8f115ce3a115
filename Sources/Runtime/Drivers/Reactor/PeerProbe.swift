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
    /// The server serves nobody now, or not this machine. The connection's owner knows these errors.
    case unavailable
    case stranger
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
      return line.hasPrefix("-ERR max number") ? .unavailable : .stranger
    case .redis:
      return line == "+PONG" || line.hasPrefix("-") ? .accepted : .stranger
    }
  }

  /// The reason for ending the connection to a stranger.
  var failure: SystemError {
    SystemError("it does not answer as \(self == .tern ? "Tern" : "a Redis server"), so it gets no password")
  }
}
