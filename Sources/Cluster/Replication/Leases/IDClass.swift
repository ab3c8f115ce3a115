/// The ids that leave `remainder` when divided by `modulus`. The leader assigns a different class to itself and to each
/// holder of a read lease, so that two members rarely choose the same new id. This only avoids conflicts: safety does
/// not depend on it, since the leader checks every id.
package struct IDClass: Equatable, Sendable {
  package static let modulusMax: Int = 1024
  /// The class that contains every id, for when no other member chooses ids.
  package static let all: IDClass = IDClass(member: 0, of: 1)

  package let remainder: Int
  package let modulus: Int

  /// Creates the class for the member with the index `member`. The numbers may come from a peer, so values out of range
  /// are clamped or wrapped instead of trapping.
  package init(member: Int, of memberCount: Int) {
    modulus = min(max(1, memberCount), Self.modulusMax)
    remainder = max(0, member) % modulus
  }

  /// Returns the lowest id of this class that is greater than `floor`, or nil if that id would overflow `Int`. `floor`
  /// must not be negative.
  package func id(above floor: Int) -> Int? {
    let distance: Int = modulus - (floor % modulus + modulus - remainder) % modulus
    return floor <= .max - distance ? floor + distance : nil
  }
}
