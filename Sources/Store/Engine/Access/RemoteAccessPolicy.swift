/// Decides what other machines may do on a port that answers them without a login, as a sentinel's does.
package protocol RemoteAccessPolicy: AnyObject {
  /// Why a session that `isUnverifiedRemote` may not make this call, or nil if it may.
  func refusal(of call: Call) -> CommandError?

  /// Offers a password that need not be a user's. Returns whether it gives the session further rights.
  func admit(_ session: Session, passwordHash: [UInt8]) -> Bool
}

extension Session {
  /// Whether the client is on another machine, and is not logged in as a user who needs a password or a certificate.
  package var isUnverifiedRemote: Bool {
    gates.contains(.remote) && !(hasLoggedIn && user?.rights.needsNoPassword == false)
  }
}
