import Foundation

/// What the tasks do. A, B and E have the proportions of YCSB's workloads (Cooper et al., 2010).
enum Mix: String {
  /// Half gets, half updates.
  case a = "A"
  /// 5 % updates.
  case b = "B"
  /// Pages of 1 to 20 records, and 5 % inserts.
  case e = "E"
  /// Transfers between wallets that are chosen uniformly.
  case t = "T"
  case insert
  /// Updates of records that are chosen uniformly.
  case update
  /// Reads of records that are chosen uniformly.
  case get, page

  static let recordCount: Int = Workload.current.recordCount
  static let ownerCount: Int = recordCount / 100
  static func owner(of id: Int) -> String { "user-\(id % ownerCount)" }

  /// A multiplier scatters the ranks over the ids.
  private static func id(ofRank rank: Int) -> Int { 1 + rank * 7919 % recordCount }

  /// Zipf's distribution with the exponent 0.99, by the inverse of its integral.
  static func id(using random: inout some RandomNumberGenerator) -> Int {
    let (low, high): (Double, Double) = (pow(0.5, 0.01), pow(Double(recordCount) + 0.5, 0.01))
    return id(ofRank: Int(pow(Double.random(in: low..<high, using: &random), 100) + 0.5))
  }

  /// The standard generator makes a system call for each number.
  struct Generator: RandomNumberGenerator {
    var state: UInt64 = .random(in: 1...UInt64.max)

    mutating func next() -> UInt64 {
      state = state &* 0xD134_2543_DE82_EF95 &+ 1
      return state ^ state >> 32
    }
  }

  func call(on store: CheckedStore<some TicketStore>, using random: inout Generator)
    async throws -> TimedRun.CallKind
  {
    let isSkewed: Bool = !Workload.current.isUniform && (self == .a || self == .b || self == .e)
    let id: Int = isSkewed ? Self.id(using: &random) : .random(in: 1...Self.recordCount, using: &random)
    switch (self, Int.random(in: 0..<100, using: &random)) {
    case (.a, ..<50), (.b, ..<5), (.update, _):
      try await store.edit(id)
      return id == Self.id(ofRank: 1) ? .updateOfHottestRecord : .write
    case (.a, _), (.b, _), (.get, _):
      try await store.get(id)
      return .read
    case (.e, ..<5), (.insert, _):
      try await store.insert(forOwnerOf: id)
      return .write
    case (.e, _), (.page, _):
      try await store.page(forOwnerOf: id, size: .random(in: 1...20, using: &random))
      return .read
    case (.t, let share):
      let payer: Int = .random(in: 1...Wallet.count, using: &random)
      let payee: Int = 1 + (payer + .random(in: 0..<Wallet.count - 1, using: &random)) % Wallet.count
      try await store.transfer(1 + share, from: payer, to: payee)
      return .write
    }
  }
}
