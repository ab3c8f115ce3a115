internal import TernEngine

/// What the header of an RDB file says about the moment of its snapshot. It tells one snapshot from another, also in a
/// copy of the file.
package struct RDBLabel: Hashable, Sendable {
  /// Seconds since 1970; 0 if the file does not say.
  package var savedAt: Int64 = 0
  /// The position of the data in their log; nil and 0 if the server had no log.
  package var replicationID: String?
  package var offset: Int64 = 0

  package init(savedAt: Int64, replicationID: String?, offset: Int64) {
    self.savedAt = savedAt
    self.replicationID = replicationID
    self.offset = replicationID == nil ? 0 : offset
  }

  /// Returns nil if there is no file, or if its header cannot be read.
  ///
  /// - Returns: also whether a member of a quorum has saved the file
  package static func read(_ path: String, _ fileSystem: any FileSystem) -> (label: RDBLabel, isFromMember: Bool)? {
    guard var loader: RDBFileLoader = try? RDBFileLoader(fileSystem, path: path, chunkByteCount: 4096) else {
      return nil
    }
    var fields: [String: String] = [:]
    while case .aux(let name, let value)? = try? loader.next() {
      fields[String(decoding: name, as: UTF8.self)] = printable(value, count: 40)
    }
    guard loader.version > 0 else { return nil }
    let label: RDBLabel = RDBLabel(
      savedAt: fields["ctime"].flatMap { Int64($0) } ?? 0, replicationID: fields["repl-id"],
      offset: fields["repl-offset"].flatMap { Int64($0) } ?? 0)
    return (label, isFromMember: fields["tern-history-epoch"] != nil)
  }

  /// Offsets are exact within one history. Otherwise only the clocks can tell.
  package func isOlder(than other: RDBLabel) -> Bool {
    replicationID != nil && replicationID == other.replicationID ? offset < other.offset : savedAt < other.savedAt
  }
}
