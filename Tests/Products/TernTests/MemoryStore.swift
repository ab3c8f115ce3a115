import Synchronization
import Tern

/// A store that can fail, or hang.
final class MemoryStore: BackupStore {
  struct Unavailable: Error {}

  let objects: Mutex<[String: [UInt8]]> = Mutex([:])
  let fails: Atomic<Bool> = Atomic(false)
  let hangs: Atomic<Bool> = Atomic(false)

  func list() async throws -> [String: Int] { objects.withLock { $0.mapValues(\.count) } }

  func read(_ name: String) async throws -> [UInt8] {
    guard let bytes = objects.withLock({ $0[name] }) else { throw Unavailable() }
    return bytes
  }

  func write(_ name: String, _ bytes: [UInt8]) async throws {
    while hangs.load(ordering: .relaxed) { try await Task.sleep(for: .milliseconds(5)) }
    if fails.load(ordering: .relaxed) { throw Unavailable() }
    objects.withLock { $0[name] = bytes }
  }

  func remove(_ name: String) async throws { objects.withLock { $0[name] = nil } }
}
