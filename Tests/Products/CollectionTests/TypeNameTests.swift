import Tern
import TernServices
import Testing

private enum Users {
  struct Purge: Job, Record { var id = 1 }
}

private enum Files {
  struct Purge: Job, Record { var id = 1 }
}

private enum Later {
  struct Purge: Job, Versioned {
    static let version = 2
    init(migrating old: Users.Purge) {}
  }
}

@Suite struct TypeNameTests {
  @Test func `a second type with the same default name is refused by every route`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    try await node.keyspace.transaction { db in
      try db.enqueue(Users.Purge())
      try db.insert(Users.Purge())
    }
    let second = Services(node.keyspace).jobs(Files.Purge.self)
    for text in [
      await failure { try await second.enqueue(Files.Purge()) }, await failure { try await second.cancel(1) },
      await failure { _ = try await node.keyspace.transaction { try $0.enqueue(Files.Purge()) } },
      await failure { try await node.keyspace.transaction { try $0.upsert(Files.Purge()) } },
      await failure { _ = try node.standalone().read { try $0.get(Files.Purge.self, id: 1) } },
      await failure { try await node.keyspace.records(Files.Purge.self).delete(1) },
    ] {
      try #require(
        text.hasPrefix("configuration") && text.contains("Files.Purge and ") && text.contains("Users.Purge would share")
      )
    }
    #expect(await failure { try await second.worker { _, _ in }.run() }.hasPrefix("configuration"))
    #expect(try await Services(node.keyspace).jobs(Users.Purge.self).counts().waiting == 1)
  }

  @Test func `a declared name and a later version share a queue`() async throws {
    struct Renamed: Job { static var queue: String { Users.Purge.queue } }
    let node = try runningNode()
    defer { node.stop() }
    let services = Services(node.keyspace)
    try await services.jobs(Users.Purge.self).enqueue(Users.Purge())
    try await services.jobs(Renamed.self).enqueue(Renamed())
    try await services.jobs(Later.Purge.self).enqueue(Later.Purge(migrating: Users.Purge()))
    #expect(try node.standalone().hlen("{tern:jobs}:data:Purge") == 3)
  }
}
