internal import TernEngine
internal import TernNode

/// Whose rights a connection from inside the process has.
package enum InProcessUser: Hashable, Sendable {
  /// The default user's, as every new connection. It may have to log in.
  case newcomer
  /// A user who has logged in before. The password may have changed since, so its hash (`PasswordHash`) is checked
  /// again.
  case user(name: [UInt8], passwordHash: [UInt8])
  /// All rights.
  case server
}

/// Client connections for other parts of the process that use RESP. They need no port, and appear in CLIENT LIST like
/// any other.
extension NodeHost {
  /// Opens a connection, and returns the descriptor of the caller's end, which does not block. A user who may not log
  /// in gets an error as the first reply, and the connection is closed.
  ///
  /// - Parameters:
  ///   - address: shown by CLIENT LIST
  ///   - waitsForQuorum: as other clients do. Otherwise a follower answers from its own data, also without a leader.
  package func connectInProcess(from address: String, as user: InProcessUser, waitsForQuorum: Bool) throws(SystemError)
    -> Int32
  {
    guard companions.isOpen else { throw .closed }
    let (own, other): (Int32, Int32) = try Sockets.pair()
    var origin = ConnectionAddress(inProcess: address, user)
    origin.waitsForQuorum = waitsForQuorum
    mainLoop.execute { [self, origin] in listeners.admissions.admitClient(own, origin) }
    return other
  }

  /// Whether the user exists, is on, and has this password. A user with `nopass` has none.
  package func mayLogIn(_ name: [UInt8], passwordHash: [UInt8]) -> Bool {
    withCore { $0.engine.access.accepts(name, passwordHash: passwordHash) }
  }

  /// Whether a new connection has to log in.
  package var requiresLogin: Bool { withCore { $0.engine.access.requiresLogin } }

  /// Whether some user can log in with a password.
  package var hasUserWithPassword: Bool {
    withCore { core in core.engine.access.sortedUsers.contains { LoginRules($0).isOn && LoginRules($0).hasPassword } }
  }
}

/// The login rules in a user's line of ACL LIST.
private struct LoginRules {
  private let words: [ArraySlice<UInt8>]
  init(_ user: User) { words = user.line.split(separator: UInt8(ascii: " ")).dropFirst(2).map { $0 } }

  var isOn: Bool { contains("on") }
  var hasPassword: Bool { words.contains { $0.first == UInt8(ascii: "#") } }
  func accepts(hash: [UInt8]) -> Bool {
    words.contains { $0.first == UInt8(ascii: "#") && $0.dropFirst().elementsEqual(hash) }
  }
  private func contains(_ word: String) -> Bool { words.contains { $0.elementsEqual(word.utf8) } }
}

extension AccessControl {
  fileprivate func accepts(_ name: [UInt8], passwordHash: [UInt8]) -> Bool {
    guard let user = name.withUnsafeBytes({ self.user($0) }) else { return false }
    let rules = LoginRules(user)
    return rules.isOn && rules.accepts(hash: passwordHash)
  }
}

extension NodeCore {
  /// Returns false if the user may not log in (any more).
  func admit(_ session: Session, _ user: InProcessUser, waitsForQuorum: Bool) -> Bool {
    session.libraryName = Array("tern-console".utf8)
    // A follower shows its own data, although a failover may revert them. The page says that it follows.
    session.isAsynchronous = isReplica && !waitsForQuorum
    switch user {
    case .newcomer: return true
    case .server:
      session.user = nil
      session.gates.subtract([.restricted, .unauthenticated])
      return true
    case .user(let name, let passwordHash):
      guard engine.access.accepts(name, passwordHash: passwordHash) else { return false }
      engine.logIn(session, asFirstOf: [name])
      return true
    }
  }
}
