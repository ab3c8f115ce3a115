import TernDrivers
import TernEngine
import TernNode
import TestSupport
import Testing
import VirtualClock

@testable import Tern

@Suite(.timeLimit(.minutes(5))) struct SnapshotCommandTests {
  private func request(_ line: String) -> KeyspaceRequest {
    KeyspaceRequest(words: line.split(separator: " ").map { Bytes(String($0)) })
  }

  /// nil unless a snapshot serves it.
  private func reply(to line: String, on node: Node) async -> Result<Reply, TernError>? {
    guard request(line).withViews({ SnapshotViewer.isSameOnAllMembers($0, in: node.host.commandTable) }) else {
      return nil
    }
    do {
      return try await node.readHere(database: 0, within: node.defaultTimeLimit) {
        .success(try $0.execute(request(line)))
      }
    } catch {
      return (error as? TernError).map { .failure($0) }
    }
  }

  @Test func `commands on a snapshot get the replies of the leader, or are left to it`() async throws {
    let trio = try await VirtualTrio()
    let leader = try #require(trio[try await trio.leader()])
    let writes = [
      "SET text abc EXAT 4000000000", "SET number 7", "HSET hash a 1 b 2", "RPUSH list a b c", "SADD set 1 2 3",
      "SADD other 3 4",
      "ZADD ranks 1 a 2 b", "GEOADD places 13.4 52.5 berlin", "XADD events 1-1 a b",
    ]
    for line in writes { try await leader.keyspace.commit(ForwardedBatch([request(line)], leader.commandTable)) }
    let reads = [
      "GET text", "GET none", "GET list", "MGET text none number", "BITCOUNT text", "EXPIRETIME text",
      "EXISTS text none", "TYPE events",
      "HGETALL hash", "LRANGE list 1 -1", "LRANGE list x y", "SINTER set other", "SUNION set other",
      "ZUNION 2 ranks set WITHSCORES",
      "ZINTERCARD 9 ranks", "GEOSEARCH places FROMLONLAT 13 52 BYRADIUS 99 km", "XRANGE events - +",
    ]
    for node in trio.all {
      for line in reads {
        let expected = Result { () throws(TernError) in try leader.localData.execute(request(line)) }
        try await trio.clock.wait(for: "a snapshot") {
          guard let found = await reply(to: line, on: node) else { return false }
          #expect(found == expected, "\(line)")
          return true
        }
      }
      for line in ["SCAN 0", "HSCAN hash 0", "DBSIZE", "SORT_RO list BY other:*", "GETDEL text"] {
        #expect(await reply(to: line, on: node) == nil, "\(line)")
      }
      let sum = try await leader.keyspace.increment("number")
      #expect(try await node.keyspace.get("number", as: Int.self) == sum)
    }

    leader.commands.commits.state.openOutcomes.add()
    #expect(await reply(to: "GET text", on: leader) == nil, "a write with an unknown outcome may be under way")
    #expect(try await leader.keyspace.get("text", as: String.self) == "abc")
    #expect(leader.commands.commits.state.openOutcomes.isEmpty)

    let data = try #require(leader.reads.settled(.local))
    for (time, isOver) in [(data.now, false), (4_000_000_000_001, true)] {
      #expect(
        Array("text".utf8).withUnsafeBytes { SnapshotViewer.hasExpired($0, in: data.published.data, at: time) }
          == isOver)
    }
    await trio.stopAll()
  }
}
