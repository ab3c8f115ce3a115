/// Another instance has not accepted this one's login. The server's own errors name neither the setting nor the remedy.
enum LoginRefusal: CaseIterable {
  case lacksPassword
  case needlessPassword
  case wrongPassword

  /// nil if the error is not about the login.
  init?(error: String, settings: CoordinatorSettings) {
    // Before a login, a server rejects a long command, such as our status, with a protocol error.
    let isLoginDue: Bool = error.hasPrefix("NOAUTH") || error.hasPrefix("ERR Protocol error: unauthenticated")
    if isLoginDue, settings.login == nil {
      self = .lacksPassword
    } else if error.hasPrefix("ERR AUTH <password> called without") {
      self = .needlessPassword
    } else if error.hasPrefix("WRONGPASS") {
      self = .wrongPassword
    } else {
      return nil
    }
  }

  /// nil if the link has no trouble with its login.
  init?(of link: PeerLink) {
    guard case .stranger(let reason)? = link.trouble else { return nil }
    guard let refusal: Self = Self.allCases.first(where: { $0.reason == reason }) else { return nil }
    self = refusal
  }

  /// Follows the address of the instance that refuses.
  var reason: String {
    let remedy: String = "Give all instances the same password (requirepass, or TERN_PASSWORD)"
    return switch self {
    case .lacksPassword: "NOAUTH it has a password, and this instance has none. \(remedy)"
    case .needlessPassword: "it has no password, and this instance has one. \(remedy)"
    case .wrongPassword: "WRONGPASS it does not accept the password or the user of this instance. \(remedy)"
    }
  }
}
