import TestSupport
import Testing

@testable import TernEngine

/// List commands for the engine and for a real redis-server: replies, events, statistics, contents and effects must
/// agree.
@Suite struct ListDifferentialTests {
  static let seeds: [UInt64] = testSeeds(1...3)

  /// Errors that 7.0.15 has and 7.2 does not: the lowest rank, and timeouts out of range.
  static func isKnownDifference(_ ours: [UInt8]) -> Bool {
    String(decoding: ours, as: UTF8.self).contains("value is out of range, value must between")
  }

  @Test(arguments: seeds)
  func `random list commands get the replies and make the events of redis-server`(seed: UInt64) throws {
    let size = ["-2", "-1", "4", "128", "-5"][Int(seed % 5)]
    var limits = EncodingLimits()
    limits.listSize = Int(size) ?? -2
    let both = try EngineAndRedis(seed: seed, options: ["--list-max-listpack-size", size], limits: limits)
    var generator = ListGenerator(seed: seed)
    for _ in 0..<60 {
      try both.run((0..<50).map { _ in words(generator.next()) }) { $1 == $2 || Self.isKnownDifference($2) }
      try both.compareEvents()
    }
    try both.compareHitsAndMisses()
    try both.compareChanges()
    try Self.compareContents(both)
  }

  static func compareContents(_ both: EngineAndRedis) throws {
    try both.run(ListGenerator.keys.flatMap { [words("TYPE", $0), words("LRANGE", $0, "0", "-1"), words("LLEN", $0)] })
    try both.compareDigests()
    both.compareWithReplay()
  }
}
