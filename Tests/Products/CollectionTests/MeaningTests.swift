import Foundation
import Tern
import TestSupport
import Testing
import VirtualClock

import struct TernWire.SplitMix64

private enum Priority: String, Codable, Indexable, Comparable, CaseIterable {
  case low, medium, high, urgent
  static func < (a: Self, b: Self) -> Bool { allCases.firstIndex(of: a) ?? 0 < allCases.firstIndex(of: b) ?? 0 }
}

/// Its cases cannot be listed.
private enum Size: String, Codable, Indexable, Comparable {
  case small, large
  static func < (a: Self, b: Self) -> Bool { a == .small && b == .large }
}

private struct Cents: RawRepresentable, Codable, Indexable, Comparable {
  var rawValue: Int
  static func < (a: Self, b: Self) -> Bool { a.rawValue < b.rawValue }
}

private struct Parcel: Record {
  var id: Int
  var priority: Priority = .low
  var size: Size?
  var postage = Cents(rawValue: 0)
  var price: Decimal = 0
  static let indexes = [index(\.priority), index(\.size), index(\.postage), index(\.price)]
}

private enum Chat { struct Message: Record { var id: Int } }
private enum Mail { struct Message: Record { var id: Int } }
private enum Archive {
  struct Message: Record {
    static let collectionName = "message"
    var id: Int
  }
}

private struct Lenient: Encodable {
  enum CodingKeys: CodingKey { case first, second, list, last }

  func encode(to encoder: any Encoder) throws {
    var fields = encoder.container(keyedBy: CodingKeys.self)
    try? fields.encode(Double.nan, forKey: .first)
    try fields.encode(2, forKey: .second)
    var list = fields.nestedUnkeyedContainer(forKey: .list)
    for number in [1, .nan, 3, .infinity] { try? list.encode(number) }
    try? fields.encode([1, Double.nan], forKey: .last)
  }
}

private struct Parts: Codable, Equatable, Sendable {
  var date: Date, price: Decimal, dates: [Date?], names: [String: Decimal], link: URL?, data: Data
}

private struct Everything: Codable, Equatable, Sendable {
  var date: Date, later: Date?, price: Decimal, discount: Decimal?, link: URL, wide: Int128, unsigned: UInt64,
    real: Double, short: Float
  var text: String, note: String?, texts: [String?], priority: Priority, id: UUID, span: Duration, parts: Parts
}

/// Each property is an argument of its own, and the result is JSON.
private struct EchoArguments: CustomCommand {
  var value: Everything
  init(_ value: Everything) { self.value = value }
  init(from decoder: any Decoder) throws { value = try Everything(from: decoder) }
  func encode(to encoder: any Encoder) throws { try value.encode(to: encoder) }
  func run(_ db: borrowing Writer) -> Everything { value }
}

private struct EchoPrices: CustomCommand {
  var prices: [Decimal?]
  func run(_ db: borrowing Writer) -> [Decimal?] { prices }
}

private struct ReadAccount: CustomCommand {
  var id: String
  func run(_ db: borrowing Writer) throws -> String? { try db.get(Account.self, id: id)?.email }
}

