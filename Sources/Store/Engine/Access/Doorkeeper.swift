/// Decides what other machines may do on a port that answers them without a login, as a sentinel's does.
package protocol Doorkeeper: AnyObject {
  /// Why a session with the gate `stranger` may not make this call, or nil if it may.
  func refusal(of call: Call) -> CommandError?

  /// Offers a password that need not be a user's. Returns whether it gives the session further rights.
  func admit(_ session: Session, passwordHash: [UInt8]) -> Bool
}
