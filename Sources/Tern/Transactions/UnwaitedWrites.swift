internal import Logging
internal import Synchronization

/// In a cluster with a quorum, logs the synchronous writes of the program, once for each call site. They return before
/// the quorum has them, so a failover can lose them.
final class UnwaitedWrites: Sendable {
  private enum Caller: Hashable {
    /// `file`: the address of the file's name, which is quicker to compare than its text.
    case source(file: UInt, line: UInt)
    /// For a call that does not know its site, such as one through a function value or a protocol.
    case name(String)
  }

  private static let callersMax: Int = 1024
  /// The short forms for which a keyspace has only the typed command.
  private static let typedNames: [String: String] = ["popFirst": "lpop", "popLast": "rpop"]

  private let logger: Logger
  /// The callers that were already logged.
  private let known: Mutex<Set<Caller>> = Mutex([])

  init(logger: Logger) { self.logger = logger }

  func noteClosure(at site: CallSite) {
    note(name: "write", at: site, replacement: "transaction { db in … }")
  }

  /// - Parameter method: the name of one of the node's short forms, with its labels
  func note(method: StaticString, at site: CallSite) {
    func name() -> String { String("\(method)".prefix { $0 != "(" }) }
    note(name: "Node.\(name())", at: site, replacement: "\(Self.typedNames[name()] ?? name())(…)")
  }

  /// - Parameter command: the name of a command of Redis, in upper case
  func note(command: String, at site: CallSite?) {
    // The methods of some commands have other names, such as `xgroupCreate` and `jsonSet`.
    let hasMethodOfItsName: Bool =
      command.allSatisfy(\.isLetter) && !["XGROUP", "FUNCTION", "SCRIPT"].contains(command)
    note(name: command, at: site, replacement: hasMethodOfItsName ? "\(command.lowercased())(…)" : "run(…)")
  }

  func note(customCommand: String) { note(name: customCommand, at: nil, replacement: "run(…)") }

  /// - Parameter replacement: the call of `TernKeyspace` that waits
  private func note(name: @autoclosure () -> String, at site: CallSite?, replacement: @autoclosure () -> String) {
    guard let site, site.file.hasPointerRepresentation, site.isInProgram else {
      if isNew(.name(name())) { log(caller: name(), replacement: replacement()) }
      return
    }
    let caller: Caller = .source(file: UInt(bitPattern: site.file.utf8Start), line: site.line)
    if isNew(caller) { log(caller: "\(site)", replacement: replacement()) }
  }

  private func isNew(_ caller: Caller) -> Bool {
    known.withLock { $0.count < Self.callersMax && $0.insert(caller).inserted }
  }

  private func log(caller: String, replacement: String) {
    let text: String =
      "\(caller) writes without waiting for the quorum: a failover can lose the write, and a follower refuses it. "
      + "Use instead: try await node.keyspace.\(replacement)"
    logger.warning("\(text)", metadata: ["tern.write.site": "\(caller)"])
  }
}
