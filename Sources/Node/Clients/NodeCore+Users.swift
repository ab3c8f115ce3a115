package import TernEngine

/// Users from the configuration, from `aclfile` and from CONFIG SET.
extension NodeCore {
  /// Called at the start. `requirepass` is the default user's password, unless a `user` line defines that user.
  func adoptUsers() {
    engine.access.setDefaultPassword(configuration.requirepass)
    // All lines are valid, or `Configuration.userProblem` would have prevented the start.
    _ = engine.access.adopt(lines: configuration.users, ignoresUnknown: true)
    engine.access.onChange = { [unowned self] in effects.append(.configurationChanged(["user"])) }
  }

  /// Settings for all users. Called at the start and after each CONFIG SET.
  func applyUserSettings() {
    engine.access.allowsNewUsersAllChannels = configuration.aclPubsubDefault == .allchannels
    engine.access.log.lengthMax = configuration.acllogMaxLen
    guard !engine.access.group.isOfMemberSentinel else { return }
    engine.access.group.memberUser = configuration.masteruser ?? AccessControl.defaultName
    engine.access.group.hasOwnSentinels = !configuration.ternCluster.isEmpty
  }

  /// Logs a client in without a password if its certificate names a user (`tls-auth-clients-user`).
  func logIn(_ session: Session, with certificate: CertificateNames) {
    switch configuration.tls.authClientsUser {
    case .off: return
    case .commonName: engine.logIn(session, asFirstOf: certificate.commonName.map { [$0] } ?? [])
    case .uri: engine.logIn(session, asFirstOf: certificate.uris)
    }
  }

  /// Who may use a node's port, and how.
  package struct Admission: Sendable {
    fileprivate let users: [[[UInt8]]]
    fileprivate let group: GroupAccess
    package let configuration: Configuration
  }

  package var admission: Admission {
    Admission(users: engine.access.allLines, group: engine.access.groupOfSentinel, configuration: configuration)
  }

  /// For the port of a member's sentinel, which admits the users of its node.
  package func adopt(_ admission: Admission) {
    configuration.protectedMode = admission.configuration.protectedMode
    configuration.tls = admission.configuration.tls
    engine.access.group = admission.group
    engine.copyUsers(admission.users)
  }

  /// CONFIG SET requirepass.
  func changeDefaultPassword() {
    engine.access.setDefaultPassword(configuration.requirepass)
    engine.accessHasChanged()
  }

  /// Replaces all users by those of the file. If the file has an error, nothing changes.
  package func adoptUsers(file contents: [UInt8], caller: Session?, now: Int64) throws(AccessFileError) {
    setTime(now)
    engine.adopt(try AccessFile(contents, name: configuration.aclfile, engine.access), caller: caller)
  }

  /// The configuration with the present users, for CONFIG REWRITE.
  package var rewritableConfiguration: Configuration {
    var rewritable = configuration
    rewritable.users = configuration.aclfile.isEmpty ? engine.access.configurationLines(requirepass: configuration.requirepass) : []
    return rewritable
  }
}
