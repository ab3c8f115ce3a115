import TernWire

/// How one instance reads and writes a collection of records.
package struct CollectionStatus: Hashable, Sendable {
  /// As `shownName` returns it.
  package var name: String
  /// The version of the instance's type, and thus the newest that it reads.
  package var version: Int
  /// The version in which it stores new records. It is lower than `version` while the deploy can be rolled back.
  package var storedVersion: Int
  /// The version that was declared final; 1 if none was.
  package var finalVersion: Int
  /// The keys with the collection's prefix that it cannot read.
  package var unreadableCount: Int = 0
  /// One of these keys may be a record.
  package var failsQueries: Bool = false
  /// Its records refer to others. The doctor of 0.7.0 reads this.
  package var hasReferences: Bool = false
  /// What the instance's audit of the records has found, as sentences. They are not sent, since each instance checks
  /// its own copy.
  package var findings: [String] = []
  /// One of the findings makes requests fail.
  package var breaksRules: Bool = false

  package init(name: String, version: Int, storedVersion: Int, finalVersion: Int) {
    self.name = Self.shownName(name)
    self.version = version
    self.storedVersion = storedVersion
    self.finalVersion = finalVersion
  }

  /// A collection's name in printable ASCII.
  package static func shownName(_ name: String) -> String { printable(name.utf8, count: 1000) }
}

/// The form on the wire: one line for each collection, with comma-separated numbers, a space and the name. Further
/// numbers are skipped.
extension CollectionStatus {
  /// nil if it would be too long for a status.
  package static func text(of collections: [CollectionStatus]) -> String? {
    let lines: [String] = collections.map {
      "\($0.version),\($0.storedVersion),\($0.finalVersion),\($0.unreadableCount),\($0.failsQueries ? 1 : 0),"
        + "\($0.hasReferences ? 1 : 0) \($0.name)"
    }
    let text: String = lines.joined(separator: "\n")
    return text.utf8.count < PeerLink.limits.bulkBytesMax - 100 ? text : nil
  }

  /// nil if a line is malformed.
  static func list(in text: String) -> [CollectionStatus]? {
    var collections: [CollectionStatus] = []
    for line in text.split(separator: "\n") {
      let parts: [Substring] = line.split(separator: " ", maxSplits: 1, omittingEmptySubsequences: false)
      guard parts.count == 2, case let numbers = parts[0].split(separator: ",").prefix(6).compactMap({ Int($0) }),
        numbers.count >= 5
      else {
        return nil
      }
      var status = CollectionStatus(
        name: String(parts[1]), version: numbers[0], storedVersion: numbers[1], finalVersion: numbers[2])
      status.unreadableCount = numbers[3]
      status.failsQueries = numbers[4] != 0
      status.hasReferences = numbers.count > 5 && numbers[5] != 0
      collections.append(status)
    }
    return collections
  }
}
