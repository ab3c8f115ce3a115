/// Why a backup cannot be written or restored.
package struct BackupError: Error, Hashable, Sendable, CustomStringConvertible {
  package enum Kind: Sendable {
    /// A request to the store failed. Retrying the request may succeed.
    case store
    /// The store is no longer the one that received the earlier uploads, for example because a volume was mounted over
    /// the backup's folder.
    case moved
    /// The bytes of an object differ from the bytes that were written.
    case damage
    /// An object that the backup needs is missing from the store.
    case gap
    /// The operation is impossible as requested, for example because the backup does not cover the requested time or
    /// its data cannot be loaded.
    case refusal
  }

  package let description: String
  package let kind: Kind

  static let replacedStore: BackupError = BackupError("its place has been replaced or emptied", kind: .moved)

  package init(_ description: String, kind: Kind = .refusal) {
    self.description = description
    self.kind = kind
  }
}

/// The storage that holds a backup: a flat set of named objects. The methods block, and may be called from several
/// threads at the same time.
package protocol ObjectStore: Sendable {
  /// Returns the size in bytes of each object, by name. A store that has not been created yet returns an empty listing.
  func list() throws(BackupError) -> [String: Int]
  func read(_ name: String) throws(BackupError) -> [UInt8]
  /// Writes an object, which is complete and durable when the call returns. A failed call may leave a truncated object.
  func write(_ name: String, _ bytes: [UInt8]) throws(BackupError)
  func remove(_ name: String) throws(BackupError)
  /// Returns true only if the object is known not to exist. A store implements this method only if the check is cheap.
  /// The default implementation returns false.
  func lacks(_ name: String) -> Bool
}

extension ObjectStore {
  package func lacks(_ name: String) -> Bool { false }
}

/// Blocking or slow work that a backup state machine asks its driver to perform.
package enum BackupRequest: Sendable {
  case list
  case read(String)
  /// Writes an object. `beside` names an object that was uploaded earlier. If that earlier object is gone, the store
  /// has been replaced or emptied, and the write fails.
  case write(String, [UInt8], beside: String?)
  case remove(String)
  /// Work that does not involve the store, and needs only the processor or the node's local disk.
  case compute(@Sendable () throws(BackupError) -> any Sendable)

  package typealias Answer = Result<any Sendable, BackupError>

  /// Executes the request, and blocks the calling thread until the request has completed.
  package func perform(on store: any ObjectStore) -> Answer {
    do throws(BackupError) {
      switch self {
      case .list: return .success(try store.list())
      case .read(let name): return .success(try store.read(name))
      case .write(let name, let bytes, let beside):
        if let beside, store.lacks(beside) { throw .replacedStore }
        return .success(try store.write(name, bytes))
      case .remove(let name): return .success(try store.remove(name))
      case .compute(let body): return .success(try body())
      }
    } catch {
      if case .compute = self { return .failure(error) }
      return .failure(error.kind == .moved ? error : BackupError(error.description, kind: .store))
    }
  }
}
