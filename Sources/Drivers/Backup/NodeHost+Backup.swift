internal import TernEngine
internal import TernNode
package import TernPersistence
internal import TernQuorum

/// Finds the store that a directive names. Returns nil for a folder.
package typealias StoreFinder = @Sendable (_ place: String) -> (any ObjectStore)?

/// Starts and ends the backup, and prepares a restore.
extension NodeHost {
  /// The store at `place`, and its path if it is on this machine. Relative paths start where the process was started.
  private func store(at place: String) throws(StartError) -> (store: any ObjectStore, path: String?) {
    if let store = companions.findStore(place) { return (store, nil) }
    guard !place.hasPrefix("rclone:") else {
      throw StartError("Only tern-server runs rclone for '\(place)'. A Swift program implements BackupStore instead")
    }
    let path: String = FilePaths.join(options.environment.currentDirectory, place)
    return (FolderStore(fileSystem, path), path)
  }

  func restoration(_ configuration: Configuration) throws(StartError) -> Restoration? {
    let settings: BackupSettings = configuration.backup
    guard !settings.restore.isEmpty else {
      guard settings.restoreTo.isEmpty, settings.restoreTimeline.isEmpty else {
        throw StartError("--restore-to and --restore-timeline need --restore")
      }
      return nil
    }
    let (store, path): (any ObjectStore, String?) = try store(at: settings.restore)
    return Restoration(place: settings.restore, store: store, path: path) { [self] in livingMember(configuration) }
  }

  /// A member that does not answer may have data, too. They are not lost: restored data belong to no epoch, and lose every election to others.
  private func livingMember(_ configuration: Configuration) -> String? {
    let others: [String] = configuration.ternMembers.names.filter { $0 != configuration.ownMember }
    let answers: [Outcome<String>] = others.map { name in
      let answer: Outcome<String> = Outcome()
      guard let (host, port) = MemberNames.endpoint(name) else {
        answer.set("")
        return answer
      }
      mainLoop.execute { [self] in
        PeerQuestion.ask(
          [["INFO", "replication"]], logins: configuration.memberLogin.map { [$0] } ?? [], host: host, port: port,
          source: configuration.bindSourceAddress, identity: security.linkIdentity, withinMilliseconds: 2000, on: mainLoop
        ) { answer.set($0?.first?.text ?? "") }
      }
      return answer
    }
    let deadline: Int64 = Backup.steady + 3000
    while answers.contains(where: { $0.poll == nil }), Backup.steady < deadline { FileClock.sleep(microseconds: 5000) }
    let field: String = configuration.ternDurability == .quorum ? "tern_history_epoch:" : "master_repl_offset:"
    return zip(others, answers).first { _, answer in
      (answer.poll ?? "").split(whereSeparator: \.isNewline).contains { $0.hasPrefix(field) && Int64($0.dropFirst(field.count)) ?? 0 > 0 }
    }?.0
  }

  /// - Parameter restored: the source of the backup that the data came from
  func startBackup(_ configuration: Configuration, restored: String?) throws(StartError) {
    guard !configuration.backup.directory.isEmpty, let persistence else { return }
    // The threads may outlive the node's end if the store hangs, so they keep the host.
    let started: Backup = Backup(access, try store(at: configuration.backup.directory).store)
    var identity: BackupIdentity = BackupIdentity(fileSystem, configuration)
    if let restored { try? identity.adopt(restored) }
    guard !companions.adopt(started) || started.start(identity, index: persistence.logIndex) else {
      throw StartError("Fatal: cannot create the threads of the backup")
    }
  }
}
