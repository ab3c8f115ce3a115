internal import TernEngine

/// Compares values whatever their encoding is. Writes may be paused meanwhile, so the common types avoid `valueDigest`,
/// which takes at least one SHA-1 for each element.
extension Entry {
  /// - Parameter time: fields of a hash that expire until then are ignored
  func hasSameValue(as other: Entry, after time: Int64) -> Bool {
    guard type == other.type else { return false }
    switch type {
    case .hash: return fieldHashes(after: time) == other.fieldHashes(after: time)
    case .list, .set, .sortedSet: return elementHashes == other.elementHashes
    case .string, .stream, .module: return valueDigest == other.valueDigest
    }
  }

  /// A hash of each field that lives longer than `time`. Either side removes the others when it finds them.
  func fieldHashes(after time: Int64) -> Set<[UInt64]> {
    var fields: Set<[UInt64]> = []
    forEachField { field, value, expiry in
      if expiry ?? .max > time { fields.insert([XXH3.hash(field), XXH3.hash(value), UInt64(bitPattern: expiry ?? 0)]) }
    }
    return fields
  }

  /// In an order that depends only on the value. Each member of a sorted set is followed by its score.
  private var elementHashes: [UInt64] {
    var hashes: [UInt64] = []
    switch type {
    case .list: forEachElement { hashes.append(XXH3.hash($0)) }
    case .set:
      forEachMember { hashes.append(XXH3.hash($0)) }
      hashes.sort()
    case .sortedSet:
      forEachScored { member, score in
        hashes.append(XXH3.hash(member))
        hashes.append(score.bitPattern)
      }
    case .string, .hash, .stream, .module: break
    }
    return hashes
  }
}
