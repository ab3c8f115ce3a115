import Foundation
import Tern
import TernWire
import TestSupport
import Testing

private struct Sale: Record {
  var id: Int, shop: Int, count: Int, discount: Int8?, price: Foundation.Decimal, tags: [Int], weight: Double
  static let indexes = [index(\.shop, \.count), index(\.discount), index(\.price), index(\.tags)]
}

@Suite struct AggregateTests {
  @Test(arguments: testSeeds(1...2)) func `aggregates equal those of a plain scan`(seed: UInt64) async throws {
    var random = SplitMix64(seed: seed)
    func draw(_ range: ClosedRange<Int>) -> Int { Int.random(in: range, using: &random) }
    let node = try runningNode()
    defer { node.stop() }
    let sales = node.keyspace.records(Sale.self)
    // More than a query reads under the lock.
    let all = (1...600).map {
      Sale(
        id: $0, shop: draw(0...4), count: draw(-3...9), discount: draw(0...2) == 0 ? nil : Int8(draw(100...127)),
        price: Foundation.Decimal(draw(1...40)) / 10, tags: [draw(0...5), draw(0...5)], weight: Double(draw(0...99)) / 4
      )
    }
    try node.standalone().write { db in for sale in all { try db.insert(sale) } }
    let cases: [(RecordCondition<Sale>, (Sale) -> Bool)] = [
      (.all, { _ in true }), (\.shop == 1, { $0.shop == 1 }), (\.shop == 9, { _ in false }),
      (\.count == 2, { $0.count == 2 }),
      (.oneOf(\.shop, [0, 3]), { [0, 3].contains($0.shop) }),
      (\.shop == 2 && \.count == 4, { $0.shop == 2 && $0.count == 4 }),
      (.containsAny(\.tags, [1, 2]), { $0.tags.contains(1) || $0.tags.contains(2) }),
      (\.discount == nil, { $0.discount == nil }),
      (\.shop == 1 || \.price > 3, { $0.shop == 1 || $0.price > 3 }),
      (\.weight < 5 && \.shop > 1, { $0.weight < 5 && $0.shop > 1 }),
      (.oneOf(\.discount, [101, 102, nil]), { [101, 102, nil].contains($0.discount) }),
    ]
    for (number, (condition, holds)) in cases.enumerated() {
      let (query, found) = (sales.where(condition), all.filter(holds))
      let discounts = found.compactMap { $0.discount.map(Int.init) }
      #expect(try await query.sum(\.count) == found.map(\.count).reduce(0, +), "\(number)")
      #expect(try await query.sum(\.id) == found.map(\.id).reduce(0, +), "\(number)")
      #expect(try await query.sum(\.price) == found.map(\.price).reduce(0, +), "\(number)")
      #expect(
        try node.standalone().read { try $0.sum(\.weight, of: query.query) } == found.map(\.weight).reduce(0, +),
        "\(number)")
      #expect(
        try await query.average(\.discount)
          == (discounts.isEmpty ? nil : Double(discounts.reduce(0, +)) / Double(discounts.count)))
      #expect(try await query.minimum(\.discount).map(Int.init) == discounts.min())
      #expect(try await query.maximum(\.price) == found.map(\.price).max())
      #expect(
        try await query.count(by: \.discount) == Dictionary(grouping: found, by: \.discount).mapValues(\.count),
        "\(number)")
      let sums: [Int: Int] = found.reduce(into: [:]) { $0[$1.shop, default: 0] += Int($1.discount ?? 0) }
      #expect(try await query.sum(\.discount, by: \.shop) == sums, "\(number)")
      #expect(try node.standalone().read { try $0.sum(\.discount, by: \.shop, of: query.query) } == sums, "\(number)")
      #expect(try node.standalone().read { try $0.exists(query.query) } == !found.isEmpty, "\(number)")
      #expect(
        try await query.count(by: \.shop) == Dictionary(grouping: found, by: \.shop).mapValues(\.count), "\(number)")
    }
  }

  @Test func `a sum throws if it is out of range, or may lack a record`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    let sales = node.keyspace.records(Sale.self)
    for id in 1...2 {
      try await sales.insert(Sale(id: id, shop: 0, count: .max, discount: nil, price: 1, tags: [], weight: 0))
    }
    #expect(
      await failure { _ = try await sales.sum(\.count) }
        == "notConvertible: the sum of 'count' in 'sale' is out of range")
    #expect(await failure { _ = try await sales.sum(\.count, by: \.shop) }.hasSuffix("is out of range"))

    try node.standalone().set("sale:3", "{}")
    #expect(await failure { _ = try await sales.average(\.price) }.contains("'sale:3'"))
    #expect(try await sales.skippingUnreadable().sum(\.price) == 2)
  }
}
