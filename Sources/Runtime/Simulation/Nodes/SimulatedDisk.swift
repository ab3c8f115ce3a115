internal import Synchronization
internal import TernEngine
internal import TernFormats
internal import TernNode

/// The files of a simulated node, on a disk in memory. Like a real one, it loses data at a power failure; faults and
/// damage are injected.
struct SimulatedDisk {
  static let directory: String = "/data"
  private static let snapshotPath = "/data/dump.rdb"
  private static let bytesMax = 64 << 20
  /// The unit in which a disk writes.
  private static let blockBytes = 512

  private(set) var files = FaultyFileSystem<MemoryFileSystem>()
  /// The file of promises, whose name depends on the kind of the node's group.
  var promisePath: String = "/data/tern-quorum.state"
  /// The `SavedRole` of a node in a watched group; nil if it has never changed its role.
  var role: ReplicationSource?
  private var spell: FailingSpell?
  /// All writes fail. Existing files can be read, synced and removed.
  var isFull = false { didSet { planFaults() } }
  /// Files are damaged, and no start has established yet that nothing depends on the lost data.
  var isDamaged = false
  /// The file of promises was replaced, and its directory could not be synced: a power failure may bring the old one
  /// back.
  private(set) var promiseIsInDoubt = false

  init() { makeDirectory() }

  private func makeDirectory() {
    try? files.createDirectory(Self.directory)
    try? files.syncDirectory("/")
  }

  /// The machine gets a new, empty disk.
  mutating func wipe() {
    files = FaultyFileSystem<MemoryFileSystem>()
    spell = nil
    role = nil
    isFull = false
    isDamaged = false
    promiseIsInDoubt = false
    makeDirectory()
  }

  /// Discards unsynced data, except for a random part: the ends of files, and changes of directories, each
  /// independently.
  ///
  /// - Parameter leavesGarbage: some blocks of the remaining ends contain other data, since the file had grown on disk
  ///   before its bytes were written. Returns whether there are such blocks.
  @discardableResult
  mutating func losePower(using random: inout some RandomNumberGenerator, leavesGarbage: Bool = false) -> Bool {
    var draws = SplitMix64(seed: random.next())
    var other = SplitMix64(seed: random.next())
    var third = SplitMix64(seed: leavesGarbage ? random.next() : 0)
    promiseIsInDoubt = false
    var zeroed = 0
    var bad: [(path: String, block: Range<Int>)] = []
    files.powerLoss(
      tear: { _, unsynced in Int.random(in: 0...unsynced, using: &draws) }, keep: { _ in Bool.random(using: &other) },
      hole: { path, block in
        guard leavesGarbage else { return false }
        switch Int.random(in: 0..<4, using: &third) {
        case 0:
          zeroed += 1
          return true
        case 1: bad.append((path, block))
        default: break
        }
        return false
      })
    for (path, block) in bad { overwrite(block, of: path, using: &third) }
    guard zeroed + bad.count > 0 else { return false }
    isDamaged = true
    return true
  }

  /// Damages one of the files: overwrites a block, flips a bit, cuts its end, or removes it. Returns what it has done;
  /// nil if there is no file.
  mutating func rot(using random: inout some RandomNumberGenerator) -> String? {
    var draws = SplitMix64(seed: random.next())
    var found: [(path: String, byteCount: Int)] = []
    for directory in [Self.directory, logConfiguration.appendDirectory] {
      for name in (try? files.base.entries(of: directory)) ?? [] {
        let path = FilePaths.join(directory, name)
        guard let status = try? files.base.status(of: path), !status.isDirectory, status.byteCount > 0 else { continue }
        found.append((path, status.byteCount))
      }
    }
    guard let (path, byteCount) = found.randomElement(using: &draws) else { return nil }
    let start = Int.random(in: 0...((byteCount - 1) / Self.blockBytes), using: &draws) * Self.blockBytes
    let offset: Int = Int.random(in: 0..<byteCount, using: &draws)
    var bytes: [UInt8] = read(path) ?? []
    isDamaged = true
    switch Int.random(in: 0..<7, using: &draws) {
    case 0...1:
      overwrite(start..<min(byteCount, start + Self.blockBytes), of: path, using: &draws)
      return "garbage in \(path), from offset \(start) on"
    case 2...3:
      bytes[offset] ^= 1 << UInt8.random(in: 0..<8, using: &draws)
      put(bytes, at: path)
      return "a flipped bit in \(path), at offset \(offset)"
    case 4...5:
      put(Array(bytes[..<offset]), at: path)
      return "only \(offset) of \(byteCount) bytes of \(path)"
    default:
      try? files.base.remove(path)
      try? files.base.syncDirectory(FilePaths.parent(of: path))
      return "lost \(path)"
    }
  }

