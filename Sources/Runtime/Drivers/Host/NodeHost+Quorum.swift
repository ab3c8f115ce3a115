import TernEngine
internal import TernFormats
internal import TernNode
internal import TernReplication

/// Writes the file of promises on its own thread, as a fence must not wait until a save has finished.
final class QuorumStore: @unchecked Sendable {
  private let lock = HostLock()
  private var worker: Worker?
  private var isOver = false

  /// Returns false if there is no thread to run it.
  func run(_ body: @escaping @Sendable () -> Void) -> Bool {
    lock.withLock {
      if isOver { return false }
      if worker == nil { worker = Worker() }
      worker?.run(body)
      return worker != nil
    }
  }

  /// Returns when all started writes have finished.
  func end() {
    let worker = lock.withLock {
      isOver = true
      defer { self.worker = nil }
      return self.worker
    }
    worker?.end()
  }
}

/// Disk operations for the members of a quorum.
extension NodeHost {
  private var quorumStatePath: String { withCore { $0.quorumStatePath } }

  /// Lets the node take part in a group that sentinels watch, or continue in one. Blocks.
  func prepareToJoin(_ configuration: Configuration) {
    guard options.hasFiles, configuration.joinsWatchedGroup, let path: String = configuration.watchedStatePath else {
      return
    }
    let past = WatchedPast(path: path, in: fileSystem)
    withCore { $0.prepareToJoin(past, statePath: path) }
  }

  /// Removes the promise of a node that no longer takes part in a watched group, because it would vouch for writes that
  /// the group has never seen. Call this only when the directory is locked: the file may be another process's. Blocks.
  func removeUnusedPromise(_ configuration: Configuration) throws(StartError) {
    guard options.hasFiles, !configuration.joinsWatchedGroup, !configuration.backup.restoresReadOnly,
      let path: String = configuration.watchedStatePath, (try? fileSystem.status(of: path)) != nil
    else { return }
    do throws(FileSystemError) { try fileSystem.remove(path) } catch {
      throw StartError("Fatal: the state of this node's former quorum can't be removed: \(error.reason)", file: path)
    }
  }

  /// Loads this member's promises, if it is a member. Blocks.
  func startQuorum() throws(StartError) {
    guard let configuration: Configuration = withCore({ $0.quorum == nil ? nil : $0.configuration }) else { return }
    var repair: DataRepair = DataRepair(
      fileSystem, configuration, watched: withCore { $0.watchedIdentity }, now: clock.wallMilliseconds())
    let promise: QuorumPromise?
    do throws(AOFError) { promise = try repair.promiseAtStart(on: Self.presentBoot(configuration)) } catch {
      throw StartError(error.message, file: error.file)
    }
    for notice in repair.notices { log(.warning, notice.text) }
    let now: Int64 = clock.wallMilliseconds()
    withCore { $0.startQuorum(promise, as: repair.own, now: now) }
  }

  /// Runs on the main loop.
  func storeQuorumState(_ bytes: [UInt8]) {
    let path = quorumStatePath
    let joining: Configuration? = withCore { $0.quorum == nil ? $0.configuration : nil }
    let isBegun = effects.quorumStore.run { [self] in
      if let joining { DataRepair(fileSystem, joining, now: 0).noteOrigin(on: Self.presentBoot(joining)) }
      let failure = writeQuorumState(bytes, path)
      let now = clock.wallMilliseconds()
      withCore { $0.quorumStateStored(failure: failure, now: now) }
    }
    guard !isBegun else { return }
    let now = clock.wallMilliseconds()
    withCore { $0.quorumStateStored(failure: "the node is stopping", now: now) }
  }

  /// nil if the system does not identify its boots.
  private static func presentBoot(_ configuration: Configuration) -> BootRecord? {
    Machine.bootID.map { BootRecord(boot: $0, mount: SystemFile.mountID(of: configuration.dataDirectory)) }
  }

  /// Returns an error. A promise that might not survive a power failure does not count as written.
  private func writeQuorumState(_ bytes: [UInt8], _ path: String) -> String? {
    do throws(FileSystemError) {
      return try fileSystem.replaceContents(of: path, with: bytes, temporary: path + ".tmp")?.description
    } catch {
      return error.description
    }
  }

  /// All files are written and synced. If they contain everything that was acknowledged, this is recorded, so that the
  /// next start is trusted.
  func endQuorum() {
    effects.quorumStore.end()
    let now = clock.wallMilliseconds()
    guard let bytes = withCore({ $0.quorumEnd(now: now) }) else { return }
    if let failure = writeQuorumState(bytes, quorumStatePath) {
      log(.warning, "Cannot record the clean shutdown: \(failure)")
    }
  }
}
