internal import TernEngine

/// The beginning of a key's name, for people.
package struct KeyName: Hashable, Sendable {
  static let bytesMax: Int = 100

  package let bytes: [UInt8]
  package let database: Int

  var text: String {
    let name: String = "'\(printable(bytes, count: Self.bytesMax))'"
    return database == 0 ? name : "\(name) of database \(database)"
  }
}

/// A member's keys in the buckets that the leader has asked for.
package struct KeyListing: Hashable, Sendable {
  struct Key: Hashable {
    let name: KeyName
    let digest: UInt64
  }

  /// By the digests of their names.
  var keys: [UInt64: Key] = [:]
  /// False if there were too many keys. Then a key that is not listed may still exist.
  var isComplete: Bool = true

  /// The keys in which this listing is known to differ from the leader's, sorted by name.
  func differences(fromLeader leader: KeyListing) -> [ComparisonResult.DifferingKey] {
    var found: [ComparisonResult.DifferingKey] = []
    for (nameDigest, expected) in leader.keys {
      if let own: Key = keys[nameDigest] {
        if own.digest != expected.digest { found.append(.init(name: expected.name, kind: .changed)) }
      } else if isComplete {
        found.append(.init(name: expected.name, kind: .missing))
      }
    }
    for (nameDigest, own) in keys where leader.isComplete && leader.keys[nameDigest] == nil {
      found.append(.init(name: own.name, kind: .extra))
    }
    return found.sorted { $0.text < $1.text }
  }
}
