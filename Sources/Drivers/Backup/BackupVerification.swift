internal import TernEngine
internal import TernNode
internal import TernPersistence

/// Tries whether a backup can be restored. A small one is restored into a scratch node. A large one would need as much memory again as the
/// node itself, so each of its keys and commands is decoded and dropped.
enum BackupVerification {
  private static let restoredBytesMax: Int64 = 32 << 20

  /// Only the driver that restores it uses it, under `lock`.
  private final class ScratchNode: @unchecked Sendable {
    let lock: HostLock = HostLock()
    let core: NodeCore

    init(_ configuration: Configuration, _ modules: NodeModules, now: Int64) {
      core = NodeCore(
        configuration: configuration, identity: .init(runID: String(repeating: "0", count: 40)), modules: modules,
        random: SystemRandomNumberGenerator(), now: now, monotonicNanoseconds: { FileClock.monotonicNanoseconds() })
    }
  }

  static func verify(_ plan: RestorePlan, in store: any ObjectStore, like node: CoreAccess, isCancelled: Flag) throws(BackupError) {
    let (real, usedBytes): (Configuration, Int) = node.get((Configuration(), 0)) { ($0.configuration, $0.engine.usedBytes) }
    guard max(Int64(usedBytes), 4 * Int64(plan.byteCount)) + plan.logByteCount <= restoredBytesMax else {
      return try decode(plan, in: store, isCancelled)
    }
    var configuration: Configuration = Configuration()
    configuration.savePoints = SavePoints([])
    configuration.databases = real.databases
    configuration.propagationErrorBehavior = .panic
    let scratch: ScratchNode = ScratchNode(configuration, node.get(NodeModules()) { $0.modules }.renewed(), now: node.now())
    let driver: PersistenceDriver = PersistenceDriver(
      withCore: { body in scratch.lock.withLock { body(scratch.core) } }, fileSystem: MemoryFileSystem(), log: { _, _ in }, now: node.now)
    _ = try driver.restore([plan], from: store, configuration)
  }

  private static func decode(_ plan: RestorePlan, in store: any ObjectStore, _ isCancelled: Flag) throws(BackupError) {
    var parser: AOFParser = AOFParser(rdbOptions: .init(stringBytesMax: Engine.valueBytesMax))
    _ = try plan.read(from: store) { bytes, object throws(BackupError) in
      guard !isCancelled.isUp else { throw BackupError("the node is stopping") }
      bytes.withUnsafeBytes { parser.append($0) }
      do throws(AOFParser.Malformed) {
        while try parser.next() != nil {}
      } catch {
        throw BackupError("\(object.name): \(error.reason)")
      }
    }
    guard (try? parser.finish()) == .complete else { throw BackupError("the log ends within a command") }
  }
}
