package import TernBackup
internal import TernEngine
internal import TernFormats
internal import TernNode
internal import TernQuorum

/// Finds the program's store that a directive names. Returns nil for any other backup location.
package typealias StoreFinder = @Sendable (_ location: String) -> (any ObjectStore)?

/// Starts the backup, and prepares a restore.
extension NodeHost {
  /// Relative paths start where the process was started.
  private func store(at location: String, for directive: String, _ configuration: Configuration) throws(StartError)
    -> any ObjectStore
  {
    do throws(BackupError) {
      if let store = companions.findStore(location) ?? rcloneStore(at: location, configuration) { return store }
      return try FolderStore(fileSystem, typed: location, relativeTo: options.environment.currentDirectory)
    } catch {
      throw StartError("\(directive): \(Credentials.hidden(in: error.description))")
    }
  }

  private func rcloneStore(at location: String, _ configuration: Configuration) -> RcloneStore? {
    let directory: String = configuration.dataDirectory
    if configuration.keepsData {
      return RcloneStore(location, fileSystem, temporaryDirectory: directory, owner: configuration.dbfilename)
    }
    return RcloneStore(location, fileSystem, temporaryDirectory: RcloneStore.sharedTemporaryDirectory ?? directory)
  }

  func backupStore(_ configuration: Configuration) throws(StartError) -> (any ObjectStore)? {
    configuration.backup.directory.isEmpty
      ? nil : try store(at: configuration.backup.directory, for: "tern-backup-dir", configuration)
  }

  func startBackup(to store: any ObjectStore, _ claims: BackupClaims, _ configuration: Configuration) throws(StartError)
  {
    if configuration.keepsData { (store as? RcloneStore)?.removeLeftovers() }
    // Its threads may outlive the node's end if the store hangs, so they keep the host.
    let started: Backup = Backup(access, store)
    let file: BackupClaimsFile = BackupClaimsFile(fileSystem, configuration)
    var claims: BackupClaims = claims
    claims.move(to: configuration.backup.directory)
    guard !companions.adopt(started) || started.start(claims, file, index: persistence?.logIndex) else {
      throw StartError("Fatal: cannot create the thread of the backup")
    }
  }

  func restoration(_ configuration: Configuration) throws(StartError) -> Restoration? {
    let settings: BackupSettings = configuration.backup
    let typed: String = configuration.restoreLocation
    guard !typed.isEmpty else {
      guard settings.restoreTo.isEmpty, settings.restoreTimeline.isEmpty else {
        throw StartError("--restore-to and --restore-timeline need --restore")
      }
      return nil
    }
    let source: any ObjectStore = try store(at: typed, for: "tern-restore", configuration)
    let isOwnBackup: Bool = !settings.directory.isEmpty && canonical(typed) == canonical(settings.directory)
    let location: String = Credentials.hidden(in: typed)
    return Restoration(location: location, store: source, isOwnBackup: isOwnBackup) { [self] in
      livingMember(configuration)
    }
  }

  /// Returns a text that is equal for all spellings of a backup location. The location need not exist yet.
  private func canonical(_ location: String) -> String {
    guard companions.findStore(location) == nil, !location.hasPrefix("rclone:") else {
      return location.split(separator: "/").joined(separator: "/")
    }
    let fullPath: String = FilePaths.join(options.environment.currentDirectory, location)
    let names: [Substring] = fullPath.split(separator: "/").filter { $0 != "." }
    return names.reduce("/") { parent, name in
      let path: String = FilePaths.join(parent, String(name))
      return (try? SystemFile.realPath(path)) ?? path
    }
  }

  /// A member that does not answer may have data, too. They are not lost: restored data belong to no epoch, and lose
  /// every election to others.
  private func livingMember(_ configuration: Configuration) -> Restoration.LivingMember? {
    let others: [(host: String, port: Int)] = otherMembers(configuration)
    let answers: Mailbox<(member: String, info: String)> = Mailbox()
    for (host, port) in others {
      mainLoop.execute { [self] in
        PeerQuestion.ask(
          [["INFO", "replication"], ["INFO", "persistence"]], logins: configuration.memberLogin.map { [$0] } ?? [],
          host: host, port: port, source: configuration.bindSourceAddress, identity: security.linkIdentity,
          withinMilliseconds: 2000, on: mainLoop
        ) { replies in
          answers.post(("\(host):\(port)", (replies ?? []).compactMap(\.text).joined(separator: "\n")))
        }
      }
    }
    let field: String = configuration.ternDurability == .quorum ? "tern_history_epoch:" : "master_repl_offset:"
    var missing: Int = others.count
    while missing > 0 {
      let arrived: [(member: String, info: String)] = answers.wait(milliseconds: 3000)
      missing = arrived.isEmpty ? 0 : missing - arrived.count
      for (member, info) in arrived {
        let lines: [Substring] = info.split(whereSeparator: \.isNewline)
        func value(after prefix: String) -> String? {
          lines.first { $0.hasPrefix(prefix) }.map { String($0.dropFirst(prefix.count)) }
        }
        guard let position: Int64 = value(after: field).flatMap({ Int64($0) }), position > 0 else { continue }
        let claims: BackupClaims? = BackupClaims(
          inheriting: value(after: "tern_backup_restore_point:") ?? "", within: value(after: "tern_cluster_id:") ?? "")
        return Restoration.LivingMember(address: member, inheritedClaims: claims)
      }
    }
    return nil
  }

  /// Discovery may name this node as well, which has no data yet.
  private func otherMembers(_ configuration: Configuration) -> [(host: String, port: Int)] {
    guard configuration.isMember else { return [] }
    let found: Mailbox<[ServerAddress]> = Mailbox()
    mainLoop.execute { [self] in effects.peers.findInstances(self) { addresses, _ in found.post(addresses) } }
    return found.wait(milliseconds: 10_000).joined().prefix(64).map { ($0.host, $0.port) }
  }
}
