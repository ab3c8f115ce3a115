import Foundation
import TernTesting
import TernWire
import TestSupport
import Testing

@testable import Tern

private struct Project: Record { var id: Int, name: String }

private struct Issue: Record {
  var id: Int, project: Int
  static let indexes = [reference(\.project, to: Project.self)]
}

/// Its reference is a computed property, which no node can check without the type.
private struct Note: Record {
  var id: Int, place: [Int]
  var project: Int { place[0] }
  static let indexes = [reference(\.project, to: Project.self, onDelete: .cascade)]
}

private enum Old { struct Member: Record { var id: Int, login: String } }

private struct Member: Record {
  var id: Int, login: String, phone: String?
  static let indexes = [unique(\.login)]
}

private var programs: [SimulatedProgram] {
  [
    SimulatedProgram(records: [Project.self, Issue.self, Note.self, Member.self]),
    SimulatedProgram(records: [Project.self, Issue.self, Old.Member.self]),
    SimulatedProgram(records: [Project.self, Note.self]), SimulatedProgram(records: [Member.self]), SimulatedProgram(),
  ]
}

/// Random writes of every kind, on instances with different types.
@MainActor private final class RuleTrial {
  let cluster: SimulatedCluster
  private var random: SplitMix64
  private var newIDs: [Int] = []
  /// The members that have a phone, and that nobody may have deleted or overwritten since.
  private var withPhone: Set<Int> = []
  private(set) var applied = 0

  init(seed: UInt64) async throws {
    cluster = SimulatedCluster(seed: seed, instances: 3)
    random = SplitMix64(seed: seed)
    try cluster.deploy(programs[0])
    try await cluster.instances[Int(seed % 3)].keyspace.set("first", 1)
    cluster.advance(by: .seconds(1))
  }

  private func draw(_ count: Int) -> Int { Int.random(in: 0..<count, using: &random) }

  func disturb() throws {
    let name = cluster.instances[draw(3)].name
    switch draw(4) {
    case 0: cluster.failover()
    case 1:
      try cluster.crash(name)
      cluster.advance(by: .seconds(2))
      try cluster.restart(name)
    default: try cluster.deploy(programs[draw(programs.count)], to: name)
    }
    cluster.advance(by: .milliseconds(draw(1500)))
  }

  /// Refusals are expected. What counts is the data afterwards.
  func write() async {
    let instance = cluster.instances[draw(3)]
    let (id, project, login) = (1 + draw(5), 1 + draw(4), "l\(draw(4))")
    let isWritten =
      draw(2) == 0
      ? try? await writeRecord(on: instance, id: id, project: project, login: login)
      : try? await writeKey(on: instance, id: id, project: project, login: login)
    if isWritten == true { applied += 1 }
  }

  private func writeRecord(on instance: SimulatedInstance, id: Int, project: Int, login: String) async throws -> Bool {
    let store = instance.keyspace
    switch draw(10) {
    case 0...1 where instance.declares(Project.self):
      try await store.records(Project.self).upsert(
        Project(id: project, name: login), expiresIn: draw(4) == 0 ? .seconds(1) : nil)
    case 2 where instance.declares(Project.self): try await store.records(Project.self).delete(project)
    case 3 where instance.declares(Project.self): try await store.records(Project.self).expire(project, in: .seconds(1))
    case 4 where instance.declares(Issue.self):
      try await store.records(Issue.self).upsert(Issue(id: id, project: project))
    case 5 where instance.declares(Note.self):
      try await store.transaction { try $0.upsert(Note(id: id, place: [project])) }
    case 6...7 where instance.declares(Member.self):
      try await store.records(Member.self).upsert(Member(id: id, login: login, phone: "555"))
      withPhone.insert(id)
    case 6...8 where instance.declares(Old.Member.self):
      try await store.records(Old.Member.self).upsert(.init(id: id, login: login))
    case 9 where instance.declares(Issue.self):
      let issue = try await store.records(Issue.self).insert { Issue(id: $0, project: project) }
      newIDs.append(issue.id)
      try await store.records(Issue.self).delete(issue.id)
    default: return false
    }
    return true
  }

  private func writeKey(on instance: SimulatedInstance, id: Int, project: Int, login: String) async throws -> Bool {
    let requests = (0..<4).map { request(id: $0 < 2 ? id : 1 + draw(5), project: project, login: login) }
    switch draw(4) {
    case 0: _ = try cluster.redisClient.execute(requests[0])
    case 1: _ = try await instance.keyspace.run(KeyspaceCommand(requests[0]) { $0 })
    default:
      let count = 1 + draw(4)
      try await instance.keyspace.transaction { db in
        for request in requests.prefix(count) { _ = try db.execute(request) }
      }
    }
    return true
  }

