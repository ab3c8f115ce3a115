package import TernEngine
internal import TernFormats

/// Unsupported settings that promise safety or restrict access prevent the start, since users would rely on them. Other
/// directives without effect are only listed in the log.
extension Configuration {
  /// Why a node must not start with this configuration; nil if it may.
  package var unkeptPromise: (name: String, reason: String)? { unkeptPromise(with: NodeModules()) }

  package func unkeptPromise(with modules: NodeModules) -> (name: String, reason: String)? {
    replicationProblem ?? unkeptGuard(withCommands: modules.commands)
  }

  /// The part that CONFIG SET can cause.
  var replicationProblem: (name: String, reason: String)? { readOnlyProblem ?? membershipProblem ?? clusterProblem }

  /// The same for a sentinel, which only uses the settings of its port and its process.
  package var unkeptGuard: (name: String, reason: String)? { unkeptGuard(withCommands: []) }

  /// - Parameter more: commands that the rules of users may name besides those of a node
  package func unkeptGuard(withCommands more: [CommandSpec]) -> (name: String, reason: String)? {
    if let problem = userProblem(more) { return ("user", problem) }
    if let problem = moduleProblem((NodeCommands.all + more).modules.map(\.name)) { return problem }
    return isClusterEnabled ? ("cluster-enabled", "cluster mode is not supported") : nil
  }

  /// The files of Redis 8 and Redis Stack, by a word in their names, with the modules that replace them. `rediscompat`
  /// does nothing.
  private static let moduleFiles: [(word: String, module: String?)] = [
    ("rejson", "ReJSON"), ("redisjson", "ReJSON"), ("redisearch", "search"), ("redisbloom", "bf"), ("rediscompat", nil),
  ]

  /// Lines about a module are accepted if the node has the module. Their arguments have no effect.
  private func moduleProblem(_ present: [String]) -> (name: String, reason: String)? {
    for path in modules.compactMap(\.first) {
      let file: String = printable(path.split(separator: UInt8(ascii: "/")).last ?? [])
      guard let known = Self.moduleFiles.first(where: { file.lowercased().contains($0.word) }) else {
        return ("loadmodule", "modules are not supported, and Tern has nothing in place of '\(file)'")
      }
      if let name = known.module, !present.contains(name) {
        return ("loadmodule", "'\(file)' stands for \(MissingModule.advice(name))")
      }
    }
    for name in moduleSettings.compactMap(\.first).map({ String(decoding: $0, as: UTF8.self) }) {
      if name.contains(".") { return (name, "names with a dot are settings of modules, which are not supported") }
      if !present.contains("search") { return (name, "it is a setting of \(MissingModule.advice("search"))") }
    }
    return nil
  }

  /// The accepted lines about modules that have no effect, for the log.
  package var ignoredModuleSettings: [String] {
    modules.filter { $0.count > 1 }.map { "(the arguments of \(printable($0[0])))" }
      + moduleSettings.compactMap(\.first).map { printable($0) }
  }

  /// The error in the `user` lines, in Redis's words.
  private func userProblem(_ more: [CommandSpec]) -> String? {
    guard !users.isEmpty else { return nil }
    guard aclfile.isEmpty else {
      return
        "Configuring Redis with users defined in redis.conf and at the same setting an ACL file path is invalid. "
        + "This setup is very likely to lead to configuration errors and security holes, please define either an ACL "
        + "file or declare users directly in your redis.conf, but not both."
    }
    return AccessControl(commands: NodeCommands.all + more, isOpen: isEmbedded).adopt(lines: users)
  }
}
