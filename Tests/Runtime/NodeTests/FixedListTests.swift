import TernEngine
import TernQuorum
import TernReplication
import Testing

@testable import TernNode

/// What becomes of the settings and the members of release 0.7's fixed list.
@Suite struct FixedListTests {
  private func parsed(_ text: String) throws -> Configuration {
    try Configuration.parse(text.utf8, environment: ConfigurationEnvironment())
  }

  /// The error as the server prints it.
  private func refusal(of text: String) throws -> String {
    try #require(throws: ConfigurationError.self) { try parsed(text) }.description
  }

  /// The lines that the error offers for copying, which it indents.
  private func replacement(for text: String) throws -> [String] {
    try refusal(of: text).split(separator: "\n").filter { $0.hasPrefix("    ") }.map { String($0.dropFirst(4)) }
  }

  // MARK: removed directives

  @Test(arguments: [
    "tern-members a:1 b:2 [::1]:3", "tern-members \"a:1 b:2 [::1]:3\"", "TERN-MEMBERS A:1 B:2 [::1]:3",
  ])
  func `tern-members stops the start, and the error has the lines to use`(line: String) throws {
    let text: String = "tern-durability quorum\n" + line
    #expect(try refusal(of: text).contains("at line 2\n>>> '\(line)'\ntern-members was removed."))
    #expect(try replacement(for: text) == ["tern-join a:1 b:2 [::1]:3", "tern-size 3"])
  }

  @Test(arguments: [(1, 1), (2, 3), (3, 3), (4, 3), (5, 5), (6, 5), (29, 29), (30, 29)])
  func `the printed lines are valid, and name the former members`(count: Int, size: Int) throws {
    let list: [MemberName] = (1...count).map { "10.0.0.\($0):7000" }
    let lines: [String] = try replacement(for: "tern-members " + list.joined(separator: " "))
    let configuration: Configuration = try parsed(lines.joined(separator: "\n"))
    #expect(configuration.unkeptPromise == nil)
    #expect(configuration.membership.size == size)
    #expect(configuration.formerMembers == list)
  }

  @Test(arguments: [
    "tern-members", "tern-members \"\"", "tern-copies 2", "TERN-COPIES 0", "tern-copies", "tern-elections auto",
    "tern-elections members", "Tern-Elections sentinels",
  ])
  func `a removed line without a replacement stops the start, also next to tern-join`(line: String) throws {
    let name: String = line.prefix { $0 != " " }.lowercased()
    for text in [line, "tern-join desk\n" + line] {
      let error: String = try refusal(of: text)
      #expect(error.contains("\n\(name) was removed"))
      #expect(error.hasSuffix("Delete this line\n"))
    }
  }

  @Test(arguments: ["tern-members", "tern-copies", "tern-elections"])
  func `CONFIG knows no removed directive`(name: String) {
    var configuration = Configuration()
    #expect(configuration.texts(name).isEmpty)
    let reply: String = configuration.set([name, "2"].map { Array($0.utf8) }, environment: ConfigurationEnvironment())
    #expect(reply.contains("Unknown option"))
  }

  // MARK: former members

  @Test(arguments: [
    ("tern-join A:1,b:2 c:3", "a:1 b:2 c:3"),
    ("tern-join a b c:3", "a:6379 b:6379 c:3"),
    ("port 7000\ntern-join a b c", "a:7000 b:7000 c:7000"),
    ("port 7000\ntern-member a:7001\ntern-join a b c", "a:7001 b:7001 c:7001"),
    ("tern-join ::1 [::2] [FE80::3]:7001", "[::1]:6379 [::2]:6379 [fe80::3]:7001"),
    ("tern-join a:1 b:1", "a:1 b:1"),
    ("tern-join a:1 b:1 c:1 d:1\ntern-size 5", "a:1 b:1 c:1 d:1"),
    ("tern-join a:1\ntern-size 1", "a:1"),
  ])
  func `the former members are the entries of tern-join, written as their ids were`(text: String, ids: String) throws {
    #expect(try parsed("tern-size 3\n" + text).formerMembers.joined(separator: " ") == ids)
  }

  /// A member that took a part of its list for all voters could elect a leader without a majority.
  @Test(arguments: [
    "", "tern-join desk.internal", "tern-join desk.internal:7000", "tern-join a:1 b:1 c:1\ntern-size 5",
    "tern-join a b c d e", "tern-join a:6379 a b",
    "tern-join " + (0...MemberNames.countMax).map { "a\($0)" }.joined(separator: " "),
  ])
  func `one name, too few or too many entries, or a repeated entry cannot be the former list`(text: String) throws {
    #expect(try parsed("tern-size 3\n" + text).formerMembers == [])
  }

  @Test func `without a stated size, the entries may be only some of the members`() throws {
    #expect(try parsed("tern-join a b c").formerMembers == [])
  }

  @Test(arguments: [
    ("a:1", "a:1 b:1 c:1", "a:1 b:1 c:1"), ("a:1", "desk.internal", ""), ("d:1", "a:1 b:1 c:1", ""),
    ("0123456789ab", "a:1 b:1 c:1", ""),
  ])
  func `only a directory whose id is in tern-join takes the entries as its voters`(
    id: MemberName, join: String, voters: String
  ) throws {
    let core = NodeCore(
      configuration: try parsed("tern-size 3\ntern-join " + join),
      identity: .init(runID: String(repeating: "a", count: 40)),
      random: SplitMix64(seed: 1), now: 1, monotonicNanoseconds: { 0 })
    var stored = QuorumPromise()
    stored.epoch = 4
    // An earlier start has had a misspelled list.
    if !voters.isEmpty { stored.roster = QuorumMembership(names: [id, "x:1", "y:1"], copies: 2) }
    core.startQuorum(stored, as: id, now: 1)
    let machine: QuorumMachine = try #require(core.quorum?.machine)
    #expect(machine.membership.names.joined(separator: " ") == voters)
    #expect(machine.configuration.own == id)
    #expect(machine.promise.epoch == 4)
  }
}
