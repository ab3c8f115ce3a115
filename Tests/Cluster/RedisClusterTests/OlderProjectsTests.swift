import Foundation
import Tern
import TernServices
import TestSupport
import Testing

/// A program continues with what commit ede58a99 left: Tests/Compatibility/DataFiles/projects.swift wrote it.
@Suite(.timeLimit(.minutes(5))) struct OlderProjectsTests {
  private struct Star: Record {
    var member: Int, project: String, page: URL
    var id: PairID<Int, String> { PairID(member, project) }
    static let indexes = [index(\.project), unique(\.page)]
  }

  private struct Vote: Record { var id: PairID<PairID<Int, String>, Int> }
  private struct Note: Record { var id: Int, text: String }
  private struct Label: Record { var id: Int, text: String }
  private struct Build: Job { var project: String }

  private func withNode(_ body: (Node) async throws -> Void) async throws {
    let folder = try TemporaryDirectory(dataFiles: "ede58a99/projects")
    let node = try Node(configuration: .init(directory: folder.path, persistence: .appendOnly(.everySecond)))
    try node.start()
    defer { withExtendedLifetime(folder) { node.stop() } }
    try await body(node)
  }

  private func expectPairs(in store: TernKeyspace) async throws {
    let stars = store.records(Star.self)
    let ids = [PairID(0, "a,{b}~"), PairID(1, "\u{E9}"), PairID(2, "tern")]
    #expect(try await stars.get(ids).map { $0?.member } == [0, 1, 2])
    #expect(try await stars.where(\.project == "tern").all().map(\.member) == [2])
    #expect(try await store.records(Vote.self).get(PairID(PairID(2, "tern"), 7)) != nil)
    let cursor = try #require(try await store.get("cursor:star", as: String.self).flatMap(RecordCursor.init))
    #expect(try await stars.where(.all).page(9, after: cursor).map(\.member) == [1, 2])
    let twin = Star(member: 9, project: "new", page: try #require(URL(string: "https://example.com/1")))
    let error = await #expect(throws: TernError.self) { try await stars.insert(twin) }
    #expect(error?.code == .duplicate)
  }

  private func expectPausedQueue(in store: TernKeyspace) async throws {
    let builds = Services(store).jobs(Build.self)
    #expect(try await builds.isPaused())
    #expect(try await builds.counts() == JobCounts(waiting: 1))
    try await builds.resume()
    #expect(try await !builds.isPaused())
  }

  @Test func `ids of two fields and a paused queue keep their meaning on a node`() async throws {
    try await withNode { node in
      try await expectPairs(in: node.keyspace)
      try await expectPausedQueue(in: node.keyspace)
    }
  }

  @Test func `ids of two fields and a paused queue keep their meaning in a Redis Cluster`() async throws {
    let cluster = try RedisCluster.restoring(dataFiles: "ede58a99/redis-cluster")
    let store = try await RedisClusterKeyspace(cluster.addresses).keyspace
    try await expectPairs(in: store)
    try await expectPausedQueue(in: store)
    withExtendedLifetime(cluster) {}
  }

  @Test func `an import of lines continues where it stopped`() async throws {
    try await withNode { node in
      let notes = node.keyspace.records(Note.self)
      let imported = try await notes.count()
      try #require(imported > 0)
      let texts = (0...imported).map { "note \($0 + 1)" }
      let lines = AsyncStream<String> { stream in
        for text in texts { stream.yield(#"{"text":"\#(text)"}"#) }
        stream.finish()
      }
      #expect(try await notes.importJSONLines(lines, migration: "notes") == texts.count)
      #expect(try await notes.all().map(\.text) == texts)
    }
  }

  @Test func `an import of tern-server continues, and does not repeat a batch`() async throws {
    try await withNode { node in
      let labels = node.keyspace.records(Label.self)
      try #require(try await labels.count() == 1)
      _ = try await node.keyspace.command(
        "RECORDS", "IMPORT", "label", "abc", "AFTER", 0, "0", "f1", "ROWS", 1, #"{"text":"first"}"#)
      _ = try await node.keyspace.command(
        "RECORDS", "IMPORT", "label", "abc", "AFTER", 1, "f1", "f2", "ROWS", 2, #"{"text":"next"}"#)
      #expect(try await labels.all().map(\.text) == ["first", "next"])
    }
  }
}
