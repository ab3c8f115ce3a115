package import TernEngine

/// Settings that promise safety or restrict access, but are not implemented. Other directives without effect are only listed in the log.
/// These prevent the start, since users would rely on them.
extension Configuration {
  /// Why a node must not start with this configuration; nil if it may.
  package var unkeptPromise: (name: String, reason: String)? { replicationProblem ?? unkeptGuard }

  /// The part that CONFIG SET can cause.
  var replicationProblem: (name: String, reason: String)? { quorumProblem ?? clusterProblem }

  /// The same for a sentinel, which only uses the settings of its port and its process.
  package var unkeptGuard: (name: String, reason: String)? { unkeptGuard(withCommands: []) }

  /// - Parameter more: commands that the rules of users may name besides those of a node
  package func unkeptGuard(withCommands more: [CommandSpec]) -> (name: String, reason: String)? {
    if let problem = userProblem(more) { return ("user", problem) }
    if !modules.isEmpty { return ("loadmodule", "modules are not supported") }
    if let name = moduleSettings.first?.first {
      return (String(decoding: name, as: UTF8.self), "names with a dot are settings of modules, which are not supported")
    }
    return isClusterEnabled ? ("cluster-enabled", "cluster mode is not supported") : nil
  }

  /// The error in the `user` lines, in Redis's words.
  private func userProblem(_ more: [CommandSpec]) -> String? {
    guard !users.isEmpty else { return nil }
    guard aclfile.isEmpty else {
      return
        "Configuring Redis with users defined in redis.conf and at the same setting an ACL file path is invalid. This setup is very likely "
        + "to lead to configuration errors and security holes, please define either an ACL file or declare users directly in your "
        + "redis.conf, but not both."
    }
    return AccessControl(commands: NodeCommands.all + more, isOpen: isEmbedded).adopt(lines: users)
  }
}
