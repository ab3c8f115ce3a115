import Foundation
import Testing

@testable import Tern

/// Encodes the position of each name under that name.
private final class Positions: Encodable {
  let names: [String]
  let keepsContainer: Bool
  var kept: KeyedEncodingContainer<JSONKey>?

  init(_ names: [String], keepsContainer: Bool = false) {
    self.names = names
    self.keepsContainer = keepsContainer
  }

  func encode(to encoder: any Encoder) throws {
    var fields: KeyedEncodingContainer<JSONKey> = encoder.container(keyedBy: JSONKey.self)
    for (position, name) in names.enumerated() { try fields.encode(position, forKey: JSONKey(stringValue: name)) }
    if keepsContainer { kept = fields }
  }
}

private struct Undecided: Encodable {
  func encode(to encoder: any Encoder) {
    _ = encoder.container(keyedBy: JSONKey.self)
    _ = encoder.unkeyedContainer()
  }
}

@Suite struct PooledEncoderTests {
  @Test func `members are sorted by their bytes, and the last of a name stays`() throws {
    let choices: [String] = RandomJSON.names.dropLast(4) + ["a ", "a!", "abcdefg ", "é"]
    for seed in 0..<UInt64(300) {
      var random = RandomJSON(seed: seed)
      let names: [String] = random.list(max: 40) { $0.pick(choices) }
      let sorted: [String] = Set(names).sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }
      let members: [String] = sorted.map { "\"\($0)\":\(names.lastIndex(of: $0) ?? -1)" }
      try #require(try json(Positions(names)) == "{\(members.joined(separator: ","))}", "seed \(seed)")
    }
  }

  @Test func `a kept container does not write into later values`() throws {
    let keeper = Positions(["a"], keepsContainer: true)
    #expect(try json(keeper) == #"{"a":0}"#)
    try keeper.kept?.encode(1, forKey: JSONKey(stringValue: "late"))
    #expect(try json(Positions(["b"])) == #"{"b":0}"#)
  }

  @Test func `a call inherits neither the error nor the date format of the one before`() throws {
    #expect(throws: EncodingError.self) { try RecordJSON.encode(Undecided(), dates: .secondsSince1970) }
    #expect(try json(Date(timeIntervalSince1970: 0)) == #""1970-01-01T00:00:00Z""#)
  }
}
