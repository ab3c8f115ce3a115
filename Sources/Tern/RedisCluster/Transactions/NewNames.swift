/// The points in a closure where each run asks for something else, such as a key with a UUID.
///
/// Reading it would not help the next run. If there was nothing under the last name, the next one counts as absent too,
/// and the commit checks that. A closure that only depends on its data never gets here: on the same data, it asks for
/// the same names.
struct NewNames {
  /// Counts from the start of the run.
  enum Position: Hashable {
    case key(Int)
    case query(Int)
    case id(Int)
    case uniqueValue(Int)
  }

  /// What the names at a position have in common. On other data, the closure may ask for something unrelated there.
  private var prefixes: [Position: [UInt8]] = [:]

  func includes(_ name: [UInt8], at position: Position) -> Bool {
    prefixes[position].map { name.starts(with: $0) } ?? false
  }

  /// Compares two runs on the same data, and returns whether it has found a position.
  ///
  /// - Parameters:
  ///   - absent: the names that only the first run has asked for
  ///   - lacks: those that have stopped the second
  mutating func learn(from absent: [Position: [UInt8]], and lacks: [Position: [UInt8]]) -> Bool {
    var isFound: Bool = false
    for (position, name) in lacks {
      guard let other: [UInt8] = absent[position] else { continue }
      // Two random names may begin alike by chance, so the prefix only gets shorter.
      prefixes[position] = name.prefix(sharedWith: other).prefix(sharedWith: prefixes[position] ?? name)
      isFound = true
    }
    return isFound
  }
}

extension [UInt8] {
  func prefix(sharedWith other: [UInt8]) -> [UInt8] { zip(self, other).prefix { $0 == $1 }.map(\.0) }
}