  /// Simulates an operator who replaces this member's log with the log of another member.
  mutating func replaceLog(byThatOf other: SimulatedDisk) {
    for path in (try? logConfiguration.paths(files.base)) ?? [] { try? files.base.remove(path) }
    for path in (try? logConfiguration.paths(other.files.base)) ?? [] { put(other.read(path) ?? [], at: path) }
    try? files.base.syncDirectory(logConfiguration.appendDirectory)
    isDamaged = true
  }

  /// The machine starts without its volume, on an empty directory. Returns the volume.
  mutating func unmount() -> SimulatedDisk {
    defer { wipe() }
    return self
  }

  private func overwrite(_ block: Range<Int>, of path: String, using random: inout SplitMix64) {
    guard var bytes = read(path), block.upperBound <= bytes.count else { return }
    for i in block {
      bytes[i] = (i - block.lowerBound).isMultiple(of: 16) ? 10 : UInt8.random(in: 0x80...0xff, using: &random)
    }
    put(bytes, at: path)
  }

  private func put(_ bytes: [UInt8], at path: String) {
    guard let file = try? files.base.open(path, for: .replace) else { return }
    try? file.writeAll(bytes)
    try? file.sync()
    try? file.close()
  }

  /// A start has read everything.
  mutating func provedGood() { isDamaged = false }

  /// The process has ended, and the kernel writes its data.
  mutating func outliveProcess() {
    _ = endSpell()
    files.processDeath()
  }

  /// From now on each write and each sync fails with the probability `share`.
  mutating func beginSpell(_ share: Double, using random: inout some RandomNumberGenerator) {
    let spell = FailingSpell(seed: random.next(), share: share)
    self.spell = spell
    planFaults()
  }

  private func planFaults() {
    let (spell, isFull) = (spell, isFull)
    guard spell != nil || isFull else { return files.plan(nil) }
    files.plan { _, operation, _ in
      // ENOSPC
      if isFull, case .write = operation { return .error(28) }
      return spell?.fault(operation)
    }
  }

  /// Returns how often it has failed.
  mutating func endSpell() -> Int {
    defer {
      spell = nil
      planFaults()
    }
    return spell?.count ?? 0
  }

  var promise: [UInt8]? { read(promisePath) }

  private func read(_ path: String) -> [UInt8]? {
    (try? files.base.contents(of: path, byteCountMax: Self.bytesMax)) ?? nil
  }

  /// Returns nil if there is no snapshot.
  func openSnapshot() throws -> RDBFileLoader? { try RDBFileLoader(files, path: Self.snapshotPath) }

  /// Why it could not be written; nil: it is on the disk.
  func store(snapshot bytes: [UInt8]) -> String? {
    do throws(FileSystemError) {
      return try replace(Self.snapshotPath, bytes)?.description
    } catch {
      return error.description
    }
  }

  mutating func store(promise bytes: [UInt8]) -> String? {
    do throws(FileSystemError) {
      let doubt = try replace(promisePath, bytes)
      promiseIsInDoubt = doubt != nil
      return doubt?.description
    } catch {
      return error.description
    }
  }

  private func replace(_ path: String, _ bytes: [UInt8]) throws(FileSystemError) -> FileSystemError? {
    try files.replaceContents(of: path, with: bytes, temporary: path + ".tmp")
  }

  /// The configuration with this disk's directory.
  func withDirectory(_ configuration: Configuration) -> Configuration {
    var adjusted: Configuration = configuration
    adjusted.dir.path = Self.directory
    return adjusted
  }

  var logConfiguration: AOFStore.Configuration { AOFStore.Configuration(directory: Self.directory) }
}

/// A period in which a disk fails sometimes: it is full, returns errors, or loses data during a sync.
private final class FailingSpell: Sendable {
  private struct State {
    var draws: SplitMix64
    var count = 0
  }

  private let share: Double
  private let state: Mutex<State>

  init(seed: UInt64, share: Double) {
    self.share = share
    state = Mutex(State(draws: SplitMix64(seed: seed)))
  }

  var count: Int { state.withLock { $0.count } }

  func fault(_ operation: FileSystemError.Operation) -> FileFault? {
    switch operation {
    case .write, .sync, .truncate, .syncDirectory: break
    default: return nil
    }
    let share = share
    return state.withLock { state -> FileFault? in
      guard Double.random(in: 0..<1, using: &state.draws) < share else { return nil }
      state.count += 1
      let isFirst = Bool.random(using: &state.draws)
      switch operation {
      case .sync: return isFirst ? .error(5) : .droppedPages(5)
      case .write: return isFirst ? .error(28) : .shortWrite(Int.random(in: 1...60, using: &state.draws))
      default: return .error(5)
      }
    }
  }
}
