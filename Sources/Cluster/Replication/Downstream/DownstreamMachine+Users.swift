// Which replicas get the users of a cluster. A member that shares them names the digest of its own as a capability, and
// a leader that shares them says so in its reply.
//
// After a member restarts, the earlier part of its log may contain the cluster's users, which only members may receive.
// So a lagging replica that is not a member cannot resume from that part, and gets a full sync.
extension DownstreamMachine {
  struct UserExchange {
    var digest: UInt64?
    /// The leader has welcomed it as a member.
    var isEntitled: Bool = false
  }

  static let usersCapability: String = "tern-users-"
  static let usersReply: String = "+OK users"

  package mutating func entitleToUsers(_ id: Int) { candidates[id]?.users.isEntitled = true }

  package func getsUsers(_ id: Int) -> Bool { userExchange(id)?.isEntitled ?? false }

  /// nil unless it is a member that shares users.
  package func usersDigest(of id: Int) -> UInt64? { getsUsers(id) ? userExchange(id)?.digest : nil }

  private func userExchange(_ id: Int) -> UserExchange? {
    index(of: id).map { replicas[$0].candidate.users } ?? candidates[id]?.users
  }
}
