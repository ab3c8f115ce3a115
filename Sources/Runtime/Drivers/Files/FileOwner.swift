/// Explains why this process may not use a file or a directory. The usual case is a volume that another user has
/// created.
enum FileOwner {
  /// Follows the reason in an error message. Empty if the owner is not the problem or is unknown.
  ///
  /// - Parameter code: the system's error number
  static func remark(on path: String, after code: Int32) -> String {
    let user: UInt32 = CurrentProcess.user
    guard code == Errno.access, let owner: UInt32 = try? SystemFile.status(of: path).owner, owner != user else {
      return ""
    }
    return " (it belongs to user \(owner), and this process runs as user \(user); 'chown \(user) \(path)' helps)"
  }
}
