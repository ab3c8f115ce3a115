import Foundation
import TernWire
import TestSupport
import Testing
import VirtualClock

@testable import Tern

private struct Tagger: Record { var id: String }

private struct Tagging: Record {
  var account: String, tag: String, weight = 0
  var id: PairID<String, String> { PairID(account, tag) }
  static let indexes = [reference(\.account, to: Tagger.self, onDelete: .cascade)]
}

private struct Vote: Record {
  var id: PairID<PairID<String, String>, Int>
  static let indexes = [reference(\.id.first, to: Tagging.self, onDelete: .cascade)]
}

private struct Site: Record {
  var id: Int, email: String, address: URL? = nil, rack = 0, slot: Int? = nil
  static let indexes = [unique(\.email.folded), unique(\.address), unique(\.rack, \.slot)]
}

@Suite(.timeLimit(.minutes(5))) struct LinkTests {
  @Test func `pairs have the same key exactly if they are equal`() throws {
    let texts = ["", ",", "~", "~1", "a,", ",a", "a", "{", "a}", "\u{0}", "\u{301}", ",\u{301}", "é", "e\u{301}"]
    let pairs = texts.flatMap { first in texts.map { PairID(first, $0) } }
    let keys = try pairs.map { try RecordSchema<Tagging>.shared.key($0).name }
    #expect(Set(keys).count == Set(pairs).count)
    for (pair, key) in zip(pairs, keys) {
      #expect(key.hashTag == nil && IDSpellings.composed(key, idStart: 8) == key)
      #expect(PairID(written: Array(key.array.dropFirst(8))) == pair)
    }
    #expect("\(PairID(-7, "~,{}"))" == "-7,~0~1~2~3")
    for text in ["1", "1,2,3", "1,~", "1,~4", "1,~!", "x,1"] {
      #expect(PairID<Int, String>(written: Array(text.utf8)) == nil)
    }
  }

  @Test func `a link exists once, and goes with what it refers to`() async throws {
    let node = try runningNode(Node.Configuration(port: 0))
    defer { node.stop() }
    let (accounts, taggings, votes) = (
      node.keyspace.records(Tagger.self), node.keyspace.records(Tagging.self), node.keyspace.records(Vote.self)
    )
    try await accounts.insert(Tagger(id: "a,b"))
    #expect(try await taggings.insertIfAbsent(Tagging(account: "a,b", tag: "e\u{301}", weight: 1)))
    #expect(try await !taggings.insertIfAbsent(Tagging(account: "a,b", tag: "é", weight: 2)))
    let id = PairID("a,b", "é")
    #expect(try await taggings.get(id)?.weight == 1)
    let vote = Vote(id: PairID(id, 5))
    #expect(
      try node.standalone().write { db in try [db.insertIfAbsent(vote), db.insertIfAbsent(vote)] } == [true, false])
    #expect(await failure { try await taggings.insertIfAbsent(Tagging(account: "c", tag: "")) }.hasPrefix("reference"))
    #expect(
      await failure { _ = try await taggings.where(\.id > PairID("a", "")).count() }.contains(
        "cannot compare the PairID"))
    let long = Tagging(account: "a,b", tag: String(repeating: "x", count: 246))
    #expect(await failure { try await taggings.insertIfAbsent(long) }.hasPrefix("notEncodable"))
    let client = try TestClient(port: try #require(node.port))
    #expect(try client.command("RECORDS", "COUNT", "tagging", "id", "=", "a~1b,é").integerValue == 1)
    try await accounts.delete("a,b")
    #expect(try await taggings.count() == 0)
    #expect(try await votes.count() == 0)
  }

  @Test func `a duplicate names its index on every member`() async throws {
    let trio = try await VirtualTrio()
    _ = try await trio.leader()
    let all = trio.all.map { $0.keyspace.records(Site.self) }
    let address = URL(string: "https://example.com/a")
    try await all[0].insert(Site(id: 1, email: "a", address: address, slot: 1))
    let relative = URL(string: "a", relativeTo: URL(string: "https://example.com/"))
    let rivals = [
      Site(id: 1, email: "b"), Site(id: 2, email: "A"), Site(id: 2, email: "b", address: relative),
      Site(id: 2, email: "b", slot: 1),
    ]
    for (node, sites) in zip(trio.all, all) {
      #expect(try await sites.where(\.address == address).count() == 1)
      #expect(try await !sites.insertIfAbsent(rivals[0]))
      #expect(await failure { try await sites.insertIfAbsent(rivals[1]) }.hasPrefix("duplicate"))
      for (number, rival) in rivals.enumerated() {
        let direct = try await #require(throws: TernError.self) { try await sites.insert(rival) }
        let inClosure = try await #require(throws: TernError.self) {
          try await node.keyspace.transaction { try $0.insert(rival) }
        }
        for error in [direct, inClosure] {
          let answers = [
            error.isDuplicate(of: \Site.id), error.isDuplicate(of: \Site.email), error.isDuplicate(of: \Site.address),
            error.isDuplicate(of: \Site.rack, \.slot), error.isDuplicate(of: \Site.rack),
            error.isDuplicate(of: \Account.email),
            error.isDuplicate(of: \Account.id),
          ]
          #expect(answers.indices.filter { answers[$0] } == [number], "\(error)")
        }
      }
    }
    await trio.stopAll()
  }
}
