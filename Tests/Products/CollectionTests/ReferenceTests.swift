import Tern
import TernTesting
import Testing

private struct Team: Record { var id: String }

private struct Folder: Record {
  var id: Int, team: String, parent: Int?
  static let indexes = [
    reference(\.team, to: Team.self, onDelete: .cascade), reference(\.parent, to: Folder.self, onDelete: .cascade),
  ]
}

private struct Pin: Record {
  var id: Int, folder: Int, team: String?
  static let indexes = [reference(\.folder, to: Folder.self), reference(\.team, to: Team.self, onDelete: .cascade)]
}

@Suite struct ReferenceTests {
  @Test func `a removal cascades or is refused as a whole, also on a follower`() async throws {
    let cluster = SimulatedCluster(seed: 1, instances: 3)
    let follower = try #require(cluster.instances.last { !$0.isLeader })
    let (teams, folders, pins) = (
      follower.keyspace.records(Team.self), follower.keyspace.records(Folder.self), follower.keyspace.records(Pin.self)
    )
    let orphan = await failure { try await folders.insert(Folder(id: 1, team: "a", parent: nil)) }
    #expect(orphan.hasPrefix("reference: REFERENCE 'folder:1' refers to 'team:a' by its team, but there is no such"))
    for id in ["a", "b"] { try await teams.insert(Team(id: id)) }
    // A long chain, whose first link refers to itself.
    try await follower.keyspace.transaction { db in
      for id in 1...300 { try db.insert(Folder(id: id, team: id == 1 ? "a" : "b", parent: max(1, id - 1))) }
    }
    try await pins.insert(Pin(id: 1, folder: 300, team: nil))
    #expect(await failure { try await pins.update(1) { $0.folder = 301 } }.hasPrefix("reference"))
    #expect(
      await failure { try await teams.delete("a") }.hasSuffix(
        "'folder:300' cannot be removed, because 'pin:1' refers to it"))
    try await follower.keyspace.transaction { _ = try? $0.delete(Team.where(.all)) }
    #expect(try await folders.with(consistency: .local).count() == 300)
    #expect(try await teams.with(consistency: .local).count() == 2)
    // A record that is removed anyway restricts nothing.
    try await pins.update(1) { $0.team = "a" }
    #expect(try await teams.delete("a"))
    #expect(try await folders.count() == 0)
    #expect(try await pins.with(consistency: .local).count() == 0)
    #expect(try await teams.with(consistency: .local).all().map(\.id) == ["b"])
  }

  @Test func `references that a client has broken are reported, and do not block other updates`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    let (teams, folders) = (node.keyspace.records(Team.self), node.keyspace.records(Folder.self))
    try await teams.insert(Team(id: "a"))
    for id in 1...3 { try await folders.insert(Folder(id: id, team: "a", parent: id > 1 ? 1 : nil)) }
    let relation: RecordRelation<Folder, (Folder?, [Folder])> = .both(
      .one(Folder.self, by: \.parent), .many(limit: 1) { Folder.where(\.parent == $0.id) })
    let page = try await folders.page(2, including: relation)
    #expect(page.map(\.related.0?.id) == [nil, 1] && page.map { $0.related.1.map(\.id) } == [[2], []])
    #expect(try await folders.page(2, after: page.next, including: relation).map(\.record.id) == [3])
    #expect(try await folders.problems() == [])
    try node.standalone().write { db in db.forcing { db.delete("team:a") } }
    #expect(try await folders.problems().map(\.code) == [.reference, .reference, .reference])
    #expect(try await folders.update(3) { $0.parent = 2 }?.parent == 2)
    #expect(try await folders.page(1, including: .one(Team.self, by: \.team)).map { $0.related == nil } == [true])
  }
}
