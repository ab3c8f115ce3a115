import Testing

@testable import TernQuorum

@Suite struct SeatPlanTests {
  /// A seat is a letter: the first one leads, `?` after it is absent, and `!` is absent for too long.
  @Test(arguments: [
    ("a b c", "", 3, ""), ("a b c", "d", 3, ""), ("a b c?", "d", 3, ""), ("a b c!", "", 3, ""),
    ("a b c!", "d", 3, "+d"),
    ("a b c! d", "", 3, "-c"), ("a b c d", "", 3, "-b"), ("a b c d? e", "", 3, "-d"),
    // An even number is only a step.
    ("a", "b", 3, ""), ("a", "b c", 3, "+b"), ("a b", "c", 3, "+c"), ("a b c", "d", 5, ""), ("a b c! d", "", 5, "-c"),
    // Fewer copies would be less safe, and so would a majority that is not sound.
    ("a b", "", 3, ""), ("a b!", "", 3, ""), ("a b c! d! e!", "", 5, ""), ("a b? c? d?", "", 3, ""),
  ])
  func `the next change`(voters: String, standbys: String, size: Int, change: String) {
    func seats(_ text: String) -> [SeatPlan.Seat] {
      text.split(separator: " ").map {
        SeatPlan.Seat(
          name: String($0.prefix(1)), isSound: $0.count == 1, isUnwanted: $0.hasSuffix("!"), isLeader: $0.hasPrefix("a")
        )
      }
    }
    let name: String = String(change.dropFirst())
    let expected: QuorumMembership.Change? = change.isEmpty ? nil : change.hasPrefix("+") ? .add(name) : .remove(name)
    #expect(SeatPlan(voters: seats(voters), standbys: seats(standbys), size: size).next == expected)
  }
}
