internal import Synchronization
internal import TernEngine
internal import TernFormats
internal import TernNode

/// Reads and writes a node's `SavedRole`. The file only exists while the role differs from the configured one.
/// From any thread, but never under the node's lock.
final class RoleFile: Sendable {
  private struct State {
    /// nil for a node without a directory.
    let path: String?
    /// The `replicaof` that the next start is expected to have.
    var configured: ServerAddress?
    /// The contents of the file.
    var saved: SavedRole?
    /// The file was written for another configuration.
    var isOutdated: Bool
  }

  /// nil before `restore` and after `close`. Held during a write, so that an older role never replaces a newer one.
  private let state: Mutex<State?> = Mutex(nil)
  /// A role is waiting to be written, or its write has failed.
  private let isDue: Atomic<Bool> = Atomic(false)

  /// Gives the node the role that it had when it stopped. Blocks.
  func restore(_ host: NodeHost) throws(StartError) {
    let configuration: Configuration = host.withCore { $0.configuration }
    guard host.options.hasFiles, !configuration.backup.restoresReadOnly else { return }
    let path: String? = configuration.savedRolePath
    let configured: ServerAddress? = configuration.replicaof.address
    guard !configuration.isMember else {
      // The role would be long out of date if this node left its cluster again.
      if let path { try? host.fileSystem.remove(path) }
      return
    }
    let saved: SavedRole? = try Self.read(path, from: host.fileSystem)
    let primary: ServerAddress? = if let saved { saved.primary(whenConfigured: configured) } else { configured }
    let isOutdated: Bool = saved != nil && primary == configured
    state.withLock { $0 = State(path: path, configured: configured, saved: saved, isOutdated: isOutdated) }
    host.withCore { $0.start(following: primary) }
    guard let path, saved != nil else { return }
    let reason: String =
      isOutdated
      ? "since its configured role has changed. \(path) no longer applies"
      : "as it was before the restart. To start it as configured, delete \(path)"
    host.log(.notice, "This node is \(Self.describe(primary)), \(reason)")
  }

  /// Removes a file that no longer applies, so that it cannot apply again when the configuration is changed back. Call
  /// this after loading, when the directory is known to be this node's. Blocks.
  func removeIfOutdated(_ host: NodeHost) {
    state.withLock { state in
      if state?.isOutdated == true { write(nil, &state, host) }
    }
  }

  /// The next `saveIfDue` or `close` writes the present role.
  func requestSave() { isDue.store(true, ordering: .relaxed) }

  func saveSoon(_ host: NodeHost) {
    requestSave()
    host.inBackground { self.saveIfDue(host) }
  }

  /// CONFIG REWRITE has put this `replicaof` into the configuration file.
  func noteConfigured(_ primary: ServerAddress?) {
    state.withLock { $0?.configured = primary }
    requestSave()
  }

  /// Completes the last write. Blocks.
  func close(_ host: NodeHost) {
    saveIfDue(host)
    state.withLock { $0 = nil }
  }

  /// Blocks.
  func saveIfDue(_ host: NodeHost) {
    let change: Int? = state.withLock { state in
      guard let known: State = state, isDue.exchange(false, ordering: .relaxed) else { return nil }
      guard let (source, change) = host.withCore({ $0.settledRole }) else {
        requestSave()
        return nil
      }
      write(SavedRole(configured: known.configured, primary: source.address), &state, host)
      return change
    }
    guard let change else { return }
    let now: Int64 = host.clock.wallMilliseconds()
    host.withCore { $0.roleSaveEnded(change: change, now: now) }
  }

  private func write(_ role: SavedRole?, _ state: inout State?, _ host: NodeHost) {
    guard role != state?.saved else { return }
    let consequence: String = "After a restart in the wrong role, writes can be lost"
    do throws(FileSystemError) {
      if let path: String = state?.path {
        try Self.replace(path, with: role, in: host.fileSystem)
      } else if role != nil {
        host.log(.warning, "This node has no directory in which to save its new role. \(consequence)")
      }
      state?.saved = role
      state?.isOutdated = false
    } catch {
      requestSave()
      host.log(.warning, "This node cannot save its role: \(error). \(consequence)")
    }
  }

  private static func replace(_ path: String, with role: SavedRole?, in files: any FileSystem) throws(FileSystemError) {
    if let role {
      // If only the directory cannot be synced, the file still survives everything but a power failure.
      _ = try files.replaceContents(of: path, with: role.text, temporary: path + ".tmp")
    } else if try files.status(of: path) != nil {
      try files.remove(path)
      try? files.syncDirectory(FilePaths.parent(of: path))
    }
  }

  private static func read(_ path: String?, from files: any FileSystem) throws(StartError) -> SavedRole? {
    // Loading has the better messages for a directory that cannot be used.
    guard let path, (try? files.status(of: path)) != nil else { return nil }
    do {
      return try files.contents(of: path, byteCountMax: 64 << 10).map { try SavedRole(text: $0) }
    } catch {
      let reason: String = (error as? FileSystemError)?.reason ?? "\(error)"
      throw StartError(
        "The role of this node cannot be read: \(reason). Configure its present role, and delete this file", file: path)
    }
  }

  private static func describe(_ primary: ServerAddress?) -> String {
    primary.map { "a replica of \($0)" } ?? "a primary"
  }
}
