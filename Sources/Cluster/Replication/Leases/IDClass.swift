/// A residue class of new ids. The leader gives a different one to itself and to each holder of a read lease, so that
/// members rarely choose the same id. Safety does not depend on that, since the leader checks every id.
package struct IDClass: Equatable, Sendable {
  package static let modulusMax: Int = 1024
  /// All ids, for a member without competition.
  package static let all: IDClass = IDClass(member: 0, of: 1)

  package let remainder: Int
  package let modulus: Int

  /// Takes any numbers, since they come from a peer.
  package init(member: Int, of memberCount: Int) {
    modulus = min(max(1, memberCount), Self.modulusMax)
    remainder = max(0, member) % modulus
  }

  /// The lowest id of this class above `floor`, which is not negative. Returns nil after an overflow.
  package func id(above floor: Int) -> Int? {
    let distance: Int = modulus - (floor % modulus + modulus - remainder) % modulus
    return floor <= .max - distance ? floor + distance : nil
  }
}
