import Tern
import TernTesting
import Testing

/// The best players of a game.
struct Leaderboard: Sendable {
  let store: TernKeyspace
  let name: String

  /// Returns the new total, and a token that makes `top` include it.
  @discardableResult
  func add(_ points: Double, to player: String) async throws -> (sum: Double, token: ConsistencyToken?) {
    let (sum, token) = try await ConsistencyToken.ofWrites {
      try await store.run(.zincrby(name, increment: points, member: player))
    }
    return (sum, token)
  }

  /// The best players first, from this instance's data; with a token, at least as new as the write that returned it.
  func top(_ count: Int, after token: ConsistencyToken? = nil) async throws -> [(player: String, points: Double)] {
    let best = try await store.with(consistency: token.map { .after($0) } ?? .local).read { db in
      try db.zrange(name, start: 0, stop: count - 1, rev: true, withscores: true)
    }
    return (best.scored ?? []).map { (String($0.member), $0.score) }
  }

  /// Returns 1 for the best player, and nil for one without points.
  func rank(of player: String) async throws -> Int? {
    try await store.zrevrank(name, member: player).map { $0.rank + 1 }
  }
}

@Suite struct LeaderboardTests {
  @Test func `players are ranked by their points`() async throws {
    let node = try Node()
    try node.start()
    defer { node.stop() }
    let board = Leaderboard(store: node.keyspace, name: "board")
    try await board.add(10, to: "ada")
    try await board.add(7.5, to: "bob")
    #expect(try await board.add(4, to: "bob").sum == 11.5)
    try await board.add(1, to: "eve")
    let top = try await board.top(2)
    #expect(top.map(\.player) == ["bob", "ada"] && top.map(\.points) == [11.5, 10])
    #expect(try await board.rank(of: "eve") == 3)
    #expect(try await board.rank(of: "nobody") == nil)
  }

  @Test func `the board outlives the crash of every leader`() async throws {
    let cluster = SimulatedCluster(seed: 31, clients: 0, durability: .quorum, storage: .always)
    let board = Leaderboard(store: cluster.keyspace, name: "board")
    for round in 1...4 {
      #expect(cluster.run(for: .seconds(60), untilSettled: true), "\(cluster.transcript.suffix(20))")
      #expect(try await board.add(2, to: "ada").sum == Double(2 * round))
      let (_, token) = try await board.add(1, to: "bob")
      let leader = try #require(cluster.leader)
      try cluster.crash(leader)
      #expect(try await board.top(2, after: token).map(\.points) == [Double(2 * round), Double(round)])
      #expect(try await board.rank(of: "bob") == 2)
      try cluster.restart(leader)
    }
  }

  @Test func `points that were added on one node are seen on another`() async throws {
    let primary = try Node(configuration: .init(port: 0, text: "repl-diskless-sync-delay 0"))
    try primary.start()
    defer { primary.stop() }
    let replica = try Node(configuration: .init(replicaOf: .init(host: "127.0.0.1", port: try #require(primary.port))))
    try replica.start()
    defer { replica.stop() }
    let (here, there) = (
      Leaderboard(store: primary.keyspace, name: "board"), Leaderboard(store: replica.keyspace, name: "board")
    )
    for i in 1...10 {
      let (_, token) = try await (i.isMultiple(of: 2) ? here : there).add(1, to: "ada")
      #expect(token != nil)
      #expect(try await there.top(1, after: token).first?.points == Double(i))
    }
  }
}
