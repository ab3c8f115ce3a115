import TernQuorum
import TernWire
import Testing

/// Values that members and sentinels write for each other are read unchanged, and anything else is rejected.
@Suite struct QuorumFormatTests {
  private static let members = ["a:1", "[::1]:2", "c.example:3"]

  // MARK: versions

  @Test(arguments: ["0.0", "7.3", "9223372036854775807.9223372036854775807"])
  func `a version reads as it is written`(text: String) {
    #expect(QuorumMembership.Version(text)?.description == text)
  }

  @Test(arguments: ["", "1", "1.", ".1", "1.2.3", "-1.0", "x.0", "1.9223372036854775808"])
  func `a malformed version is refused`(text: String) { #expect(QuorumMembership.Version(text) == nil) }

  @Test func `versions are ordered by epoch, then by number`() {
    let versions = ["2.9", "10.1", "10.2", "0.0"].compactMap { QuorumMembership.Version($0) }
    #expect(versions.sorted().map(\.description) == ["0.0", "2.9", "10.1", "10.2"])
  }

  // MARK: members

  @Test(arguments: [1, 2, 3, 4, 30, MemberNames.countMax]) func `a change of the members reads as it is written`(
    count: Int
  ) {
    let names = (1...count).map { "node-\($0):6379" }
    for copies in (count / 2 + 1)...count {
      let membership = QuorumMembership(version: .init(epoch: 7, number: 3), names: names, copies: copies)
      #expect(QuorumMembership(text: membership.text) == membership)
    }
  }

  @Test func `more members than the limit are refused in every format`() {
    let names = (0...MemberNames.countMax).map { "node-\($0):6379" }
    let membership = QuorumMembership(version: .init(epoch: 1, number: 1), names: names, copies: names.count)
    #expect(QuorumMembership(text: membership.text) == nil)
    #expect(
      FenceAnswer(
        Self.sent(.init(position: .init(historyEpoch: 1, offset: 1), isTrusted: true, boots: 1, membership: membership))
      ) == nil)
    #expect(MemberNames.list(names.joined(separator: ",")).count == MemberNames.countMax)
  }

  @Test(arguments: [
    ("a:1,b:2", ["a:1", "b:2"]), ("a:1 b:2 ", ["a:1", "b:2"]), ("", []), ("a:1,\u{1}:2,ü:3", ["a:1"]),
  ])
  func `a list of names has no malformed one`(text: String, names: [String]) {
    #expect(MemberNames.list(text) == names)
  }

  @Test(arguments: [
    "a:1": "a 1", "[::1]:65535": "::1 65535", "a": nil, "a:0": nil, ":1": nil, "a:65536": nil, "[]:1": nil, "a:x": nil,
  ])
  func `a name consists of a host and a port`(name: String, parts: String?) {
    #expect(MemberNames.endpoint(name).map { "\($0.host) \($0.port)" } == parts)
  }

  /// (members, copies, answers)
  @Test(arguments: [(1, 1, 1), (2, 2, 2), (3, 2, 2), (3, 3, 2), (4, 3, 3), (5, 3, 3), (5, 5, 3)])
  func `enough answers meet every set of members that may have acknowledged a write`(row: (Int, Int, Int)) {
    let names = (1...row.0).map { "\($0)" }
    let configured = QuorumMembership(names: names, copies: row.1)
    let changed = QuorumMembership(version: .init(epoch: 1, number: 1), names: names, copies: row.1)
    #expect(configured.answersNeeded == row.2 && changed.answersNeeded == row.2)
    #expect(configured.answersNeeded + configured.copies > names.count)
  }

  // MARK: answers to a fence

  private static func sent(_ answer: FenceAnswer) -> RESPValue { answer.reply }

  private static func answer(_ lastLed: UInt64? = nil, trusted: Bool = true) -> FenceAnswer {
    FenceAnswer(
      position: .init(historyEpoch: 4, offset: 900), isTrusted: trusted, boots: 17,
      membership: .init(version: .init(epoch: 3, number: 1), names: members, copies: 2), keys: 12, lastLed: lastLed)
  }

  @Test(arguments: [answer(), answer(4), answer(trusted: false)]) func `an answer reads as it is written`(
    answer: FenceAnswer
  ) {
    #expect(FenceAnswer(answer.reply) == answer)
  }

  @Test func `an answer may have more fields one day`() {
    let fields = Self.sent(Self.answer()).elements ?? []
    #expect(fields.count == 17)
    #expect(FenceAnswer(.array(fields + [.integer(1)])) == Self.answer())
    // Earlier releases send ten, thirteen or fourteen.
    #expect(FenceAnswer(.array(Array(fields.prefix(14)))) == Self.answer())
    #expect(FenceAnswer(.array(Array(fields.prefix(13)))) == Self.answer())
    #expect(FenceAnswer(.array(Array(fields.prefix(10)))) == Self.answer())
    #expect(FenceAnswer(.array(Array(fields.prefix(9)))) == nil)
    var owing: FenceAnswer = Self.answer()
    (owing.owed, owing.cluster) = (QuorumPosition(historyEpoch: 5, offset: 7), "0123456789abcdef")
    owing.knowsCommit = true
    #expect(FenceAnswer(Self.sent(owing)) == owing)
  }

  /// The index of a field, and a value that it must not have.
  @Test(arguments: [
    (0, "-1"), (0, "x"), (1, "-2"), (3, "-1"), (4, "0"), (4, "2"), (5, "0"), (5, "1"), (5, "4"), (6, "-1"), (7, "3"),
    (8, "a:1,b:2"),
    (8, "a:1,a:1,b:2"), (8, ""), (9, "-1"),
  ])
  func `an answer with an invalid field is refused`(index: Int, text: String) {
    var fields = Self.sent(Self.answer()).elements ?? []
    fields[index] = index != 7 && index != 8 ? Int64(text).map { .integer($0) } ?? .null : .bulkString(Array(text.utf8))
    #expect(FenceAnswer(.array(fields)) == nil)
  }
}
