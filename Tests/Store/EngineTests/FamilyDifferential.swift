import TestSupport
import Testing

@testable import TernEngine

/// Sends the same random commands of one family to the engine and to a real redis-server. Every reply, every keyspace
/// event, the digest of all databases and the number of changes must agree, and the logged effects must reproduce the
/// data in an empty engine.
struct FamilyDifferential {
  /// Commands whose replies may have any order (of pairs if `pairs`).
  var unordered: Set<String> = []
  var unorderedPairs: Set<String> = []
  /// Settings for both: names of redis.conf, and ours.
  var options: [String] = []
  var limits = EncodingLimits()
  var keys: [String] = []
  var ignoredReplies: Set<String> = []

  static let seeds: [UInt64] = testSeeds(1...2)

  func run(seed: UInt64, batches: Int = 30, preamble: [[[UInt8]]] = [], _ next: (inout SplitMix64) -> [[UInt8]]) throws
  {
    var random = SplitMix64(seed: seed)
    let both = try EngineAndRedis(seed: seed, options: options, limits: limits)
    for batch in 0..<batches {
      try both.run((batch == 0 ? preamble : []) + (0..<40).map { _ in next(&random) }) { command, theirs, ours in
        let name = String(decoding: command[0], as: UTF8.self).lowercased()
        return ignoredReplies.contains(name) || agree(name, theirs, ours)
      }
      try both.compareEvents()
      try both.run(keys.map { words("OBJECT", "ENCODING", $0) })
      try both.compareDigests()
    }
    try both.compareChanges()
    both.compareWithReplay()
  }

  private func agree(_ name: String, _ theirs: [UInt8], _ ours: [UInt8]) -> Bool {
    if theirs == ours { return true }
    guard unordered.contains(name) || unorderedPairs.contains(name), theirs.first == ours.first,
      theirs.first != UInt8(ascii: "-")
    else {
      return false
    }
    return sorted(theirs, name) == sorted(ours, name)
  }

  /// The reply's elements, written out and sorted.
  private func sorted(_ reply: [UInt8], _ name: String) -> [String]? {
    guard let value = try? RESPValue(frame: reply) else { return nil }
    if case .map(let pairs) = value { return pairs.map { "\($0.key) \($0.value)" }.sorted() }
    guard var elements = value.elements else { return nil }
    var head: [String] = []
    if name.hasSuffix("scan"), elements.count == 2 {
      head = ["\(elements[0])"]
      elements = elements[1].elements ?? []
    }
    guard unorderedPairs.contains(name) else { return head + elements.map { "\($0)" }.sorted() }
    guard elements.count % 2 == 0 else { return nil }
    return head + stride(from: 0, to: elements.count, by: 2).map { "\(elements[$0]) \(elements[$0 + 1])" }.sorted()
  }
}

/// Draws words.
extension SplitMix64 {
  mutating func pick<T>(_ pool: [T]) -> T { pool[Int.random(in: 0..<pool.count, using: &self)] }
  mutating func chance(_ n: Int) -> Bool { Int.random(in: 0..<n, using: &self) == 0 }
  mutating func number(_ range: ClosedRange<Int>) -> Int { Int.random(in: range, using: &self) }
  mutating func some(_ range: ClosedRange<Int>, _ one: (inout SplitMix64) -> String) -> [String] {
    let count = number(range)
    return (0..<count).map { _ in one(&self) }
  }
}

func words(_ words: String...) -> [[UInt8]] { words.map { Array($0.utf8) } }
func words(_ words: [String]) -> [[UInt8]] { words.map { Array($0.utf8) } }