/// Values mean in a query, and on another instance, what they mean in Swift.
@Suite(.timeLimit(.minutes(3))) struct MeaningTests {
  private static func decimal(_ random: inout SplitMix64) -> Decimal {
    let digits = Int.random(in: -1200...1200, using: &random) / ([1, 100, 1000].randomElement(using: &random) ?? 1)
    return Decimal(
      sign: digits < 0 ? .minus : .plus, exponent: Int.random(in: -4...3, using: &random),
      significand: Decimal(abs(digits)))
  }

  @Test func `an enum sorts by its own order, or the query throws`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    let parcels = node.keyspace.records(Parcel.self)
    for (id, priority) in Priority.allCases.enumerated() {
      try await parcels.insert(
        Parcel(id: id, priority: priority, size: id == 0 ? .small : .large, postage: Cents(rawValue: -id)))
    }
    #expect(try await parcels.where(\.priority >= .high).all().map(\.priority) == [.high, .urgent])
    #expect(try await parcels.order(by: \.priority, .descending).all().map(\.id) == [3, 2, 1, 0])
    #expect(try await parcels.where(\.postage < Cents(rawValue: -1)).all().map(\.id) == [3, 2])
    #expect(try await parcels.where(\.size != .small).count() == 3)
    for text in [
      await failure { _ = try await parcels.where(\.id > 0 && !(\.size > .small)).count() },
      await failure { _ = try await parcels.order(by: \.size).first() },
    ] {
      #expect(
        text.hasPrefix("invalidQuery: Size has small < large, but is indexed by its raw values: make it CaseIterable"))
    }
  }

  @Test(arguments: testSeeds(1...1)) func `decimals compare as numbers`(seed: UInt64) async throws {
    let node = try runningNode()
    defer { node.stop() }
    let parcels = node.keyspace.records(Parcel.self)
    var random = SplitMix64(seed: seed)
    let prices = (0..<200).map { _ in Self.decimal(&random) }
    try node.standalone().write { db in
      for (id, price) in prices.enumerated() { try db.insert(Parcel(id: id, price: price)) }
    }
    #expect(try await parcels.order(by: \.price).all().map(\.price) == prices.sorted())
    for price in prices.prefix(20) + [0] {
      #expect(try await parcels.where(\.price == price).count() == prices.count { $0 == price })
      #expect(try await parcels.where(\.price < price).count() == prices.count { $0 < price })
    }
  }

  @Test func `equal strings are equal in indexes, also if they are long`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    let accounts = node.keyspace.records(Account.self)
    let (composed, decomposed, long) = ("caf\u{E9}", "cafe\u{301}", String(repeating: "x", count: 3000))
    try await accounts.insert(Account(id: decomposed, email: decomposed))
    #expect(await failure { try await accounts.insert(Account(id: "b", email: composed)) }.hasPrefix("duplicate"))
    #expect(try await accounts.where(\.email == composed).count() == 1)
    #expect(try await accounts.where(.hasPrefix(\.email, "cafe")).count() == 0)
    #expect(try node.standalone().read { $0.exists("account:" + composed) })
    #expect(try await accounts.where(\.id == decomposed).count() == 1)
    for ending in ["1", "2"] { try await accounts.insert(Account(id: ending, email: long + ending)) }
    #expect(await failure { try await accounts.insert(Account(id: "3", email: long + "2")) }.hasPrefix("duplicate"))
  }

  @Test func `two types do not share a collection by accident`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    try await node.keyspace.records(Chat.Message.self).insert(Chat.Message(id: 1))
    let mails = node.keyspace.records(Mail.Message.self)
    for text in [
      await failure { try await mails.upsert(Mail.Message(id: 1)) }, await failure { _ = try await mails.get(1) },
      await failure { _ = try await mails.count() }, await failure { try await mails.delete(1) },
    ] {
      #expect(
        text.hasPrefix("configuration") && text.contains("Mail.Message and ")
          && text.contains("Chat.Message would share"))
    }
    #expect(try await node.keyspace.records(Archive.Message.self).count() == 1)
    #expect(try await node.keyspace.records(Chat.Message.self).count() == 1)
  }

  @Test func `a field whose error is caught is left out`() throws {
    #expect(String(decoding: try JSONValueCoder().encode(Lenient()), as: UTF8.self) == #"{"list":[1,3],"second":2}"#)
  }

  @Test(arguments: testSeeds(1...1)) func `commands get and return the same values and errors on every member`(
    seed: UInt64
  ) async throws {
    let trio = try await VirtualTrio()
    _ = try await trio.leader()
    for node in trio.all { node.keyspace.register(EchoArguments.self, EchoPrices.self, ReadAccount.self) }
    var random = SplitMix64(seed: seed)
    func pick<Value>(_ values: Value...) -> Value { values[Int.random(in: values.indices, using: &random)] }
    func date() -> Date {
      Date(timeIntervalSinceReferenceDate: pick(1, 1, -1, -3, 0) * Double.random(in: 1e7...1e9, using: &random))
    }
    func text() -> String { pick("", "\\", "\\n", "null", "[1]", "12", "zo\u{EB}\r\n") }
    let link = try #require(URL(string: "https://example.com/a?b=c"))
    for _ in 0..<25 {
      let parts = Parts(
        date: date(), price: Self.decimal(&random), dates: [date(), nil], names: [text(): Self.decimal(&random)],
        link: pick(link, nil),
        data: Data(text().utf8))
      let value = Everything(
        date: date(), later: pick(date(), nil), price: Self.decimal(&random),
        discount: pick(Self.decimal(&random), nil), link: link,
        wide: pick(.min, .max, 7), unsigned: random.next(),
        real: Double.random(in: -1...1, using: &random) * pick(1, 1e-300, 1e300),
        short: Float.random(in: -9...9, using: &random), text: text(), note: pick(text(), nil),
        texts: pick([], [nil, text()]),
        priority: pick(.low, .urgent), id: UUID(), span: .nanoseconds(Int64(truncatingIfNeeded: random.next())),
        parts: parts)
      for node in trio.all {
        #expect(try await node.keyspace.run(EchoArguments(value)) == value)
        #expect(
          try await node.keyspace.run(EchoPrices(prices: [value.price, value.discount])) == [
            value.price, value.discount,
          ])
      }
    }
    try await trio.all[0].keyspace.set("account:new", #"{"id":"new","tern:version":2}"#)
    try await trio.all[0].keyspace.set("account:bad", "{}")
    for node in trio.all {
      #expect(await failure { try await node.keyspace.run(ReadAccount(id: "new")) }.hasPrefix("newerVersion"))
      #expect(await failure { try await node.keyspace.run(ReadAccount(id: "bad")) }.hasPrefix("notConvertible"))
    }
    await trio.stopAll()
  }

  @Test func `stored records with equal ids are listed as problems`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    let accounts = node.keyspace.records(PlainAccount.self)
    for id in ["z\u{E9}", "ze\u{301}", "ye\u{301}"] { try node.standalone().set("account:" + id, #"{"id":"\#(id)"}"#) }
    #expect(try await accounts.problems().map(\.code) == [.duplicate, .duplicate])
  }
}
