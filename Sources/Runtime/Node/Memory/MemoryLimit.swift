internal import TernEngine

/// The limit in force for a node's data, and where it comes from.
///
/// A stated `maxmemory` means what it means in Redis. Without one, the limit is derived from the memory of the machine
/// or container. Every voter holds all data, so a member derives its limit from the voter with the least memory.
package struct MemoryLimit: Equatable, Sendable {
  package enum Source: Equatable, Sendable {
    /// `maxmemory` is stated, perhaps as 0.
    case stated
    /// The memory of this machine or container.
    case machine
    /// The memory of the voter with this name.
    case voter(String)
  }

  /// No derived limit is lower. So a node whose program fills the memory can still keep a few keys.
  static let derivedBytesMin: Int = 16 << 20

  /// 0 is no limit: `maxmemory 0` is stated, or the size of the memory is unknown.
  package let bytes: Int
  package let source: Source

  /// The bytes of data that a process can afford, or nil if the size of its memory is unknown.
  ///
  /// A server gives its data two thirds of the memory, and an embedded node half, since its program may need more at
  /// any time. The rest is for the log, buffers and the old values of snapshots. If the program or other processes take
  /// more than that allows for, the data get three quarters of what they leave.
  ///
  /// - Parameter ownBytes: the resident memory that the engine accounts for, including its free blocks
  static func affordableBytes(in process: ProcessMemory, ownBytes: Int, isEmbedded: Bool) -> Int? {
    let total: Int = process.systemBytes
    guard total > 0 else { return nil }
    let share: Int = isEmbedded ? total / 2 : total / 3 * 2
    // In steps, so that the limit does not change with every measurement.
    let step: Int = max(1, total / 32)
    let otherBytes: Int = max(0, process.chargedBytes - ownBytes) / step * step
    return max(derivedBytesMin, min(share, (total - otherBytes) / 4 * 3))
  }

  package var isDerived: Bool { source != .stated }

  /// The source as INFO names it.
  var sourceName: String {
    switch source {
    case .stated: "maxmemory"
    case .machine: bytes > 0 ? "machine" : "none"
    case .voter(let name): "voter \(name)"
    }
  }

  /// A sentence that states a derived limit and its cause; nil for any other limit.
  package var explanation: String? {
    let owner: String
    switch source {
    case .stated: return nil
    case .machine: owner = "this machine or container"
    case .voter(let name): owner = "the voter \(name)"
    }
    guard bytes > 0 else { return nil }
    return "maxmemory is not set, so the data may take \(InfoBuilder.human(bytes)), which \(owner) can afford."
  }

  /// What an operator can do at the limit.
  package var remedy: String {
    switch source {
    case .stated: "Delete keys, or raise maxmemory"
    case .machine: "Delete keys, add memory, or set maxmemory"
    case .voter(let name): "Delete keys, give \(name) more memory, or set maxmemory"
    }
  }

  /// The error for writes at the limit. It begins with Redis's words, which clients recognize.
  var refusal: CommandError {
    explanation.map { CommandError("\(CommandError.outOfMemory.line) \($0) \(remedy).") } ?? .outOfMemory
  }
}
