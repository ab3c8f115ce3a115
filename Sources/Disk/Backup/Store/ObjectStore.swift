/// Why a backup cannot be written or restored.
package struct BackupError: Error, Hashable, Sendable, CustomStringConvertible {
  package enum Kind: Sendable {
    /// A call has failed, and may succeed later.
    case store
    /// The place is no longer the one that was written to, as after a mount.
    case moved
    /// An object's bytes are not those that were written.
    case damage
    /// An object is missing.
    case gap
    /// The data, or what was asked for, cannot be restored.
    case refusal
  }

  package let description: String
  package let kind: Kind

  static let replacedPlace: BackupError = BackupError("its place has been replaced or emptied", .moved)

  package init(_ description: String, _ kind: Kind = .refusal) {
    self.description = description
    self.kind = kind
  }
}

/// The place of a backup: a flat set of named objects. Calls block, and come from several threads.
package protocol ObjectStore: Sendable {
  /// The sizes by name. A place that does not exist yet is empty.
  func list() throws(BackupError) -> [String: Int]
  func read(_ name: String) throws(BackupError) -> [UInt8]
  /// The object is whole and durable when this returns. After an error, a part of it may be left.
  func write(_ name: String, _ bytes: [UInt8]) throws(BackupError)
  func remove(_ name: String) throws(BackupError)
  /// Whether the object is certainly not there. Only a store that can tell at no cost implements it.
  func lacks(_ name: String) -> Bool
}

extension ObjectStore {
  package func lacks(_ name: String) -> Bool { false }
}

/// Work that a state machine of the backup leaves to its driver, since it blocks or takes long.
package enum BackupRequest: Sendable {
  case list
  case read(String)
  /// `beside` names an earlier object. If that is gone, the place has been replaced.
  case write(String, [UInt8], beside: String?)
  case remove(String)
  /// Needs only the processor, or the node's own disk.
  case compute(@Sendable () throws(BackupError) -> any Sendable)

  package typealias Answer = Result<any Sendable, BackupError>

  /// Blocks.
  package func perform(on store: any ObjectStore) -> Answer {
    do throws(BackupError) {
      switch self {
      case .list: return .success(try store.list())
      case .read(let name): return .success(try store.read(name))
      case .write(let name, let bytes, let beside):
        if let beside, store.lacks(beside) { throw .replacedPlace }
        return .success(try store.write(name, bytes))
      case .remove(let name): return .success(try store.remove(name))
      case .compute(let body): return .success(try body())
      }
    } catch {
      if case .compute = self { return .failure(error) }
      return .failure(error.kind == .moved ? error : BackupError(error.description, .store))
    }
  }
}
