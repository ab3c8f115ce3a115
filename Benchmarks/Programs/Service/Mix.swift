import Foundation

/// Operations in the proportions of YCSB's workloads (Cooper et al., 2010).
enum Mix: String {
  /// Half gets, half updates.
  case a = "A"
  /// 5 % updates.
  case b = "B"
  /// Pages of 1 to 20 records, and 5 % inserts.
  case e = "E"

  struct Missing: Error {}

  static let recordCount: Int = 100_000
  static func owner(of id: Int) -> String { "user-\(id % (recordCount / 100))" }

  /// Zipf's distribution with the exponent 0.99, by the inverse of its integral. A multiplier scatters the ranks over the ids.
  private static func id(using random: inout some RandomNumberGenerator) -> Int {
    let (low, high): (Double, Double) = (pow(0.5, 0.01), pow(Double(recordCount) + 0.5, 0.01))
    return 1 + Int(pow(Double.random(in: low..<high, using: &random), 100) + 0.5) * 7919 % recordCount
  }

  /// The standard generator makes a system call for each number.
  private struct Generator: RandomNumberGenerator {
    var state: UInt64 = .random(in: 1...UInt64.max)

    mutating func next() -> UInt64 {
      state = state &* 0xD134_2543_DE82_EF95 &+ 1
      return state ^ state >> 32
    }
  }

  /// The time of each operation that ends in the period.
  func run(on store: any TicketStore, during period: Range<ContinuousClock.Instant>) async throws -> [Duration] {
    var random: Generator = Generator()
    var times: [Duration] = []
    var sent: ContinuousClock.Instant = .now
    while sent < period.upperBound {
      let id: Int = Self.id(using: &random)
      switch (self, Int.random(in: 0..<100, using: &random)) {
      case (.a, ..<50), (.b, ..<5): try await store.edit(id)
      case (.a, _), (.b, _): guard try await store.get(id)?.id == id else { throw Missing() }
      case (.e, ..<5): try await store.insert(for: Self.owner(of: id))
      case (.e, _):
        let size: Int = .random(in: 1...20, using: &random)
        guard try await store.page(of: Self.owner(of: id), size: size).count == size else { throw Missing() }
      }
      let done: ContinuousClock.Instant = .now
      if period.contains(done) { times.append(done - sent) }
      sent = done
    }
    return times
  }
}