  private func request(id: Int, project: Int, login: String) -> KeyspaceRequest {
    let json = #"{"id":\#(project),"name":"p"}"#
    let commands: [[String]] = [
      ["SET", "member:\(id)", #"{"id":\#(id),"login":"\#(login)"}"#], ["DEL", "member:\(id)"],
      ["SET", "issue:\(id)", #"{"id":\#(id),"project":\#(project)}"#], ["DEL", "issue:\(id)"],
      ["SET", "note:\(id)", #"{"id":\#(id),"place":[\#(project)]}"#], ["UNLINK", "note:\(id)"],
      ["DEL", "project:\(project)"], ["PEXPIRE", "project:\(project)", "500"],
      ["RENAME", "project:\(project)", "away"],
      ["SET", "project:\(project)", json], ["SET", "project:\(project)", json, "PX", "900"],
      ["PERSIST", "project:\(project)"],
      ["DEL", "tern:ids:issue"], ["SET", "tern:ids:issue", "1"], ["DEL", "tern:catalog"],
    ]
    var words = commands[draw(commands.count)]
    if words[1].hasPrefix("member") { withPhone.remove(id) }
    if draw(4) == 0 { words = ["EVAL", "return redis.call(unpack(ARGV))", "0"] + words }
    return KeyspaceRequest(words: words.map { Bytes($0) })
  }

  /// Reads the stored JSON, so that no rule of Tern's takes part.
  func violations() throws -> [String] {
    try cluster.readAndWait { [withPhone, newIDs] db in
      func all<Value: Decodable>(_ name: String, _ type: Value.Type, _ db: borrowing Reader) throws -> [Value] {
        try db.keys(pattern: "\(name):*").compactMap { try db.get($0, as: String.self) }.map {
          try JSONDecoder().decode(type, from: Data($0.utf8))
        }
      }
      let members = try all("member", Member.self, db)
      let targets = try all("issue", Issue.self, db).map(\.project) + all("note", Note.self, db).map(\.project)
      var lifetimes: [Lifetime?] = []
      for target in targets { lifetimes.append(db.lifetime(of: "project:\(target)")) }
      let found: [String: Bool] = [
        "duplicate": Set(members.map(\.login)).count < members.count,
        "dangling reference": lifetimes.contains { $0 != .unlimited },
        "reused id": Set(newIDs).count < newIDs.count,
        "erased field": !withPhone.isSubset(of: members.filter { $0.phone != nil }.map(\.id)),
      ]
      return found.filter(\.value).keys.sorted()
    }
  }
}

@Suite(.timeLimit(.minutes(5))) @MainActor struct RuleTrialTests {
  @Test(arguments: testSeeds(1...3)) func `no writer breaks a rule, whichever types the instances have`(seed: UInt64)
    async throws
  {
    let trial = try await RuleTrial(seed: seed)
    for round in 0..<12 {
      for _ in 0..<10 {
        let writers = (0..<3).map { _ in Task { await trial.write() } }
        for writer in writers { await writer.value }
        try #require(try trial.violations() == [], "round \(round)")
      }
      try trial.disturb()
    }
    #expect(trial.applied > 30)
  }

  @Test(arguments: [true, false]) func `a closure is judged by its result, on any instance`(leads: Bool) async throws {
    let cluster = try await RuleTrial(seed: 1).cluster
    let store = try #require(cluster.instances.first { $0.isLeader == leads }).keyspace
    let project = #"{"id":1,"name":"p"}"#
    let removesParent = await failure {
      try await store.transaction { db in
        try db.set("project:1", project)
        try db.insert(Issue(id: 1, project: 1))
        db.delete("project:1")
      }
    }
    try await store.transaction { db in
      try db.set("issue:1", #"{"id":1,"project":1}"#)
      try db.set("project:1", project)
    }
    let expiresParent = await failure {
      try await store.transaction { db in
        db.delete("project:1")
        try db.set("project:1", project, expiresIn: .seconds(9))
      }
    }
    #expect(removesParent.hasPrefix("reference") && expiresParent.hasPrefix("reference"))
  }

  @Test func `a follower that never writes still stores its rules`() async throws {
    let cluster = SimulatedCluster(seed: 1, instances: 3)
    let leader = try #require(cluster.instances.first { $0.isLeader }).keyspace
    try await leader.records(Member.self).insert(Member(id: 1, login: "ada", phone: nil))
    try await leader.set("project:1", #"{"id":1,"name":"p"}"#)
    _ = try #require(cluster.instances.first { !$0.isLeader }).keyspace.records(Note.self)
    cluster.advance(by: .milliseconds(500))
    #expect(await failure { try await leader.delete("project:1") }.contains("lacks the type Note"))
  }

  @Test func `a leader that lacks a rule hands over to a member that has it`() async throws {
    let cluster = SimulatedCluster(seed: 1, instances: 3)
    let worker = try #require(cluster.instances.first { $0.isLeader })
    let web = try #require(cluster.instances.first { !$0.isLeader })
    try await web.keyspace.records(Member.self).insert(Member(id: 1, login: "ada", phone: nil))
    cluster.advance(by: .seconds(2))
    #expect(web.isLeader)
    #expect(
      await failure { try await worker.keyspace.set("member:2", #"{"id":2,"login":"ada"}"#) }.hasPrefix("duplicate"))
  }

  @Test func `a follower's first write brings its rules to a leader that lacks the types`() async throws {
    let cluster = SimulatedCluster(seed: 1, instances: 3)
    let leader = try #require(cluster.instances.first { $0.isLeader }).keyspace
    let follower = try #require(cluster.instances.first { !$0.isLeader }).keyspace
    let (projects, notes) = (follower.records(Project.self), follower.records(Note.self))
    // With a rule that the follower lacks, the leader keeps its role.
    try await leader.records(Member.self).insert(Member(id: 1, login: "ada", phone: nil))
    try await projects.insert(Project(id: 1, name: "p"))
    try await notes.insert(Note(id: 1, place: [1]))
    #expect(await failure { try await leader.delete("project:1") }.contains("lacks the type Note"))
    #expect(try await projects.delete(1))
    #expect(try await notes.count() == 0)
  }
}
