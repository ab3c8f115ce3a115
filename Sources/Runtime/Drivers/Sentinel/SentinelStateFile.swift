internal import Synchronization
import TernEngine
internal import TernFormats
package import TernNode
package import TernSentinel

/// The file in which a sentinel keeps its votes, its epochs and the instances that it knows.
///
/// `tern-sentinel-state file` uses the configuration file itself and rewrites it as redis-sentinel does. `own` uses a
/// separate file in `dir`, so that the user's file stays untouched. `auto` uses the configuration file as long as that
/// works. It changes to the separate file when a rewrite fails (a file that is mounted singly into a container looks
/// writable, but cannot be replaced), or if a master is described in an included file.
///
/// A start reads both, as an earlier run may have used the other (`SentinelSavedState` has the rules). The separate
/// file is removed as soon as the configuration file has its contents. So where both exist, the separate file is the
/// later one.
package final class SentinelStateFile: Sendable {
  enum Storage: Hashable, Sendable {
    case configuration(String)
    case own
  }

  /// Whether a separate file may exist while the state is in the configuration file.
  private enum Leftover: Hashable, Sendable {
    case absent
    case present
    /// This was logged.
    case irremovable
  }

  private struct State: Sendable {
    var storage: Storage
    var leftover = Leftover.absent
    /// The lines of the configuration file as they were last read or written.
    var configured: [SentinelDirectiveLine] = []
    /// The users that the configuration file describes, each as the words after `user`.
    var configuredUsers: [[[UInt8]]] = []
    /// nil unless the users are saved here, too.
    var environment: ConfigurationEnvironment?
  }

  let own: String
  private let logLevel: String
  private let fallsBack: Bool
  private let files: any FileSystem
  private let state: Mutex<State>

  /// - Parameter configurationFile: absolute; nil if there is none
  package convenience init(_ configuration: Configuration, configurationFile: String?) {
    self.init(configuration, configurationFile: configurationFile, files: PosixFileSystem())
  }

  init(_ configuration: Configuration, configurationFile: String?, files: any FileSystem) {
    self.files = files
    own = FilePaths.join(configuration.dir.path, "tern-sentinel-\(configuration.ports.main).state")
    logLevel = configuration.loglevel.rawValue
    fallsBack = configuration.ternSentinelState == .auto
    state = Mutex(State(storage: Self.storage(configuration.ternSentinelState, configurationFile)))
  }

  private static func storage(_ choice: SentinelStateLocation, _ configurationFile: String?) -> Storage {
    guard let file = configurationFile else { return .own }
    switch choice {
    case .file: return .configuration(file)
    case .own: return .own
    case .auto:
      // Replaced by rename, so the directory must be writable too.
      let isWritable = SystemFile.isWritable(file) && SystemFile.isWritable(FilePaths.parent(of: file))
      return isWritable ? .configuration(file) : .own
    }
  }

  var storage: Storage { state.withLock { $0.storage } }

  /// Merges the state of an earlier run into the configuration. Call this once, before the first `write`.
  package func restore(into configuration: inout SentinelConfiguration) throws(StartError) {
    configuration.logLevel = logLevel
    let configured = configuration.directives
    state.withLock { $0.configured = configured }
    leaveIncludedMasters(configuration)
    if case .configuration(let path) = storage {
      configuration.takeRecords(from: (try? files.contents(of: path, byteCountMax: ConfigurationFiles.bytesMax)) ?? [])
    }
    guard let text = try read() else { return }
    state.withLock { $0.leftover = .present }
    let saved: SentinelSavedState
    do throws(SentinelConfigurationError) {
      saved = try SentinelSavedState(text: text)
    } catch {
      throw StartError("Fatal: the sentinel's state can't be read: \(error)", file: own)
    }
    configuration.restore(saved, isCurrent: storage == .own)
  }

  /// Whether `write` takes users.
  var keepsUsers: Bool { state.withLock { $0.environment != nil } }

  /// Merges the users of an earlier run into the configuration, and saves users from now on. A change by ACL SETUSER or
  /// DELUSER stays until the same user is changed in the configuration. With an `aclfile`, users are kept there
  /// instead.
  package func restoreUsers(into configuration: inout Configuration, environment: ConfigurationEnvironment)
    throws(StartError)
  {
    guard configuration.aclfile.isEmpty else { return }
    let configured: [[[UInt8]]] = Self.usersFile(environment).access(of: configuration).allLines
    state.withLock { ($0.configuredUsers, $0.environment) = (configured, environment) }
    if let text = try read(), let users = SavedUsers(text: text).merged(into: configured) {
      configuration.users = users
    }
  }

  private static func usersFile(_ environment: ConfigurationEnvironment) -> ConfigurationFile {
    ConfigurationFile(environment: environment, commands: SentinelCommands.all, isSentinel: true)
  }

  /// A master that is described in an included file stays there: repeated in the including file, it would no longer
  /// follow the user's changes.
  private func leaveIncludedMasters(_ configuration: SentinelConfiguration) {
    guard fallsBack, case .configuration(let path) = storage,
      let text = try? files.contents(of: path, byteCountMax: ConfigurationFiles.bytesMax),
      !configuration.masters.allSatisfy({ SentinelConfiguration.monitors($0.name, file: text) })
    else { return }
    state.withLock { $0.storage = .own }
  }

  private func read() throws(StartError) -> [UInt8]? {
    do throws(FileSystemError) {
      return try files.contents(of: own, byteCountMax: ConfigurationFiles.bytesMax)
    } catch {
      // Without its earlier votes this sentinel could vote twice in an epoch.
      throw StartError("Fatal: the sentinel's state can't be read: \(error.reason)", file: own)
    }
  }

  /// Returns nil when the state is on disk, or an error. Blocks. Only one call at a time is allowed.
  ///
  /// - Parameters:
  ///   - users: the words after `user`, for all users
  ///   - warn: logs a line
  func write(_ lines: [SentinelDirectiveLine], users: [[[UInt8]]]? = nil, warn: (String) -> Void) -> String? {
    guard case .configuration(let path) = storage else { return writeOwn(lines, users) }
    let (configuredUsers, environment) = state.withLock { ($0.configuredUsers, $0.environment) }
    func text(_ old: [UInt8]) throws(ConfigurationReason) -> [UInt8] {
      let new: [UInt8] = SentinelConfiguration.rewritten(file: old, state: lines)
      guard let users, users != configuredUsers, let environment else { return new }
      return try Self.usersFile(environment).text(new, users: users)
    }
    guard let failure = ConfigurationFiles.rewrite(path: path, files: files, text: text) else {
      state.withLock { ($0.configured, $0.configuredUsers) = (lines, users ?? configuredUsers) }
      removeLeftover(warn)
      return nil
    }
    guard fallsBack else { return failure }
    // A failed write may leave a file, too.
    state.withLock { $0.leftover = $0.leftover == .absent ? .present : $0.leftover }
    if let second = writeOwn(lines, users) { return "\(failure); \(second)" }
    state.withLock { $0.storage = .own }
    warn("The configuration file can't be rewritten: \(failure). From now on the sentinel's state is in \(own)")
    return nil
  }

  private func writeOwn(_ lines: [SentinelDirectiveLine], _ users: [[[UInt8]]]?) -> String? {
    let (configured, configuredUsers) = state.withLock { ($0.configured, $0.configuredUsers) }
    let saved: SavedUsers = SavedUsers(present: users ?? configuredUsers, configured: configuredUsers)
    let text: [UInt8] = SentinelSavedState.text(state: lines, configured: configured) + saved.text
    // It contains passwords, even if others may read the configuration file.
    return ConfigurationFiles.rewrite(path: own, files: files, permissions: 0o600) { _ in text }
  }

  /// The configuration file now has the contents of the separate file, and will be newer. Removes the separate file, so
  /// that a later start does not prefer it.
  private func removeLeftover(_ warn: (String) -> Void) {
    let leftover = state.withLock { $0.leftover }
    guard leftover != .absent else { return }
    do throws(FileSystemError) {
      if try files.status(of: own) != nil { try files.remove(own) }
      try files.syncDirectory(FilePaths.parent(of: own))
      state.withLock { $0.leftover = .absent }
    } catch {
      if leftover != .irremovable {
        warn("The sentinel's state is in the configuration file, but the separate file can't be removed: \(error)")
      }
      state.withLock { $0.leftover = .irremovable }
    }
  }
}
