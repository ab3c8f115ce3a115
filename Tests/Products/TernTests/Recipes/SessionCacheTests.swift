import Tern
import TernTesting
import Testing

// A program that is written for one node and tested on a simulated cluster.

struct UserSession: Codable, Equatable, Sendable {
  var user: String
  var roles: [String]
}

/// The sessions of a web service, shared by all instances.
struct SessionCache: Sendable {
  let store: TernKeyspace
  var lifetime: Duration = .seconds(1800)
  private let sessions = Namespace("web", "session")

  /// Returns the new session's id.
  func begin(_ session: UserSession) async throws -> String {
    let id = String(UInt128.random(in: .min ... .max), radix: 36)
    try await store.set(sessions.key(id), session, expiresIn: lifetime)
    return id
  }

  /// Returns nil if the session does not exist or has expired. Extends its lifetime.
  func use(_ id: String) async throws -> UserSession? {
    try await store.get(sessions.key(id), expiresIn: lifetime)
  }

  /// Returns whether the session existed.
  func end(_ id: String) async throws -> Bool { try await store.delete(sessions[id]) }
}

@Suite struct SessionCacheTests {
  private let ada = UserSession(user: "ada", roles: ["admin"])

  @Test func `a session is there until its user signs out`() async throws {
    let node = try Node()
    try node.start()
    defer { node.stop() }
    let cache = SessionCache(store: node.keyspace)
    let (first, second) = (try await cache.begin(ada), try await cache.begin(.init(user: "bob", roles: [])))
    #expect(first != second)
    #expect(try await cache.use(first) == ada)
    #expect(try await cache.end(first))
    #expect(try await !cache.end(first))
    #expect(try await cache.use(first) == nil)
    #expect(try await cache.use(second)?.user == "bob")
  }

  @Test func `a session outlives the crash of a leader`() async throws {
    let cluster = SimulatedCluster(seed: 33, clients: 0, durability: .quorum, storage: .always)
    #expect(cluster.run(for: .seconds(20), untilSettled: true))
    let cache = SessionCache(store: cluster.keyspace, lifetime: .seconds(30))
    let id = try await cache.begin(ada)
    try cluster.crash(try #require(cluster.leader))
    #expect(try await cache.use(id) == ada)
    cluster.advance(by: .seconds(31))
    #expect(try await cache.use(id) == nil)
  }

  @Test func `a session ends when it is not used`() async throws {
    let cluster = SimulatedCluster(seed: 34, clients: 0, durability: .quorum, storage: .always)
    #expect(cluster.run(for: .seconds(20), untilSettled: true))
    let cache = SessionCache(store: cluster.keyspace, lifetime: .seconds(30))
    let (used, unused) = (try await cache.begin(ada), try await cache.begin(ada))
    cluster.advance(by: .seconds(17))
    #expect(try await cache.use(used) == ada)
    cluster.advance(by: .seconds(17))
    #expect(try await cache.use(unused) == nil)
    #expect(try await cache.use(used) == ada)
    cluster.advance(by: .seconds(31))
    #expect(try await cache.use(used) == nil)
  }

  @Test func `a user who signs out while the leader is cut off is signed out by the next one`() async throws {
    let cluster = SimulatedCluster(seed: 36, clients: 0, durability: .quorum, storage: .always)
    #expect(cluster.run(for: .seconds(20), untilSettled: true))
    let cache = SessionCache(store: cluster.keyspace)
    let id = try await cache.begin(ada)
    let first = try #require(cluster.leader)
    try cluster.isolate(first)
    #expect(try await cache.end(id))
    cluster.heal()
    #expect(cluster.run(for: .seconds(60), untilSettled: true))
    #expect(try await cache.use(id) == nil)
  }
}
