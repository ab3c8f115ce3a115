internal import TernEngine
internal import TernFormats
internal import TernNode

/// The file of users (`aclfile`).
extension NodeHost {
  /// Enough for about ten thousand users with many rules each.
  private static let usersBytesMax = 64 << 20

  /// Call this before the first client connects. Blocks.
  package func loadUsers() throws(StartError) {
    guard withCore({ !$0.configuration.aclfile.isEmpty }) else { return }
    withCore { $0.engine.access.onFileCommand = { [unowned self] call, command in run(command, call) } }
    let now: Int64 = clock.wallMilliseconds()
    let failure: String? = readUsers { try $0.adoptUsers(file: $1, now: now) }
    if let failure { throw StartError("Aborting Redis startup because of ACL errors: \(failure)") }
  }

  /// ACL SAVE and LOAD, called under the lock. As with CONFIG REWRITE, a command within MULTI does not wait, and a
  /// failure is logged.
  private func run(_ command: AccessControl.FileCommand, _ call: Call) {
    let waits: Bool = !call.engine.isExecutingTransaction
    if waits { call.engine.block(call.session, .host("acl file")) } else { call.reply.ok() }
    let reference = UncheckedTransfer(call.session)
    inBackground { [self] in
      let failure: String? =
        command == .save ? writeUsers() : readUsers { load($1, into: $0, for: reference.value, waits: waits) }
      if let failure { log(.warning, "ACL \(command == .save ? "SAVE" : "LOAD") failed: \(failure)") }
      guard waits, command == .save || failure != nil else { return }
      let now = clock.wallMilliseconds()
      withCore { $0.completeHostWait(reference.value, failure: failure.map { "ERR \($0)" }, now: now) }
    }
  }

  /// Answers the caller, in a cluster after the commit.
  private func load(_ contents: [UInt8], into core: NodeCore, for caller: TernEngine.Session, waits: Bool) {
    core.loadUserFile(contents, caller: caller, now: clock.wallMilliseconds()) { [unowned core] failure in
      if let failure { core.order(.log(.warning, "ACL LOAD failed: \(failure.trimmingPrefix("ERR "))")) }
      if waits, case .host? = caller.blocked {
        core.engine.unblock(caller) { if let failure { $0.error(failure) } else { $0.ok() } }
      }
    }
  }

  private var usersPath: String {
    withCore { FilePaths.join($0.configuration.dir.path, $0.configuration.aclfile) }
  }

  /// Passes the file's contents to `adopt`, under the lock. Returns an error, or nil.
  private func readUsers(_ adopt: (NodeCore, [UInt8]) throws -> Void) -> String? {
    let name = withCore { $0.configuration.aclfile }
    do throws(FileSystemError) {
      guard let contents = try fileSystem.contents(of: usersPath, byteCountMax: Self.usersBytesMax) else {
        return "Error loading ACLs, opening file '\(name)': No such file or directory"
      }
      return withCore { core in
        do { try adopt(core, contents) } catch { return "\(error)" }
        return nil
      }
    } catch {
      return "Error loading ACLs, opening file '\(name)': \(error.reason)"
    }
  }

  private func writeUsers() -> String? {
    let text = withCore { $0.engine.access.fileText }
    // The file has hashes of passwords, so it keeps its permissions.
    return ConfigurationFiles.rewrite(path: usersPath) { _ in text }.map {
      "There was an error trying to save the ACLs. Please check the server logs for more information: \($0)"
    }
  }
}
