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
    if let failure = readUsers(for: nil) { throw StartError("Aborting Redis startup because of ACL errors: \(failure)") }
  }

  /// ACL SAVE and LOAD, called under the lock. As with CONFIG REWRITE, a command within MULTI does not wait, and a failure is logged.
  private func run(_ command: AccessControl.FileCommand, _ call: Call) {
    if call.engine.isExecutingTransaction { call.reply.ok() } else { call.engine.block(call.session, .host("acl file")) }
    let reference = UncheckedTransfer(call.session)
    inBackground { [self] in
      let failure = command == .save ? writeUsers() : readUsers(for: reference.value)
      if let failure { log(.warning, "ACL \(command == .save ? "SAVE" : "LOAD") failed: \(failure)") }
      let now = clock.wallMilliseconds()
      withCore { $0.completeHostWait(reference.value, failure: failure.map { "ERR \($0)" }, now: now) }
    }
  }

  private var usersPath: String {
    withCore { FilePaths.join($0.configuration.dir.path, $0.configuration.aclfile) }
  }

  /// Returns an error, or nil. After an error, nothing has changed.
  private func readUsers(for caller: TernEngine.Session?) -> String? {
    let name = withCore { $0.configuration.aclfile }
    let contents: [UInt8]
    do throws(FileSystemError) {
      guard let found = try fileSystem.contents(of: usersPath, byteCountMax: Self.usersBytesMax) else {
        return "Error loading ACLs, opening file '\(name)': No such file or directory"
      }
      contents = found
    } catch {
      return "Error loading ACLs, opening file '\(name)': \(error.reason)"
    }
    let now = clock.wallMilliseconds()
    return withCore { core in
      do throws(AccessFileError) {
        try core.adoptUsers(file: contents, caller: caller, now: now)
        return nil
      } catch {
        return error.description
      }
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
