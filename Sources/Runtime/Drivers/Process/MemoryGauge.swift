internal import Synchronization
internal import TernNode

/// Measures the process's memory as the kernel counts it. A container may be resized while it runs, so its limit is
/// read again every second.
final class MemoryGauge: Sendable {
  static let shared: MemoryGauge = MemoryGauge()
  /// The control group takes several files to read.
  private static let periodNanoseconds: Int64 = 1_000_000_000

  private let root: String
  private let limit: Atomic<Int>
  private let foreign: Atomic<Int> = Atomic(0)
  private let dueAt: Atomic<Int64> = Atomic(.min)

  /// - Parameter root: tests pass a directory with files of their own
  init(root: String = "") {
    self.root = root
    limit = Atomic(min(Machine.physicalBytes, ControlGroupMemory.current(root: root)?.limit ?? .max))
  }

  /// The machine's memory, or what this process may use of it, as last read.
  var limitBytes: Int { limit.load(ordering: .relaxed) }

  /// - Parameter now: monotonic nanoseconds
  func measure(residentBytes: Int, now: Int64) -> ProcessMemory {
    var memory = ProcessMemory()
    memory.residentBytes = residentBytes
    // Without a free descriptor no file can be read, which must not look like a lifted limit.
    if let droppable: Int = CurrentProcess.droppableBytes(root: root) {
      memory.droppableBytes = droppable
      if now >= dueAt.load(ordering: .relaxed) { readGroup(ownBytes: memory.chargedBytes, now: now) }
    }
    memory.systemBytes = limitBytes
    memory.foreignBytes = foreign.load(ordering: .relaxed)
    return memory
  }

  private func readGroup(ownBytes: Int, now: Int64) {
    dueAt.store(now + Self.periodNanoseconds, ordering: .relaxed)
    let group: ControlGroupMemory? = ControlGroupMemory.current(root: root).flatMap {
      $0.limit < Machine.physicalBytes ? $0 : nil
    }
    limit.store(group?.limit ?? Machine.physicalBytes, ordering: .relaxed)
    foreign.store(max(0, (group?.anonymous ?? 0) - ownBytes), ordering: .relaxed)
  }
}
